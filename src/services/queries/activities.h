// What this node runs for its clients, and the jobs whose results it keeps.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/limit_hits.h"
#include "platform/base/periodic_thread.h"
#include "services/messages/messenger.h"
#include "services/queries/activity.h"
#include "services/queries/activity_messages.h"

namespace lynxdb::queries {

// Thread-safe.
class Activities {
 public:
  // Beyond these the oldest jobs that have ended expire early, except for each tenant's fair share.
  static constexpr std::size_t kJobsMax = 1000;
  static constexpr std::size_t kKeptBytesMax = std::size_t{256} << 20U;  // By default.
  static constexpr std::size_t kSlowMax = 100;

  struct Options {
    std::string node;
    std::chrono::nanoseconds job_ttl;
    std::chrono::nanoseconds gc_interval;
    base::LimitHits* limit_hits = nullptr;  // Must outlive it.
    std::size_t kept_bytes_max = kKeptBytesMax;
  };

  // `clock` must outlive it and its activities.
  Activities(const base::Clock& clock, messages::Messenger& messenger, Options options);

  // Calls drop_expired() regularly.
  void start();
  void stop() { collector_.stop(); }

  // A job is known until it expires, anything else as long as the caller keeps it.
  ActivityPtr add(Activity::About about, const Client& client) EXCLUDES(mutex_);
  void drop_expired() EXCLUDES(mutex_);
  std::size_t kept_bytes() EXCLUDES(mutex_);
  // The jobs that exist now and read this index are cancelled, and expire.
  void withdraw_results(const std::string& index) EXCLUDES(mutex_);
  // Drops the slow queries and jobs whose description, as JSON, satisfies `is_quoting`.
  void forget(const std::function<bool(std::string_view)>& is_quoting) EXCLUDES(mutex_);
  // Of one that has ended. The last kSlowMax are kept, without their results.
  void note_slow(const Activity& activity) EXCLUDES(mutex_);

  struct Findings {
    std::vector<std::string> items;   // JSON.
    std::vector<std::string> silent;  // Nodes that gave no answer.
  };
  // Asks all nodes, or the one that has the activity, and blocks. Errors: those of
  // Activity::json().
  template <std::uint8_t Type>
  Result<Findings> ask(const ActivityMessage<Type>& message) {
    Findings findings{TRY(answer(message)).items, {}};
    messages::IsOwner is_owner;
    if (Type == GetActivity::kType || Type == CancelActivity::kType)
      is_owner = std::bind_front(is_activity_of, message.id);
    if (is_owner && !findings.items.empty()) return findings;
    for (auto& [node, reply] : messenger_.ask_others(message, is_owner)) {
      if (reply)
        std::ranges::move(reply->items, std::back_inserter(findings.items));
      else
        findings.silent.push_back(node);
    }
    return findings;
  }

 private:
  struct Slow {
    std::string owner;
    std::string json;
  };

  void cancel_withdrawn() EXCLUDES(mutex_);
  std::vector<ActivityPtr> visible_to(const auth::Viewer& viewer) EXCLUDES(mutex_);
  Result<ActivityLines> list(const auth::Viewer& viewer, bool (*is_wanted)(const Activity&));
  Result<ActivityLines> find(const GetActivity& wanted, bool cancels) EXCLUDES(mutex_);
  // For this node alone.
  Result<ActivityLines> answer(const ListRunning& message);
  Result<ActivityLines> answer(const ListJobs& message);
  Result<ActivityLines> answer(const ListSlowQueries& message) EXCLUDES(mutex_);
  Result<ActivityLines> answer(const GetActivity& message) { return find(message, false); }
  Result<ActivityLines> answer(const CancelActivity& job) {
    return find({job.viewer, job.id}, true);
  }

  const base::Clock& clock_;
  const messages::Messenger& messenger_;
  const Options options_;
  base::Mutex mutex_;
  std::vector<std::weak_ptr<Activity>> others_ GUARDED_BY(mutex_);
  std::vector<ActivityPtr> jobs_ GUARDED_BY(mutex_);    // Oldest first.
  std::deque<std::string> expired_ GUARDED_BY(mutex_);  // Ids of the last ones.
  std::deque<Slow> slow_ GUARDED_BY(mutex_);
  base::PeriodicThread collector_;
};

}  // namespace lynxdb::queries
