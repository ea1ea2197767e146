// The metadata store of a cluster that keeps its log in an etcd (etcd_log.h): this node's copy of
// the state, its proposals, and its part in choosing who leads.
//
//   tending thread    finds or creates the cluster, elections, snapshots, keeps the copy fresh
//   watching thread   applies entries as etcd tells of them
//   server threads    what others ask (ClusterHandlers)
//
// Every thread that reads entries may apply them, so a proposal waits for nobody but etcd. While no
// etcd answers, the state stays what it was, and nobody leads once the lease is over.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/etcd/etcd_endpoints.h"
#include "cluster/etcd/etcd_replica.h"
#include "cluster/membership/engine_base.h"
#include "platform/base/mutex.h"
#include "platform/base/random.h"
#include "platform/base/random_id.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {

class EtcdClient;
class EtcdElection;

struct EtcdMetadataOptions : EngineOptions {
  EtcdOptions etcd;
  std::string prefix = "/lynxdb";  // Of all keys.
  bool may_lead = true;            // Has the role meta.
  // Of each call to etcd.
  std::chrono::milliseconds call_timeout{2000};
  // Entries, or bytes of entries, after which the node that leads writes a snapshot; entries behind
  // it that stay, for those who are not far behind; and the size of its pieces.
  LogIndex snapshot_entries = 4096;
  std::size_t snapshot_log_bytes = std::size_t{8} << 20U;
  LogIndex entries_kept = 512;
  std::size_t chunk_bytes = std::size_t{512} << 10U;
};

// Thread-safe.
class EtcdMetadata final : public EngineBase {
 public:
  // Listens, and finds or creates the cluster in the background. Errors: the address, the
  // endpoints, certificates, damage, another node's directory.
  static Result<std::unique_ptr<EtcdMetadata>> start(io::FileSystem& files,
                                                     EtcdMetadataOptions options);
  ~EtcdMetadata() override;

  // --- MetadataStore -----------------------------------------------------------------------------
  Result<metadata::StatePtr> propose(const metadata::Command& command) override;
  std::size_t command_bytes_max() const override { return kEntryBytesMax - kEntryHeadBytes; }
  Result<> forget_history(metadata::History which) override EXCLUDES(mutex_);
  metadata::StatePtr state() const override { return replica_.state(); }
  metadata::StatePtr wait_beyond(metadata::Version version,
                                 std::chrono::milliseconds timeout) const override;

  // --- ClusterMetadata ---------------------------------------------------------------------------
  Result<metadata::StatePtr> read_state(Deadline deadline) override;
  bool leads() const override { return term() != 0; }
  void give_way() override;
  bool is_unopposed() const override;
  Result<metadata::Version> send_heartbeat(const Heartbeat& heartbeat, Deadline deadline) override;

  // --- MetadataEngine ----------------------------------------------------------------------------
  Result<metadata::StatePtr> wait_formed(Deadline deadline) override EXCLUDES(mutex_);
  // So that a node that was removed is not taken in again with the same directory.
  std::uint64_t member_id() const override { return incarnation_; }
  std::string address() const override { return options_.advertise; }
  std::string leader_address() const override;
  std::optional<Error> problem() const override EXCLUDES(mutex_);
  Result<> raise_feature_level(metadata::RaiseFeatureLevel raise) override;
  Result<> hand_over(Deadline deadline) override EXCLUDES(mutex_);
  void stop() override EXCLUDES(mutex_);

  // The newest entry that this node has applied.
  LogIndex applied() const { return replica_.applied(); }

 private:
  // What there is once the cluster is known.
  struct Member;

  EtcdMetadata(io::FileSystem& files, EtcdMetadataOptions options, const Identity& identity,
               std::unique_ptr<EtcdClient> client);

  // --- ClusterHandlers: the server's threads -----------------------------------------------------
  Introduction introduce(const Introduction& from) override;
  void receive(raft::Message message) override;
  Result<metadata::Version> propose(std::string command, Deadline deadline) override;
  Result<metadata::Version> read_version(Deadline deadline) override;
  Result<metadata::Version> heartbeat(const Heartbeat& heartbeat) override;
  Result<JoinReply> join(const JoinRequest& request, Deadline deadline) override;

  // --- Proposals ---------------------------------------------------------------------------------
  class Turn;
  struct Proposal;
  Result<metadata::StatePtr> carry_through(Member& member, const Proposal& proposal);

  // --- Applying ----------------------------------------------------------------------------------
  Result<> take_in(Member& member, const LogPicture& picture, Deadline deadline);
  // Everything that etcd had when it was called.
  Result<LogPicture> catch_up(Member& member, Deadline deadline);

  // --- The tending thread ------------------------------------------------------------------------
  void tend();
  Result<> form();
  Result<> create_cluster();
  Result<> remember_cluster(const std::string& cluster_id) EXCLUDES(mutex_);
  Result<> enter(const std::string& cluster_id) EXCLUDES(mutex_);
  Result<> check_name(const metadata::State& state);
  Result<> check_no_twin_at(const std::string& address);
  Result<> check_not_removed(const metadata::State& state);
  Result<> tend_member(Member& member);
  Result<> take_name() EXCLUDES(mutex_);
  Result<> elect(Member& member) EXCLUDES(mutex_);
  Result<> look(Member& member);
  Result<> snapshot_when_due(Member& member);
  Result<> forget_when_asked(Member& member) EXCLUDES(mutex_);
  Result<> write_snapshot(Member& member, std::int64_t term, bool keeps_history = true);

  // --- The watching thread -----------------------------------------------------------------------
  void watch();
  Result<> watch_once(Member& member);

  std::shared_ptr<Member> member() const EXCLUDES(mutex_);
  std::int64_t term() const;
  void note(const std::string& why) EXCLUDES(mutex_);
  std::chrono::milliseconds jittered(std::chrono::milliseconds time) EXCLUDES(mutex_);
  void wake() EXCLUDES(mutex_);
  bool await_work(std::chrono::milliseconds time) EXCLUDES(mutex_);

  const EtcdMetadataOptions options_;
  // Where this process begins the log of a cluster that goes on from another one.
  const LogIndex founding_place_ = 1 + (base::random_number() >> 24U);
  std::unique_ptr<EtcdClient> client_;
  EtcdReplica replica_;

  std::shared_ptr<Member> member_ GUARDED_BY(mutex_);
  bool formed_ GUARDED_BY(mutex_) = false;
  std::chrono::steady_clock::time_point waiting_since_ GUARDED_BY(mutex_);
  std::chrono::steady_clock::time_point noted_at_ GUARDED_BY(mutex_);
  bool proposing_ GUARDED_BY(mutex_) = false;
  bool resigning_ GUARDED_BY(mutex_) = false;
  // Calls of forget_history(): all so far, and those that the tending thread has served.
  std::uint64_t forgets_asked_ GUARDED_BY(mutex_) = 0;
  std::uint64_t forgets_done_ GUARDED_BY(mutex_) = 0;
  bool woken_ GUARDED_BY(mutex_) = false;
  base::Random random_ GUARDED_BY(mutex_);

  // The tending thread's.
  std::chrono::steady_clock::time_point looked_at_;
  std::optional<Checkpoint> checkpoint_;
  base::Thread tending_;
  base::Thread watching_;
};

}  // namespace lynxdb::cluster
