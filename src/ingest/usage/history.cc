#include "ingest/usage/history.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"

namespace lynxdb::usage {
namespace {

constexpr std::string_view kRowsMagic = "LXU\x01";

struct Tier {
  std::int64_t age_max_s;
  std::int64_t interval_s;
  std::size_t sources_max;
};
constexpr std::size_t kSourceDimension = 1;
static_assert(kDimensions[kSourceDimension].member == &Series::source);
constexpr std::int64_t kHourS = 3600;
constexpr Tier kTiers[] = {
    {3 * kHourS, 60, 200}, {48 * kHourS, 600, 100}, {840 * kHourS, kHourS, 50}};

const Tier& tier_of(std::int64_t time_s, std::int64_t now_s) {
  for (const Tier& tier : kTiers)
    if (time_s >= now_s - tier.age_max_s) return tier;
  return kTiers[2];
}

void keep_largest_sources(std::size_t count, std::map<Series, Counts>& interval) {
  if (interval.size() <= count) return;
  std::vector<std::map<Series, Counts>::iterator> named;
  for (auto entry = interval.begin(); entry != interval.end(); ++entry)
    if (entry->first.source != kOther) named.push_back(entry);
  std::ranges::sort(named, std::greater<>(), [](auto entry) { return entry->second.bytes; });
  for (std::size_t i = count; i < named.size(); ++i) {
    interval[{named[i]->first.index, std::string(kOther), named[i]->first.key}] += named[i]->second;
    interval.erase(named[i]);
  }
}

}  // namespace

Counts& Counts::operator+=(const Counts& more) {
  for (const Measure& measure : kMeasures) this->*measure.member += more.*measure.member;
  return *this;
}

std::string encode_rows(const std::vector<Row>& rows) {
  std::string out(kRowsMagic);
  std::map<std::string_view, std::size_t> numbers;
  base::put_varint(rows.size(), out);
  for (const Row& row : rows) {
    base::put_varint(static_cast<std::uint64_t>(row.time_s), out);
    for (const Dimension& dimension : kDimensions) {
      const auto [name, is_new] = numbers.try_emplace(row.series.*dimension.member, numbers.size());
      base::put_varint(name->second, out);
      if (is_new) base::put_string(name->first, out);
    }
    for (const Measure& measure : kMeasures) base::put_varint(row.counts.*measure.member, out);
  }
  base::put_fixed(base::crc32c(out), out);
  return out;
}

Result<std::vector<Row>> decode_rows(std::string_view bytes) {
  constexpr std::size_t kNameBytesMax = 1024;
  constexpr std::uint64_t kTimeMaxS = 9'000'000'000;
  const Error damaged{ErrorCode::kCorruption, "the usage history is damaged"};
  if (!base::take_crc32c(bytes) || !bytes.starts_with(kRowsMagic)) return damaged;
  base::ByteReader in(bytes.substr(kRowsMagic.size()));
  std::vector<std::string_view> names;
  std::vector<Row> rows;
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    Row& row = rows.emplace_back();
    row.time_s = static_cast<std::int64_t>(std::min(in.varint(), kTimeMaxS));
    for (const Dimension& dimension : kDimensions) {
      const std::uint64_t number = in.varint();
      if (number == names.size()) names.push_back(in.string().substr(0, kNameBytesMax));
      if (number >= names.size()) return damaged;
      row.series.*dimension.member = names[number];
    }
    for (const Measure& measure : kMeasures) row.counts.*measure.member = in.varint();
  }
  if (in.failed()) return damaged;
  return rows;
}

std::int64_t History::interval_start(std::int64_t time_s, std::int64_t now_s) {
  return time_s - time_s % tier_of(time_s, now_s).interval_s;
}

void History::add(std::int64_t now_s, const Series& series, const Counts& counts) {
  const base::MutexLock lock(mutex_);
  ++version_;
  Interval& minute = intervals_[interval_start(now_s, now_s)];
  const std::string other(kOther);
  if (minute.size() < kOpenSeriesMax || minute.contains(series))
    minute[series] += counts;
  else if (const Series folded{series.index, other, series.key};
           minute.size() < 2 * kOpenSeriesMax || minute.contains(folded))
    minute[folded] += counts;
  else
    minute[{other, other, other}] += counts;
  for (std::size_t i = 0; i < kDimensions.size(); ++i) {
    const std::string& name = series.*kDimensions[i].member;
    totals_[i][totals_[i].size() < kLabelsMax || totals_[i].contains(name) ? name : other] +=
        counts;
  }
}

void History::restore(const std::vector<Row>& rows) {
  const base::MutexLock lock(mutex_);
  for (const Row& row : rows) intervals_[row.time_s][row.series] += row.counts;
}

void History::roll_up(std::int64_t now_s) {
  const base::MutexLock lock(mutex_);
  for (auto entry = intervals_.begin(); entry != intervals_.end();) {
    const std::int64_t start_s = interval_start(entry->first, now_s);
    if (start_s == entry->first) {
      ++entry;
      continue;
    }
    for (const auto& [series, counts] : entry->second) intervals_[start_s][series] += counts;
    entry = intervals_.erase(entry);
  }
  std::size_t rows = 0;
  for (auto& [start_s, interval] : intervals_) {
    if (start_s + 60 <= now_s) keep_largest_sources(tier_of(start_s, now_s).sources_max, interval);
    rows += interval.size();
  }
  while (!intervals_.empty() &&
         (rows > kRowsMax || intervals_.begin()->first < now_s - kTiers[2].age_max_s)) {
    LYNXDB_CHECK(rows >= intervals_.begin()->second.size());
    rows -= intervals_.begin()->second.size();
    intervals_.erase(intervals_.begin());
  }
}

void History::rename_sources(const std::set<std::string>& sources, const std::string& name) {
  const base::MutexLock lock(mutex_);
  ++version_;
  for (auto& [start_s, interval] : intervals_)
    for (const auto& [series, counts] : std::exchange(interval, {}))
      interval[{series.index, sources.contains(series.source) ? name : series.source,
                series.key}] += counts;
  auto& totals = totals_[kSourceDimension];
  for (const auto& [source, counts] : std::exchange(totals, {}))
    totals[sources.contains(source) ? name : source] += counts;
}

std::set<std::string> History::sources() const {
  const base::MutexLock lock(mutex_);
  std::set<std::string> names;
  for (const auto& [source, counts] : totals_[kSourceDimension]) names.insert(source);
  for (const auto& [start_s, interval] : intervals_)
    for (const auto& [series, counts] : interval) names.insert(series.source);
  return names;
}

std::vector<Row> History::rows(std::int64_t from_s, std::int64_t to_s) const {
  const base::MutexLock lock(mutex_);
  std::vector<Row> rows;
  for (auto entry = intervals_.lower_bound(from_s);
       entry != intervals_.end() && entry->first < to_s; ++entry)
    for (const auto& [series, counts] : entry->second)
      rows.push_back({entry->first, series, counts});
  return rows;
}

std::map<std::string, Counts> History::totals(std::size_t dimension) const {
  const base::MutexLock lock(mutex_);
  return totals_[dimension];
}

std::uint64_t History::version() const {
  const base::MutexLock lock(mutex_);
  return version_;
}

}  // namespace lynxdb::usage
