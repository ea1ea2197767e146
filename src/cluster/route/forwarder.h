// Sends small writes to their leaders over the replication streams, where they share frames with
// other requests and with replication, and hold no thread.
//
// Those streams are one-way and may lose messages. So a leader gets writes this way only while its
// replies keep arriving; everything else, and every retry, is left to the Append call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/rpc/data_calls.h"
#include "platform/base/mutex.h"

namespace lynxdb::cluster {

// Thread-safe.
class Forwarder {
 public:
  using Done = std::function<void(AppendOutcomes)>;

  struct Write {
    metadata::NodeId leader;
    std::vector<storage::AppendRequest> parts;
    std::size_t bytes = 0;
    Deadline deadline;
    Done done;  // Called once, on any thread. kUnavailable: the outcome is unknown.
  };

  // `calls` must outlive it.
  Forwarder(DataCalls& calls, std::string own_name);

  // False: the write was not sent, and `done` will not be called.
  bool forward(const metadata::State& state, Write write) EXCLUDES(mutex_);
  void receive(metadata::NodeId from, ForwardReply reply) EXCLUDES(mutex_);
  // Fails the writes that are late, or whose leader or stream is gone. Call it often.
  void fail_lost(const metadata::State& state) EXCLUDES(mutex_);
  void fail_all() EXCLUDES(mutex_);

 private:
  struct Pending {
    std::vector<metadata::PartitionId> partitions;
    std::size_t bytes = 0;
    Deadline deadline;
    metadata::NodeEpoch leader_node_epoch = 0;
    std::uint64_t stream_breaks = 0;
    Done done;
  };
  struct Link {
    std::map<std::uint64_t, Pending> pending;
    std::size_t pending_bytes = 0;
    std::uint64_t stream_breaks = 0;
    Deadline usable_until;
    Deadline next_ping;
  };
  using IsLost = std::function<bool(metadata::NodeId, const Pending&)>;

  bool is_usable(metadata::NodeId self, metadata::NodeId leader, std::uint64_t stream_breaks)
      EXCLUDES(mutex_);
  std::optional<std::uint64_t> add(metadata::NodeId leader, Pending pending) EXCLUDES(mutex_);
  std::optional<Pending> take(metadata::NodeId leader, std::uint64_t id) REQUIRES(mutex_);
  void fail_if(const IsLost& is_lost) EXCLUDES(mutex_);

  DataCalls& calls_;
  const std::string own_name_;
  base::Mutex mutex_;
  // Starts at random, so that a reply to an earlier process matches nothing.
  std::uint64_t next_id_ GUARDED_BY(mutex_);
  std::map<metadata::NodeId, Link> links_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::cluster
