#include "node/view_visibility.h"

#include <memory>
#include <utility>

#include "consensus/metadata/index_drops.h"

namespace lynxdb::node {

Result<storage::ReadView> with_visibility(storage::ReadView view, const metadata::State& stored,
                                          const queries::ViewOptions& options) {
  if (options.hidden != nullptr) view.hide(*options.hidden);
  if (!options.includes_expired) return view;
  const auto state = std::make_shared<metadata::State>(view.state());
  if (stored.records.revision(metadata::kDropsKind) !=
      state->records.revision(metadata::kDropsKind))
    return Error{ErrorCode::kUnavailable, "an index was just dropped or restored", "try again"};
  // Hidden segments are never merged, so they are the same in both states.
  const metadata::IndexDrops drops = TRY(metadata::index_drops(*state));
  for (std::size_t i = 0; i < drops.size(); ++i)
    for (metadata::SegmentPtr& segment : metadata::dropped_segments(stored, drops, i))
      state->segments.put(std::move(segment));
  const auto pin = std::make_shared<const storage::ReadView>(view);
  return storage::ReadView(state, {view.staged().begin(), view.staged().end()},
                           {view.tail().begin(), view.tail().end()},
                           {INT64_MIN, {}, view.border().deletes}, pin);
}

}  // namespace lynxdb::node
