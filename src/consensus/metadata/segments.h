// The segments of one metadata version, by id and by index and time.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/ids.h"
#include "consensus/metadata/persistent_map.h"

namespace lynxdb::metadata {

// `rows` of the events in `offsets` of one partition; the others are in other segments.
struct SegmentPart {
  PartitionId partition;
  OffsetRange offsets;
  std::uint64_t rows = 0;

  friend bool operator==(const SegmentPart&, const SegmentPart&) = default;
};

inline constexpr std::uint32_t kSegmentLevels = 3;  // L0 (flushed), L1 and L2 (compacted).

struct SegmentEntry {
  SegmentId id;  // 0 until it is committed.
  std::string object_key;
  std::uint64_t size_bytes = 0;
  std::uint32_t crc32c = 0;  // Of the whole object.
  std::uint64_t rows = 0;
  std::string index;
  std::uint32_t level = 0;
  // Of its events, both included.
  std::int64_t time_min_ns = 0;
  std::int64_t time_max_ns = 0;
  // By partition, ascending; each partition once. Old segments lack some or all: see summaries.h.
  std::vector<SegmentPart> parts;

  friend bool operator==(const SegmentEntry&, const SegmentEntry&) = default;
};

using SegmentPtr = std::shared_ptr<const SegmentEntry>;

// Stands in for the parts of summarized segments: all events of the segments up to `last` are below
// `ends`, which is indexed by partition.
struct OffsetSummary {
  SegmentId last;
  std::vector<Offset> ends;

  friend bool operator==(const OffsetSummary&, const OffsetSummary&) = default;
};

// The segments of one index; there is at least one.
struct IndexSegments {
  using TimeKey = std::pair<std::int64_t, SegmentId>;
  using ArrivalKey = std::pair<SegmentId, SegmentId>;  // arrival_of() and the id.

  std::uint64_t rows = 0;
  std::uint64_t size_bytes = 0;
  PersistentMap<TimeKey, SegmentPtr> by_end;  // By time_max_ns.
  PersistentMap<TimeKey, bool> starts;        // The set of time_min_ns.
  PersistentMap<ArrivalKey, SegmentPtr> by_arrival;
  std::uint64_t span_max_ns = 0;  // An upper bound of the time any segment covers.

  std::int64_t time_min_ns() const;
  std::int64_t time_max_ns() const;
  // Appends the segments that overlap [low_ns, high_ns].
  void find(std::int64_t low_ns, std::int64_t high_ns, std::vector<SegmentPtr>& out) const;
};

// Copies share their contents, and reads work as on a std::map from id to segment.
class Segments {
 public:
  using ById = PersistentMap<SegmentId, SegmentPtr>;
  using Indexes = PersistentMap<std::string, IndexSegments>;
  using value_type = ById::value_type;
  using iterator = ById::const_iterator;

  std::size_t size() const { return by_id_.size(); }
  bool empty() const { return by_id_.empty(); }
  iterator begin() const { return by_id_.begin(); }
  iterator end() const { return by_id_.end(); }
  iterator find(SegmentId id) const { return by_id_.find(id); }
  iterator lower_bound(SegmentId id) const { return by_id_.lower_bound(id); }
  bool contains(SegmentId id) const { return by_id_.contains(id); }
  const SegmentPtr& at(SegmentId id) const { return by_id_.at(id); }

  // Replaces the segment with the same id, if there is one.
  void put(SegmentPtr segment);
  void erase(SegmentId id);

  const Indexes& indexes() const { return indexes_; }
  std::uint64_t count_at_level(std::uint32_t level) const { return levels_.at(level); }
  std::uint64_t count_with_parts() const { return with_parts_; }
  // Within a few percent of their encoded size.
  std::uint64_t estimated_bytes() const { return estimated_bytes_; }
  // Equal for equal sets of segments, whatever their history.
  std::uint64_t digest() const { return digest_; }

  // Oldest first.
  std::span<const OffsetSummary> summaries() const;
  void set_summaries(std::vector<OffsetSummary> summaries);

  // Reports each segment that was removed (`after` is null), added (`before` is null) or replaced
  // since `older`. Skips what the two still share.
  using Change = std::function<void(const SegmentPtr* before, const SegmentPtr* after)>;
  void changes_since(const Segments& older, const Change& report) const;

  friend bool operator==(const Segments& a, const Segments& b) { return a.by_id_ == b.by_id_; }

 private:
  ById by_id_;
  Indexes indexes_;
  std::shared_ptr<const std::vector<OffsetSummary>> summaries_;
  std::array<std::uint64_t, kSegmentLevels> levels_{};
  std::uint64_t with_parts_ = 0;
  std::uint64_t estimated_bytes_ = 0;
  std::uint64_t digest_ = 0;
};

// Whether some of the segment's events are covered by a summary instead of its parts.
bool is_summarized(const SegmentEntry& segment);

void sort_by_id(std::vector<SegmentPtr>& segments);

}  // namespace lynxdb::metadata
