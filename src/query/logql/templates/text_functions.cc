// Functions on strings. Those with a capital take the text first, the others last.
#include <absl/strings/escaping.h>
#include <fmt/format.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/ascii.h"
#include "platform/base/utf8_encoding.h"
#include "query/logql/templates/functions.h"

namespace lynxdb::logql::templates {
namespace {

// In linear time, unlike string_view::find().
std::size_t find_text(std::string_view text, std::string_view part) {
  if (part.empty()) return 0;
  if (text.empty()) return std::string_view::npos;
  const auto* found =
      static_cast<const char*>(memmem(text.data(), text.size(), part.data(), part.size()));
  return found == nullptr ? std::string_view::npos : static_cast<std::size_t>(found - text.data());
}

// --- Case

bool is_white_space(std::int32_t code) {
  if (code < 0x80) return base::is_space(static_cast<char>(code));
  const utf8proc_category_t category = utf8proc_category(code);
  return code == 0x85 || (category >= UTF8PROC_CATEGORY_ZS && category <= UTF8PROC_CATEGORY_ZP);
}

// utf8proc gives ß a capital, which Unicode's simple mapping does not.
std::int32_t upper_rune(std::int32_t code) { return code == 0xdf ? code : utf8proc_toupper(code); }
std::int32_t title_rune(std::int32_t code) { return code == 0xdf ? code : utf8proc_totitle(code); }

template <typename Convert>
Returned map_runes(const Call& call, Convert convert) {
  std::string out;
  for (std::string_view text = call.text(0); !text.empty();) {
    const Rune rune = first_rune(text);
    base::append_utf8(static_cast<std::uint32_t>(convert(rune.code)), out);
    text.remove_prefix(rune.bytes);
  }
  return call.keep(std::move(out));
}

Returned lower_cased(const Call& call) { return map_runes(call, utf8proc_tolower); }
Returned upper_cased(const Call& call) { return map_runes(call, upper_rune); }

Returned title_cased(const Call& call) {
  bool starts_word = true;
  return map_runes(call, [&](std::int32_t code) {
    const bool separates = code < 0x80
                               ? !base::is_alphanumeric(static_cast<char>(code)) && code != '_'
                               : is_white_space(code);
    return std::exchange(starts_word, separates) ? title_rune(code) : code;
  });
}

// --- Trimming and cutting

template <typename IsTrimmed>
std::string_view trim_runes(std::string_view text, bool trims_start, bool trims_end,
                            IsTrimmed is_trimmed) {
  while (trims_start && !text.empty() && is_trimmed(first_rune(text).code))
    text.remove_prefix(first_rune(text).bytes);
  if (!trims_end) return text;
  std::size_t end = 0;
  for (std::size_t at = 0; at < text.size();) {
    const Rune rune = first_rune(text.substr(at));
    at += rune.bytes;
    if (!is_trimmed(rune.code)) end = at;
  }
  return text.substr(0, end);
}

Returned trim_spaces(const Call& call) {
  return trim_runes(call.text(0), true, true, is_white_space);
}

// In these templates, `Text` is the position of the text among two arguments.
template <std::size_t Text, bool TrimsStart, bool TrimsEnd>
Returned trim_set(const Call& call) {
  std::vector<std::int32_t> codes;
  for (std::string_view set = call.text(1 - Text); !set.empty();
       set.remove_prefix(first_rune(set).bytes))
    codes.push_back(first_rune(set).code);
  std::sort(codes.begin(), codes.end());
  return trim_runes(call.text(Text), TrimsStart, TrimsEnd, [&](std::int32_t code) {
    return std::binary_search(codes.begin(), codes.end(), code);
  });
}

template <std::size_t Text>
Returned trim_prefix(const Call& call) {
  const std::string_view prefix = call.text(1 - Text);
  return call.text(Text).substr(call.text(Text).starts_with(prefix) ? prefix.size() : 0);
}

template <std::size_t Text>
Returned trim_suffix(const Call& call) {
  std::string_view text = call.text(Text);
  if (text.ends_with(call.text(1 - Text))) text.remove_suffix(call.text(1 - Text).size());
  return text;
}

// trunc and substr count bytes.
Returned truncated(const Call& call) {
  const std::int64_t count = call.integer(0);
  const std::string_view text = call.text(1);
  if (count >= 0) return text.substr(0, static_cast<std::size_t>(count));
  return text.substr(static_cast<std::size_t>(std::max<std::int64_t>(std::ssize(text) + count, 0)));
}

Returned substring(const Call& call) {
  const std::string_view text = call.text(2);
  const std::int64_t start = std::max<std::int64_t>(call.integer(0), 0);
  std::int64_t end = call.integer(1);
  if (call.integer(0) >= 0 && (end < 0 || end > std::ssize(text))) end = std::ssize(text);
  if (start > end || end > std::ssize(text))
    return render_error(
        fmt::format("{} to {} is out of range for {} bytes", start, end, text.size()));
  return text.substr(static_cast<std::size_t>(start), static_cast<std::size_t>(end - start));
}

// --- Replacing and padding

// A negative count replaces all. The empty text is found around each character.
Result<std::string> replaced(std::string_view text, std::string_view from, std::string_view to,
                             std::int64_t count = -1) {
  std::string out;
  for (bool is_first = true; count != 0; is_first = false, count -= count > 0 ? 1 : 0) {
    std::size_t at = find_text(text, from);
    if (from.empty() && !is_first)
      at = text.empty() ? std::string_view::npos : first_rune(text).bytes;
    if (at == std::string_view::npos) break;
    TRY(Scratch::check_size(out.size() + at + to.size()));
    out.append(text.substr(0, at)).append(to);
    text.remove_prefix(at + from.size());
  }
  out += text;
  return out;
}

Result<std::string> repeated_text(std::string_view text, std::int64_t count) {
  if (count < 0) return render_error("the count is negative");
  const std::size_t bytes =
      text.size() * std::min(static_cast<std::size_t>(count), kTextBytesMax + 1);
  TRY(Scratch::check_size(bytes));
  std::string out;
  while (out.size() < bytes) out += text;
  return out;
}

Returned replace_all(const Call& call) {
  return call.keep(TRY(replaced(call.text(2), call.text(0), call.text(1))));
}

Returned replace_first(const Call& call) {
  return call.keep(TRY(replaced(call.text(0), call.text(1), call.text(2), call.integer(3))));
}

Returned repeat_text(const Call& call) {
  return call.keep(TRY(repeated_text(call.text(1), call.integer(0))));
}

template <bool StartsLine>
Returned indented(const Call& call) {
  const std::string start = "\n" + TRY(repeated_text(" ", call.integer(0)));
  return call.keep(start.substr(StartsLine ? 0 : 1) + TRY(replaced(call.text(1), "\n", start)));
}

// Pads or cuts to a number of characters.
template <bool AlignsLeft>
Returned aligned(const Call& call) {
  const std::int64_t width = call.integer(0);
  const std::string_view text = call.text(1);
  if (width < 0) return text;
  const std::int64_t excess = static_cast<std::int64_t>(count_runes(text)) - width;
  if (excess >= 0) {
    return AlignsLeft ? first_runes(text, static_cast<std::size_t>(width))
                      : text.substr(first_runes(text, static_cast<std::size_t>(excess)).size());
  }
  std::string out = TRY(repeated_text(" ", -excess));
  out.insert(AlignsLeft ? 0 : out.size(), text);
  return call.keep(std::move(out));
}

// --- Base64

constexpr std::string_view kBase64Digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

Returned base64_encoded(const Call& call) {
  return call.keep(absl::Base64Escape({call.text(0).data(), call.text(0).size()}));
}

// As in Loki, the result for bad input is the error's text.
Returned base64_decoded(const Call& call) {
  const std::string_view text = call.text(0);
  const auto illegal = [&](std::size_t at) {
    return call.keep(fmt::format("illegal base64 data at input byte {}", at));
  };
  std::string out;
  std::size_t bits = 0;
  std::size_t digits = 0;
  std::size_t padding = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\n' || text[at] == '\r') continue;
    if (text[at] == '=' && digits % 4 >= 2 && digits % 4 + padding < 4) {
      ++padding;
      continue;
    }
    const std::size_t digit = kBase64Digits.find(text[at]);
    if (digit == std::string_view::npos || padding > 0)
      return illegal(padding > 0 && digits % 4 + padding < 4 ? at - 1 : at);
    bits = bits << 6U | digit;
    if (digits++ % 4 != 0) out += static_cast<char>(bits >> (6 - 2 * ((digits - 1) % 4)));
  }
  if ((digits + padding) % 4 != 0) return illegal(text.size() - (padding > 0 ? 0 : digits % 4));
  return call.keep(std::move(out));
}

Returned contains_text(const Call& call) {
  return Value{find_text(call.text(1), call.text(0)) != std::string_view::npos};
}
Returned has_prefix(const Call& call) { return Value{call.text(1).starts_with(call.text(0))}; }
Returned has_suffix(const Call& call) { return Value{call.text(1).ends_with(call.text(0))}; }

constexpr auto kTextFunctions = std::to_array<Function>({
    {"lower", "s", lower_cased},
    {"upper", "s", upper_cased},
    {"title", "s", title_cased},
    {"ToLower", "s", lower_cased},
    {"ToUpper", "s", upper_cased},
    {"trim", "s", trim_spaces},
    {"trimAll", "ss", trim_set<1, true, true>},
    {"trimPrefix", "ss", trim_prefix<1>},
    {"trimSuffix", "ss", trim_suffix<1>},
    {"TrimSpace", "s", trim_spaces},
    {"Trim", "ss", trim_set<0, true, true>},
    {"TrimLeft", "ss", trim_set<0, true, false>},
    {"TrimRight", "ss", trim_set<0, false, true>},
    {"TrimPrefix", "ss", trim_prefix<0>},
    {"TrimSuffix", "ss", trim_suffix<0>},
    {"trunc", "is", truncated},
    {"substr", "iis", substring},
    {"contains", "ss", contains_text},
    {"hasPrefix", "ss", has_prefix},
    {"hasSuffix", "ss", has_suffix},
    {"replace", "sss", replace_all},
    {"Replace", "sssi", replace_first},
    {"repeat", "is", repeat_text},
    {"indent", "is", indented<false>},
    {"nindent", "is", indented<true>},
    {"alignLeft", "is", aligned<true>},
    {"alignRight", "is", aligned<false>},
    {"b64enc", "s", base64_encoded},
    {"b64dec", "s", base64_decoded},
});

}  // namespace

std::span<const Function> text_functions() { return kTextFunctions; }

}  // namespace lynxdb::logql::templates
