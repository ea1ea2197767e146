#include "services/queries/activities.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "platform/base/fair_share.h"

namespace lynxdb::queries {
namespace {

// Decides which results are kept. It is asked about the newest first.
class JobResultRoom {
 public:
  explicit JobResultRoom(std::size_t bytes_max) : bytes_(bytes_max) {}

  bool keeps(const Activity& job) {
    const std::string& tenant = job.tenant();
    std::size_t bytes = job.kept_bytes();
    // On a small node, a result may be larger than the room. Its client must still get it.
    const bool is_too_large = bytes > bytes_.limit() / 2 && !bytes_.admits(tenant, bytes);
    if (is_too_large && !full_.contains(tenant) && !std::exchange(has_extra_, true)) bytes = 0;
    if (!jobs_.admits(tenant) || !bytes_.admits(tenant, bytes)) full_.insert(tenant);
    if (full_.contains(tenant)) return false;
    jobs_.take(tenant);
    bytes_.take(tenant, bytes);
    return true;
  }

 private:
  base::FairShare jobs_{Activities::kJobsMax};
  base::FairShare bytes_;
  std::set<std::string> full_;
  bool has_extra_ = false;
};

}  // namespace

Activities::Activities(const base::Clock& clock, messages::Messenger& messenger, Options options)
    : clock_(clock), messenger_(messenger), options_(std::move(options)) {
  const auto handler = [this](const auto& message) { return answer(message); };
  messenger.handle<ListRunning>(handler);
  messenger.handle<ListJobs>(handler);
  messenger.handle<ListSlowQueries>(handler);
  messenger.handle<GetActivity>(handler);
  messenger.handle<CancelActivity>(handler);
}

void Activities::start() {
  collector_.start([this] {
    drop_expired();
    return std::chrono::ceil<std::chrono::milliseconds>(options_.gc_interval);
  });
}

ActivityPtr Activities::add(Activity::About about, const Client& client) {
  auto activity = std::make_shared<Activity>(std::move(about), client, options_.node, clock_);
  if (activity->is_job()) drop_expired();
  const base::MutexLock lock(mutex_);
  std::erase_if(others_, [](const auto& other) { return other.expired(); });
  if (activity->is_job())
    jobs_.push_back(activity);
  else
    others_.push_back(activity);
  return activity;
}

void Activities::withdraw_results(const std::string& index) {
  {
    const base::MutexLock lock(mutex_);
    for (const ActivityPtr& job : jobs_) job->note_delete(index);
  }
  drop_expired();
}

void Activities::forget(const std::function<bool(std::string_view)>& is_quoting) {
  {
    const base::MutexLock lock(mutex_);
    std::erase_if(slow_, [&](const Slow& slow) { return is_quoting(slow.json); });
    for (const ActivityPtr& job : jobs_) {
      // A list has only the start of a long query.
      const Result<std::string> json = job->json(options_.job_ttl.count(), 0, 1);
      if (!is_quoting(json ? *json : *job->json(options_.job_ttl.count()))) continue;
      // Whatever it has read, it is withdrawn like a job that shows deleted events.
      job->note_read("*");
      job->note_delete("");
    }
  }
  drop_expired();
}

void Activities::cancel_withdrawn() {
  std::vector<ActivityPtr> withdrawn;
  {
    const base::MutexLock lock(mutex_);
    for (const ActivityPtr& job : jobs_)
      if (job->may_show_deleted()) withdrawn.push_back(job);
  }
  for (const ActivityPtr& job : withdrawn) job->cancel();
}

void Activities::drop_expired() {
  cancel_withdrawn();
  const base::Clock::Monotonic now = clock_.monotonic();
  const base::MutexLock lock(mutex_);
  JobResultRoom room(options_.kept_bytes_max);
  for (auto job = jobs_.rbegin(); job != jobs_.rend(); ++job) {
    const std::optional<base::Clock::Monotonic> ended = (*job)->ended();
    if (!ended) continue;
    const bool is_wanted = !(*job)->may_show_deleted() && now - *ended < options_.job_ttl;
    if (is_wanted && room.keeps(**job)) continue;
    if (is_wanted && options_.limit_hits != nullptr)
      options_.limit_hits->note(
          "job_results", (*job)->tenant(),
          fmt::format("a result expired early: a node keeps {} jobs and {} MB of results", kJobsMax,
                      options_.kept_bytes_max >> 20U));
    expired_.push_back((*job)->id());
    if (expired_.size() > 10 * kJobsMax) expired_.pop_front();
    job->reset();
  }
  std::erase(jobs_, nullptr);
}

std::size_t Activities::kept_bytes() {
  const base::MutexLock lock(mutex_);
  std::size_t bytes = 0;
  for (const ActivityPtr& job : jobs_) bytes += job->kept_bytes();
  return bytes;
}

void Activities::note_slow(const Activity& activity) {
  Slow slow{activity.owner(), *activity.json(options_.job_ttl.count())};
  const base::MutexLock lock(mutex_);
  slow_.push_back(std::move(slow));
  if (slow_.size() > kSlowMax) slow_.pop_front();
}

std::vector<ActivityPtr> Activities::visible_to(const auth::Viewer& viewer) {
  drop_expired();
  std::vector<ActivityPtr> all;
  {
    const base::MutexLock lock(mutex_);
    all = jobs_;
    for (const auto& other : others_)
      if (ActivityPtr activity = other.lock()) all.push_back(std::move(activity));
  }
  std::erase_if(all, [&](const ActivityPtr& activity) { return !viewer.sees(activity->owner()); });
  return all;
}

Result<ActivityLines> Activities::list(const auth::Viewer& viewer,
                                       bool (*is_wanted)(const Activity&)) {
  ActivityLines lines;
  for (const ActivityPtr& activity : visible_to(viewer))
    if (is_wanted(*activity)) lines.items.push_back(TRY(activity->json(options_.job_ttl.count())));
  return lines;
}

Result<ActivityLines> Activities::find(const GetActivity& wanted, bool cancels) {
  ActivityLines lines;
  for (const ActivityPtr& activity : visible_to(wanted.viewer)) {
    if (activity->id() != wanted.id) continue;
    if (cancels) activity->cancel();
    lines.items.push_back(
        TRY(activity->json(options_.job_ttl.count(), wanted.offset, wanted.limit)));
  }
  const base::MutexLock lock(mutex_);
  if (std::ranges::find(expired_, wanted.id) != expired_.end())
    lines.items = {std::string(kExpiredJob)};
  return lines;
}

Result<ActivityLines> Activities::answer(const ListRunning& message) {
  return list(message.viewer, [](const Activity& activity) { return !activity.ended(); });
}

Result<ActivityLines> Activities::answer(const ListJobs& message) {
  return list(message.viewer, [](const Activity& activity) { return activity.is_job(); });
}

Result<ActivityLines> Activities::answer(const ListSlowQueries& message) {
  ActivityLines lines;
  const base::MutexLock lock(mutex_);
  for (const Slow& slow : slow_)
    if (message.viewer.sees(slow.owner)) lines.items.push_back(slow.json);
  return lines;
}

}  // namespace lynxdb::queries
