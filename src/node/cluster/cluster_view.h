// The cluster as one of its nodes sees it now. The agreed state may be old: a node that has lost
// touch goes by the last one that it heard of, in which all are well.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/liveness/link_table.h"
#include "consensus/metadata/state.h"
#include "node/cluster/certificate_fault.h"
#include "node/cluster/contacts.h"
#include "node/store_monitor.h"
#include "platform/base/error.h"
#include "platform/base/problems.h"

namespace lynxdb::node {

struct ClusterView {
  const metadata::State& state;
  std::string own_name;
  bool has_lease = false;                   // The cluster has heard of this node lately.
  std::optional<storage::Trouble> trouble;  // Of this node.
  ContactsByNode contacts;                  // Of the others.
  std::vector<std::string> seeds;           // cluster.seeds
  // By this node or one that it hears. Else no lease is renewed, and soon nobody leads partitions.
  bool is_metadata_led = true;
  std::optional<base::Error> metadata_problem{};  // MetadataEngine::problem()
  // Their leaders are new, and cannot tell what was committed before more copies are back.
  std::set<metadata::PartitionId> unsure_partitions{};
  storage::DiskHealth disk{};  // Of this node.
  CertificateFaults certificate_faults{};
  std::vector<base::Problem> own_problems{};
  std::string retention_disagreement{};
  std::optional<std::set<std::uint64_t>> voters{};  // MetadataEngine::voters()
  cluster::LinkStatus links{};
  // boot_time_ms(), and what people's clocks say at that moment.
  std::int64_t now_ms = 0;
  std::int64_t wall_ns = 0;

  const Contact* contact(metadata::NodeId node) const;
  // It lives, as far as can be seen from here.
  bool hears(metadata::NodeId node) const;
  // Why it takes no events. A slow disk is no such reason.
  const storage::Trouble* trouble_of(metadata::NodeId node) const;
  // Some other node answers.
  bool hears_anybody() const;
  // The others go on without this node, and it does not learn who leads what by now.
  bool is_left_behind() const {
    return !has_lease && is_metadata_led && metadata_problem && hears_anybody();
  }
  // Its own certificate ran out, and no connection from before is left that would do.
  bool is_shut_out() const;
  // It has withdrawn, or still depends on a partition leader behind a broken link.
  bool is_hampered_by_links() const;
  // So much that clients should go elsewhere. Not if it reaches some leaders, and the others are
  // isolated: every node would say so then.
  bool is_stopped_by_links() const;
  // When it answered last, for people.
  std::optional<std::int64_t> heard_ns(metadata::NodeId node) const;
};

struct PartitionCounts {
  std::size_t total = 0;
  std::size_t leaderless = 0;
  std::size_t under_min_isr = 0;
  std::size_t under_replicated = 0;
  std::size_t stopped = 0;     // Leaderless or under min_isr: events are answered with 503.
  std::size_t refusing = 0;    // Take no events: stopped, or their leader is in trouble.
  std::size_t unreadable = 0;  // Nobody can tell their newest events.
  std::size_t incomplete = 0;  // Fewer copies in sync than there are nodes for.
  std::size_t vulnerable = 0;  // Take events, and will not once a copy more is lost.
};
PartitionCounts count_partitions(const ClusterView& view);

// Nodes that copies may be on.
std::size_t members_with_copies(const metadata::State& state);

}  // namespace lynxdb::node
