// The shippers of all nodes (docs/formats/live.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "services/auth/audience.h"
#include "services/messages/messenger.h"
#include "services/shippers/registry.h"

namespace lynxdb::shippers {

struct ListShippers {
  static constexpr std::uint8_t kType = 7;
  struct Reply {
    NodeReport report;

    std::string encode() const { return encode_report(report); }
    static Result<Reply> decode(std::string_view bytes) { return Reply{TRY(decode_report(bytes))}; }
  };

  auth::Viewer viewer;

  std::string encode() const;
  static Result<ListShippers> decode(std::string_view bytes);
};

// `registry` must outlive the messenger's use.
void serve_reports(const Registry& registry, messages::Messenger& messenger);

struct ClusterReports {
  std::vector<NodeReport> reports;
  std::vector<std::string> silent_nodes;
};

// Blocks while it asks the other nodes.
ClusterReports collect_reports(const Registry& registry, const messages::Messenger& messenger,
                               const auth::Viewer& viewer);

}  // namespace lynxdb::shippers
