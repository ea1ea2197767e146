#include "storage/store/manifest/manifest_archive.h"

#include <memory>

namespace lynxdb::storage {

Result<metadata::StatePtr> ManifestArchive::before(metadata::SegmentId segment) {
  if (!is_listed_) links_ = TRY(list_links(objects_))[cluster_id_].numbered;
  is_listed_ = true;
  std::size_t low = 0;
  for (std::size_t high = links_.size(); low < high;) {
    // Most segments are older than every version, so the oldest is tried first.
    const std::size_t count = low == 0 ? 1 : (low + high + 1) / 2;
    if (!next_ids_.contains(count)) {
      const metadata::StatePtr state = TRY(read(count));
      next_ids_.emplace(count, state == nullptr ? metadata::SegmentId(0) : state->next_segment_id);
    }
    if (next_ids_.at(count) <= segment) {
      low = count;
    } else {
      high = count - 1;
    }
  }
  return read(low);
}

Result<metadata::StatePtr> ManifestArchive::read(std::size_t count) {
  if (last_read_.first == count) return last_read_.second;
  const auto end = links_.begin() + static_cast<std::ptrdiff_t>(count);
  const auto chain = newest_chain(cluster_id_, {links_.begin(), end});
  if (!chain) return metadata::StatePtr();
  Result<metadata::State> state = read_manifest(objects_, *chain);
  if (!state && state.error().code != ErrorCode::kCorruption &&
      state.error().code != ErrorCode::kNotFound)
    return state.error();
  last_read_ = {count,
                state ? std::make_shared<const metadata::State>(*std::move(state)) : nullptr};
  return last_read_.second;
}

}  // namespace lynxdb::storage
