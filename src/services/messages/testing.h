// Connects messengers within one process, for tests.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "services/messages/messenger.h"

namespace lynxdb::messages::testing {

// Change it only while no message is under way.
class LocalNetwork {
 public:
  // The messenger lives as long as the network.
  Messenger& add(const std::string& name) {
    const Transport transport = std::bind_front(&LocalNetwork::send, this, name);
    return nodes_.try_emplace(name, transport).first->second;
  }

  std::set<std::string> down;       // These nodes do not answer.
  std::function<void()> on_send{};  // Called before each delivery.

 private:
  std::vector<NodeReply<std::string>> send(const std::string& from, const std::string& bytes,
                                           const IsOwner& is_owner) const {
    if (on_send) on_send();
    std::vector<NodeReply<std::string>> replies;
    for (const auto& [name, messenger] : nodes_) {
      if (name == from || (is_owner && !is_owner(name))) continue;
      if (down.contains(name))
        replies.push_back({name, Error{ErrorCode::kUnavailable, "it is down"}});
      else
        replies.push_back({name, messenger.receive(bytes)});
    }
    return replies;
  }

  std::map<std::string, Messenger> nodes_;
};

}  // namespace lynxdb::messages::testing
