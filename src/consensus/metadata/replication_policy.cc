#include "consensus/metadata/replication_policy.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "consensus/metadata/apply_cluster.h"
#include "consensus/metadata/segment_codec.h"
#include "platform/base/bytes.h"

namespace lynxdb::metadata {
namespace {

constexpr std::string_view kPolicyKind = "_cluster";
constexpr std::string_view kPolicyName = "replication";

void put_min_isr_into_effect(State& state, std::uint32_t min_isr) {
  state.min_isr = min_isr;
  state.partitions.edit_all([&](PartitionId /*id*/, PartitionState& partition) {
    // This ISR can now commit without the eligible replicas, which would then lack events.
    if (partition.copies.isr.size() >= min_isr) partition.copies.elr.clear();
    // Rejects ISR changes that a leader proposed under the old value.
    ++partition.partition_epoch;
  });
}

}  // namespace

bool is_valid(const ReplicationPolicy& policy) {
  return policy.min_isr > 0 && policy.min_isr <= policy.replication_factor &&
         policy.replication_factor <= kReplicationFactorMax;
}

std::optional<ReplicationPolicy> stored_replication_policy(const State& state) {
  const RecordPtr record = state.records.find(kPolicyKind, kPolicyName);
  if (record == nullptr) return std::nullopt;
  base::ByteReader in(record->body);
  const ReplicationPolicy policy{read_u32(in), read_u32(in)};
  if (in.failed() || !is_valid(policy)) return std::nullopt;
  return policy;
}

ReplicationPolicy target_replication_policy(const State& state) {
  return stored_replication_policy(state).value_or(
      ReplicationPolicy{state.replication_factor, state.min_isr});
}

void enforce_replication_policy(State& state) {
  const ReplicationPolicy target = target_replication_policy(state);
  state.replication_factor = target.replication_factor;
  if (target.min_isr == state.min_isr) return;
  const auto is_ready = [&](const auto& entry) {
    return entry.second.copies.isr.size() >= target.min_isr;
  };
  if (target.min_isr < state.min_isr || std::ranges::all_of(state.partitions, is_ready))
    put_min_isr_into_effect(state, target.min_isr);
}

Result<> change(State& state, const SetReplication& command) {
  if (state.feature_level < base::FeatureLevel::kShipperEvents)
    return conflict("changing replication needs feature level 8");
  if (!is_valid(ReplicationPolicy{command.replication_factor, command.min_isr}))
    return conflict("the replication factor must be 1 to 7, and min_isr 1 to that factor");
  Record record{.kind = std::string(kPolicyKind), .name = std::string(kPolicyName)};
  base::put_varint(command.replication_factor, record.body);
  base::put_varint(command.min_isr, record.body);
  const RecordChange update{.record = std::move(record)};
  state.records = TRY(state.records.with({&update, 1}));
  return {};
}

}  // namespace lynxdb::metadata
