// Text in other encodings than UTF-8: what it is, and the same text in UTF-8. The C library's iconv
// converts it, and loads a module from the system for each encoding.
#pragma once

#include <iconv.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "data/input/converter.h"
#include "platform/base/result.h"

namespace lynxdb::input {

// The default is UTF-8, which also stands for "nobody named one".
class Encoding {
 public:
  Encoding() = default;
  // By a name that iconv knows, in any case. Errors: kInvalidArgument.
  static Result<Encoding> named(std::string_view name);

  bool is_utf8() const { return name_.empty(); }
  std::string_view name() const { return is_utf8() ? std::string_view("UTF-8") : name_; }
  // The bytes of a line feed. Each character is a multiple of their size.
  std::string_view newline() const { return newline_; }

 private:
  friend Encoding guess_encoding(std::string_view start, const Encoding& named);
  Encoding(std::string name, std::string_view newline)
      : name_(std::move(name)), newline_(newline) {}

  std::string name_;
  std::string_view newline_ = "\n";
};

// Of an input that begins with `start`: `named`, with its byte order if the name leaves that open.
// Without a name, UTF-16 is known by its byte order mark, or the zeros that it has beside ASCII.
Encoding guess_encoding(std::string_view start, const Encoding& named = {});

// Text in UTF-8, without its byte order mark. Invalid bytes become U+FFFD, and half a code unit at
// the end is dropped.
class Decoder final : public RecordConverter {
 public:
  explicit Decoder(const Encoding& encoding);
  Decoder(const Decoder&) = delete;
  Decoder& operator=(const Decoder&) = delete;
  ~Decoder() override;

  // Appends a whole text. Another may follow.
  void decode(std::string_view text, std::string& out) { take_records(text, true, out); }
  bool met_invalid_bytes() const override { return invalid_places_ > 0; }
  std::size_t invalid_places() const { return invalid_places_; }

 private:
  std::size_t take_records(std::string_view text, bool is_end, std::string& out) override;

  const iconv_t descriptor_;
  const std::size_t unit_bytes_;
  std::size_t invalid_places_ = 0;
  bool has_begun_ = false;
};

// What to tell about bytes that were not valid in `encoding`. `option` is what names another.
std::string invalid_bytes_hint(const Encoding& encoding, std::string_view option = "--encoding");

struct LabelledText {
  std::optional<std::string> utf8{};  // Nullopt: read it as if it had no label.
  std::string hint{};                 // May be empty.
};

// A request's body by the `charset` of its Content-Type, which may be empty. Never fails: HTTP
// libraries add labels of their own accord, so one that is unknown or plainly wrong is ignored.
LabelledText decode_labelled(std::string_view body, std::string_view charset);

// Lines that end with CR alone, as old Macs and some spreadsheets write them, with LF.
class LineEndConverter final : public Converter {
 public:
  void take(std::string_view piece, std::string& out) override;
  void end(std::string& /*out*/) override {}
};

// Lines of which some are Windows-1252, in UTF-8; nullopt when all are UTF-8 already. A line is
// taken for Windows-1252 when it is not UTF-8, holds no character of UTF-8 beyond ASCII, and only
// bytes that Windows-1252 has. Others stay as they are. `met_invalid` is set if any line is not
// UTF-8.
std::optional<std::string> lines_in_utf8(std::string_view lines, bool* met_invalid = nullptr);

// The same for a stream of lines, without the byte order mark before them. Lines beyond
// kRecordBytesMax stay as they are.
class Windows1252Converter final : public RecordConverter {
 public:
  bool met_invalid_bytes() const override { return met_invalid_; }

 private:
  std::size_t take_records(std::string_view text, bool is_end, std::string& out) override;

  bool has_begun_ = false;
  bool met_invalid_ = false;
};

}  // namespace lynxdb::input
