#include "query/engine/stages/timechart_buckets.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <limits>
#include <optional>
#include <string>
#include <utility>

#include "data/event/time/civil.h"
#include "data/event/value.h"
#include "query/engine/stages/timechart_span.h"
#include "query/expression/buckets/time_bucket.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kBucketsMax = 50'000;

// Events with more empty buckets than this between them are far apart.
constexpr double kFarApart = 1000;
// With more such gaps, events are rare rather than astray: a larger span shows them better.
constexpr std::size_t kFarGapsMax = 10;

// Each is made of whole buckets of those before it, and of every span that timechart chooses. The
// last one has less than kBucketsMax buckets between the first and the last timestamp.
struct WiderSpan {
  std::int64_t seconds;
  const char* text;
};
constexpr WiderSpan kWiderSpans[] = {{60, "1m"}, {3600, "1h"}, {86'400, "1d"}, {604'800, "7d"}};

double length_ns(const spl2::TimeSpan& span) {
  constexpr double kDaysPerMonth = 365.2425 / 12;
  return span.months > 0 ? span.months * kDaysPerMonth * static_cast<double>(event::kNsPerDay)
                         : static_cast<double>(span.ns);
}

// About how many buckets of that length start after `from` and before `to`.
double buckets_between(std::int64_t from, std::int64_t to, double length) {
  const std::uint64_t ns = static_cast<std::uint64_t>(to) - static_cast<std::uint64_t>(from);
  return static_cast<double>(ns) / length - 1;
}

}  // namespace

Result<> BucketChoice::add(std::int64_t start) {
  starts_.insert(row_of(start));
  while (starts_.size() > kBucketsMax)
    if (!widen())
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("timechart: more than {} buckets of {}", kBucketsMax, span().text),
                   "a larger span, for example span=1d", options_.command_span};
  return {};
}

void BucketChoice::add_ends(Hints& hints) {
  if (options_.from_ns && options_.to_ns && *options_.from_ns >= *options_.to_ns) return;
  const auto last =
      options_.to_ns && *options_.to_ns > 0 ? std::optional(*options_.to_ns - 1) : std::nullopt;
  for (const std::optional<std::int64_t>& end : {options_.from_ns, last}) {
    if (!end || *end <= 0) continue;
    const std::int64_t start = row_of(floor_time(*end, *options_.span, options_.zone));
    if (options_.command.fills_range)
      starts_.insert(start);
    else if (options_.hints_at_ends && options_.from_ns && last && !starts_.empty() &&
             (start < *starts_.begin() || start > *starts_.rbegin()))
      hints.add(
          "timechart covers the time of the events; fixedrange=true fills the whole time "
          "range, as Splunk does");
  }
}

Result<std::vector<std::int64_t>> BucketChoice::choose(Hints& hints) {
  if (options_.command.fill) add_ends(hints);
  if (options_.command.fill)
    TRY(fill());
  else
    rows_.assign(starts_.begin(), starts_.end());
  if (!wider_.empty())
    hints.add(fmt::format("timechart: a span of {} would give more than {} buckets; using {}",
                          options_.span->text, kBucketsMax, span().text));
  if (gaps_ > 0) {
    const std::string from = event::text(event::ValueView::timestamp(largest_.from));
    const std::string to = event::text(event::ValueView::timestamp(largest_.to));
    hints.add(fmt::format(
        "timechart leaves out empty buckets where events are far apart, as "
        "between {} and {}{}",
        from, to,
        gaps_ == 1 ? ""
                   : fmt::format(": all {} gaps of more than {:.0f} buckets", gaps_, empty_max_)));
  } else if (options_.command.fill) {
    hint_at_stray(hints);
  }
  if (!options_.command.keeps_partial)
    std::erase_if(rows_, [&](std::int64_t start) {
      return start < options_.from_ns.value_or(INT64_MIN) ||
             next_bucket(start, span(), options_.zone) > options_.to_ns.value_or(INT64_MAX);
    });
  starts_.clear();
  return std::move(rows_);
}

void BucketChoice::hint_at_stray(Hints& hints) const {
  const double apart = std::max(static_cast<double>(kAstrayNs), kFarApart * length_ns(span()));
  const auto before = std::ranges::adjacent_find(starts_, [&](std::int64_t a, std::int64_t b) {
    return static_cast<double>(b) - static_cast<double>(a) > apart;
  });
  if (before == starts_.end()) return;
  const std::string from = event::text(event::ValueView::timestamp(*before));
  const std::string to = event::text(event::ValueView::timestamp(*std::next(before)));
  hints.add(fmt::format(
      "timechart: no events between {} and {}; cont=false leaves empty buckets out", from, to));
}

// One after the other, as they were taken: near 1970 a bucket of a time zone may start where its
// times are in UTC, and would then be in another one.
std::int64_t BucketChoice::row_of(std::int64_t start) const {
  for (const spl2::TimeSpan& span : wider_) start = floor_time(start, span, options_.zone);
  return start;
}

bool BucketChoice::widen() {
  if (options_.command.span) return false;
  for (const WiderSpan& wider : kWiderSpans) {
    const std::int64_t ns = wider.seconds * event::kNsPerSecond;
    if (ns <= span().ns) continue;
    wider_.push_back({.ns = ns, .months = 0, .text = wider.text});
    std::set<std::int64_t> starts;
    for (const std::int64_t start : starts_)
      starts.insert(starts.end(), floor_time(start, span(), options_.zone));
    starts_ = std::move(starts);
    return true;
  }
  return false;
}

Result<> BucketChoice::fill() {
  const double apart = options_.span_fitted ? static_cast<double>(kAstrayNs) / length_ns(span())
                                            : std::numeric_limits<double>::infinity();
  if (wider_.empty() && fill_gaps(apart)) return {};
  // Nights and weekends keep their rows if it is enough to leave out the years before a stray.
  const double astray = std::max(kFarApart, static_cast<double>(kAstrayNs) / length_ns(span()));
  if (wider_.empty() && fill_gaps(astray) && (gaps_ <= kFarGapsMax || options_.command.span))
    return {};
  if (options_.command.span)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("timechart: more than {} buckets of {}", kBucketsMax, span().text),
                 "a larger span, a shorter time range, or cont=false to leave out empty buckets",
                 options_.command_span};
  do {
    if (fill_gaps(kFarApart) && gaps_ <= kFarGapsMax) return {};
  } while (widen());
  for (const double empty_max : {kFarApart, kFarApart / 10, kFarApart / 100, 0.0})
    if (fill_gaps(empty_max)) break;
  return {};
}

bool BucketChoice::fill_gaps(double empty_max) {
  const double length = length_ns(span());
  rows_.clear();
  gaps_ = 0;
  empty_max_ = empty_max;
  largest_ = {};
  for (const std::int64_t start : starts_) {
    if (!rows_.empty()) {
      const std::int64_t last = rows_.back();
      const double empty = buckets_between(last, start, length);
      // Days and months are not all of one length: half a bucket is none.
      if (empty > empty_max + 0.5) {
        ++gaps_;
        if (empty > largest_.buckets) largest_ = {empty, last, start};
      } else if (empty_max > 0) {
        std::optional<std::int64_t> next = next_bucket(last, span(), options_.zone);
        for (; next && *next < start && rows_.size() <= kBucketsMax;
             next = next_bucket(*next, span(), options_.zone))
          rows_.push_back(*next);
      }
    }
    rows_.push_back(start);
    if (rows_.size() > kBucketsMax) return false;
  }
  return true;
}

}  // namespace lynxdb::query
