#include "node/cluster/replication_change.h"

#include <fmt/format.h>

#include <string_view>

#include "node/cluster/cluster_view.h"

namespace lynxdb::node {
namespace {

std::string describe_setting(std::string_view name, std::uint32_t from, std::uint32_t to,
                             bool dry_run) {
  if (from == to) return fmt::format("{} stays {}", name, to);
  return fmt::format("{} {} from {} to {}", name, dry_run ? "would change" : "changes", from, to);
}

}  // namespace

Result<metadata::ReplicationPolicy> requested_policy(const metadata::State& state,
                                                     const server::ClusterWish& wish) {
  const metadata::ReplicationPolicy current = metadata::target_replication_policy(state);
  metadata::ReplicationPolicy policy = current;
  if (wish.replication_factor != 0) policy.replication_factor = wish.replication_factor;
  if (wish.min_isr != 0) policy.min_isr = wish.min_isr;
  if (!metadata::is_valid(policy))
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("min_isr {} would exceed the replication factor {}", policy.min_isr,
                             policy.replication_factor),
                 "change both in one request"};
  const std::size_t nodes = members_with_copies(state);
  const auto check_raise = [&](std::string_view name, std::uint32_t from,
                               std::uint32_t to) -> Result<> {
    if (to <= from || to <= nodes) return {};
    return Error{
        ErrorCode::kConflict,
        fmt::format("{} {} needs {} ingest nodes, but the cluster has {}", name, to, to, nodes),
        "add nodes first"};
  };
  TRY(check_raise("replication factor", current.replication_factor, policy.replication_factor));
  TRY(check_raise("min_isr", current.min_isr, policy.min_isr));
  return policy;
}

std::string describe_replication_change(const metadata::State& before, const metadata::State& after,
                                        bool dry_run) {
  const auto [factor, min_isr] = metadata::target_replication_policy(after);
  std::string text =
      describe_setting("the replication factor", before.replication_factor, factor, dry_run) +
      ", and " + describe_setting("min_isr", before.min_isr, min_isr, dry_run);
  if (after.min_isr < min_isr)
    text += fmt::format(" once every partition has {} replicas in sync", min_isr);
  if (min_isr == 1) text += "; with min_isr 1, losing one disk can lose acknowledged events";
  if (min_isr == factor) text += "; losing one replica interrupts writes to its partition";
  return text;
}

}  // namespace lynxdb::node
