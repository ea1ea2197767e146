// How a UnitReader answers the pseudo-fields of event/label_fields.h.
#include <algorithm>
#include <set>

#include "data/event/label_fields.h"
#include "data/event/line_fields.h"
#include "data/event/stream_marks.h"
#include "query/scan/unit_reader.h"

namespace lynxdb::scan {
namespace {

// The fields that `names` lists as attached, or only those that it marks as stream labels.
std::set<std::string_view> listed_fields(const event::Column& names, bool only_labels) {
  std::set<std::string_view> fields;
  for (const std::string_view list : event::NameLists(&names, names.size()).lists) {
    event::for_each_entry(list, [&](std::string_view entry) {
      if (!event::is_mark_entry(entry)) {
        if (!only_labels) fields.insert(entry);
      } else if (event::kind_of_mark(entry) == event::Mark::kLabel ||
                 event::kind_of_mark(entry) == event::Mark::kSourceLabel) {
        fields.insert(event::text_of_mark(entry));
      }
    });
  }
  return fields;
}

bool has(std::span<const std::string> fields, std::string_view name) {
  return std::ranges::contains(fields, name);
}

bool has_requests(std::span<const std::string> fields) {
  return std::ranges::any_of(fields, event::is_label_request);
}

}  // namespace

// Those that are known without reading the names.
std::vector<std::string> UnitReader::stored_fields(Fields fields) const {
  if (!field_names_) field_names_ = field_names();
  std::set<std::string_view> stored;
  for (const std::string& field : fields) {
    if (event::is_spelling_request(field)) {
      for (const std::string& name : *field_names_)
        if (event::is_spelled_as(name, field) && name != event::kLabelNames) stored.insert(name);
    } else if (field.starts_with(event::kKnownLines)) {
      stored.insert(event::kLineFields);
    } else {
      stored.insert(event::is_label_request(field) ? event::kAttachedNames
                                                   : std::string_view(field));
    }
  }
  return {stored.begin(), stored.end()};
}

template <typename Read>
Result<event::EventBatch> UnitReader::read_with(Fields fields, const Read& read_stored) {
  if (!has_requests(fields)) return read_stored(fields);
  event::EventBatch batch = TRY(read_stored(stored_fields(fields)));
  for (const std::string& field : fields) {
    const event::ColumnPtr* const notes = batch.find(event::kLineFields);
    if (notes == nullptr || !field.starts_with(event::kKnownLines)) continue;
    batch.set(field, event::known_lines(*notes, field));
    batch.remove(event::kLineFields);
  }
  const event::ColumnPtr* const found = batch.find(event::kAttachedNames);
  if (found == nullptr) return batch;
  const event::ColumnPtr names = *found;
  if (has(fields, event::kAllAttached) || has(fields, event::kAllStreamLabels)) {
    std::vector<std::string> missing;
    for (const std::string_view name : listed_fields(*names, !has(fields, event::kAllAttached)))
      if (batch.find(name) == nullptr && !is_hidden(name) && !event::is_label_request(name))
        missing.emplace_back(name);
    const event::EventBatch more = TRY(read_stored(missing));
    for (const event::Field& field : more.fields()) batch.set(field.name, field.column);
  }
  if (!has(fields, event::kAttachedNames)) batch.remove(event::kAttachedNames);
  if (has(fields, event::kLabelNames)) batch.set(event::kLabelNames, names);
  return batch;
}

Result<event::EventBatch> UnitReader::read_all(Fields fields) {
  return read_with(fields, [&](Fields stored) { return stored_all(stored); });
}

Result<event::EventBatch> UnitReader::read(Fields fields, const segment::RowIds& rows) {
  return read_with(fields, [&](Fields stored) { return stored_rows(stored, rows); });
}

Result<event::EventBatch> UnitReader::read_in_order(Fields fields, const query::RowMask& mask) {
  return read_with(fields, [&](Fields stored) { return stored_in_order(stored, mask); });
}

Result<event::EventBatch> UnitReader::combinations(Fields fields) {
  // These take a second read, whose rows would not belong to those of the first.
  if (has(fields, event::kAllAttached) || has(fields, event::kAllStreamLabels))
    return event::EventBatch();
  return read_with(fields, [&](Fields stored) { return stored_combinations(stored); });
}

bool UnitReader::is_cheap(Fields fields) const {
  return has_requests(fields) ? stored_is_cheap(stored_fields(fields)) : stored_is_cheap(fields);
}

}  // namespace lynxdb::scan
