#include "query/scan/cached_source.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "query/engine/cache/cacheable_shard.h"
#include "query/groups/remote_groups.h"
#include "query/scan/segment_groups.h"
#include "query/scan/store_parts.h"
#include "query/scan/summary_groups.h"

namespace lynxdb::scan {
namespace {

// The rows of `rest`, and the groups of the other segments: SummaryGroups or SegmentGroups.
template <typename Groups>
class GroupedSource final : public query::Source, public query::RemoteGroups {
 public:
  GroupedSource(storage::ReadView view, query::SourcePtr rest, std::unique_ptr<Groups> groups,
                query::Execution& execution)
      : view_(std::move(view)),
        rest_(std::move(rest)),
        groups_(std::move(groups)),
        execution_(execution) {}

  Result<std::optional<event::EventBatch>> next() override { return rest_->next(); }
  void stop() override { rest_->stop(); }
  Progress progress() const override { return rest_->progress(); }
  std::vector<std::string> known_fields() const override {
    std::vector<std::string> names = rest_->known_fields();
    std::ranges::copy(groups_->known_fields(), std::back_inserter(names));
    return names;
  }
  query::RemoteGroups* remote_groups() override { return this; }

  Result<query::AggregationParts> collect(std::shared_ptr<const query::AggregationSpec> spec,
                                          const Aggregate& aggregate) override {
    query::AggregationParts parts;
    if (query::RemoteGroups* cached = rest_->remote_groups())
      parts = TRY(cached->collect(spec, aggregate));
    parts.push_back(std::make_unique<query::PartialAggregation>(std::move(spec), execution_));
    TRY(groups_->collect(*parts.back()));
    return parts;
  }
  bool is_on_this_node() const override { return true; }

 private:
  const storage::ReadView view_;  // Keeps its segments from being deleted.
  const query::SourcePtr rest_;
  const std::unique_ptr<Groups> groups_;
  query::Execution& execution_;
};

storage::ReadView with_segments_of(const std::vector<metadata::SegmentPtr>& segments,
                                   const storage::ReadView& view) {
  const auto state = std::make_shared<metadata::State>();
  for (const metadata::SegmentPtr& segment : segments) state->segments.put(segment);
  return {state,
          {view.staged().begin(), view.staged().end()},
          {view.tail().begin(), view.tail().end()},
          view.border(),
          nullptr};
}

Result<query::SourcePtr> open_with_result_cache(
    const storage::ReadView& view, SegmentOpener& opener, std::vector<std::string> indexes,
    const query::ScanRequest& request, query::Execution& execution, event::ScanCounters& counters,
    query::CacheUse use) {
  const auto open_rows = [&](storage::ReadView part) {
    return open_store_source(std::move(part), opener, std::move(indexes), request, execution,
                             counters, KeepOrder::kNo);
  };
  if (use == query::CacheUse::kOff || opener.results().stats().capacity_bytes == 0)
    return open_rows(view);
  const auto shard = query::cacheable_shard(request, execution.now_ns);
  if (!shard) return open_rows(view);

  const std::vector<metadata::SegmentPtr> wanted = wanted_segments(view, indexes, request);
  std::vector<metadata::SegmentPtr> rest;
  std::vector<SegmentCut> cuts;
  for (const metadata::SegmentPtr& segment : wanted) {
    const std::int64_t from_ns = std::max(shard->from_ns, view.visible_from_ns(segment->index));
    // Cached groups include the rows that a pending delete hides.
    const bool has_deletes = std::ranges::any_of(
        view.border().deletes, [&](const auto& filter) { return filter.may_cover(*segment); });
    if (auto cut = has_deletes ? std::nullopt : cut_for_cache({segment, from_ns, shard->to_ns}))
      cuts.push_back(*std::move(cut));
    else
      rest.push_back(segment);
  }
  auto groups = std::make_unique<SegmentGroups>(SegmentGroups::Parts{
      opener, execution, counters, shard->text, request.level, KeyPruner(request.filters)});
  rest.append_range(groups->take(cuts, use));
  if (rest.size() == wanted.size()) return open_rows(view);

  if (!request.segments) count_unvisited_segments(view, indexes, wanted.size(), counters);
  query::SourcePtr rows = TRY(open_rows(with_segments_of(rest, view)));
  return query::SourcePtr(std::make_shared<GroupedSource<SegmentGroups>>(
      view, std::move(rows), std::move(groups), execution));
}

}  // namespace

Result<query::SourcePtr> open_cached_source(const storage::ReadView& view, SegmentOpener& opener,
                                            std::vector<std::string> indexes,
                                            const query::ScanRequest& request,
                                            query::Execution& execution,
                                            event::ScanCounters& counters, query::CacheUse use) {
  const auto open_rest = [&](const storage::ReadView& part) {
    return open_with_result_cache(part, opener, std::move(indexes), request, execution, counters,
                                  use);
  };
  if (request.shard_text.empty()) return open_rest(view);
  const std::vector<metadata::SegmentPtr> wanted = wanted_segments(view, indexes, request);
  std::optional<query::SummaryShard> shard =
      summary_shard_for(view, wanted, request, execution.now_ns);
  if (!shard) return open_rest(view);
  auto groups = std::make_unique<SummaryGroups>(*std::move(shard), request.level, opener, execution,
                                                counters);
  const std::vector<metadata::SegmentPtr> others = TRY(groups->take(view, wanted));
  if (others.size() == wanted.size()) return open_rest(view);

  if (!request.segments) count_unvisited_segments(view, indexes, wanted.size(), counters);
  query::SourcePtr rest = TRY(open_rest(with_segments_of(others, view)));
  return query::SourcePtr(std::make_shared<GroupedSource<SummaryGroups>>(
      view, std::move(rest), std::move(groups), execution));
}

}  // namespace lynxdb::scan
