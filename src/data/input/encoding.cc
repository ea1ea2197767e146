#include "data/input/encoding.h"

#include <simdjson.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>

#include "data/input/binary_files.h"
#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "platform/base/utf8_decoding.h"

namespace lynxdb::input {
namespace {

using namespace std::string_view_literals;

constexpr std::string_view kNewline16Le = "\n\0"sv;
constexpr std::string_view kNewline16Be = "\0\n"sv;
constexpr std::string_view kNewline32Le = "\n\0\0\0"sv;
constexpr std::string_view kNewline32Be = "\0\0\0\n"sv;
constexpr std::string_view kNewlineEbcdic = "\x25";

bool is_open(iconv_t descriptor) { return reinterpret_cast<std::intptr_t>(descriptor) != -1; }

// "utf16le" for "UTF-16LE".
std::string bare_name(std::string_view name) {
  std::string bare = base::lower_case(name);
  std::erase_if(bare, [](char c) { return !base::is_alphanumeric(c); });
  return bare;
}

// glibc's Shift_JIS has a yen sign for the backslash, which would break JSON and paths.
std::string iconv_name(const Encoding& encoding) {
  constexpr std::array kShiftJis = {"shiftjis"sv, "sjis"sv, "mskanji"sv, "csshiftjis"sv};
  const bool is_shift_jis = std::ranges::count(kShiftJis, bare_name(encoding.name())) > 0;
  return is_shift_jis ? "CP932" : std::string(encoding.name());
}

// HTTP libraries send these by default, whatever the body is.
bool is_default_label(std::string_view charset) {
  constexpr std::array kLabels = {"iso88591"sv, "latin1"sv,      "usascii"sv,
                                  "ascii"sv,    "windows1252"sv, "cp1252"sv};
  return std::ranges::count(kLabels, bare_name(charset)) > 0;
}

bool has_utf8_character(std::string_view line) {
  for (std::size_t i = 0; i < line.size(); ++i)
    if (static_cast<unsigned char>(line[i]) >= 0xc2 &&
        base::first_character(line.substr(i)).bytes > 0)
      return true;
  return false;
}

bool is_valid(std::string_view text) { return simdjson::validate_utf8(text.data(), text.size()); }

// Whether its first lines are UTF-8, and could hardly be text in `named`.
bool refutes(std::string_view start, const Encoding& named) {
  if (start.starts_with(base::kByteOrderMark)) return true;
  const std::string_view lines = start.substr(0, start.rfind('\n') + 1);
  if (lines.empty() || !is_valid(lines)) return false;
  // A line feed in UTF-16 or UTF-32 has a zero.
  if (named.newline().size() > 1) return start.find('\0') == std::string_view::npos;
  return is_default_label(named.name()) && !base::is_ascii(lines);
}

}  // namespace

Result<Encoding> Encoding::named(std::string_view name) {
  const std::string bare = bare_name(name);
  if (bare == "utf8") return Encoding();
  // iconv reads an empty name as the locale's encoding, and what follows a slash as options.
  const bool is_name = !bare.empty() && std::ranges::all_of(name, [](char c) {
    return base::is_alphanumeric(c) || "-_.:"sv.find(c) != std::string_view::npos;
  });
  for (const std::string_view newline :
       {"\n"sv, kNewline16Le, kNewline16Be, kNewline32Le, kNewline32Be, kNewlineEbcdic}) {
    if (!is_name) break;
    Encoding encoding(std::string(name), newline);
    std::string decoded;
    Decoder(encoding).decode(newline, decoded);
    if (decoded == "\n") return encoding;
  }
  return Error{ErrorCode::kInvalidArgument,
               "unknown encoding '" + std::string(name.substr(0, 64)) + "'",
               "`iconv -l` lists those that this system has, such as GBK, KOI8-R and Shift_JIS"};
}

Encoding guess_encoding(std::string_view start, const Encoding& named) {
  const auto utf16 = [](bool is_big_endian) {
    return is_big_endian ? Encoding("UTF-16BE", kNewline16Be) : Encoding("UTF-16LE", kNewline16Le);
  };
  if (!named.is_utf8()) {
    if (refutes(start, named)) return {};
    // A followed file is decoded from any position, where there is no byte order mark.
    const std::string bare = bare_name(named.name());
    if (bare == "utf32")
      return start.starts_with("\0\0"sv) ? Encoding("UTF-32BE", kNewline32Be)
                                         : Encoding("UTF-32LE", kNewline32Le);
    if (bare != "utf16" && bare != "ucs2" && bare != "unicode") return named;
    return utf16(guess_encoding(start).newline() == kNewline16Be);
  }
  if (start.starts_with("\xff\xfe")) return utf16(false);
  if (start.starts_with("\xfe\xff")) return utf16(true);
  start = start.substr(0, std::min<std::size_t>(start.size(), 1024) & ~std::size_t{1});
  std::array<std::size_t, 2> zeros{};
  for (std::size_t i = 0; i < start.size(); ++i) zeros[i % 2] += start[i] == '\0' ? 1 : 0;
  // Even a line in Cyrillic has digits and spaces; no other text has its zeros at every second
  // place.
  const std::size_t enough = std::max<std::size_t>(start.size() / 10, 2);
  if (zeros[1] >= enough && zeros[0] <= zeros[1] / 8) return utf16(false);
  if (zeros[0] >= enough && zeros[1] <= zeros[0] / 8) return utf16(true);
  return {};
}

Decoder::Decoder(const Encoding& encoding)
    : descriptor_(::iconv_open("UTF-8", iconv_name(encoding).c_str())),
      unit_bytes_(encoding.newline().size()) {}

Decoder::~Decoder() {
  if (is_open(descriptor_)) ::iconv_close(descriptor_);
}

std::size_t Decoder::take_records(std::string_view text, bool is_end, std::string& out) {
  const std::size_t before = out.size();
  char* in = const_cast<char*>(text.data());  // NOLINT: iconv only reads it.
  std::size_t left = text.size();
  // Gives errno, or 0. With `source` null it ends the text.
  const auto convert = [&](char** source) {
    std::array<char, 16U << 10U> buffer;
    char* end = buffer.data();
    std::size_t room = buffer.size();
    if (!is_open(descriptor_)) return EILSEQ;
    const int code = ::iconv(descriptor_, source, &left, &end, &room) == SIZE_MAX ? errno : 0;
    out.append(buffer.data(), end);
    return code;
  };
  while (left >= unit_bytes_) {
    const int code = convert(&in);
    if (code == 0 || code == E2BIG) continue;
    if (code == EINVAL && !is_end) break;  // The next piece has the rest of this character.
    out += "\uFFFD";
    ++invalid_places_;
    const std::size_t skipped = std::min(left, unit_bytes_);
    in += skipped;
    left -= skipped;
  }
  if (is_end) convert(nullptr);
  if (!has_begun_ && std::string_view(out).substr(before).starts_with(base::kByteOrderMark)) {
    out.erase(before, base::kByteOrderMark.size());
    has_begun_ = true;
  }
  has_begun_ = has_begun_ || out.size() > before;
  return is_end ? text.size() : text.size() - left;
}

std::string invalid_bytes_hint(const Encoding& encoding, std::string_view option) {
  if (encoding.is_utf8() && !Encoding::named("CP1252"))
    return "some lines are not UTF-8, and were kept as they are because iconv cannot load "
           "Windows-1252; install glibc's gconv modules";
  const std::string what =
      encoding.is_utf8()
          ? "some lines are not UTF-8, and were read as Windows-1252 where possible"
          : "some bytes are not valid " + std::string(encoding.name()) + ", and became U+FFFD";
  return what + "; name the right encoding with " + std::string(option);
}

LabelledText decode_labelled(std::string_view body, std::string_view charset) {
  if (charset.empty() || bare_name(charset) == "utf8" || binary_file(body)) return {};
  const bool is_utf16 = !guess_encoding(body).is_utf8();
  if (is_default_label(charset)) return {.utf8 = is_utf16 ? std::nullopt : lines_in_utf8(body)};
  const bool may_be_utf8 = !is_utf16 && is_valid(body);
  const Result<Encoding> named = Encoding::named(charset);
  if (!named)
    return {.hint =
                may_be_utf8 || is_utf16 ? "" : "the charset was ignored: " + named.error().message};
  const bool extends_ascii = named->newline() == "\n";
  if (extends_ascii ? is_utf16 : may_be_utf8 && body.find('\0') == std::string_view::npos)
    return {};
  const Encoding encoding = guess_encoding(body, *named);
  Decoder decoder(encoding);
  std::string text;
  decoder.decode(body, text);
  // Valid UTF-8 alone does not refute a label: many Chinese words in GBK are valid UTF-8 too.
  if (!decoder.met_invalid_bytes()) return {.utf8 = std::move(text)};
  if (may_be_utf8) return {};
  return {.utf8 = std::move(text), .hint = invalid_bytes_hint(encoding, "charset=")};
}

void LineEndConverter::take(std::string_view piece, std::string& out) {
  const std::size_t before = out.size();
  out += piece;
  std::replace(out.begin() + static_cast<std::ptrdiff_t>(before), out.end(), '\r', '\n');
}

std::optional<std::string> lines_in_utf8(std::string_view lines, bool* met_invalid) {
  if (is_valid(lines)) return std::nullopt;
  if (met_invalid != nullptr) *met_invalid = true;
  const Result<Encoding> windows_1252 = Encoding::named("CP1252");
  if (!windows_1252) return std::nullopt;
  Decoder decoder(*windows_1252);
  std::string out;
  bool is_changed = false;
  while (!lines.empty()) {
    const std::size_t line_end = std::min(lines.find('\n'), lines.size() - 1) + 1;
    const std::string_view line = lines.substr(0, line_end);
    lines.remove_prefix(line_end);
    if (!is_valid(line) && !has_utf8_character(line)) {
      const std::size_t size = out.size();
      const std::size_t invalid = decoder.invalid_places();
      decoder.decode(line, out);
      const bool is_defined = decoder.invalid_places() == invalid;
      is_changed = is_changed || is_defined;
      if (is_defined) continue;
      out.resize(size);
    }
    out += line;
  }
  if (!is_changed) return std::nullopt;
  return out;
}

std::size_t Windows1252Converter::take_records(std::string_view text, bool is_end,
                                               std::string& out) {
  const std::size_t last = text.rfind('\n');
  std::size_t whole = last == std::string_view::npos ? 0 : last + 1;
  if (is_end) whole = text.size();
  if (whole == 0) {
    // A line may be a document of any size: what is ASCII need not wait for its end.
    if (text.size() < kRecordBytesMax && !base::is_ascii(text)) return 0;
    whole = text.size();
  }
  std::string_view lines = text.substr(0, whole);
  if (!has_begun_ && lines.starts_with(base::kByteOrderMark))
    lines.remove_prefix(base::kByteOrderMark.size());
  has_begun_ = has_begun_ || whole > 0;
  const std::optional<std::string> converted = lines_in_utf8(lines, &met_invalid_);
  out += converted ? std::string_view(*converted) : lines;
  return whole;
}

}  // namespace lynxdb::input
