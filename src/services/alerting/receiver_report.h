// What one node knows about its receivers, and what follows from the reports of all nodes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "services/messages/fixed_frame.h"
#include "services/notify/dispatcher.h"

namespace lynxdb::alerting {

struct ReceiverReport {
  std::string node{};
  std::string fingerprint{};  // Empty on a node that never evaluates rules.
  std::string heartbeat_error{};
  std::vector<notify::ReceiverStatus> receivers{};

  std::string encode() const;
  // Any bytes. Errors: kCorruption.
  static Result<ReceiverReport> decode(std::string_view bytes);
};
using GetReceivers = messages::EmptyMessage<13, ReceiverReport>;

struct ReceiverOverview {
  std::vector<notify::ReceiverStatus> receivers;  // By name, with the counts of all nodes.
  std::vector<std::string> problems;
};

// A failed attempt stops counting as a problem once any node has succeeded after it.
ReceiverOverview summarize_receivers(const std::vector<ReceiverReport>& reports);

}  // namespace lynxdb::alerting
