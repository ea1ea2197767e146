// Messages between the copies of partitions as bytes (cluster.proto, ReplicaMessage).
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "consensus/replication/message.h"
#include "platform/base/result.h"
#include "storage/store/store.h"

namespace lynxdb::cluster {

using AppendOutcomes = std::vector<Result<storage::Appended>>;

// Parts of one request, for the leader of their partitions (route/forwarder.h).
struct Forward {
  std::uint64_t id = 0;
  std::vector<storage::AppendRequest> parts;
};

struct ForwardReply {
  std::uint64_t id = 0;
  AppendOutcomes outcomes;  // In the order of the parts. Their partitions are not sent.
};

// All that one step of the replication core has for a peer. Only here may
// batches be slices (storage/store/shared_events.h).
struct Exchange {
  std::vector<replication::Fetch> fetches;
  std::vector<replication::FetchAnswer> answers;
};

struct ReplicaMessage {
  metadata::NodeId from;
  metadata::NodeId to;
  std::variant<Exchange, Forward, ForwardReply> what;
};

std::string encode(const ReplicaMessage& message);
// Payloads are taken as they are: whoever appends them checks them. Errors: kCorruption.
Result<ReplicaMessage> decode_replica_message(std::string_view bytes);

}  // namespace lynxdb::cluster
