// Dropped indexes. A drop hides the index's segments below an id, so later events are unaffected.
// Hidden segments cannot be replaced, because a merge would give their events a new id.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/mutex.h"
#include "platform/retention/index_pattern.h"

namespace lynxdb::metadata {

inline constexpr std::string_view kDropsKind = "_index_drops";
inline constexpr std::size_t kIndexDropsMax = 2000;

struct IndexDrop {
  std::string index;
  SegmentId below;
  std::int64_t until_ns = 0;
  // Committed before any segment is deleted, so that an undo cannot race with the deletion.
  bool is_final = false;

  friend bool operator==(const IndexDrop&, const IndexDrop&) = default;
};
using IndexDrops = std::vector<IndexDrop>;  // Oldest first.

// Nothing for malformed bytes. See docs/formats/retention.md.
std::optional<IndexDrops> decode_drops(std::string_view bytes);
// Errors: kCorruption.
Result<IndexDrops> index_drops(const State& state);
// Replaces the drops of `state`, unless somebody else has changed them.
RecordChange put_drops(const State& state, const IndexDrops& drops);

class DropFilter {
 public:
  explicit DropFilter(const IndexDrops& drops);
  bool hides(const SegmentEntry& segment) const;

 private:
  retention::ByIndex<SegmentId> below_;
};

// The segments that drops[position] hides and no earlier drop does.
std::vector<SegmentPtr> dropped_segments(const State& state, const IndexDrops& drops,
                                         std::size_t position);

// Removes hidden segments from successive states, at a cost proportional to what changed between
// them. Thread-safe.
class VisibleStates {
 public:
  // Null if nothing is dropped, or if index_drops() fails, which callers must check.
  StatePtr filter(const State& state) EXCLUDES(mutex_);
  StatePtr of(const StatePtr& state) EXCLUDES(mutex_);

 private:
  base::Mutex mutex_;
  Segments all_ GUARDED_BY(mutex_);
  StatePtr visible_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::metadata
