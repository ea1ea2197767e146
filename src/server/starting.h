// What a server says while there is nothing behind its port yet: it waits for its cluster, or reads
// its log, which may take minutes.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "platform/base/mutex.h"
#include "server/http/front.h"

namespace lynxdb::server {

struct StartStage {
  std::string waits_for;            // A word for machines: "cluster", "log", ...
  std::string reason;               // For people: what it waits for, and how far it is.
  std::optional<double> done = {};  // How much of it, 0 to 1, where that is known.
  std::string remedy = {};          // As base::Remedy::action, if waiting may not be enough.
};

// Thread-safe.
class StartProgress {
 public:
  void set(StartStage stage) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    stage_ = std::move(stage);
  }
  StartStage stage() const EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return stage_;
  }

 private:
  mutable base::Mutex mutex_;
  StartStage stage_ GUARDED_BY(mutex_){.waits_for = "disk", .reason = "opening its data directory"};
};

// Whatever is asked. /health and /metrics have bodies of their own, as later.
Front::Plan answer_while_starting(const Request& request, const StartStage& stage);

}  // namespace lynxdb::server
