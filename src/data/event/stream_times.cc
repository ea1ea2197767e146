#include "data/event/stream_times.h"

#include <algorithm>
#include <utility>

namespace lynxdb::event {

void join_ranges(StreamTimes& times, std::uint64_t gap_ns, std::size_t count_max) {
  std::ranges::sort(times, {}, [](const auto& of) { return std::pair(of.stream, of.first_ns); });
  const auto continues = [&gap_ns](const StreamRange& range, const StreamRange& next) {
    const std::uint64_t distance =
        static_cast<std::uint64_t>(next.first_ns) - static_cast<std::uint64_t>(range.last_ns);
    return range.stream == next.stream && (next.first_ns <= range.last_ns || distance <= gap_ns);
  };
  for (;; gap_ns = gap_ns > UINT64_MAX / 4 ? UINT64_MAX : (4 * gap_ns) + 1) {
    std::size_t count = 0;
    for (const StreamRange& next : times) {
      if (count > 0 && continues(times[count - 1], next))
        times[count - 1].last_ns = std::max(times[count - 1].last_ns, next.last_ns);
      else
        times[count++] = next;
    }
    times.resize(count);
    if (count <= count_max || gap_ns == UINT64_MAX) return;
  }
}

void add_overlaps(std::span<const StreamRange> a, std::span<const StreamRange> b,
                  StreamTimes& out) {
  while (!a.empty() && !b.empty()) {
    const StreamRange both{std::max(a[0].first_ns, b[0].first_ns),
                           std::min(a[0].last_ns, b[0].last_ns)};
    if (a[0].stream == b[0].stream && both.first_ns <= both.last_ns) out.push_back(both);
    auto& ended =
        std::pair(a[0].stream, a[0].last_ns) < std::pair(b[0].stream, b[0].last_ns) ? a : b;
    ended = ended.subspan(1);
  }
}

}  // namespace lynxdb::event
