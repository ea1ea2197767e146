// The metadata store of a cluster: this node's member of the Raft group, its way to the others, and
// what keeps both in order. From its start on it forms or joins the group (joiner.h), registers
// what it learns, and, while it leads, creates the cluster and takes members in.
//
//   tending thread   forms, joins, keeps addresses and members up to date
//   group's thread   consensus (raft_group.h)
//   server threads   what others ask (ClusterHandlers)
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/consensus/raft_group.h"
#include "cluster/membership/engine_base.h"
#include "cluster/membership/joiner.h"
#include "cluster/membership/member_addresses.h"
#include "cluster/membership/voters.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {

struct RaftMetadataOptions : EngineOptions {
  // One of the seeds, if it is this node, which cannot reach itself there.
  std::string own_seed;
  // Nobody configured `advertise`: the seed at which this node finds itself is better.
  bool advertise_is_guess = false;
  Network* network = &grpc_network();
  bool may_vote = true;  // Has the role meta.
  // What this version can do; tests make it older.
  base::FeatureLevel knows_level = base::kNewestFeatureLevel;
  // How long a restarted voter waits for absent ones before it helps to elect a leader.
  std::chrono::milliseconds restart_patience{5000};
  // What the object store knows of the cluster with this id: its generation, and the version of its
  // newest manifest. 0 if the store does not answer. May block.
  using Stored = std::function<std::uint64_t(const std::string& cluster_id)>;
  Stored stored_generation = [](const std::string&) { return Generation{0}; };
  Stored stored_version = [](const std::string&) { return metadata::Version{0}; };
  // Whether a seed that gave no answer is running all the same, and may belong to a cluster. No
  // group is founded beside it. May block.
  std::function<bool(const std::string& address)> may_be_member = [](const std::string&) {
    return false;
  };
  // How often the generation is read again while a node is fenced.
  std::chrono::milliseconds generation_interval{5000};
  // For each other node, of messages that wait to be sent.
  std::size_t queue_bytes_max = PeerLinksOptions{}.queue_bytes_max;
  RaftGroupOptions group;  // `raft.id`, `send` and `failed` are filled in.
};

// Thread-safe.
class RaftMetadata final : public EngineBase, private Joiner::Host {
 public:
  // Listens, and forms or joins in the background. Asks the seeds first whether a copy of the
  // directory runs, which takes a second when one of them is silent. With damaged or superseded
  // Raft files, the node joins as a new member. Errors: the address, the disk, another node's
  // directory, kConflict for a copy.
  static Result<std::unique_ptr<RaftMetadata>> start(io::FileSystem& files,
                                                     RaftMetadataOptions options);
  ~RaftMetadata() override;

  // --- MetadataStore -----------------------------------------------------------------------------
  Result<metadata::StatePtr> propose(const metadata::Command& command) override;
  Result<> health() const override EXCLUDES(mutex_);
  Result<> forget_history(metadata::History which) override;
  metadata::StatePtr state() const override EXCLUDES(mutex_);
  metadata::StatePtr wait_beyond(metadata::Version version,
                                 std::chrono::milliseconds timeout) const override;

  // --- ClusterMetadata ---------------------------------------------------------------------------
  Result<metadata::StatePtr> read_state(Deadline deadline) override;
  bool leads() const override;
  Result<metadata::Version> send_heartbeat(const Heartbeat& heartbeat, Deadline deadline) override;

  // --- MetadataEngine ----------------------------------------------------------------------------
  Result<metadata::StatePtr> wait_formed(Deadline deadline) override;
  std::uint64_t member_id() const override { return raft_id().value(); }
  std::string address() const override EXCLUDES(mutex_);
  std::string leader_address() const override;
  std::optional<Error> problem() const override;
  Result<> raise_feature_level(metadata::RaiseFeatureLevel raise) override EXCLUDES(joining_mutex_);
  std::vector<std::string> unregistered_members() const override;
  std::optional<std::set<std::uint64_t>> voters() const override;
  void pass_leadership(std::uint64_t member_id) override;
  Result<> hand_over(Deadline deadline) override;
  void stop() override EXCLUDES(mutex_);

  // What the group's own member knows; nothing before there is one.
  std::optional<RaftView> view() const EXCLUDES(mutex_);
  raft::NodeId raft_id() const override EXCLUDES(mutex_);

 private:
  RaftMetadata(io::FileSystem& files, RaftMetadataOptions options, const Identity& identity);

  // --- ClusterHandlers: the server's threads -----------------------------------------------------
  Introduction introduce(const Introduction& from) override;
  void receive(raft::Message message) override;
  Result<metadata::Version> propose(std::string command, Deadline deadline) override;
  Result<metadata::Version> read_version(Deadline deadline) override;
  Result<metadata::Version> heartbeat(const Heartbeat& heartbeat) override;
  Result<JoinReply> join(const JoinRequest& request, Deadline deadline) override;

  Result<JoinReply> take_in(RaftGroup& group, const JoinRequest& request, Deadline deadline)
      EXCLUDES(joining_mutex_);
  Result<> check_may_join(const metadata::State& state, const JoinRequest& request) const;
  Result<std::vector<raft::NodeId>> find_replaced(const RaftGroup& group,
                                                  const metadata::State& state,
                                                  const JoinRequest& request) const;
  std::vector<Peer> known_members(const RaftGroup& group) const;

  // --- Joiner::Host ------------------------------------------------------------------------------
  Introduction introduction() const override EXCLUDES(mutex_);
  std::shared_ptr<RaftGroup> group() const override EXCLUDES(mutex_);
  std::vector<SeedAnswer> ask_seeds() override { return ask(seeds_); }
  Result<> remember_cluster(const std::string& cluster_id) override EXCLUDES(mutex_);
  void adopt(raft::NodeId raft_id, std::shared_ptr<RaftGroup> group) override EXCLUDES(mutex_);
  void note(const std::string& why, ErrorCause cause) override EXCLUDES(mutex_);
  void give_up(const Error& error) override { EngineBase::give_up(error); }

  // --- The tending thread ------------------------------------------------------------------------
  void tend();
  std::vector<SeedAnswer> ask(const std::vector<std::string>& addresses);
  void keep_in_order(RaftGroup& group);
  void keep_addresses(const metadata::State& state);
  void learn_address(const std::vector<SeedAnswer>& answers) EXCLUDES(mutex_);
  bool misses_somebody(const RaftView& view);
  bool is_silent(raft::NodeId member) EXCLUDES(mutex_);
  void seek_others(const RaftView& view);
  struct Majority {
    bool is_there = false;
    std::string text;
  };
  Majority find_majority(const RaftGroup& group) const;
  Error what_is_missing(const RaftGroup& group) const;
  void meet(const std::vector<raft::NodeId>& others, const std::vector<SeedAnswer>& answers);
  void meet_unknown_members(const std::vector<SeedAnswer>& answers);
  void create_cluster(RaftGroup& group, const metadata::State& state);
  void note_founding(const std::string& problem);
  void remove_members(RaftGroup& group, const RaftView& view, const metadata::State& state);
  void adjust_voters(RaftGroup& group, const RaftView& view, const metadata::State& state,
                     std::set<raft::NodeId> absent);
  void exit_if_superseded(Generation newest);
  void watch_generation();  // On `watching_`.
  void diagnose_quorum(const RaftView& view, const std::vector<SeedAnswer>& answers)
      EXCLUDES(mutex_);
  void note_leader(const RaftView& view) EXCLUDES(mutex_);

  const RaftMetadataOptions options_;
  MemberAddresses addresses_{links_};

  std::string address_ GUARDED_BY(mutex_);
  raft::NodeId raft_id_ GUARDED_BY(mutex_);
  std::shared_ptr<RaftGroup> group_ GUARDED_BY(mutex_);
  ErrorCause waiting_cause_ GUARDED_BY(mutex_) = ErrorCause::kNone;
  // The last Raft message of each member that is_silent() was asked about.
  std::map<raft::NodeId, std::chrono::steady_clock::time_point> heard_at_ GUARDED_BY(mutex_);
  std::optional<Error> quorum_problem_ GUARDED_BY(mutex_);
  std::atomic<bool> is_joining_{false};

  // Held while a member is taken in, and while the feature level rises: neither sees half of the
  // other.
  base::Mutex joining_mutex_;

  // The tending thread's.
  Joiner joiner_{*this, files_, options_, links_, addresses_};
  std::string founding_problem_;
  // Whether `address_` is final; where members introduced themselves; when it last reached
  // everybody whom it needs.
  bool knows_address_ = !options_.advertise_is_guess;
  std::map<raft::NodeId, std::string> met_at_;
  std::chrono::steady_clock::time_point complete_since_ = base::steady_now();
  std::chrono::steady_clock::time_point led_at_ = base::steady_now();
  AbsentVoters absent_voters_;
  base::Thread tending_;
  base::PeriodicThread watching_;
};

}  // namespace lynxdb::cluster
