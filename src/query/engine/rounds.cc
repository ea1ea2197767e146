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
// Rounds grow until one takes this long: nodes wait for each other at the end of each.
constexpr std::chrono::milliseconds kRoundTime{500};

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

// Opening a segment may take a request to the object store, so a first answer waits for few.
std::uint64_t rows_of_few(Segments segments) {
  constexpr std::uint64_t kFirstSegments = 8;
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
    const Rounds::OpenSoFar so_far = [this](Execution& execution) {
      return std::make_shared<GroupsSoFar>(blocks_, execution);
    };
    // What is not flushed comes first: its leaders may be lost later on.
    TRY(run_round({}, spec, aggregate));
    ScanRequest& request = rounds_.request;
    const Segments segments = rounds_.segments;
    const std::int64_t oldest_ns = request.from_ns;
    std::uint64_t rows_done = rows_since(segments, request.to_ns);
    std::uint64_t rows_aim =
        std::min({kFirstRoundRows, rows_of_few(segments), rows_since(segments, oldest_ns) / 16});
    for (; request.to_ns > oldest_ns; request.to_ns = request.from_ns) {
      rounds_.after_round(rows_done, many_.empty() ? so_far : nullptr);
      request.from_ns =
          start_of_more_than(segments, rows_done + rows_aim, oldest_ns, request.to_ns);
      const std::uint64_t rows = rows_since(segments, request.from_ns) - rows_done;
      std::vector<std::uint64_t> ids;
      for (const SegmentSize& segment : segments)
        if (segment.time_max_ns >= request.from_ns && segment.time_min_ns < request.to_ns)
          ids.push_back(segment.id);
      if (ids.empty()) continue;
      const auto began = std::chrono::steady_clock::now();
      TRY(run_round(std::move(ids), spec, aggregate));
      rows_done += rows;
      // A twentieth more is as much as anybody would notice, and keeps all nodes busy.
      rows_aim = std::max(std::chrono::steady_clock::now() - began < kRoundTime ? 2 * rows : rows,
                          rows_done / 20);
    }
    rounds_.after_round(rows_done, nullptr);
    if (many_.empty()) return decoded(spec, blocks_, execution_);
    return std::move(many_);
  }

 private:
  Result<> run_round(std::vector<std::uint64_t> ids, const SpecPtr& spec,
                     const Aggregate& aggregate) {
    std::ranges::sort(ids);
    rounds_.request.segments = std::move(ids);
    const SourcePtr source = TRY(rounds_.open(rounds_.request));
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
