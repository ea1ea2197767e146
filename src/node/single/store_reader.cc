#include "node/single/store_reader.h"

#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/safety_records.h"
#include "node/skipped_segments.h"
#include "node/view_visibility.h"
#include "platform/base/mutex.h"
#include "query/scan/cached_source.h"
#include "query/scan/store_parts.h"
#include "query/scan/store_source.h"

namespace lynxdb::node {
namespace {

class StoreView final : public queries::QueryView {
 public:
  StoreView(storage::ReadView view, scan::SegmentOpener& segments, query::CacheUse cache,
            std::unique_ptr<SkippedSegments> skipped)
      : view_(std::move(view)), segments_(segments), cache_(cache), skipped_(std::move(skipped)) {}

  Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                const query::ScanRequest& request,
                                query::Execution& execution) override {
    if (skipped_ != nullptr) skipped_->note_scan(names, request);
    return scan::open_cached_source(view_, segments_,
                                    scan::select_indexes(known(), names, execution.hints), request,
                                    execution, counters_, cache_);
  }

  const event::ScanCounters& counters() const override { return counters_; }
  std::vector<event::MissingEvents> missing() const override {
    return skipped_ == nullptr ? std::vector<event::MissingEvents>() : skipped_->missing();
  }
  const metadata::State* state() const override { return &view_.state(); }

  std::vector<std::string> indexes() const override {
    if (skipped_ != nullptr) return skipped_->indexes_with(known());
    return {known().begin(), known().end()};
  }
  query::LogPosition log_end() const override { return scan::log_end(view_); }
  std::vector<query::SegmentSize> segments(const std::vector<spl2::SourceName>& names,
                                           const query::ScanRequest& request) const override {
    query::Hints ignored;
    return scan::sizes_of(
        scan::wanted_segments(view_, scan::select_indexes(known(), names, ignored), request));
  }

 private:
  // Listed once: a restricted query asks twice, and live tails share a view.
  const std::set<std::string>& known() const EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    if (!known_) {
      std::vector<std::string> names = scan::known_indexes(view_);
      known_.emplace(std::make_move_iterator(names.begin()), std::make_move_iterator(names.end()));
    }
    return *known_;  // It never changes again.
  }

  const storage::ReadView view_;
  scan::SegmentOpener& segments_;
  const query::CacheUse cache_;
  const std::unique_ptr<SkippedSegments> skipped_;
  event::ScanCounters counters_;
  mutable base::Mutex mutex_;
  mutable std::optional<std::set<std::string>> known_ GUARDED_BY(mutex_);
};

}  // namespace

Result<std::shared_ptr<queries::QueryView>> StoreReader::view_with(
    const queries::ViewOptions& options) {
  storage::ReadView view = store_.read_view();
  TRY(metadata::check_hiding_records(view.state()));
  view = with_visibility(std::move(view), options);
  auto skipped = options.partial_results ? skip_damaged_segments(view, segments_) : nullptr;
  return std::shared_ptr<queries::QueryView>(
      std::make_shared<StoreView>(std::move(view), segments_, options.cache, std::move(skipped)));
}

}  // namespace lynxdb::node
