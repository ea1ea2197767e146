#include "query/scan/possible_copies.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "platform/base/stop_scope.h"
#include "query/scan/heads_ahead.h"
#include "storage/segment/summary/table_codec.h"

namespace lynxdb::scan {
namespace {

constexpr std::size_t kPossibleRangesMax = 1U << 14U;

struct SegmentCopies {
  metadata::SegmentPtr entry;
  bool may_have_pushed = false;
  segment::summary::CopyTimes times{};  // No streams: any of them, at any of its times.

  event::StreamTimes span() const { return {{entry->time_min_ns, entry->time_max_ns}}; }
};

Result<SegmentCopies> read_segment_copies(const metadata::SegmentPtr& entry,
                                          const segment::SegmentHead& head, bool overlaps) {
  const auto directory = TRY(segment::summary::decode_directory(head.footer()));
  SegmentCopies found{entry, directory.may_have_pushed};
  found.times = directory.copies.value_or(segment::summary::CopyTimes{.unchecked = found.span()});
  if (overlaps && directory.streams.size != 0)
    found.times.streams =
        TRY(segment::summary::read_stream_times(directory.streams, head.footer(), *head.source()));
  return found;
}

// Events of different indexes are never copies of each other.
bool ends_before(const metadata::SegmentEntry& earlier, const metadata::SegmentEntry& later) {
  return earlier.index != later.index || earlier.time_max_ns < later.time_min_ns;
}

}  // namespace

Result<query::PossibleCopies> find_possible_copies(std::vector<metadata::SegmentPtr> segments,
                                                   SegmentOpener& opener,
                                                   const query::Cancellation& cancellation) {
  std::ranges::sort(segments, {}, [](auto& of) { return std::tie(of->index, of->time_min_ns); });
  std::vector<bool> overlaps(segments.size());
  for (std::size_t i = 1, longest = 0; i < segments.size(); ++i) {
    if (!ends_before(*segments[longest], *segments[i])) overlaps[longest] = overlaps[i] = true;
    if (!overlaps[i] || segments[i]->time_max_ns > segments[longest]->time_max_ns) longest = i;
  }
  const auto must_stop = [&cancellation] { return !cancellation.check(); };
  const base::StopScope scope(must_stop);
  event::ScanCounters counters;
  FetchAccount account(counters);
  HeadsAhead<SegmentCopies> heads(opener, account, must_stop, segments,
                                  [&](std::size_t i, const HeadPtr& head) {
                                    return read_segment_copies(segments[i], *head, overlaps[i]);
                                  });
  query::PossibleCopies found;
  std::vector<SegmentCopies> earlier;
  for (const metadata::SegmentPtr& entry : segments) {
    Result<SegmentCopies> next = heads.next();
    TRY(cancellation.check());
    SegmentCopies own = TRY(std::move(next));
    if (!own.may_have_pushed) continue;
    std::ranges::copy(own.times.marked, std::back_inserter(found.marked));
    std::ranges::copy(own.times.unchecked, std::back_inserter(found.unchecked));
    std::erase_if(earlier, [&](const auto& other) { return ends_before(*other.entry, *entry); });
    for (const SegmentCopies& other : earlier) {
      if (own.times.streams.empty() || other.times.streams.empty())
        event::add_overlaps(own.span(), other.span(), found.unchecked);
      else
        event::add_overlaps(own.times.streams, other.times.streams, found.unchecked);
      if (found.unchecked.size() > 2 * kPossibleRangesMax)
        event::join_ranges(found.unchecked, 0, kPossibleRangesMax);
    }
    earlier.push_back(std::move(own));
  }
  return found;
}

}  // namespace lynxdb::scan
