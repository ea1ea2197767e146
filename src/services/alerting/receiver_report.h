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
};

std::string encode_receiver_report(const ReceiverReport& report);
// Any bytes. Errors: kCorruption.
Result<ReceiverReport> decode_receiver_report(std::string_view bytes);

struct ReceiverReply {
  ReceiverReport report;

  std::string encode() const { return encode_receiver_report(report); }
  static Result<ReceiverReply> decode(std::string_view bytes) {
    return ReceiverReply{TRY(decode_receiver_report(bytes))};
  }
};
using GetReceivers = messages::EmptyMessage<13, ReceiverReply>;

struct ReceiverOverview {
  std::vector<notify::ReceiverStatus> receivers;  // By name, with the counts of all nodes.
  std::vector<std::string> problems;
};

// A failed attempt stops counting as a problem once any node has succeeded after it.
ReceiverOverview summarize_receivers(const std::vector<ReceiverReport>& reports);

}  // namespace lynxdb::alerting
