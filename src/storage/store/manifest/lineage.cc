#include "storage/store/manifest/lineage.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>

#include "lineage.pb.h"
#include "platform/base/random_id.h"
#include "storage/store/manifest/ownership.h"

namespace lynxdb::storage {
namespace {

constexpr const char* kLineageKind = "_lineage";
constexpr const char* kLineageName = "head";
constexpr std::string_view kLineagePrefix = "lineage/";
constexpr std::size_t kLineageObjectsMax = 1'000'000;
constexpr std::array<std::string_view, 3> kLineageSuffixes{".link", ".dispute", ".refusal"};

// The name is EPOCH-SEQUENCE-VERSION-TOKEN.MARK. Others are ignored.
void add_lineage_object(std::string_view name, BucketLineage& lineage) {
  LineageLink link;
  for (std::uint64_t* number : {&link.epoch, &link.sequence, &link.version}) {
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), *number);
    name.remove_prefix(static_cast<std::size_t>(end - name.data()));
    if (error != std::errc() || !name.starts_with('-')) return;
    name.remove_prefix(1);
  }
  link.token = name.substr(0, name.rfind('.'));
  const std::array lists{&lineage.links, &lineage.disputes, &lineage.refusals};
  for (std::size_t i = 0; i < lists.size(); ++i)
    if (name.ends_with(kLineageSuffixes.at(i))) lists.at(i)->push_back(link);
}

using Lineages = std::map<std::string, BucketLineage>;  // By cluster id.

Result<Lineages> list_lineages(io::ObjectStore& objects, std::string_view prefix) {
  Lineages all;
  for (const io::ObjectInfo& object : TRY(io::list_all(objects, prefix, kLineageObjectsMax))) {
    const std::string_view key = object.key;
    add_lineage_object(key.substr(key.rfind('/') + 1), all[std::string(cluster_of_key(key))]);
  }
  return all;
}

// The links at which a copy may be now.
std::vector<LineageLink> lineage_heads(const BucketLineage& lineage) {
  std::vector<LineageLink> heads = lineage.disputes;
  heads.insert(heads.end(), lineage.refusals.begin(), lineage.refusals.end());
  if (!lineage.links.empty()) heads.push_back(lineage.links.back());
  return heads;
}

std::uint64_t newest_lineage_epoch(const BucketLineage& lineage) {
  std::uint64_t epoch = 0;
  for (const LineageLink& head : lineage_heads(lineage)) epoch = std::max(epoch, head.epoch);
  return epoch;
}

// So that an old command cannot choose a copy that is gone. One that still runs reports again.
Result<> forget_other_copies(io::ObjectStore& objects, std::string_view cluster_id,
                             const BucketLineage& lineage) {
  std::vector<std::string> keys;
  keys.reserve(lineage.disputes.size() + lineage.refusals.size());
  for (const LineageLink& link : lineage.disputes)
    keys.push_back(lineage_key(cluster_id, link, LineageMark::kDispute));
  for (const LineageLink& link : lineage.refusals)
    keys.push_back(lineage_key(cluster_id, link, LineageMark::kRefusal));
  return objects.remove(keys);
}

}  // namespace

Result<LineageRecord> lineage_of(const metadata::State& state) {
  const metadata::RecordPtr stored = state.records.find(kLineageKind, kLineageName);
  if (stored == nullptr) return LineageRecord{.link = {.token = state.cluster_id}};
  lineage_pb::Head head;
  if (!head.ParseFromString(stored->body) ||
      head.standing() > static_cast<std::uint32_t>(Standing::kDiverged))
    return Error{ErrorCode::kCorruption, "the metadata record _lineage/head cannot be read",
                 "upgrade this node to the version of the others"};
  return LineageRecord{.link = {head.epoch(), head.sequence(), head.version(), head.token()},
                       .standing = static_cast<Standing>(head.standing()),
                       .rewinds = head.rewinds(),
                       .revision = stored->revision};
}

metadata::RecordChange put_lineage(const LineageRecord& record) {
  lineage_pb::Head head;
  head.set_epoch(record.link.epoch);
  head.set_sequence(record.link.sequence);
  head.set_version(record.link.version);
  head.set_token(record.link.token);
  head.set_standing(static_cast<std::uint32_t>(record.standing));
  head.set_rewinds(record.rewinds);
  return {.record = {.kind = kLineageKind,
                     .name = kLineageName,
                     .body = head.SerializeAsString(),
                     .is_transient = true},
          .expected = record.revision};
}

std::optional<Error> history_conflict(const metadata::State& state) {
  const Result<LineageRecord> record = lineage_of(state);
  if (!record || record->standing < Standing::kContested) return std::nullopt;
  const std::string claim = fmt::format("`lynxdb cluster claim {} --yes`", record->link.token);
  if (record->standing == Standing::kContested)
    return Error{ErrorCode::kUnavailable,
                 "another copy of this cluster uses the same object store, so no manifest is "
                 "written and nothing is deleted",
                 "to keep this copy, stop the other one and run " + claim};
  return Error{
      ErrorCode::kUnavailable,
      "the object store has a history that this cluster lacks, because it was cloned or "
      "rolled back: queries may miss events, no manifest is written and nothing is deleted",
      "if a clone wrote that history, stop the clone and run " + claim +
          "; after a rollback, export the events received since, stop all nodes and run "
          "`lynxdb cluster recover`"};
}

std::string lineage_key(std::string_view cluster_id, const LineageLink& link, LineageMark mark) {
  return fmt::format("{}{}/{:010}-{:020}-{}-{}{}", kLineagePrefix, cluster_id, link.epoch,
                     link.sequence, link.version, link.token,
                     kLineageSuffixes.at(static_cast<std::size_t>(mark)));
}

LineageLink BucketLineage::resolve(const LineageLink& own) const {
  LineageLink newest = own;
  for (const LineageLink& link : links)
    if (link.token == own.token && link.epoch > newest.epoch) newest = link;
  return newest;
}

bool BucketLineage::excludes(const LineageLink& own) const {
  const auto position = resolve(own).position();
  return std::ranges::any_of(links, [&](const LineageLink& link) {
    return link.position() >= position && link.token != own.token;
  });
}

bool BucketLineage::is_disputed(const LineageLink& own) const {
  return !disputes.empty() && disputes.back().epoch >= resolve(own).epoch;
}

Result<BucketLineage> read_lineage(io::ObjectStore& objects, std::string_view cluster_id) {
  Lineages all = TRY(list_lineages(objects, fmt::format("{}{}/", kLineagePrefix, cluster_id)));
  return std::move(all[std::string(cluster_id)]);
}

Result<std::string> claim_history(io::ObjectStore& objects, std::string_view token, bool dry_run) {
  for (const auto& [cluster_id, lineage] : TRY(list_lineages(objects, kLineagePrefix))) {
    const std::vector<LineageLink> heads = lineage_heads(lineage);
    const auto chosen = std::ranges::find(heads, token, &LineageLink::token);
    if (chosen == heads.end()) continue;
    if (dry_run) return cluster_id;
    const LineageLink claim{newest_lineage_epoch(lineage) + 1, 0, chosen->version, chosen->token};
    TRY(objects.put(lineage_key(cluster_id, claim, LineageMark::kLink), ""));
    TRY(forget_other_copies(objects, cluster_id, lineage));
    return cluster_id;
  }
  return Error{
      ErrorCode::kNotFound,
      fmt::format("the object store knows no copy of a cluster at '{}'", token),
      "take the command from `lynxdb status` or the log of the copy that you want to keep"};
}

Result<metadata::State> with_new_lineage(io::ObjectStore& objects, metadata::State state) {
  const BucketLineage lineage = TRY(read_lineage(objects, state.cluster_id));
  LineageRecord record = TRY(lineage_of(state));
  if (lineage.links.empty() && record.revision == 0) return state;
  record.link = {std::max(record.link.epoch, newest_lineage_epoch(lineage)) + 1, 1, state.version,
                 base::random_id()};
  record.standing = Standing::kOwner;
  state.records = TRY(state.records.with(std::array{put_lineage(record)}));
  TRY(forget_other_copies(objects, state.cluster_id, lineage));
  return state;
}

}  // namespace lynxdb::storage
