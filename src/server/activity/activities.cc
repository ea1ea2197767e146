#include "server/activity/activities.h"

#include <algorithm>
#include <sstream>
#include <utility>

namespace lynxdb::server {

Activities::Activities(const base::Clock& clock, Options options)
    : clock_(clock), options_(std::move(options)) {
  collector_.start([this] {
    drop_expired();
    return std::chrono::ceil<std::chrono::milliseconds>(options_.gc_interval);
  });
}

ActivityPtr Activities::add(Activity::About about, const Request& request) {
  auto activity = std::make_shared<Activity>(std::move(about), request, options_.node, clock_);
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
  const std::int64_t now_ns = clock_.wall_ns();
  const base::MutexLock lock(mutex_);
  std::size_t jobs = 0;
  std::size_t bytes = 0;
  for (auto job = jobs_.rbegin(); job != jobs_.rend(); ++job) {
    const std::optional<std::int64_t> ended_ns = (*job)->ended_ns();
    if (!ended_ns) continue;
    bytes += (*job)->kept_bytes();
    if (++jobs <= kJobsMax && bytes <= kKeptBytesMax && !(*job)->may_show_deleted() &&
        now_ns - *ended_ns < options_.job_ttl.count())
      continue;
    expired_.push_back((*job)->id());
    if (expired_.size() > 10 * kJobsMax) expired_.pop_front();
    job->reset();
  }
  std::erase(jobs_, nullptr);
}

void Activities::note_slow(const Activity& activity) {
  Slow slow{activity.owner(), *activity.json(options_.job_ttl.count())};
  const base::MutexLock lock(mutex_);
  slow_.push_back(std::move(slow));
  if (slow_.size() > kSlowMax) slow_.pop_front();
}

std::string Activities::slow_lines(const Inquiry& inquiry) {
  std::string lines;
  const base::MutexLock lock(mutex_);
  for (const Slow& slow : slow_)
    if (inquiry.sees_all || slow.owner == inquiry.owner) lines += slow.json + '\n';
  return lines;
}

Result<std::string> Activities::answer(const Inquiry& inquiry) {
  using enum Inquiry::Verb;
  if (inquiry.verb == kListSlow) return slow_lines(inquiry);
  if (inquiry.verb == kRates) return options_.rates ? options_.rates() : "";
  drop_expired();
  std::vector<ActivityPtr> all;
  {
    const base::MutexLock lock(mutex_);
    if (std::ranges::find(expired_, inquiry.id) != expired_.end()) return std::string(kExpiredJob);
    all = jobs_;
    for (const auto& other : others_)
      if (ActivityPtr activity = other.lock()) all.push_back(std::move(activity));
  }
  std::string lines;
  for (const ActivityPtr& activity : all) {
    const bool is_meant = inquiry.verb == kListRunning ? !activity->ended_ns()
                          : inquiry.verb == kListJobs  ? activity->is_job()
                                                       : activity->id() == inquiry.id;
    if (!is_meant || (!inquiry.sees_all && activity->owner() != inquiry.owner)) continue;
    if (inquiry.verb == kCancel) activity->cancel();
    lines += TRY(activity->json(options_.job_ttl.count(), inquiry.offset, inquiry.limit)) + '\n';
  }
  return lines;
}

Result<Activities::Findings> Activities::ask(const Inquiry& inquiry) {
  Findings findings;
  const auto add_lines = [&findings](std::string text) {
    std::istringstream lines(std::move(text));
    for (std::string line; std::getline(lines, line);) findings.items.push_back(std::move(line));
  };
  add_lines(TRY(answer(inquiry)));
  if (!options_.ask_nodes || (!inquiry.id.empty() && !findings.items.empty())) return findings;
  for (NodeAnswer& other : options_.ask_nodes(inquiry)) {
    if (other.answer)
      add_lines(*std::move(other.answer));
    else
      findings.silent.push_back(std::move(other.node));
  }
  return findings;
}

}  // namespace lynxdb::server
