#include "node/cluster/salvage_records.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "consensus/metadata/immutable.h"
#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"

namespace lynxdb::node {
namespace {

using SalvageDecision = SalvageRecord::Decision;

constexpr std::string_view kSalvageKind = "_salvage";

// The offsets of `resent` follow, up to the end.
void salvage_layout(auto& io, auto& record) {
  io(record.node, record.file.partition, record.file.epoch, record.file.offsets.begin,
     record.file.offsets.end, record.decision, record.restored_to);
}

std::string_view salvage_state(SalvageDecision decision) {
  if (decision == SalvageDecision::kNone) return "kept";
  return decision == SalvageDecision::kRestore ? "restoring" : "discarding";
}

std::string salvage_note(std::uint64_t events, SalvageDecision decision, bool dry_run) {
  if (events == 0) return "no node holds salvaged events";
  if (decision == SalvageDecision::kNone)
    return fmt::format("{} salvaged events are missing from query results", events);
  const std::string_view verb = decision == SalvageDecision::kRestore ? "restored" : "discarded";
  if (dry_run) return fmt::format("{} salvaged events would be {}", events, verb);
  return fmt::format("{} salvaged events are being {} by the nodes that hold them", events, verb);
}

}  // namespace

Result<std::vector<SalvageRecord>> salvage_records(const metadata::State& state) {
  std::vector<SalvageRecord> found;
  for (const metadata::RecordPtr& stored : state.records.list(kSalvageKind)) {
    base::ByteReader in(stored->body);
    base::FieldReader read{in};
    salvage_layout(read, found.emplace_back());
    found.back().revision = stored->revision;
    while (!in.failed() && in.remaining() > 0) found.back().resent.insert(in.varint());
    if (in.failed() || found.back().decision > SalvageDecision::kDiscard)
      return Error{ErrorCode::kCorruption, "the salvage record " + stored->name + " is unreadable"};
  }
  return found;
}

metadata::RecordChange put_salvage(const SalvageRecord& record) {
  metadata::Record stored{.kind = std::string(kSalvageKind),
                          .name = record.node + "/" + record.file.name(),
                          .is_transient = true};
  base::FieldWriter write{stored.body};
  salvage_layout(write, record);
  for (const metadata::Offset offset : record.resent) base::put_varint(offset, stored.body);
  return {.record = std::move(stored), .expected = record.revision};
}

metadata::RecordChange delete_salvage(const SalvageRecord& record) {
  metadata::RecordChange change = put_salvage(record);
  change.action = metadata::RecordChange::Action::kDelete;
  return change;
}

Result<server::ClusterPlan> decide_salvage(metadata::MetadataStore& metadata,
                                           const metadata::State& state, SalvageDecision decision,
                                           bool dry_run) {
  server::ClusterPlan plan;
  plan.salvage.emplace();
  std::vector<metadata::RecordChange> changes;
  std::uint64_t events = 0;
  const bool decides = decision != SalvageDecision::kNone && !dry_run;
  for (SalvageRecord& record : TRY(salvage_records(state))) {
    // The files of a node that was removed from the cluster went with it.
    if (metadata::find_node(state, record.node) == nullptr) {
      if (decides) changes.push_back(delete_salvage(record));
      continue;
    }
    if (decision == SalvageDecision::kDiscard &&
        !state.records.list(metadata::kImmutableKind).empty())
      return Error{ErrorCode::kConflict, "salvaged events may belong to an immutable index",
                   "run `lynxdb cluster salvage restore`"};
    if (decides && record.decision != decision) {
      record.decision = decision;
      changes.push_back(put_salvage(record));
    }
    const metadata::OffsetRange left{std::max(record.file.offsets.begin, record.restored_to),
                                     record.file.offsets.end};
    events += left.size();
    plan.salvage->push_back({.node = record.node,
                             .partition = record.file.partition.value(),
                             .events = left.size(),
                             .state = std::string(salvage_state(record.decision))});
  }
  std::ranges::sort(*plan.salvage, {}, &server::SalvagedEvents::partition);
  if (!changes.empty()) TRY(change_records(metadata, std::move(changes)));
  plan.note = salvage_note(events, decision, dry_run);
  return plan;
}

}  // namespace lynxdb::node
