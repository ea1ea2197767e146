// Gets a node into its Raft group: it resumes from the files, founds or joins (forming.h), and
// rejoins as a new member if the files are damaged or superseded, or its id was given up.
#pragma once

#include "cluster/consensus/raft_group.h"
#include "cluster/membership/forming.h"
#include "cluster/membership/generation.h"
#include "cluster/membership/member_addresses.h"
#include "cluster/membership/member_files.h"

namespace lynxdb::cluster {

struct RaftMetadataOptions;

inline constexpr const char* kSuperseded =
    "the cluster was recovered from another node with `lynxdb cluster recover`, so this node's "
    "metadata is out of date";

// A node that has only just joined has no history yet.
inline bool is_superseded(raft::NodeId member, raft::EntryId last, Generation newest) {
  return generation_of(last) < newest && (last.index > 0 || member.value() <= kFounderIdMax);
}

Generation newest_generation(const std::string& cluster_id, const std::vector<SeedAnswer>& answers);

// For one thread at a time; calls block on the disk and the network. Holds the Raft files until it
// starts a group on them. What it is given must outlive it.
class Joiner {
 public:
  // The node, as its other threads see it.
  class Host {
   public:
    virtual ~Host() = default;
    virtual Introduction introduction() const = 0;
    virtual std::string address() const = 0;
    virtual raft::NodeId raft_id() const = 0;
    virtual std::shared_ptr<RaftGroup> group() const = 0;
    virtual std::vector<SeedAnswer> ask_seeds() = 0;
    virtual Result<> remember_cluster(const std::string& cluster_id) = 0;
    virtual void adopt(raft::NodeId raft_id, std::shared_ptr<RaftGroup> group) = 0;
    // Why there is no group yet.
    virtual void note(const std::string& why, ErrorCause cause) = 0;
    virtual void give_up(const Error& error) = 0;  // Also called on the group's threads.
  };
  Joiner(Host& host, io::FileSystem& files, const RaftMetadataOptions& options, PeerLinks& links,
         MemberAddresses& addresses)
      : host_(host), files_(files), options_(options), links_(links), addresses_(addresses) {}

  // First, and once. Starts the group if the files are usable. Errors: see RaftMetadata::start().
  Result<> resume(Result<MemberFiles> member);
  // One attempt, while there is no group.
  void form();
  // Regularly, while there is one. May replace it.
  void ask_again(const RaftView& view);
  // Once a leader has confirmed the log.
  void forget_cut();

 private:
  Result<> check_no_twins(raft::NodeId own_id, const std::vector<SeedAnswer>& answers);
  Result<> found_group(const FormingDecision& decision);
  Result<> join_group(const FormingDecision& decision);
  Result<> ask_to_join(const std::vector<std::string>& contacts, raft::NodeId own,
                       raft::NodeId replaces);
  Result<> start_group(raft::NodeId raft_id, bool is_new_group = false);
  void refuse_files(std::string why);
  Result<> rejoin_group(const FormingDecision& decision, const std::vector<SeedAnswer>& answers);
  std::string why_not_admitted(const std::vector<SeedAnswer>& answers) const;
  Result<> begin_anew();

  Host& host_;
  io::FileSystem& files_;
  const RaftMetadataOptions& options_;
  PeerLinks& links_;
  MemberAddresses& addresses_;
  std::optional<RaftDisk::Opened> opened_;              // Until the group starts.
  base::SteadyTime lonely_since_ = base::steady_now();  // When it last knew who leads.
  std::string unusable_;  // Why the Raft files on the disk must not be used, or "".
  const raft::NodeId rejoining_as_ = random_member_id();
  Generation generation_min_ = 0;
  metadata::Version committed_version_ = 0;
  bool was_cut_ = false;
  bool expects_peers_ = false;
};

}  // namespace lynxdb::cluster
