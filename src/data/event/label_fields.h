// Pseudo-fields by which a query asks a source for the fields that may be LogQL labels, whose
// stored names it cannot know. The fields come under their own names.
#pragma once

#include <string>
#include <string_view>

#include "data/event/event_batch.h"

namespace lynxdb::event {

// Delivered as a column: the values of kAttachedNames. Queries do not print it.
inline constexpr std::string_view kLabelNames = "_attached#names";
// These ask for the attached fields, and for those that are marked as stream labels.
inline constexpr std::string_view kAllAttached = "_attached#fields";
inline constexpr std::string_view kAllStreamLabels = "_attached#labels";

// With label names behind it, separated by commas: asks for every field that is spelled as one of
// them, attached or not. In a condition it stands for the values of all these.
inline constexpr std::string_view kSpelledAs = "_attached#as:";

// Begins a known_lines_request() (line_fields.h). Delivered as a column.
inline constexpr std::string_view kKnownLines = "_attached#known:";

inline bool is_spelling_request(std::string_view field) { return field.starts_with(kSpelledAs); }
inline bool is_label_request(std::string_view field) {
  return field == kLabelNames || field == kAllAttached || field == kAllStreamLabels ||
         is_spelling_request(field) || field.starts_with(kKnownLines);
}

// Other characters than ASCII letters, digits and `_` become `_`, and a leading digit gets one.
std::string spelling_of(std::string_view field);
// Whether that is one of the names of a spelling request.
bool is_spelled_as(std::string_view field, std::string_view request);
// False only if that holds for no field whose name begins with `prefix` or is a prefix of it.
bool may_be_spelled_as(std::string_view prefix, std::string_view request);
// What a spelling request stands for: a list where the batch has several such fields.
ColumnPtr spelled_values(const EventBatch& batch, std::string_view request);

}  // namespace lynxdb::event
