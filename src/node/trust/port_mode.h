// Whether a node's cluster port may still speak plain text, which it must while its cluster can
// have nodes of 0.9.0. The mode is kept in DATA_DIR/cluster-port.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::node {

enum class PortMode : std::uint8_t {
  kUndecided,  // Like kClosed, until the node learns that its cluster is open.
  kOpen,       // TLS and plain text.
  kClosed,     // TLS only, for good.
};

// What an undecided node has learned about the cluster that it belongs to or is about to join.
struct ClusterSighting {
  std::string cluster_id{};  // "" if there is no cluster yet.
  bool is_proven = false;    // From its own data or over TLS. Anyone can answer in plain text.
  bool has_level_9 = false;
  bool is_plain = false;  // A seed answered in plain text.

  bool operator==(const ClusterSighting&) const = default;
};

// What the object store said after the sighting.
struct StoreEvidence {
  std::set<std::string> closed_clusters{};
  bool is_used_by_cluster = false;
};

// The port opens only if the store answers and agrees. `is_held`: this node keeps the feature level
// below 9.
PortMode choose_port_mode(const ClusterSighting& sighting,
                          const std::optional<StoreEvidence>& store, bool is_held);

// Nothing if there is no file, as in the data directory of 0.9.0. A damaged one counts as
// kUndecided. Errors: kIo.
Result<std::optional<PortMode>> read_port_mode(io::FileSystem& files, const std::string& data_dir);
Result<> save_port_mode(io::FileSystem& files, const std::string& data_dir, PortMode mode);

}  // namespace lynxdb::node
