#include "node/skipped_segments.h"

#include "query/scan/store_parts.h"
#include "storage/backup/integrity.h"

namespace lynxdb::node {

std::vector<std::string> SkippedSegments::indexes_with(std::set<std::string> known) const {
  for (std::string& index : scan::known_indexes(skipped_)) known.insert(std::move(index));
  return {known.begin(), known.end()};
}

void SkippedSegments::note_scan(const std::vector<spl2::SourceName>& names,
                                query::ScanRequest request) {
  request.segments.reset();  // A job names only the segments that it was shown.
  query::Hints ignored;
  const auto wanted =
      scan::wanted_segments(skipped_, scan::select_indexes(skipped_, names, ignored), request);
  const base::MutexLock lock(mutex_);
  for (const metadata::SegmentPtr& segment : wanted) indexes_.insert(segment->index);
}

std::vector<event::MissingEvents> SkippedSegments::missing() const {
  std::vector<event::MissingEvents> missing;
  const base::MutexLock lock(mutex_);
  for (const std::string& index : indexes_)
    missing.push_back(
        {.why = "index '" + index + "' has missing or damaged segments", .is_of_segments = true});
  return missing;
}

std::unique_ptr<SkippedSegments> skip_damaged_segments(storage::ReadView& view,
                                                       const scan::SegmentOpener& opener) {
  const metadata::Segments& all = view.state().segments;
  metadata::Segments damaged;
  for (const metadata::SegmentId id : backup::damaged_segment_ids(view.state()))
    if (all.contains(id)) damaged.put(all.at(id));
  if (const std::set<std::string> suspects = opener.suspects(); !suspects.empty())
    for (const auto& [id, segment] : all)
      if (suspects.contains(segment->object_key) && !damaged.contains(id)) damaged.put(segment);
  if (damaged.empty()) return nullptr;

  const auto rest = std::make_shared<metadata::State>(view.state());
  for (const auto& [id, segment] : damaged) rest->segments.erase(id);
  view.restrict_to(rest);
  const auto skipped = std::make_shared<metadata::State>();
  skipped->segments = std::move(damaged);
  return std::make_unique<SkippedSegments>(
      storage::ReadView(skipped, {}, {}, view.border(), nullptr));
}

}  // namespace lynxdb::node
