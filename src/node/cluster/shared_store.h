// Do the nodes of a cluster share one object store? A typo, a disk that is not mounted, or a
// directory of one machine alone make a node put segments where no other finds them.
//
// Each node puts a text of its own into its store (clusters/CLUSTER/NODE), says the text in its
// reports, and looks for those of the others.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::node {

// Thread-safe. What it is given must outlive it.
class SharedStore {
 public:
  struct Peer {
    std::string name;
    // As its report says, "" when it could not put one yet; nothing while it does not answer.
    std::optional<std::string> mark;
  };

  SharedStore(io::ObjectStore& objects, std::string cluster_id, std::string own_name);

  // Puts this node's mark, or puts it again where it is gone. Without an answer of the store there
  // is none.
  void keep_mark() EXCLUDES(mutex_);
  // "" while it is not there.
  std::string mark() const EXCLUDES(mutex_);
  struct Comparison {
    std::string strangers;  // Nodes that have another store, comma between; "" = none.
    // As many have another store as share this one: the mistake may be here.
    bool is_outnumbered = false;
  };
  // Looks for the marks of `peers`, all other nodes that are taken for alive, as far as they were
  // not found before.
  Comparison compare(const std::vector<Peer>& peers) EXCLUDES(mutex_);
  // What is to be said when the node ends for it.
  static Error outnumbered(const Comparison& comparison);
  // Whether segments can go to the store: others find them there, or there are no others, or one of
  // them cannot say for long whether it does.
  bool may_upload() const { return may_upload_.load(); }

  // Keeps the mark and compares once a second, until stop(). `failed` is told when this node stays
  // outnumbered.
  void watch(std::function<std::vector<Peer>()> peers, std::function<void(std::string_view)> warn,
             std::function<void(const Error&)> failed);
  // Idempotent.
  void stop() { thread_.stop(); }

 private:
  std::string key_of(std::string_view name) const;

  io::ObjectStore& objects_;
  const std::string cluster_id_;
  const std::string own_name_;
  std::atomic<bool> may_upload_{false};
  mutable base::Mutex mutex_;
  std::string mark_ GUARDED_BY(mutex_);
  // Marks of other nodes that were in the store, by name; also of those that are down by now.
  std::map<std::string, std::string> found_ GUARDED_BY(mutex_);
  // Since when some have answered, and none could say.
  std::optional<std::chrono::steady_clock::time_point> unsure_since_ GUARDED_BY(mutex_);
  base::PeriodicThread thread_;
};

}  // namespace lynxdb::node
