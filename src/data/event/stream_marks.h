// Marks: entries of kAttachedNames (attached_fields.h) that name no field, but say how a Loki push
// sent the event (docs/formats/segment.md, "Marks"). They hold field names, but never values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/attached_fields.h"
#include "platform/base/text.h"

namespace lynxdb::event {

// A mark is this byte, its kind and its text. The byte is invalid in UTF-8, so no client can send a
// name that begins with it.
inline constexpr char kMarkBegin = '\xfe';

enum class Mark : std::uint8_t {
  kClasses = 'C',  // The event has no other stream labels than those that are marked.
  // The text of these three is the name of a field.
  kLabel = 'L',
  kSourceLabel = 'S',  // It holds the stream label `source`.
  kAdded = 'A',        // Ingest attached it, so it is neither a label nor metadata.
  // These are about the line.
  kSpacing = 'W',  // See json_spacing.h.
  kLineEnd = 'E',  // The text is the line breaks that were removed from its end.
  // 'U' is in stored events, and has no meaning.
  kLevelWord = 'V',  // The text is the level that the first such word in the line names.
  kRebuilt = 'R',    // Never stored: a role hides part of the line, so it identifies no entry.
};

// Only in a segment's summary: a mark on the events that are copies of others in their row group.
inline constexpr std::string_view kCopyMark =
    "\xfe"
    "D\xff";

inline bool is_mark_entry(std::string_view entry) {
  return entry.size() >= 2 && entry[0] == kMarkBegin;
}
inline Mark kind_of_mark(std::string_view mark) { return static_cast<Mark>(mark[1]); }
inline std::string_view text_of_mark(std::string_view mark) { return mark.substr(2); }
inline bool is_about_field(Mark kind) {
  return kind == Mark::kLabel || kind == Mark::kSourceLabel || kind == Mark::kAdded;
}

// `text` must be UTF-8.
inline void append_mark(Mark kind, std::string_view text, std::string& list) {
  list += kMarkBegin;
  list += static_cast<char>(kind);
  list.append(text) += kAttachedNameEnd;
}

// Visits the names and marks in one value of kAttachedNames.
void for_each_entry(std::string_view list, const auto& visit) {
  while (!list.empty()) visit(base::take_until(list, kAttachedNameEnd));
}

// How the line that was sent differs from `_raw`, by a value of kAttachedNames, which it borrows.
struct LineMarks {
  explicit LineMarks(std::string_view list);

  std::string_view spacing;
  std::string_view line_end;
  bool may_be_envelope = true;  // See line_envelope.h.
};

// The distinct values of a kAttachedNames column, borrowed from it. The first is the empty list.
struct NameLists {
  // Null: no row has any.
  NameLists(const Column* names, std::size_t rows);

  std::vector<std::string_view> lists{1};
  std::vector<std::uint32_t> list_of_row;
};

}  // namespace lynxdb::event
