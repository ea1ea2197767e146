#include "services/shippers/cluster_reports.h"

#include <utility>

#include "services/messages/fixed_frame.h"

namespace lynxdb::shippers {

std::string ListShippers::encode() const {
  return messages::FixedFrame{viewer.sees_all, viewer.key_id}.encode();
}

Result<ListShippers> ListShippers::decode(std::string_view bytes) {
  const messages::FixedFrame frame = TRY(messages::FixedFrame::decode(bytes));
  return ListShippers{{frame.flag, frame.text}};
}

void serve_reports(const Registry& registry, messages::Messenger& messenger) {
  messenger.handle<ListShippers>([&registry](const ListShippers& message) {
    return ListShippers::Reply{registry.report(message.viewer)};
  });
}

ClusterReports collect_reports(const Registry& registry, const messages::Messenger& messenger,
                               const auth::Viewer& viewer) {
  ClusterReports found;
  found.reports.push_back(registry.report(viewer));
  for (auto& [node, reply] : messenger.ask_others(ListShippers{viewer})) {
    if (reply)
      found.reports.push_back(std::move(reply->report));
    else
      found.silent_nodes.push_back(node);
  }
  return found;
}

}  // namespace lynxdb::shippers
