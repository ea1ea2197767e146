#include "consensus/metadata/arrival.h"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>
#include <vector>

namespace lynxdb::metadata {
namespace {

constexpr std::string_view kArrivalTag = ".a";
constexpr std::string_view kSegmentExtension = ".lsg";

Offset middle_offset(const SegmentPart& part) {
  return part.offsets.begin + part.offsets.size() / 2;
}

}  // namespace

std::string segment_key_suffix(std::optional<SegmentId> arrival) {
  const std::string tag =
      arrival ? std::string(kArrivalTag) + std::to_string(arrival->value()) : std::string();
  return tag + std::string(kSegmentExtension);
}

std::optional<SegmentId> arrival_in_key(const SegmentEntry& segment) {
  std::string_view name = segment.object_key;
  if (!name.ends_with(kSegmentExtension)) return std::nullopt;
  name.remove_suffix(kSegmentExtension.size());
  const std::size_t digits = name.find_last_not_of("0123456789") + 1;
  if (!name.substr(0, digits).ends_with(kArrivalTag)) return std::nullopt;
  std::uint64_t id = 0;
  if (std::from_chars(name.data() + digits, name.data() + name.size(), id).ec != std::errc())
    return std::nullopt;
  return SegmentId(id);
}

SegmentId arrival_of(const SegmentEntry& segment) {
  return arrival_in_key(segment).value_or(segment.id);
}

SegmentId arrival_of_merge(std::span<const SegmentPtr> inputs) {
  std::vector<std::pair<SegmentId, std::uint64_t>> arrivals;
  std::uint64_t total = 0;
  for (const SegmentPtr& input : inputs) {
    arrivals.emplace_back(arrival_of(*input), input->rows);
    total += input->rows;
  }
  std::ranges::sort(arrivals);
  std::uint64_t seen = 0;
  for (const auto& [arrival, rows] : arrivals) {
    seen += rows;
    if (seen > total / 2) return arrival;
  }
  return arrivals.back().first;
}

bool arrived_before(const SegmentEntry& segment, const SegmentEntry& other) {
  if (segment.level == 0 || arrival_in_key(segment)) return false;
  if (segment.parts.empty() || other.parts.empty()) return segment.time_max_ns < other.time_min_ns;
  std::uint64_t earlier = 0;
  std::uint64_t later = 0;
  for (const SegmentPart& part : segment.parts) {
    const auto same =
        std::ranges::lower_bound(other.parts, part.partition, {}, &SegmentPart::partition);
    if (same == other.parts.end() || same->partition != part.partition) continue;
    (middle_offset(part) < middle_offset(*same) ? earlier : later) += part.rows;
  }
  return earlier + later > 0 ? earlier > later : segment.time_max_ns < other.time_min_ns;
}

}  // namespace lynxdb::metadata
