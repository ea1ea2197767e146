#include "node/trust/port_mode.h"

#include <string_view>

#include "platform/io/whole_file.h"

namespace lynxdb::node {
namespace {

constexpr std::uint64_t kPortModeBytesMax = 64;

std::string port_mode_file(const std::string& data_dir) { return data_dir + "/cluster-port"; }

std::string_view port_mode_line(PortMode mode) {
  if (mode == PortMode::kUndecided) return "undecided\n";
  return mode == PortMode::kOpen ? "open\n" : "closed\n";
}

}  // namespace

PortMode choose_port_mode(const ClusterSighting& sighting,
                          const std::optional<StoreEvidence>& store, bool is_held) {
  if (sighting.is_proven && sighting.has_level_9) return PortMode::kClosed;
  if (!store) return PortMode::kUndecided;
  if (sighting.cluster_id.empty()) {
    // Founding a cluster together with older nodes.
    const bool may_open = is_held && sighting.is_plain && store->closed_clusters.empty();
    return may_open ? PortMode::kOpen : PortMode::kUndecided;
  }
  if (store->closed_clusters.contains(sighting.cluster_id)) return PortMode::kClosed;
  if (sighting.is_proven) return PortMode::kOpen;
  // A stranger could name an older cluster to keep this node from the closed one that it is for.
  const bool is_credible = store->is_used_by_cluster && (is_held || store->closed_clusters.empty());
  return is_credible ? PortMode::kOpen : PortMode::kUndecided;
}

Result<std::optional<PortMode>> read_port_mode(io::FileSystem& files, const std::string& data_dir) {
  const Result<std::string> text =
      io::read_file(files, port_mode_file(data_dir), kPortModeBytesMax);
  if (!text && text.error().code == ErrorCode::kNotFound) return std::optional<PortMode>();
  if (!text && text.error().code != ErrorCode::kOutOfBudget) return text.error();
  for (const PortMode mode : {PortMode::kOpen, PortMode::kClosed})
    if (text && *text == port_mode_line(mode)) return std::optional(mode);
  return std::optional(PortMode::kUndecided);
}

Result<> save_port_mode(io::FileSystem& files, const std::string& data_dir, PortMode mode) {
  return io::replace_file(files, port_mode_file(data_dir), port_mode_line(mode));
}

}  // namespace lynxdb::node
