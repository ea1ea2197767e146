#include "services/indexes/trusted_clock.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "consensus/metadata/safety_records.h"

namespace lynxdb::indexes {
namespace {

constexpr const char* kClockKind = "_clock";
// Rewritten often, so it is transient and causes no manifest write.
constexpr const char* kRunningName = "running";
// An occasional copy that survives a rebuild or restore.
constexpr const char* kDurableName = "durable";
constexpr std::int64_t kDurableIntervalNs = std::int64_t{3600} * 1'000'000'000;

// The median by events, which stray timestamps do not move.
std::int64_t newest_segments_time_ns(const metadata::Segments& segments) {
  constexpr std::size_t kSampleSegments = 16;
  std::vector<std::pair<std::int64_t, std::uint64_t>> ends;
  std::uint64_t total = 0;
  std::size_t left = segments.size();
  for (const auto& [id, segment] : segments) {
    if (left-- > kSampleSegments) continue;
    ends.emplace_back(std::max<std::int64_t>(segment->time_max_ns, 0), segment->rows);
    total += segment->rows;
  }
  std::ranges::sort(ends);
  std::uint64_t seen = 0;
  for (const auto& [end_ns, rows] : ends) {
    seen += rows;
    if (seen > total / 2) return end_ns;
  }
  return ends.back().first;
}

bool needs_durable_copy(const metadata::State& state, const retention::TrustedTime& time) {
  const metadata::RecordPtr record = state.records.find(kClockKind, kDurableName);
  if (record == nullptr) return true;
  const auto stored = retention::decode_trusted_time(record->body);
  return !stored || stored->has_jump() != time.has_jump() ||
         std::abs(time.trusted_ns - stored->trusted_ns) >= kDurableIntervalNs;
}

}  // namespace

bool is_news(const retention::TrustedTime& expected, const retention::TrustedTime& now) {
  return expected.seen_ns != now.seen_ns || expected.has_jump() != now.has_jump() ||
         std::abs(now.trusted_ns - expected.trusted_ns) > retention::kClockCreditNs ||
         std::abs(now.ahead_ns - expected.ahead_ns) > retention::kClockCreditNs;
}

std::vector<metadata::RecordChange> put_trusted_time(const metadata::State& state,
                                                     const retention::TrustedTime& time) {
  const metadata::RecordPtr before = state.records.find(kClockKind, kRunningName);
  const std::string body = encode_trusted_time(time);
  std::vector<metadata::RecordChange> changes{
      {.record = {.kind = kClockKind, .name = kRunningName, .body = body, .is_transient = true},
       .expected = before == nullptr ? 0 : before->revision}};
  if (needs_durable_copy(state, time))
    changes.push_back({.record = {.kind = kClockKind, .name = kDurableName, .body = body}});
  return changes;
}

TrustedClock::TrustedClock(const base::Clock& clock, std::function<bool()> knows_time,
                           std::optional<std::int64_t> last_run_ns)
    : clock_(clock),
      knows_time_(std::move(knows_time)),
      origin_(last_run_ns ? Origin::kLastRun : Origin::kNone),
      start_{.trusted_ns = std::max<std::int64_t>(last_run_ns.value_or(0), 0)},
      started_(clock.monotonic()) {}

ClockReading TrustedClock::read(const metadata::State& state) {
  const base::MutexLock lock(mutex_);
  adopt(state);
  const std::chrono::nanoseconds elapsed = clock_.monotonic() - started_;
  ClockReading reading{.wall_ns = std::max<std::int64_t>(clock_.wall_ns(), 0),
                       .expected = add_running_time(start_, elapsed),
                       .fault = fault_};
  // Events may be dated in the future, so they cannot show that the clock is behind.
  if (origin_ == Origin::kNone || fault_ ||
      (origin_ == Origin::kEvents && reading.expected.trusted_ns > reading.wall_ns))
    reading.expected = {.trusted_ns = reading.wall_ns};
  if (origin_ == Origin::kRecord) reading.age = elapsed;
  reading.time = follow_clock(reading.expected, reading.wall_ns);
  return reading;
}

void TrustedClock::adopt(const metadata::State& state) {
  metadata::RecordPtr record = state.records.find(kClockKind, kRunningName);
  if (record == nullptr) record = state.records.find(kClockKind, kDurableName);
  if (record == nullptr && origin_ < Origin::kEvents && !state.segments.empty())
    start_from(Origin::kEvents, {.trusted_ns = newest_segments_time_ns(state.segments)});
  // A new cluster can acknowledge events before its first record is stored.
  if (record == nullptr && origin_ == Origin::kNone && knows_time_())
    start_from(Origin::kFirstReading, {.trusted_ns = std::max<std::int64_t>(clock_.wall_ns(), 0)});
  if (record == nullptr || record->revision <= revision_) return;
  revision_ = record->revision;
  fault_.reset();
  if (const auto time = retention::decode_trusted_time(record->body))
    start_from(Origin::kRecord, *time);
  else
    fault_ = unreadable_record(*record, "nothing expires and no undo period ends");
}

void TrustedClock::start_from(Origin origin, const retention::TrustedTime& time) {
  origin_ = origin;
  start_ = time;
  started_ = clock_.monotonic();
}

}  // namespace lynxdb::indexes
