#include "query/scan/cached_source.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "query/engine/cache/cacheable_shard.h"
#include "query/scan/segment_groups.h"
#include "query/scan/store_parts.h"

namespace lynxdb::scan {
namespace {

class CachedSource final : public query::Source {
 public:
  CachedSource(storage::ReadView view, query::SourcePtr rest, std::unique_ptr<SegmentGroups> groups)
      : view_(std::move(view)), rest_(std::move(rest)), groups_(std::move(groups)) {}

  Result<std::optional<event::EventBatch>> next() override { return rest_->next(); }
  void stop() override { rest_->stop(); }
  Progress progress() const override { return rest_->progress(); }
  std::vector<std::string> known_fields() const override {
    std::vector<std::string> names = rest_->known_fields();
    std::ranges::move(groups_->known_fields(), std::back_inserter(names));
    return names;
  }
  query::RemoteGroups* remote_groups() override { return groups_.get(); }

 private:
  const storage::ReadView view_;  // Keeps its segments from being deleted.
  const query::SourcePtr rest_;
  const std::unique_ptr<SegmentGroups> groups_;
};

// The scan of the remaining segments does not see the unwanted ones, so they are counted here.
void count_unwanted_segments(const metadata::Segments& all, const std::vector<std::string>& indexes,
                             std::size_t wanted, event::ScanCounters& counters) {
  std::size_t in_other_indexes = 0;
  for (const auto& [name, index] : all.indexes())
    if (!std::ranges::binary_search(indexes, name)) in_other_indexes += index.by_end.size();
  counters.segments_total += all.size() - wanted;
  counters.segments_skipped[static_cast<std::size_t>(event::Skip::kIndex)] += in_other_indexes;
  counters.segments_skipped[static_cast<std::size_t>(event::Skip::kTime)] +=
      all.size() - wanted - in_other_indexes;
}

}  // namespace

Result<query::SourcePtr> open_cached_source(const storage::ReadView& view, SegmentOpener& opener,
                                            std::vector<std::string> indexes,
                                            const query::ScanRequest& request,
                                            query::Execution& execution,
                                            event::ScanCounters& counters, query::CacheUse use) {
  const auto open_rows = [&](storage::ReadView part) {
    return open_store_source(std::move(part), opener, std::move(indexes), request, execution,
                             counters, KeepOrder::kNo);
  };
  if (use == query::CacheUse::kOff || opener.results().stats().capacity_bytes == 0)
    return open_rows(view);
  const auto shard = query::cacheable_shard(request, execution.now_ns);
  if (!shard) return open_rows(view);

  const std::vector<metadata::SegmentPtr> wanted = wanted_segments(view, indexes, request);
  const auto rest = std::make_shared<metadata::State>();
  std::vector<SegmentCut> cuts;
  for (const metadata::SegmentPtr& segment : wanted) {
    const std::int64_t from_ns = std::max(shard->from_ns, view.visible_from_ns(segment->index));
    // Cached groups include the rows that a pending delete hides.
    const bool has_deletes = std::ranges::any_of(
        view.border().deletes, [&](const auto& filter) { return filter.may_cover(*segment); });
    if (auto cut = has_deletes ? std::nullopt : cut_for_cache({segment, from_ns, shard->to_ns}))
      cuts.push_back(*std::move(cut));
    else
      rest->segments.put(segment);
  }
  auto groups = std::make_unique<SegmentGroups>(
      SegmentGroups::Parts{opener, execution, counters, shard->text, request.level});
  for (const metadata::SegmentPtr& segment : groups->take(cuts, use)) rest->segments.put(segment);
  if (rest->segments.size() == wanted.size()) return open_rows(view);

  count_unwanted_segments(view.state().segments, indexes, wanted.size(), counters);
  query::SourcePtr rows = TRY(open_rows({rest,
                                         {view.staged().begin(), view.staged().end()},
                                         {view.tail().begin(), view.tail().end()},
                                         view.border(),
                                         nullptr}));
  return query::SourcePtr(std::make_shared<CachedSource>(view, std::move(rows), std::move(groups)));
}

}  // namespace lynxdb::scan
