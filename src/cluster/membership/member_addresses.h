// Where the members of the group live: what the metadata has on record, unless a member was met
// elsewhere. What is on record may be of no use (a name that others cannot resolve, an address of
// before all machines moved), and without a majority nobody could correct it there.
#pragma once

#include <map>
#include <string>

#include "cluster/rpc/peer_links.h"
#include "platform/base/mutex.h"

namespace lynxdb::cluster {

// Thread-safe. Tells `links`, which must outlive it.
class MemberAddresses {
 public:
  explicit MemberAddresses(PeerLinks& links) : links_(links) {}

  // On record. When that changes, the member has registered anew, and where it was met is old.
  void record(raft::NodeId member, const std::string& address) EXCLUDES(mutex_);
  // It answered there, or said so itself. "": nowhere any more, back to what is on record.
  void meet(raft::NodeId member, const std::string& address) EXCLUDES(mutex_);
  void forget(raft::NodeId member) EXCLUDES(mutex_);

 private:
  struct Place {
    std::string on_record;
    std::string met;
  };
  void tell(raft::NodeId member, const Place& place) REQUIRES(mutex_);

  PeerLinks& links_;
  base::Mutex mutex_;
  std::map<raft::NodeId, Place> places_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::cluster
