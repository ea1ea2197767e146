#include "query/engine/logql/replay_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>

#include "platform/base/shortcuts.h"
#include "query/engine/cache/cacheable_shard.h"
#include "query/engine/cache/result_cache.h"
#include "query/engine/logql/arguments.h"
#include "query/engine/logql/times_command.h"
#include "query/engine/logql/translate.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/rows/row_spool.h"
#include "query/engine/run/onset_window.h"
#include "query/execution/allocation_meter.h"
#include "query/execution/budget_error.h"
#include "query/spl2/parser.h"
#include "query/spl2/printer.h"

namespace lynxdb::query {
namespace {

// Findings are cached after this many samples, so that a query that times out still makes progress.
constexpr std::uint64_t kSamplesPerSearch = std::uint64_t{1} << 23U;
// These bound the text and the groups of one comparison, and the ties that are held at once.
constexpr std::size_t kComparedRangesMax = 8192;
constexpr std::size_t kComparedRowsMax = std::size_t{1} << 18U;
constexpr std::size_t kPendingComparisonsMax = 16;
constexpr std::size_t kBytesPerSurplus = 160;
// Each reading is a query, so neighbouring ranges share one.
constexpr std::uint64_t kReadingGapNs = 60'000'000'000;
constexpr std::size_t kReadingsPerSearch = 8;

// A period in which two samples may have the same time.
struct SuspectPeriod {
  std::size_t number = 0;  // Among all periods that have samples.
  IntRange times{INT64_MAX, INT64_MIN};
  std::uint64_t samples = 0;
  std::string cache_key{};   // Changes with its samples.
  bool has_scanned = false;  // Not all samples came from summaries.
  std::span<const MarkedCopies> marked{};
  event::StreamTimes searched{};  // The parts of `times` that may have other copies than those.
  SurplusByGroup surplus{};
};

// Newest first.
std::vector<SuspectPeriod> suspect_periods(ScanRecords& records, const Stretch& range) {
  std::vector<SampleRun>& runs = records.runs;
  std::ranges::sort(records.marked, {}, &MarkedCopies::period);
  std::ranges::sort(runs, std::greater<>(), &SampleRun::last_ns);
  std::vector<SuspectPeriod> suspects;
  for (std::size_t at = 0, number = 0; at < runs.size(); ++number) {
    SuspectPeriod period{.number = number};
    period.marked =
        std::ranges::equal_range(records.marked, runs[at].period, {}, &MarkedCopies::period);
    std::uint64_t digest = 0;
    std::int64_t oldest_ns = INT64_MAX;
    for (const std::int64_t end = runs[at].period; at < runs.size() && runs[at].period == end;
         ++at) {
      const SampleRun& run = runs[at];
      const std::int64_t low = run.ties > 0 ? run.first_ns : std::max(run.first_ns, oldest_ns);
      if (low <= run.last_ns)
        period.times = {std::min(period.times.low, low), std::max(period.times.high, run.last_ns)};
      oldest_ns = std::min(oldest_ns, run.first_ns);
      period.samples += run.samples;
      period.has_scanned = period.has_scanned || run.ties < SampleRun::kSummarized;
      digest += run.digest;
    }
    if (period.times.high >= range.to_ns) period.times.high = shifted_time(range.to_ns, -1);
    period.cache_key = fmt::format("{:x} {:x} {:x}", oldest_ns, period.samples, digest);
    if (period.times.low <= period.times.high) suspects.push_back(std::move(period));
  }
  return suspects;
}

// The times that several events have, divided into the work of one comparison each.
class TiedTimes {
 public:
  // Takes times newest first. False if it is full, and this one and all older ones must wait.
  bool add(std::int64_t time_ns) {
    if (events_ == 0 || time_ns != time_ns_) {
      follows_tie_ = events_ > 1;
      time_ns_ = time_ns;
      events_ = 0;
    }
    if (++events_ == 1) return true;
    if (events_ == 2 && !begin_tie()) return false;
    ++rows_;
    return true;
  }

  const std::vector<std::vector<IntRange>>& comparisons() const { return comparisons_; }

 private:
  bool begin_tie() {
    if (comparisons_.empty() || rows_ >= kComparedRowsMax ||
        comparisons_.back().size() >= kComparedRangesMax) {
      if (comparisons_.size() == kPendingComparisonsMax) return false;
      comparisons_.emplace_back();
      rows_ = 0;
    }
    std::vector<IntRange>& ranges = comparisons_.back();
    if (ranges.empty() || !follows_tie_) ranges.push_back({time_ns_, time_ns_});
    ranges.back().low = time_ns_;
    ++rows_;
    return true;
  }

  std::int64_t time_ns_ = 0;
  std::uint64_t events_ = 0;  // At that time.
  bool follows_tie_ = false;
  std::size_t rows_ = 0;  // Of the last comparison.
  std::vector<std::vector<IntRange>> comparisons_;
};

// Empty if findings cannot be cached.
std::string replay_cache_query(const Rereading& scan) {
  if (scan.options.result_cache == nullptr) return {};
  spl2::Pipeline pipeline;
  pipeline.commands = scan.before.commands;
  ScanRequest request;
  request.shard_text = spl2::to_text(pipeline);
  const std::optional<CacheableShard> shard = cacheable_shard(request, scan.options.now_ns);
  return shard ? fmt::format("replays {} {}", scan.options.cache_scope(), shard->text) : "";
}

class ReplaySearch {
 public:
  ReplaySearch(const Rereading& scan, LogqlArguments samples, base::MemoryReservation& memory)
      : scan_(scan),
        samples_(std::move(samples)),
        cache_query_(replay_cache_query(scan)),
        memory_(memory) {
    samples_.options["identify"] = std::int64_t{1};
  }

  Result<SurplusByGroup> run(std::vector<SuspectPeriod> periods) {
    if (!cache_query_.empty()) periods = TRY(take_cached(std::move(periods)));
    if (!periods.empty()) periods = TRY(narrow(std::move(periods)));
    for (std::span<SuspectPeriod> rest = periods; !rest.empty();) {
      std::size_t count = 1;
      for (std::uint64_t samples = rest.front().samples;
           count < rest.size() && samples < kSamplesPerSearch &&
           rest[count].number == rest.front().number + count;
           ++count)
        samples += rest[count].samples;
      TRY(search(rest.first(count)));
      rest = rest.subspan(count);
    }
    return std::move(found_);
  }

 private:
  // Returns the periods that are not cached.
  Result<std::vector<SuspectPeriod>> take_cached(std::vector<SuspectPeriod> periods) {
    std::vector<std::string> keys(periods.size());
    std::ranges::transform(periods, keys.begin(), &SuspectPeriod::cache_key);
    const ResultCache::Lookup known =
        unmetered([&] { return scan_.options.result_cache->find(cache_query_, keys); });
    std::vector<SuspectPeriod> unknown;
    for (std::size_t i = 0; i < periods.size(); ++i) {
      if (known.results[i] == nullptr) {
        unknown.push_back(std::move(periods[i]));
        continue;
      }
      for (const Surplus& surplus : unpack_records<Surplus>(known.results[i]->groups.front()))
        TRY(add(surplus, found_));
    }
    return unknown;
  }

  // Segments know where they may have copies. Unflushed events may be copies of anything.
  Result<PossibleCopies> possible_copies(std::span<const SuspectPeriod> periods) const {
    event::StreamTimes times;
    for (const SuspectPeriod& one : periods) times.push_back({one.times.low, one.times.high});
    event::join_ranges(times);
    if (!scan_.options.possible_copies || !base::is_enabled(base::Shortcut::kSummaries) ||
        std::ranges::any_of(scan_.sources, &spl2::SourceName::cte))
      return PossibleCopies{.unchecked = std::move(times)};
    PossibleCopies possible = TRY(unmetered([&] {
      return scan_.options.possible_copies(scan_.sources, times, scan_.execution.cancellation);
    }));
    Reading reading =
        TRY(candidates({times.front().first_ns, times.back().last_ns},
                       R"(| stats min(_time) AS a, max(_time) AS b by time_bucket(_time, "1m"))"));
    reading.only_unflushed = true;
    TRY(for_each_read_row(scan_, reading, [&](const event::EventBatch& batch, std::size_t row) {
      possible.unchecked.push_back({batch.cell("a", row).as_int(), batch.cell("b", row).as_int()});
      return Result<>();
    }));
    event::join_ranges(possible.marked);
    event::join_ranges(possible.unchecked);
    return possible;
  }

  // Returns the periods that must be searched. A search finds the marked copies too.
  Result<std::vector<SuspectPeriod>> narrow(std::vector<SuspectPeriod> periods) {
    const PossibleCopies possible = TRY(possible_copies(periods));
    for (SuspectPeriod& period : periods) {
      const event::StreamRange times{period.times.low, period.times.high};
      event::add_overlaps(possible.unchecked, {&times, 1}, period.searched);
      if (period.has_scanned || !period.searched.empty())
        event::add_overlaps(possible.marked, {&times, 1}, period.searched);
      if (!period.searched.empty()) continue;
      for (const MarkedCopies& copies : period.marked)
        TRY(add({copies.group, copies.count, copies.sum}, period.surplus));
      TRY(keep(period));
    }
    std::erase_if(periods, [](const SuspectPeriod& period) { return period.searched.empty(); });
    return periods;
  }

  Result<> add(const Surplus& surplus, SurplusByGroup& groups) {
    const auto [known, is_new] = groups.try_emplace(surplus.group, surplus);
    if (!is_new) known->second.add(surplus);
    if (!is_new || memory_.resize(memory_.bytes() + kBytesPerSurplus)) return {};
    return out_of_memory(scan_.execution.memory, "LogQL");
  }

  Result<> search(std::span<SuspectPeriod> periods) {
    event::StreamTimes searched;
    for (const SuspectPeriod& period : periods)
      searched.insert(searched.end(), period.searched.begin(), period.searched.end());
    event::join_ranges(searched);
    event::StreamTimes readings = searched;
    event::join_ranges(readings, kReadingGapNs, kReadingsPerSearch);
    for (const event::StreamRange& reading : readings) {
      for (std::optional<std::int64_t> newest_ns = reading.last_ns; newest_ns;) {
        TiedTimes ties;
        newest_ns = TRY(read_times({reading.first_ns, *newest_ns}, searched, ties));
        for (const auto& ranges : ties.comparisons()) TRY(compare(ranges, periods));
      }
    }
    for (SuspectPeriod& period : periods) TRY(keep(period));
    return {};
  }

  Result<> keep(SuspectPeriod& period) {
    std::vector<Surplus> list;
    list.reserve(period.surplus.size());
    for (const auto& [group, surplus] : std::exchange(period.surplus, {})) list.push_back(surplus);
    (void)memory_.resize(memory_.bytes() - (list.size() * kBytesPerSurplus));
    for (const Surplus& surplus : list) TRY(add(surplus, found_));
    if (cache_query_.empty() || list.size() * sizeof(Surplus) > SegmentResult::kBytesMax) return {};
    unmetered([&] {
      scan_.options.result_cache->store(
          cache_query_, period.cache_key,
          std::make_shared<SegmentResult>(SegmentResult{.groups = {pack_records<Surplus>(list)}}));
    });
    return {};
  }

  // The events that pass the scan's filters, and then the commands of `text`.
  Result<Reading> candidates(const IntRange& times, const std::string& text = "") const {
    const std::vector<spl2::Command>& commands = scan_.before.commands;
    Reading reading{{commands.begin(), commands.end() - 2},
                    {times.low, shifted_time(times.high, 1)}};
    if (text.empty()) return reading;
    const auto parsed = spl2::parse(text, {.is_from_node = true, .query_bytes_max = text.size()});
    if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
      return Error{ErrorCode::kInvalidArgument, errors->front().message};
    const std::vector<spl2::Command>& more = std::get<spl2::Query>(parsed).main->commands;
    reading.commands.insert(reading.commands.end(), more.begin(), more.end());
    return reading;
  }

  // Adds the times that are in `searched`. Returns the one at which `ties` became full.
  Result<std::optional<std::int64_t>> read_times(const IntRange& times,
                                                 std::span<const event::StreamRange> searched,
                                                 TiedTimes& ties) const {
    Reading reading = TRY(candidates(times));
    reading.needed = FieldSet::of({event::kTime});
    const OperatorPtr rows = TRY(scan_.open(reading));
    while (const std::optional<event::EventBatch> batch = TRY(rows->next())) {
      const event::ColumnPtr* const column = batch->find(event::kTime);
      for (std::size_t row = 0; column != nullptr && row < batch->rows(); ++row) {
        const std::int64_t ns = (*column)->view(row).as_int();
        while (searched.size() > 1 && ns < searched.back().first_ns)
          searched = searched.first(searched.size() - 1);
        if (ns <= searched.back().last_ns && !ties.add(ns)) return std::optional(ns);
      }
    }
    return std::optional<std::int64_t>();
  }

  Result<> compare(std::span<const IntRange> ranges, std::span<SuspectPeriod> periods) {
    // The second `stats` spares the first from sorting its groups.
    const std::string text = fmt::format(
        "| {0} | {1} | stats count AS n by {2} | where n > 1 | stats max(n) AS n by {2}",
        logql_times_text(ranges), samples_.text(), kLogqlLabels);
    const Reading reading = TRY(candidates({ranges.back().low, ranges.front().high}, text));
    const OperatorPtr rows = TRY(scan_.open(reading));
    const std::vector<std::string> names{std::string(kLogqlLabels), "n"};
    while (const std::optional<event::EventBatch> batch = TRY(rows->next())) {
      const std::vector<event::ColumnPtr> columns = resolve_fields(*batch, names);
      for (std::size_t row = 0; row < batch->rows(); ++row)
        TRY(add_copies(columns[0]->view(row).as_string(), columns[1]->view(row).as_int() - 1,
                       periods));
    }
    return {};
  }

  Result<> add_copies(std::string_view packed, std::int64_t copies,
                      std::span<SuspectPeriod> periods) {
    for (const IdentifiedSample& sample : unpack_records<IdentifiedSample>(packed)) {
      const auto period = std::ranges::partition_point(
          periods, [&](const SuspectPeriod& one) { return one.times.low > sample.time_ns; });
      if (period != periods.end())
        TRY(add({sample.group, copies, sample.value * static_cast<double>(copies)},
                period->surplus));
    }
    return {};
  }

  const Rereading& scan_;
  LogqlArguments samples_;
  const std::string cache_query_;
  base::MemoryReservation& memory_;
  SurplusByGroup found_;
};

}  // namespace

void Surplus::add(const Surplus& more) {
  const double distance = more.mean() - mean();
  const double weight = static_cast<double>(count) * static_cast<double>(more.count) /
                        static_cast<double>(count + more.count);
  squares += more.squares + (distance * distance * weight);
  count += more.count;
  sum += more.sum;
}

Result<SurplusByGroup> find_replays(ScanRecords& records, const Rereading& scan,
                                    base::MemoryReservation& memory) {
  std::vector<SuspectPeriod> periods = suspect_periods(records, scan.before.range);
  if (periods.empty()) return SurplusByGroup();
  const std::vector<spl2::Command>& commands = scan.before.commands;
  const auto first = std::ranges::find_if_not(commands, is_filter);
  const auto* const samples = commands.end() - first == 2
                                  ? dynamic_cast<const LogqlCommand*>(find_descriptor(*first))
                                  : nullptr;
  if (samples == nullptr || samples->arguments().word != "logql_samples")
    return Error{ErrorCode::kInvalidArgument, "logql_collapse must follow logql_samples and stats",
                 "write the query in LogQL, with --dialect logql"};
  return ReplaySearch(scan, samples->arguments(), memory).run(std::move(periods));
}

}  // namespace lynxdb::query
