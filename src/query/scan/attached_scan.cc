#include "query/scan/attached_scan.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "data/event/label_fields.h"
#include "data/event/packed_fields.h"

namespace lynxdb::scan {
namespace {

class FieldAsRaw final : public query::SearchMatcher {
 public:
  FieldAsRaw(query::SearchMatcherPtr word, std::string field)
      : word_(std::move(word)), field_(std::move(field)) {}

  void filter(const event::EventBatch& batch, query::RowMask& mask) const override {
    event::EventBatch renamed(batch.rows());
    if (const event::ColumnPtr* column = batch.find(field_)) renamed.set(event::kRaw, *column);
    word_->filter(renamed, mask);
  }

 private:
  query::SearchMatcherPtr word_;
  std::string field_;
};

}  // namespace

bool names_attached_values(std::span<const std::string> fields) {
  return std::ranges::contains(fields, event::kAttachedValues);
}

std::vector<std::string> all_fields_of(const UnitReader& reader, const UnitScan& scan) {
  std::vector<std::string> fields = reader.field_names();
  std::erase_if(fields, [&](const auto& field) {
    return field == event::kPackedFields || !scan.request.matches_patterns(field);
  });
  if (std::ranges::count(scan.fields, event::kAttachedNames) > 0 && reader.has_attached())
    fields.emplace_back(event::kAttachedNames);
  std::erase_if(fields, event::is_label_request);
  if (std::ranges::count(scan.fields, event::kLabelNames) > 0)
    fields.emplace_back(event::kLabelNames);
  return fields;
}

query::RowCondition word_in_field(const query::RowCondition& word, const std::string& field) {
  return {.test = std::make_shared<FieldAsRaw>(word.test, field),
          .fields = {field},
          .is_word = true,
          .subject = field,
          .literals = word.literals,
          .deciding_sets = word.deciding_sets};
}

Result<> add_attached_values(UnitReader& reader, const segment::RowIds* rows,
                             event::EventBatch& batch) {
  const auto read = [&](const std::vector<std::string>& fields) {
    return rows == nullptr ? reader.read_all(fields) : reader.read(fields, *rows);
  };
  const event::EventBatch names = TRY(read({std::string(event::kAttachedNames)}));
  if (names.field_count() == 0) return {};
  const event::AttachedFields attached(*names.fields().front().column);
  std::vector<std::string> missing = attached.names();
  std::erase_if(missing, [&](const std::string& name) { return batch.find(name) != nullptr; });
  event::EventBatch fields = TRY(read(missing));
  for (const event::Field& field : batch.fields()) fields.set(field.name, field.column);
  batch.set(event::kAttachedValues, event::attached_values(attached, fields));
  return {};
}

void hint_at_older_events(const UnitScan& scan) {
  if (!names_attached_values(scan.request.fields)) return;
  scan.execution.hints.add(
      "in older events, stored before the upgrade to 0.9.0 (feature level 8), words are searched "
      "in _raw only; to search their attributes or labels, name the field, as in trace_id=*word*");
}

}  // namespace lynxdb::scan
