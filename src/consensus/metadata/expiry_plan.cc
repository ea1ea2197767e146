#include "consensus/metadata/expiry_plan.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <unordered_set>
#include <utility>

#include "consensus/metadata/arrival.h"
#include "consensus/metadata/immutable.h"
#include "platform/base/units.h"

namespace lynxdb::metadata {
namespace {

using IndexAndReason = std::pair<std::string_view, std::string_view>;

// The segments of one index that have not expired by age, in the order of their arrival.
class EvictionQueue {
 public:
  EvictionQueue(const IndexSegments& index, std::int64_t border_ns,
                std::span<const SegmentPtr> expired)
      : next_(index.by_arrival.begin()),
        end_(index.by_arrival.end()),
        border_ns_(border_ns),
        count_(index.by_arrival.size() - expired.size()),
        bytes_(index.size_bytes) {
    for (const SegmentPtr& segment : expired) bytes_ -= segment->size_bytes;
    skip_gone();
  }

  std::size_t count() const { return count_; }
  std::uint64_t bytes() const { return bytes_; }
  // These two need a count above 0.
  IndexSegments::ArrivalKey first_key() const { return next_->first; }
  SegmentPtr pop() {
    // Older versions did not record the arrival of what they merged, which can sort too late.
    constexpr std::size_t kLookAhead = 256;
    SegmentPtr first = next_->second;
    auto later = next_;
    for (std::size_t i = 0; i < kLookAhead && ++later != end_; ++i)
      if (arrived_before(*later->second, *first) && !is_gone(*later->second)) first = later->second;
    popped_.insert(first.get());
    --count_;
    bytes_ -= first->size_bytes;
    skip_gone();
    return first;
  }

 private:
  using Iterator = decltype(IndexSegments::by_arrival)::const_iterator;

  bool is_gone(const SegmentEntry& segment) const {
    return segment.time_max_ns < border_ns_ || popped_.contains(&segment);
  }
  void skip_gone() {
    while (next_ != end_ && is_gone(*next_->second)) ++next_;
  }

  Iterator next_;
  Iterator end_;
  std::int64_t border_ns_;
  std::size_t count_;
  std::uint64_t bytes_;
  std::unordered_set<const SegmentEntry*> popped_;
};

class ExpiryPlanner {
 public:
  void limit_index(const std::string& name, const IndexSegments& index, std::int64_t border_ns,
                   std::uint64_t bytes_max, bool is_in_total) {
    std::vector<SegmentPtr> aged;
    for (const auto& [key, segment] : index.by_end) {
      if (segment->time_max_ns >= border_ns) break;
      aged.push_back(segment);
      expire(segment, kByAge);
    }
    EvictionQueue rest(index, border_ns, aged);
    const auto is_over = [&] { return bytes_max > 0 && rest.bytes() > bytes_max; };
    while (rest.count() > 1 && is_over()) expire(rest.pop(), kByIndexSize);
    if (is_over()) warn("the max_size of the index " + name, bytes_max);
    if (is_in_total) enqueue(std::move(rest));
  }

  void limit_total(std::uint64_t bytes_max) {
    std::uint64_t bytes = 0;
    for (const auto& [key, rest] : queues_) bytes += rest.bytes();
    while (bytes_max > 0 && bytes > bytes_max) {
      EvictionQueue rest = std::move(queues_.extract(queues_.begin()).mapped());
      if (queues_.empty() && rest.count() == 1) return warn("storage.max_size", bytes_max);
      const SegmentPtr segment = rest.pop();
      bytes -= segment->size_bytes;
      expire(segment, kByTotalSize);
      enqueue(std::move(rest));
    }
  }

  ExpiryPlan finish() && {
    for (auto& [key, segments] : expired_)
      plan_.expired.push_back({key.second, std::move(segments)});
    return std::move(plan_);
  }

 private:
  void enqueue(EvictionQueue rest) {
    if (rest.count() == 0) return;
    const IndexSegments::ArrivalKey key = rest.first_key();
    queues_.emplace(key, std::move(rest));
  }

  void expire(const SegmentPtr& segment, std::string_view reason) {
    expired_[{segment->index, reason}].push_back(segment);
  }

  void warn(const std::string& limit, std::uint64_t bytes_max) {
    plan_.warnings.push_back(
        limit + " (" + base::size_text(bytes_max) +
        ") is smaller than the newest segment, which is kept only until the next flush");
  }

  std::map<IndexSegments::ArrivalKey, EvictionQueue> queues_;  // By their first segment.
  std::map<IndexAndReason, std::vector<SegmentPtr>> expired_;
  ExpiryPlan plan_;
};

}  // namespace

std::int64_t expiry_border_ns(std::chrono::seconds period, std::int64_t now_ns) {
  // A period that reaches back before 1970 keeps everything too.
  if (period.count() == 0 || period.count() >= now_ns / 1'000'000'000)
    return std::numeric_limits<std::int64_t>::min();
  return now_ns - std::chrono::nanoseconds(period).count();
}

ExpiryPlan plan_expiry(const Segments& segments, const retention::Rules& rules, std::int64_t now_ns,
                       const Records& records) {
  ExpiryPlanner planner;
  for (const auto& [name, index] : segments.indexes())
    planner.limit_index(name, index, expiry_border_ns(rules.period_of(name), now_ns),
                        rules.bytes_of(name), name != "_audit" && !is_immutable(records, name));
  planner.limit_total(rules.total_bytes);
  return std::move(planner).finish();
}

void Loss::add(const SegmentEntry& segment) {
  events += segment.rows;
  bytes += segment.size_bytes;
  first_ns = std::min(first_ns, segment.time_min_ns);
  last_ns = std::max(last_ns, segment.time_max_ns);
}

std::vector<Loss> forecast_losses(const Segments& segments, std::span<const SegmentEntry> unflushed,
                                  const retention::Rules& before, const retention::Rules& after,
                                  std::int64_t at_ns, const Records& records) {
  std::map<IndexAndReason, Loss> losses;
  const auto loss_of = [&](const std::string& index, std::string_view reason) -> Loss& {
    return losses.try_emplace({index, reason}, Loss{index, reason, at_ns}).first->second;
  };
  std::unordered_set<const SegmentEntry*> gone;
  for (const ExpiredSegments& group : plan_expiry(segments, before, at_ns, records).expired)
    for (const SegmentPtr& segment : group.segments) gone.insert(segment.get());
  for (const ExpiredSegments& group : plan_expiry(segments, after, at_ns, records).expired)
    for (const SegmentPtr& segment : group.segments)
      if (group.reason != kByAge && gone.insert(segment.get()).second)
        loss_of(segment->index, group.reason).add(*segment);

  // Age also hides parts of segments.
  const auto range_of = [&](const std::string& index) {
    return std::pair(expiry_border_ns(before.period_of(index), at_ns),
                     expiry_border_ns(after.period_of(index), at_ns));
  };
  const auto add_aged = [&](const SegmentEntry& segment, std::int64_t from_ns, std::int64_t to_ns) {
    if (segment.time_max_ns < from_ns || segment.time_min_ns >= to_ns) return;
    Loss& loss = loss_of(segment.index, kByAge);
    loss.add(segment);
    loss.is_exact = loss.is_exact && loss.first_ns >= from_ns && loss.last_ns < to_ns;
    loss.first_ns = std::max(loss.first_ns, from_ns);
    loss.last_ns = std::min(loss.last_ns, to_ns - 1);
  };
  for (const auto& [name, index] : segments.indexes()) {
    const auto [from_ns, to_ns] = range_of(name);
    std::vector<SegmentPtr> found;
    if (from_ns < to_ns) index.find(from_ns, to_ns, found);
    for (const SegmentPtr& segment : found)
      if (!gone.contains(segment.get())) add_aged(*segment, from_ns, to_ns);
  }
  for (const SegmentEntry& events : unflushed)
    if (const auto [from_ns, to_ns] = range_of(events.index); from_ns < to_ns)
      add_aged(events, from_ns, to_ns);

  return {std::from_range, losses | std::views::values | std::views::as_rvalue};
}

std::string loss_text(const Loss& loss) {
  return (loss.is_exact ? "" : "up to ") + std::to_string(loss.events) +
         (loss.events == 1 ? " event" : " events") + " of the index " + loss.index;
}

}  // namespace lynxdb::metadata
