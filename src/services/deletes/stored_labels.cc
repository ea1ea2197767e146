#include "services/deletes/stored_labels.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "consensus/metadata/id_runs.h"
#include "platform/base/feature_level.h"
#include "platform/base/hash.h"
#include "stored_labels.pb.h"

namespace lynxdb::deletes {
namespace {

std::string label_object_key(std::string_view name) {
  return fmt::format("{}{}", metadata::kLabelObjectsPrefix, name);
}

std::vector<metadata::RecordPtr> label_records(const metadata::State& state, std::string_view id) {
  std::vector<metadata::RecordPtr> records;
  for (const metadata::RecordPtr& record : state.records.list(kDeleteLabelsKind))
    if (record->name.starts_with(fmt::format("{}/", id))) records.push_back(record);
  return records;
}

Result<std::vector<io::ObjectInfo>> label_objects(io::ObjectStore& objects, std::string_view id) {
  return io::list_all(objects, label_object_key(id) + "/", SIZE_MAX);
}

Result<> store_label_part(metadata::MetadataStore& store, io::ObjectStore& objects,
                          const metadata::Delete& entry, const std::string& body) {
  // Named by its content, so that another attempt replaces only an equal part.
  const std::string name = fmt::format("{}/{:016x}", entry.id, base::xxh3(body));
  // The check stops a deposed leader, whose labels nobody would remove any more.
  const metadata::RecordChange check{
      .action = metadata::RecordChange::Action::kCheck,
      .record = {.kind = std::string(metadata::kDeletesKind), .name = entry.id},
      .expected = entry.revision};
  const auto put = change_records(
      store,
      {check, {.record = {.kind = std::string(kDeleteLabelsKind), .name = name, .body = body}}});
  if (put) return {};
  if (put.error().code != ErrorCode::kConflict && put.error().code != ErrorCode::kInvalidArgument)
    return put.error();
  TRY(change_records(store, {check}));
  const metadata::IdRun object{label_object_key(name), body.size(), base::crc32c(body)};
  TRY(objects.put(object.object_key, body));
  const auto checked =
      change_records(store, {check, put_id_run(object, metadata::kLabelObjectKind)});
  if (checked) return {};
  // The upload may have ended after the next leader removed these objects.
  if (const auto current = find_delete(*store.state(), entry.id);
      !current || current->phase > metadata::DeletePhase::kPurging)
    TRY(remove_label_objects(objects, entry.id));
  return checked.error();
}

Result<> read_label_part(std::string_view name, const std::string& body,
                         std::vector<ErasedValues::Value>& values) {
  wire::Labels part;
  if (!name.ends_with(fmt::format("{:016x}", base::xxh3(body))) || !part.ParseFromString(body))
    return Error{ErrorCode::kCorruption, fmt::format("the stored labels {} are damaged", name)};
  for (const wire::Value& value : part.values())
    values.push_back({value.field(), value.regex(), value.condition(), value.is_distinctive()});
  return {};
}

}  // namespace

Result<> store_labels(metadata::MetadataStore& store, io::ObjectStore& objects,
                      const metadata::Delete& entry, const ErasedValues& labels) {
  if (store.state()->feature_level < base::FeatureLevel::kLevel11) return {};
  const std::size_t part_bytes =
      std::min(store.command_bytes_max(), metadata::kRecordBodyBytesMax) / 4;
  wire::Labels part;
  std::size_t bytes = 0;
  for (const ErasedValues::Value& value : labels.values()) {
    wire::Value& stored = *part.add_values();
    stored.set_field(value.field);
    stored.set_regex(value.regex);
    stored.set_condition(value.condition);
    stored.set_is_distinctive(value.is_distinctive);
    bytes += stored.ByteSizeLong();
    if (bytes < part_bytes && &value != &labels.values().back()) continue;
    TRY(store_label_part(store, objects, entry, part.SerializeAsString()));
    part.Clear();
    bytes = 0;
  }
  return {};
}

Result<> add_stored_labels(const metadata::State& state, io::ObjectStore& objects,
                           std::string_view id, ErasedValues& values) {
  std::vector<ErasedValues::Value> all;
  for (const metadata::RecordPtr& record : label_records(state, id))
    TRY(read_label_part(record->name, record->body, all));
  for (const io::ObjectInfo& object : TRY(label_objects(objects, id)))
    TRY(read_label_part(object.key, TRY(objects.get(object.key, {0, object.size_bytes})), all));
  return values.add(all);
}

Result<bool> has_label_objects(io::ObjectStore& objects, std::string_view id) {
  return !TRY(label_objects(objects, id)).empty();
}

Result<> remove_label_objects(io::ObjectStore& objects, std::string_view id) {
  for (const io::ObjectInfo& object : TRY(label_objects(objects, id)))
    TRY(objects.remove({&object.key, 1}));
  return {};
}

Result<> remove_label_records(metadata::MetadataStore& store, std::string_view id) {
  const metadata::StatePtr state = store.state();
  std::vector<metadata::RecordPtr> records = label_records(*state, id);
  for (const metadata::RecordPtr& record : state->records.list(metadata::kLabelObjectKind))
    if (record->name.starts_with(label_object_key(id) + "/")) records.push_back(record);
  for (const metadata::RecordPtr& record : records)
    TRY(change_records(store, {metadata::record_removal(record->kind, record->name)}));
  return {};
}

}  // namespace lynxdb::deletes
