// Text in other encodings than UTF-8: what it is, and the same text in UTF-8.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "data/input/converter.h"

namespace lynxdb::input {

enum class Encoding : std::uint8_t { kUtf8, kUtf16Le, kUtf16Be };

// By the byte order mark, or the zeros that UTF-16 has beside ASCII.
Encoding guess_encoding(std::string_view start);

// UTF-16 in UTF-8, without its byte order mark. Half surrogates become U+FFFD.
class Utf16Converter final : public RecordConverter {
 public:
  explicit Utf16Converter(bool is_big_endian) : is_big_endian_(is_big_endian) {}

 private:
  std::size_t take_records(std::string_view text, bool is_end, std::string& out) override;

  const bool is_big_endian_;
  bool has_begun_ = false;
};

// Lines that end with CR alone, as old Macs and some spreadsheets write them, with LF.
class LineEndConverter final : public Converter {
 public:
  void take(std::string_view piece, std::string& out) override;
  void end(std::string& /*out*/) override {}
};

// Lines of which some are Windows-1252, in UTF-8; nullopt when all are UTF-8 already. A line is
// taken for Windows-1252 when it is not UTF-8, holds no character of UTF-8 beyond ASCII, and only
// bytes that Windows-1252 has. Others stay as they are.
std::optional<std::string> lines_in_utf8(std::string_view lines);

// The same for a stream of lines, without the byte order mark before them. Lines beyond
// kRecordBytesMax stay as they are.
class Windows1252Converter final : public RecordConverter {
 private:
  std::size_t take_records(std::string_view text, bool is_end, std::string& out) override;

  bool has_begun_ = false;
};

}  // namespace lynxdb::input
