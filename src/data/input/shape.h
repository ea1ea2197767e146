// What a whole input is, told by its beginning, and what makes lines of it. Everybody who reads
// files or bodies asks here, so that the same bytes become the same events everywhere.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "data/input/converter.h"
#include "data/input/encoding.h"
#include "data/input/table_dialect.h"
#include "platform/base/result.h"

namespace lynxdb::input {

enum class Kind : std::uint8_t {
  kLines,      // Text or JSON, one event a line.
  kArray,      // An array of JSON objects.
  kDocuments,  // JSON objects over several lines, or one that holds many records.
  kTable,      // With a header.
  kW3c,        // `#Fields:` names the columns.
  kFlowLog,    // Of a network in AWS.
  kJournal,    // What `journalctl -o export` writes.
  kEventXml,   // Events of Windows.
  kEventText,  // The same as text.
};

struct Shape {
  Encoding encoding{};
  bool has_cr_lines = false;  // They end with CR alone.
  bool has_pieces = false;    // A container's file, where long lines are cut. Of kLines.
  Kind kind = Kind::kLines;
  TableDialect table{};          // Of kTable.
  bool more_could_tell = false;  // The beginning is too short to be sure.
  bool has_nul_runs = false;     // In its beginning (nul_runs.h).

  // Whether its bytes are the lines.
  bool is_plain() const {
    return encoding.is_utf8() && !has_cr_lines && !has_pieces && !has_nul_runs &&
           kind == Kind::kLines;
  }
};

// What may be found.
enum class Kinds : std::uint8_t {
  kAll,
  kJson,   // Lines, arrays and documents.
  kLines,  // In any encoding.
};

struct Beginning {
  std::string_view text;        // Up to kBeginningBytes of an input that is not compressed.
  bool is_all = false;          // The input ends there.
  bool is_named_table = false;  // Its name says so, as `a.csv` does.
  Kinds kinds = Kinds::kAll;
  Encoding encoding{};  // The one that the user named.
};

// More does not help.
inline constexpr std::size_t kBeginningBytes = std::size_t{64} << 10U;

// Errors: kInvalidArgument, for files that hold no text, with what to do instead.
Result<Shape> look_at(const Beginning& beginning);

// Of what the user says is a table; `delimiter` wins.
Shape table_shape(std::string_view start, std::optional<char> delimiter,
                  const Encoding& named = {});

// "UTF-16, a table with semicolons", for people.
std::string description(const Shape& shape);

// Makes lines in UTF-8 of the whole input. One that would lack any of `needles` (ASCII case
// ignored) may become `{}`.
std::unique_ptr<Converter> make_converter(const Shape& shape,
                                          std::span<const std::string> needles = {});

// Whether the name of a file says that it is a table, compressed or not.
bool names_table(std::string_view path);

}  // namespace lynxdb::input
