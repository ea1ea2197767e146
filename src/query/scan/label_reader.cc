#include "query/scan/label_reader.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "data/event/label_fields.h"
#include "data/event/line_fields.h"
#include "data/event/stream_marks.h"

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

class LabelReader final : public UnitReader {
 public:
  explicit LabelReader(std::unique_ptr<UnitReader> reader) : reader_(std::move(reader)) {}

  Result<event::EventBatch> read_all(std::span<const std::string> fields) override {
    return read_with(fields, [&](auto stored) { return reader_->read_all(stored); });
  }
  Result<event::EventBatch> read(std::span<const std::string> fields,
                                 const segment::RowIds& rows) override {
    return read_with(fields, [&](auto stored) { return reader_->read(stored, rows); });
  }
  Result<event::EventBatch> read_in_order(std::span<const std::string> fields,
                                          const query::RowMask& mask) override {
    return read_with(fields, [&](auto stored) { return reader_->read_in_order(stored, mask); });
  }
  Result<event::EventBatch> combinations(std::span<const std::string> fields) override {
    // These take a second read, whose rows would not belong to those of the first.
    if (has(fields, event::kAllAttached) || has(fields, event::kAllStreamLabels))
      return event::EventBatch();
    return read_with(fields, [&](auto stored) { return reader_->combinations(stored); });
  }
  bool is_cheap(std::span<const std::string> fields) const override {
    return has_requests(fields) ? reader_->is_cheap(stored_fields(fields))
                                : reader_->is_cheap(fields);
  }

  std::size_t rows() const override { return reader_->rows(); }
  std::vector<std::string> field_names() const override { return reader_->field_names(); }
  bool has_attached() const override { return reader_->has_attached(); }
  Result<> keep_within(const TimeRange& time, query::RowMask& mask) override {
    return reader_->keep_within(time, mask);
  }
  segment::RowIds in_order(const query::RowMask& mask) const override {
    return reader_->in_order(mask);
  }
  void keep_first(std::size_t count, query::RowMask& mask) const override {
    reader_->keep_first(count, mask);
  }
  Result<bool> use_windows(const query::MatchedField& matched, std::size_t rows) override {
    return reader_->use_windows(matched, rows);
  }
  void drop_windows(const std::string& field) override { reader_->drop_windows(field); }
  Result<> rule_out(const query::RowCondition& condition, query::RowMask& mask) override {
    return reader_->rule_out(condition, mask);
  }
  Result<> settle(const query::RowCondition& condition, query::RowMask& mask,
                  query::RowMask& passing) override {
    return reader_->settle(condition, mask, passing);
  }

 private:
  static bool has_requests(std::span<const std::string> fields) {
    return std::ranges::any_of(fields, event::is_label_request);
  }
  static bool has(std::span<const std::string> fields, std::string_view name) {
    return std::ranges::find(fields, name) != fields.end();
  }

  // Those that are known without reading the names.
  std::vector<std::string> stored_fields(std::span<const std::string> fields) const {
    if (!field_names_) field_names_ = reader_->field_names();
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
  Result<event::EventBatch> read_with(std::span<const std::string> fields, const Read& read) {
    if (!has_requests(fields)) return read(fields);
    event::EventBatch batch = TRY(read(stored_fields(fields)));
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
      const event::EventBatch more = TRY(read(missing));
      for (const event::Field& field : more.fields()) batch.set(field.name, field.column);
    }
    if (!has(fields, event::kAttachedNames)) batch.remove(event::kAttachedNames);
    if (has(fields, event::kLabelNames)) batch.set(event::kLabelNames, names);
    return batch;
  }

  const std::unique_ptr<UnitReader> reader_;
  mutable std::optional<std::vector<std::string>> field_names_;
};

}  // namespace

std::unique_ptr<UnitReader> with_label_fields(std::unique_ptr<UnitReader> reader) {
  return std::make_unique<LabelReader>(std::move(reader));
}

}  // namespace lynxdb::scan
