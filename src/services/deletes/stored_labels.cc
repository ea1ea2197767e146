#include "services/deletes/stored_labels.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "platform/base/feature_level.h"
#include "platform/base/hash.h"
#include "stored_labels.pb.h"

namespace lynxdb::deletes {
namespace {

std::vector<metadata::RecordPtr> label_records(const metadata::State& state, std::string_view id) {
  std::vector<metadata::RecordPtr> records;
  for (const metadata::RecordPtr& record : state.records.list(kDeleteLabelsKind))
    if (record->name.starts_with(fmt::format("{}/", id))) records.push_back(record);
  return records;
}

}  // namespace

Result<bool> store_labels(metadata::MetadataStore& store, const metadata::Delete& entry,
                          const ErasedValues& labels) {
  if (store.state()->feature_level < base::FeatureLevel::kLevel11) return true;
  const std::size_t part_bytes =
      std::min(store.command_bytes_max(), metadata::kRecordBodyBytesMax) / 4;
  wire::Labels part;
  std::size_t bytes = 0;
  bool has_all = true;
  for (const ErasedValues::Value& value : labels.values()) {
    wire::Value& stored = *part.add_values();
    stored.set_field(value.field);
    stored.set_regex(value.regex);
    stored.set_condition(value.condition);
    stored.set_is_distinctive(value.is_distinctive);
    bytes += stored.ByteSizeLong();
    if (bytes < part_bytes && &value != &labels.values().back()) continue;
    // Named by its content, so that another attempt replaces only an equal part.
    const std::string body = part.SerializeAsString();
    // The check stops a deposed leader, whose labels nobody would remove any more.
    const auto put = change_records(
        store, {{.action = metadata::RecordChange::Action::kCheck,
                 .record = {.kind = std::string(metadata::kDeletesKind), .name = entry.id},
                 .expected = entry.revision},
                {.record = {.kind = std::string(kDeleteLabelsKind),
                            .name = fmt::format("{}/{:016x}", entry.id, base::xxh3(body)),
                            .body = body}}});
    const auto current = find_delete(*store.state(), entry.id);
    const bool is_too_much = !put && current && current->revision == entry.revision &&
                             (put.error().code == ErrorCode::kConflict ||
                              put.error().code == ErrorCode::kInvalidArgument);
    if (!put && !is_too_much) return put.error();
    has_all = has_all && !is_too_much;
    part.Clear();
    bytes = 0;
  }
  return has_all;
}

Result<> add_stored_labels(const metadata::State& state, std::string_view id,
                           ErasedValues& values) {
  std::vector<ErasedValues::Value> all;
  for (const metadata::RecordPtr& record : label_records(state, id)) {
    wire::Labels part;
    if (!part.ParseFromString(record->body))
      return Error{ErrorCode::kCorruption, "the stored labels " + record->name + " are damaged"};
    for (const wire::Value& value : part.values())
      all.push_back({value.field(), value.regex(), value.condition(), value.is_distinctive()});
  }
  values.add(all);
  return {};
}

Result<> remove_stored_labels(metadata::MetadataStore& store, std::string_view id) {
  for (const metadata::RecordPtr& record : label_records(*store.state(), id))
    TRY(change_records(store, {{.action = metadata::RecordChange::Action::kDelete,
                                .record = {.kind = record->kind, .name = record->name}}}));
  return {};
}

}  // namespace lynxdb::deletes
