#include "query/engine/rounds.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <numeric>
#include <span>
#include <string>
#include <utility>

#include "query/groups/remote_groups.h"

namespace lynxdb::query {
namespace {

using SpecPtr = std::shared_ptr<const AggregationSpec>;
using Segments = std::span<const SegmentSize>;

constexpr std::size_t kShownGroupsBytesMax = std::size_t{8} << 20U;
constexpr std::uint64_t kFirstRoundRows = 65'536;
// Opening a segment may take a request to the object store, so a first answer waits for few.
constexpr std::size_t kFirstSegments = 8;
// Each round waits for the object store and for the slowest node, so there must be few. A round
// doubles what has been read; after a quick one, such as an index lookup, it grows eightfold.
constexpr std::chrono::milliseconds kQuickRound{500};
constexpr std::uint64_t kQuickGrowth = 8;
constexpr std::size_t kSpreadSegmentsMin = 8;

// As if the events of each segment came at a steady pace.
std::uint64_t rows_since(Segments segments, std::int64_t ns) {
  __int128 rows = 0;
  for (const SegmentSize& segment : segments) {
    const __int128 end = __int128{segment.time_max_ns} + 1;
    if (ns <= segment.time_min_ns)
      rows += segment.rows;
    else if (ns < end)
      rows += segment.rows * (end - ns) / (end - segment.time_min_ns);
  }
  return static_cast<std::uint64_t>(rows);
}

// The latest time since which there are more than `rows`, or `low_ns`.
std::int64_t start_of_more_than(Segments segments, std::uint64_t rows, std::int64_t low_ns,
                                std::int64_t high_ns) {
  while (low_ns + 1 < high_ns) {
    const std::int64_t middle = std::midpoint(low_ns, high_ns);
    (rows_since(segments, middle) > rows ? low_ns : high_ns) = middle;
  }
  return low_ns;
}

// The longest prefix with at most `rows_max` rows, but of at least `count_min` segments.
Segments leading_segments(Segments segments, std::uint64_t rows_max, std::size_t count_min) {
  std::size_t count = 0;
  for (std::uint64_t rows = 0; count < segments.size(); ++count) {
    rows += segments[count].rows;
    if (count >= count_min && rows > rows_max) break;
  }
  return segments.first(count);
}

std::uint64_t rows_of_few(Segments segments) {
  return kFirstSegments * rows_since(segments, INT64_MIN) /
         std::max<std::size_t>(segments.size(), 1);
}

class GroupsOnly : public Source, public RemoteGroups {
 public:
  Result<std::optional<event::EventBatch>> next() final {
    return std::optional<event::EventBatch>();
  }
  Progress progress() const override { return {}; }
  RemoteGroups* remote_groups() final { return this; }
};

Result<AggregationParts> decoded(const SpecPtr& spec, std::span<const std::string> blocks,
                                 Execution& execution) {
  AggregationParts parts;
  parts.push_back(std::make_unique<PartialAggregation>(spec, execution));
  for (const std::string& block : blocks) TRY(parts.front()->merge_encoded(block));
  return parts;
}

class GroupsSoFar final : public GroupsOnly {
 public:
  GroupsSoFar(std::span<const std::string> blocks, Execution& execution)
      : blocks_(blocks), execution_(execution) {}
  Result<AggregationParts> collect(SpecPtr spec, const Aggregate& /*aggregate*/) override {
    return decoded(spec, blocks_, execution_);
  }

 private:
  const std::span<const std::string> blocks_;
  Execution& execution_;
};

class GroupsInRounds final : public GroupsOnly {
 public:
  GroupsInRounds(Rounds rounds, Execution& execution)
      : rounds_(std::move(rounds)), execution_(execution) {}

  Progress progress() const override { return {.events = events_}; }

  Result<AggregationParts> collect(SpecPtr spec, const Aggregate& aggregate) override {
    const std::int64_t from_ns = rounds_.request.from_ns;
    // What is not flushed comes first: its leaders may be lost later on.
    TRY(run_round({}, from_ns, spec, aggregate));
    std::ranges::sort(rounds_.segments, std::greater<>(), [](const SegmentSize& segment) {
      return std::pair(segment.time_max_ns, segment.id);
    });
    Segments left = rounds_.segments;
    Segments round =
        leading_segments(left.first(std::min(left.size(), kFirstSegments)), kFirstRoundRows, 1);
    std::uint64_t rows_done = 0;
    while (!round.empty()) {
      const std::uint64_t rows = rows_since(round, INT64_MIN);
      show(rows_done, rows);
      if (rows_done == 0 && rows > kFirstRoundRows) TRY(preview(round, spec, aggregate));
      const auto began = std::chrono::steady_clock::now();
      TRY(run_round(round, from_ns, spec, aggregate));
      const bool was_quick = std::chrono::steady_clock::now() - began < kQuickRound;
      rows_done += rows;
      left = left.subspan(round.size());
      round = leading_segments(left, rows_done * (was_quick ? kQuickGrowth - 1 : 1),
                               rounds_.spreads ? kSpreadSegmentsMin : 1);
    }
    rounds_.after_round(rows_done, 0, nullptr);
    if (many_.empty()) return decoded(spec, blocks_, execution_);
    return std::move(many_);
  }

 private:
  void show(std::uint64_t rows_done, std::uint64_t rows_next) {
    const Rounds::OpenSoFar so_far = [this](Execution& execution) {
      return std::make_shared<GroupsSoFar>(blocks_, execution);
    };
    rounds_.after_round(rows_done, rows_next, many_.empty() ? so_far : nullptr);
  }

  // Shows the newest events of a large first round, and then forgets them.
  Result<> preview(Segments round, const SpecPtr& spec, const Aggregate& aggregate) {
    const auto start_ns = next_preview(rounds_.request, round, rounds_.request.to_ns);
    if (!start_ns || !many_.empty()) return {};
    std::vector<std::string> unflushed = blocks_;
    TRY(run_round(round, *start_ns, spec, aggregate));
    show(0, rows_since(round, INT64_MIN));
    blocks_ = std::move(unflushed);
    many_.clear();
    return {};
  }

  Result<> run_round(Segments segments, std::int64_t from_ns, const SpecPtr& spec,
                     const Aggregate& aggregate) {
    ScanRequest request = rounds_.request;
    request.from_ns = from_ns;
    std::vector<std::uint64_t>& ids = request.segments.emplace();
    for (const SegmentSize& segment : segments) ids.push_back(segment.id);
    std::ranges::sort(ids);
    const SourcePtr source = TRY(rounds_.open(request));
    AggregationParts parts = TRY(decoded(spec, std::exchange(blocks_, {}), execution_));
    for (auto& part : TRY(aggregate(*source))) parts.push_back(std::move(part));
    if (RemoteGroups* remote = source->remote_groups())
      for (auto& part : TRY(remote->collect(spec, aggregate))) parts.push_back(std::move(part));
    events_ += source->progress().events;
    bytes_ = 0;
    Result<> kept;
    TRY(encode_groups(spec, std::move(parts), execution_, [&](std::string block) {
      kept = keep(spec, std::move(block));
      return kept.has_value();
    }));
    return kept;
  }

  Result<> keep(const SpecPtr& spec, std::string block) {
    if (!many_.empty()) return many_.front()->merge_encoded(block);
    bytes_ += block.size();
    blocks_.push_back(std::move(block));
    if (bytes_ > kShownGroupsBytesMax)
      many_ = TRY(decoded(spec, std::exchange(blocks_, {}), execution_));
    return {};
  }

  Rounds rounds_;
  Execution& execution_;
  std::atomic<std::uint64_t> events_{0};
  // The groups so far: encoded while they are few, then within the query's memory.
  std::vector<std::string> blocks_;
  std::size_t bytes_ = 0;
  AggregationParts many_;
};

}  // namespace

std::optional<std::int64_t> next_preview(const ScanRequest& request, Segments segments,
                                         std::int64_t last_start_ns) {
  constexpr std::uint64_t kFirstPreviewRows = 8192;
  const std::uint64_t later = rows_since(segments, request.to_ns);
  const std::uint64_t rows_max = (rows_since(segments, request.from_ns) - later) / 16;
  const std::uint64_t seen = rows_since(segments, last_start_ns) - later;
  if (2 * seen > rows_max) return std::nullopt;
  const std::uint64_t first = std::min(kFirstPreviewRows, rows_of_few(segments));
  const std::uint64_t aim = std::min(std::max(first, 4 * seen), rows_max);
  const std::int64_t start_ns =
      start_of_more_than(segments, later + aim, request.from_ns, last_start_ns);
  // Events of one moment cannot be divided.
  if (start_ns == request.from_ns || rows_since(segments, start_ns) - later > 4 * rows_max)
    return std::nullopt;
  return start_ns;
}

SourcePtr read_in_rounds(Rounds rounds, Execution& execution) {
  return std::make_shared<GroupsInRounds>(std::move(rounds), execution);
}

}  // namespace lynxdb::query
