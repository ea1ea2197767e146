#include "query/engine/transforms/written_forms.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "platform/base/utf8_decoding.h"
#include "query/spl2/search/escapes.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kLowerHex = "0123456789abcdef";
constexpr std::string_view kUpperHex = "0123456789ABCDEF";

struct JsonStyle {
  bool escapes_slash = false;
  bool escapes_beyond_ascii = false;
  std::string_view as_code{};  // Characters that are written as \u00XX.
};

constexpr std::array kJsonStyles = {
    JsonStyle{},                              // Most of them.
    JsonStyle{.escapes_beyond_ascii = true},  // Python
    JsonStyle{.escapes_slash = true},         // PHP, told to leave other characters alone
    JsonStyle{true, true},                    // PHP
    JsonStyle{.as_code = "<>&"},              // Go
    JsonStyle{.as_code = "<>&='"},            // Gson
    JsonStyle{false, true, "\"&'+<>`"},       // .NET
};

class Writer {
 public:
  explicit Writer(std::string_view hex) : hex_(hex) {}

  std::string json(std::string_view text, const JsonStyle& style) const {
    std::string out;
    while (!text.empty()) text.remove_prefix(put_json(text, style, out));
    return out;
  }

  // As nginx writes into its logs, JSON or not: \xHH for each byte.
  std::string bytes(std::string_view text) const {
    std::string out;
    for (const char c : text) {
      const auto byte = static_cast<unsigned char>(c);
      if (byte >= 0x20 && byte < 0x7f && c != '"' && c != '\\') {
        out += c;
      } else {
        out += "\\x";
        put_digits(byte, 2, out);
      }
    }
    return out;
  }

 private:
  void put_digits(std::uint32_t number, unsigned digits, std::string& out) const {
    while (digits-- > 0) out += hex_[number >> (4 * digits) & 15U];
  }
  void put_code(std::uint32_t unit, std::string& out) const {
    out += "\\u";
    put_digits(unit, 4, out);
  }

  // Writes the first character of `text`; gives its bytes.
  std::size_t put_json(std::string_view text, const JsonStyle& style, std::string& out) const {
    constexpr std::string_view kShort = "\b\f\n\r\t\"\\";
    constexpr std::string_view kShortNames = "bfnrt\"\\";
    const char c = text.front();
    const auto byte = static_cast<unsigned char>(c);
    if (style.as_code.find(c) != std::string_view::npos) {
      put_code(byte, out);
    } else if (const std::size_t place = kShort.find(c); place != std::string_view::npos) {
      out += '\\';
      out += kShortNames[place];
    } else if (byte < 0x20) {
      put_code(byte, out);
    } else if (c == '/' && style.escapes_slash) {
      out += "\\/";
    } else if (byte >= 0x80 && style.escapes_beyond_ascii) {
      return put_beyond_ascii(text, out);
    } else {
      out += c;
    }
    return 1;
  }

  std::size_t put_beyond_ascii(std::string_view text, std::string& out) const {
    const auto [signed_code, bytes] = base::first_character(text);
    const auto code = static_cast<std::uint32_t>(signed_code);
    if (bytes == 0) {
      out += text.front();
      return 1;
    }
    constexpr std::uint32_t kFirstPair = 0x10000;
    if (code < kFirstPair) {
      put_code(code, out);
    } else {
      put_code(0xd800 + ((code - kFirstPair) >> 10U), out);
      put_code(0xdc00 + ((code - kFirstPair) & 0x3ffU), out);
    }
    return bytes;
  }

  std::string_view hex_;
};

// Gives `add` a function from text to text for each way of writing.
template <typename Add>
void for_each_way(base::LetterCase letter_case, Add add) {
  add([](std::string_view text) { return std::string(text); });
  const bool both = letter_case == base::LetterCase::kExact;
  for (const std::string_view hex : {kLowerHex, kUpperHex}) {
    if (hex == kUpperHex && !both) break;
    const Writer writer(hex);
    for (const JsonStyle& style : kJsonStyles)
      add([&](std::string_view text) { return writer.json(text, style); });
    // A line of JSON that a container's log holds as a string.
    for (const JsonStyle& style : kJsonStyles)
      if (style.as_code.empty())
        add([&](std::string_view text) { return writer.json(writer.json(text, style), {}); });
    add([&](std::string_view text) { return writer.bytes(text); });
  }
}

}  // namespace

std::vector<std::string> written_forms(std::string_view text) {
  if (std::ranges::none_of(text, spl2::may_be_escaped)) return {std::string(text)};
  std::vector<std::string> forms;
  for_each_way(base::LetterCase::kIgnoreAscii, [&](const auto& write) {
    std::string form = write(text);
    const auto is_within = [&](const std::string& known) {
      return form.find(known) != std::string::npos;
    };
    if (std::ranges::none_of(forms, is_within)) forms.push_back(std::move(form));
  });
  return forms;
}

std::vector<spl2::SearchPattern> written_forms(const spl2::SearchPattern& pattern,
                                               base::LetterCase letter_case) {
  const auto is_plain = [](const std::string& piece) {
    return std::ranges::none_of(piece, spl2::may_be_escaped);
  };
  if (std::ranges::all_of(pattern.pieces, is_plain)) return {pattern};
  std::vector<spl2::SearchPattern> forms;
  for_each_way(letter_case, [&](const auto& write) {
    spl2::SearchPattern form = pattern;
    for (std::string& piece : form.pieces) piece = write(piece);
    const auto is_same = [&](const spl2::SearchPattern& known) {
      return known.pieces == form.pieces;
    };
    if (std::ranges::none_of(forms, is_same)) forms.push_back(std::move(form));
  });
  return forms;
}

std::string_view longest_plain_part(std::string_view text) {
  std::string_view longest;
  while (!text.empty()) {
    const auto end = std::ranges::find_if(text, spl2::may_be_escaped);
    const auto size = static_cast<std::size_t>(end - text.begin());
    if (size > longest.size()) longest = text.substr(0, size);
    text.remove_prefix(std::min(size + 1, text.size()));
  }
  return longest;
}

}  // namespace lynxdb::query
