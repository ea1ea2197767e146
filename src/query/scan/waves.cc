#include "query/scan/waves.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "platform/base/mutex.h"
#include "query/execution/cpu_turns.h"

namespace lynxdb::scan {
namespace {

class WaveSource final : public query::Source {
 public:
  using Batch = std::optional<event::EventBatch>;

  WaveSource(std::vector<TimeRange> times, std::function<Wave(const TimeRange&)> make)
      : times_(std::move(times)), make_(std::move(make)) {}

  Result<> begin() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return plan_next();
  }

  Result<Batch> next() override EXCLUDES(mutex_) {
    query::TurnScope::leave();
    query::Source* source = nullptr;
    std::uint64_t first = 0;
    {
      const base::MutexLock lock(mutex_);
      if (!TRY(await_batch())) return Batch();
      --left_;
      ++busy_;
      source = waves_.back().get();
      first = first_ * kSequencesPerSlice;
    }
    Result<Batch> batch = source->next();
    if (batch && *batch)
      (*batch)->set_sequence(first + (*batch)->sequence(), first + (*batch)->next_sequence());
    const base::MutexLock lock(mutex_);
    if (!batch || !*batch)
      has_ended_ = true;
    else if ((*batch)->next_sequence() % kSequencesPerSlice != 0)
      ++left_;  // Its slice has more.
    if (--busy_ == 0) changed_.notify_all();
    return batch;
  }

  void stop() override EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    has_ended_ = true;
    for (const query::SourcePtr& wave : waves_) wave->stop();
    changed_.notify_all();
  }

  Progress progress() const override EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    Progress all;
    for (const query::SourcePtr& wave : waves_) all.events += wave->progress().events;
    return all;
  }

  std::vector<std::string> known_fields() const override EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    std::vector<std::string> names;
    for (std::size_t i = 0; i < planned_; ++i)
      for (std::string& name : waves_[i]->known_fields()) names.push_back(std::move(name));
    return names;
  }

 private:
  // False at the end. The next wave waits for all batches of this one: they may be enough.
  Result<bool> await_batch() REQUIRES(mutex_) {
    while (!has_ended_ && left_ == 0) {
      if (planned_ == times_.size()) return false;
      if (busy_ > 0)
        changed_.wait(mutex_);
      else
        TRY(plan_next());
    }
    return !has_ended_;
  }

  Result<> plan_next() REQUIRES(mutex_) {
    const Wave wave = make_(times_[waves_.size()]);
    waves_.push_back(wave.source);
    ++busy_;
    mutex_.unlock();
    const Result<std::uint64_t> batches = wave.plan();
    mutex_.lock();
    --busy_;
    changed_.notify_all();
    if (!batches) return std::exchange(has_ended_, true) ? Result<>() : batches.error();
    ++planned_;
    first_ += std::exchange(count_, *batches);
    left_ = count_;
    return {};
  }

  const std::vector<TimeRange> times_;
  const std::function<Wave(const TimeRange&)> make_;
  mutable base::Mutex mutex_;
  base::CondVar changed_;
  std::vector<query::SourcePtr> waves_ GUARDED_BY(mutex_);
  std::size_t planned_ GUARDED_BY(mutex_) = 0;
  // Slices: before the last wave, in it, and those of it that nobody has asked for.
  std::uint64_t first_ GUARDED_BY(mutex_) = 0;
  std::uint64_t count_ GUARDED_BY(mutex_) = 0;
  std::uint64_t left_ GUARDED_BY(mutex_) = 0;
  std::size_t busy_ GUARDED_BY(mutex_) = 0;  // Workers that read or plan.
  bool has_ended_ GUARDED_BY(mutex_) = false;
};

}  // namespace

std::vector<TimeRange> cut_into_waves(const std::vector<metadata::SegmentPtr>& segments) {
  constexpr std::size_t kFirstSegments = 4;
  constexpr std::size_t kGrowth = 8;
  std::vector<std::int64_t> newest;
  newest.reserve(segments.size());
  for (const metadata::SegmentPtr& segment : segments) newest.push_back(segment->time_max_ns);
  std::ranges::sort(newest, std::greater<>());
  std::vector<TimeRange> waves{kAllTime};
  for (std::size_t count = kFirstSegments; 2 * count <= newest.size(); count *= kGrowth) {
    if (newest[count] == waves.back().high_ns) continue;
    waves.back().low_ns = newest[count] + 1;
    waves.push_back({kAllTime.low_ns, newest[count]});
  }
  return waves;
}

Result<query::SourcePtr> open_in_waves(std::vector<TimeRange> times,
                                       std::function<Wave(const TimeRange&)> make) {
  auto source = std::make_shared<WaveSource>(std::move(times), std::move(make));
  TRY(source->begin());
  return query::SourcePtr(std::move(source));
}

}  // namespace lynxdb::scan
