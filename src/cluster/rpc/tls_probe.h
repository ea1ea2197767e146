// What another node shows on its cluster port, and whether it takes what this one shows. gRPC says
// of a handshake that failed neither with whom nor why.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "cluster/rpc/cluster_tls.h"

namespace lynxdb::cluster {

struct TlsPeer {
  std::int64_t valid_until_s = 0;  // Of its certificate: Unix time.
  // Why no connection can be made, in a half-sentence about the other node ("its certificate ...");
  // empty when one can.
  std::string problem{};
  std::string certificate_id{};  // If it presents an automatic certificate.
  bool has_certificate = false;
  bool is_trusted = false;    // By this node.
  bool accepts_ours = false;  // With automatic TLS, known even if it is not trusted.
};

// Shakes hands with host:port as a node would. Nothing: nobody answers there, or not in time (for
// each step).
std::optional<TlsPeer> probe_tls(const std::string& address, const ClusterTls& tls,
                                 std::chrono::milliseconds timeout);

}  // namespace lynxdb::cluster
