// Writes to and reads of the partitions that this node leads, for itself and for other nodes.
#pragma once

#include <atomic>
#include <functional>
#include <shared_mutex>
#include <string>

#include "cluster/replica/replica_host.h"
#include "cluster/route/held_tails.h"
#include "cluster/rpc/data_handlers.h"
#include "platform/base/mutex.h"
#include "platform/base/shared_mutex.h"
#include "storage/store/store.h"

namespace lynxdb::cluster {

// Thread-safe. All must outlive it.
class LeaderService final : public DataHandlers {
 public:
  using TakeReply = std::function<void(metadata::NodeId from, ForwardReply reply)>;

  // `take_reply` gets the replies to the writes that this node forwarded.
  LeaderService(ClusterMetadata& metadata, ReplicaHost& replicas, storage::Store& store,
                DataCalls& calls, TakeReply take_reply)
      : metadata_(metadata),
        replicas_(replicas),
        store_(store),
        calls_(calls),
        take_reply_(std::move(take_reply)) {}

  void receive(std::vector<ReplicaMessage> messages) override;
  AppendOutcomes append(std::vector<storage::AppendRequest> requests, Deadline deadline) override;
  Result<TailHold> hold_tail(metadata::Version version, const std::vector<TailQuestion>& questions,
                             Deadline deadline) override;
  void release_tail(std::uint64_t hold) override { held_.release(hold); }
  Result<ShareTask> open_share(std::uint64_t hold, std::string request, Deadline deadline) override;

  // The same for this node itself: see AppendHere.
  void begin_append(std::vector<storage::AppendRequest> requests,
                    const std::function<void(std::size_t, Result<storage::Appended>)>& decided);

  // Other nodes ask for it every second: time to look after holds.
  NodeReport report() override EXCLUDES(report_mutex_) {
    held_.drop_unused();
    const base::MutexLock lock(report_mutex_);
    return report_();
  }

  // Until then reports are empty.
  void set_reporter(std::function<NodeReport()> report) EXCLUDES(report_mutex_) {
    const base::MutexLock lock(report_mutex_);
    report_ = std::move(report);
  }
  using Inquire = std::function<Result<std::string>(std::string_view question)>;
  // Until then nobody answers.
  void set_inquiries(Inquire inquire) {
    const std::unique_lock lock(inquire_mutex_);
    inquire_ = std::move(inquire);
  }
  Result<std::string> inquire(std::string_view question) override {
    const std::shared_lock lock(inquire_mutex_);
    return inquire_ ? inquire_(question) : DataHandlers::inquire(question);
  }
  using ReplyToProbe = std::function<Result<ProbeReply>(const Probe&)>;
  // Until then probes are refused.
  void set_probe_handler(ReplyToProbe reply) EXCLUDES(probe_mutex_) {
    const base::MutexLock lock(probe_mutex_);
    reply_to_probe_ = std::move(reply);
  }
  Result<ProbeReply> probe(const Probe& probe) override EXCLUDES(probe_mutex_) {
    const base::MutexLock lock(probe_mutex_);
    return reply_to_probe_ ? reply_to_probe_(probe) : DataHandlers::probe(probe);
  }
  // Does the work of a share over these rows. To be set before the first share comes.
  using RunShare =
      std::function<Result<>(const std::vector<storage::TailBatchPtr>& tail,
                             const std::string& request, Deadline deadline, const ShareOutput&)>;
  void set_share_runner(RunShare run, std::size_t running_max) {
    run_share_ = std::move(run);
    shares_max_ = running_max;
  }
  // Those that run end soon.
  void stop_shares() { stopping_ = true; }

 private:
  void append_forwarded(metadata::NodeId self, metadata::NodeId sender, Forward forward);
  Result<> read_part(const TailQuestion& question, TailHold& hold);
  // A version that has all changes to deletes that this node knows; 0 if there never was one.
  metadata::Version version_with_deletes() EXCLUDES(deletes_mutex_);

  ClusterMetadata& metadata_;
  ReplicaHost& replicas_;
  storage::Store& store_;
  DataCalls& calls_;
  const TakeReply take_reply_;
  HeldTails held_;
  base::Mutex deletes_mutex_;
  std::uint64_t deletes_revision_ GUARDED_BY(deletes_mutex_) = 0;
  metadata::Version deletes_version_ GUARDED_BY(deletes_mutex_) = 0;
  RunShare run_share_;
  base::SharedMutex inquire_mutex_;
  Inquire inquire_;
  base::Mutex probe_mutex_;
  ReplyToProbe reply_to_probe_ GUARDED_BY(probe_mutex_);
  base::Mutex report_mutex_;
  std::function<NodeReport()> report_ GUARDED_BY(report_mutex_) = [] { return NodeReport(); };
  std::size_t shares_max_ = 0;
  std::atomic<std::size_t> shares_{0};
  std::atomic<bool> stopping_{false};
};

}  // namespace lynxdb::cluster
