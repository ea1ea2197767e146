#include "consensus/metadata/segments.h"

#include <algorithm>
#include <bit>

#include "consensus/metadata/arrival.h"
#include "platform/base/hash.h"

namespace lynxdb::metadata {
namespace {

// Unsigned, because the distance between two times may exceed the signed range.
std::uint64_t distance_ns(std::int64_t from_ns, std::int64_t to_ns) {
  return static_cast<std::uint64_t>(to_ns) - static_cast<std::uint64_t>(from_ns);
}

std::uint64_t estimated_entry_bytes(const SegmentEntry& segment) {
  constexpr std::uint64_t kNumberBytes = 36;
  const std::uint64_t bytes = kNumberBytes + segment.object_key.size() + segment.index.size();
  if (segment.parts.empty()) return bytes;
  const std::uint64_t offset_bytes = std::bit_width(segment.parts.front().offsets.end) / 7 + 1;
  return bytes + segment.parts.size() * (4 + 2 * offset_bytes);
}

std::uint64_t entry_digest(const SegmentEntry& segment) {
  constexpr std::uint64_t kMultiplier = 0x9e37'79b9'7f4a'7c15;
  std::uint64_t digest = base::xxh3(segment.object_key);
  for (const std::uint64_t number : std::array<std::uint64_t, 4>{
           segment.id.value(), segment.rows, segment.crc32c, segment.parts.size()})
    digest = (digest ^ number) * kMultiplier;
  return digest;
}

// Decoded entries are validated only after they are added.
std::uint32_t level_slot(const SegmentEntry& segment) {
  return std::min(segment.level, kSegmentLevels - 1);
}

}  // namespace

std::int64_t IndexSegments::time_min_ns() const { return starts.begin()->first.first; }
std::int64_t IndexSegments::time_max_ns() const { return by_end.back().first.first; }

void IndexSegments::find(std::int64_t low_ns, std::int64_t high_ns,
                         std::vector<SegmentPtr>& out) const {
  for (auto at = by_end.lower_bound({low_ns, SegmentId(0)}); at != by_end.end(); ++at) {
    const std::int64_t end_ns = at->first.first;
    if (end_ns > high_ns && distance_ns(high_ns, end_ns) > span_max_ns) break;
    if (at->second->time_min_ns <= high_ns) out.push_back(at->second);
  }
}

void Segments::put(SegmentPtr segment) {
  const SegmentEntry& entry = *segment;
  erase(entry.id);
  IndexSegments& index = indexes_[entry.index];
  index.rows += entry.rows;
  index.size_bytes += entry.size_bytes;
  index.by_end[{entry.time_max_ns, entry.id}] = segment;
  index.by_arrival[{arrival_of(entry), entry.id}] = segment;
  index.starts[{entry.time_min_ns, entry.id}] = true;
  index.span_max_ns =
      std::max(index.span_max_ns, distance_ns(entry.time_min_ns, entry.time_max_ns));
  ++levels_[level_slot(entry)];
  with_parts_ += entry.parts.empty() ? 0 : 1;
  estimated_bytes_ += estimated_entry_bytes(entry);
  digest_ += entry_digest(entry);
  by_id_[entry.id] = std::move(segment);
}

void Segments::erase(SegmentId id) {
  const auto found = by_id_.find(id);
  if (found == by_id_.end()) return;
  const SegmentEntry& entry = *found->second;
  IndexSegments& index = indexes_[entry.index];
  index.rows -= entry.rows;
  index.size_bytes -= entry.size_bytes;
  index.by_end.erase({entry.time_max_ns, id});
  index.by_arrival.erase({arrival_of(entry), id});
  index.starts.erase({entry.time_min_ns, id});
  if (index.by_end.empty()) indexes_.erase(entry.index);
  --levels_[level_slot(entry)];
  with_parts_ -= entry.parts.empty() ? 0 : 1;
  estimated_bytes_ -= estimated_entry_bytes(entry);
  digest_ -= entry_digest(entry);
  by_id_.erase(id);
}

std::span<const OffsetSummary> Segments::summaries() const {
  if (summaries_ == nullptr) return {};
  return *summaries_;
}

void Segments::set_summaries(std::vector<OffsetSummary> summaries) {
  summaries_ = std::make_shared<const std::vector<OffsetSummary>>(std::move(summaries));
}

void Segments::changes_since(const Segments& older, const Change& report) const {
  by_id_.changes_since(older.by_id_, report);
}

bool is_summarized(const SegmentEntry& segment) {
  std::uint64_t rows = 0;
  for (const SegmentPart& part : segment.parts) rows += part.rows;
  return rows < segment.rows;
}

void sort_by_id(std::vector<SegmentPtr>& segments) {
  const auto precedes = [](const SegmentPtr& a, const SegmentPtr& b) { return a->id < b->id; };
  if (!std::is_sorted(segments.begin(), segments.end(), precedes))
    std::sort(segments.begin(), segments.end(), precedes);
}

}  // namespace lynxdb::metadata
