// Says again and again that what leaders keep for this node's queries is still needed. Leaders let
// go what nobody has asked for in a while (HeldTails), so that a reader that died does not keep
// their memory; a query may look at its picture anew after any time.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "consensus/metadata/node.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"

namespace lynxdb::cluster {

// Thread-safe.
class HoldKeeper {
 public:
  using Holds = std::set<std::uint64_t>;
  // Must not wait for the node's answer: others have their turn.
  using Renew = std::function<void(metadata::NodeId node, const Holds& holds)>;

  // `every`: well below HeldTails::kUnusedMax, so that one may be lost.
  HoldKeeper(std::chrono::milliseconds every, Renew renew) : renew_(std::move(renew)) {
    thread_.start([this, every] {
      for (const auto& [node, holds] : needed()) renew_(node, holds);
      return every;
    });
  }

  void add(metadata::NodeId node, std::uint64_t hold) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    needed_[node].insert(hold);
  }
  void remove(metadata::NodeId node, std::uint64_t hold) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    const auto holds = needed_.find(node);
    if (holds == needed_.end()) return;
    holds->second.erase(hold);
    if (holds->second.empty()) needed_.erase(holds);
  }

 private:
  std::map<metadata::NodeId, Holds> needed() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return needed_;
  }

  const Renew renew_;
  base::Mutex mutex_;
  std::map<metadata::NodeId, Holds> needed_ GUARDED_BY(mutex_);
  base::PeriodicThread thread_;  // Last: it ends before what it uses.
};

}  // namespace lynxdb::cluster
