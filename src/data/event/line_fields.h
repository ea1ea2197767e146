// Where the fields that LogQL's `json` and `logfmt` find in a line differ from the event's stored
// fields. Elsewhere a query reads the columns, and not the line (docs/formats/line-notes.md).
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"

namespace lynxdb::event {

// Stored and hidden: for each row a list of notes, each followed by a comma. A note is a parser, a
// kind, and a label name or nothing. Without a note, a label is the one value that is spelled so
// and is no list. Null: nothing is known.
inline constexpr std::string_view kLineFields = "\x01\xffline";

inline constexpr std::string_view kEnvelopeLine = "log";

enum class LineSyntax : std::uint8_t { kJson = 'j', kLogfmt = 'l' };
// Without a name, these are about the whole line.
enum class LineNote : std::uint8_t {
  kAbsent = 'A',     // The line has no such field, whatever is stored.
  kDoubt = 'D',      // Only the line can tell.
  kPathDoubt = 'P',  // The same, but only for `json` with paths.
  // Of kJson and no name: `_raw` is an envelope around the line (line_envelope.h).
  kInEnvelope = 'E',
  kInField = 'F',  // Instead, if the field kEnvelopeLine is exactly the line.
};

std::string line_note(LineSyntax syntax, LineNote kind, std::string_view label);
// The key index knows the row groups with a doubt as those that have this field.
inline std::string field_of_doubt(std::string_view doubt) {
  return std::string(kLineFields).append(doubt);
}
// These two take any bytes as `notes`.
bool has_line_note(std::string_view notes, std::string_view note);
std::vector<std::string> doubts_in(std::string_view notes);

// Something that a parser takes from a line.
struct LineField {
  LineSyntax syntax = LineSyntax::kJson;
  // A label name, or with `is_path` keys joined by dots. Empty: whether the line has the syntax.
  std::string name{};
  bool is_path = false;
};

// The text of a value that is no list, as its line has it. Ingest keeps 5.0 as a float, which
// elsewhere prints as 5.
void append_as_in_line(ValueView value, std::string& out);

// False for names that built-in fields can have, about which there are no notes.
inline bool can_be_line_field(std::string_view label) { return !label.starts_with('_'); }
// A row's columns give all of `fields` unless it has one of these notes.
std::vector<std::string> doubts_about(std::span<const LineField> fields);

// A pseudo-field (label_fields.h): kLineFields, but null in the rows with one of some doubts.
std::string known_lines_request(std::span<const std::string> doubts);
bool is_known_line(std::string_view notes, std::string_view request);
ColumnPtr known_lines(const ColumnPtr& notes, std::string_view request);

// kLineFields for `batch`, whose fields must not change afterwards. Rows keep the notes that they
// have. Null if there are none.
ColumnPtr compare_lines_with_fields(const EventBatch& batch);

}  // namespace lynxdb::event
