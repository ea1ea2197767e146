// The preview of a delete: what it would rewrite, and the hidden events that it would erase.
#include <algorithm>
#include <functional>
#include <list>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "platform/base/parallel.h"
#include "platform/base/stop_scope.h"
#include "query/scan/segment_opener.h"
#include "services/deletes/steps.h"
#include "storage/segment/segment_head.h"
#include "storage/store/store.h"

namespace lynxdb::deletes {
namespace {

// Sorts a segment's matches into visible and hidden ones, by the rules of a read view.
class HiddenMatchCounter {
 public:
  HiddenMatchCounter(const storage::ReadView& view, HiddenMatches& found)
      : view_(view), found_(found) {}

  // Whether the segment has any matches, hidden or not.
  Result<bool> add(const metadata::SegmentEntry& segment, scan::SegmentOpener& opener,
                   const storage::MatchRows& match) {
    const std::shared_ptr<segment::ByteSource> source = TRY(opener.head(segment))->source();
    is_dropped_ = !view_.state().segments.contains(segment.id);
    visible_from_ns_ = view_.visible_from_ns(segment.index);
    other_deletes_.clear();
    for (const metadata::DeleteFilter& other : view_.border().deletes)
      if (!is_dropped_ && other.may_cover(segment))
        other_deletes_.emplace_back(TRY(scan::DeleteMatcher::compile(other)));
    if (!is_dropped_ && segment.time_min_ns >= visible_from_ns_ && other_deletes_.empty())
      return storage::find_matching_rows(source, match);
    return storage::find_matching_rows(source, match,
                                       std::bind_front(&HiddenMatchCounter::add_rows, this));
  }

 private:
  struct Candidate {
    std::int64_t time_ns = 0;
    std::uint32_t row = 0;
    std::string_view reason{};
  };

  Result<> add_rows(const storage::SegmentReaderPtr& reader, std::size_t group,
                    const segment::RowIds& rows) {
    std::vector<bool> is_deleted(reader->footer().row_groups[group].rows);
    for (RowSelector& other : other_deletes_)
      for (const std::uint32_t row : TRY(other.match().rows(reader, group))) is_deleted[row] = true;
    const event::ColumnPtr times = TRY(read_column(*reader, group, event::kTime, rows));
    std::vector<Candidate> hidden;
    for (std::size_t at = 0; at < rows.size(); ++at) {
      const std::int64_t time_ns = times->view(at).as_int();
      const std::string_view reason = count(time_ns, is_deleted[rows[at]]);
      if (!reason.empty()) hidden.push_back({time_ns, rows[at], reason});
    }
    std::ranges::sort(hidden, std::greater(), &Candidate::time_ns);
    return add_samples(*reader, group, hidden);
  }

  // Returns the reason, or nothing for a visible row.
  std::string_view count(std::int64_t time_ns, bool is_deleted) {
    if (is_dropped_) {
      ++found_.dropped;
      return "dropped";
    }
    if (time_ns < visible_from_ns_) {
      ++found_.expired;
      return "expired";
    }
    if (!is_deleted) return {};
    ++found_.deleted;
    return "deleted";
  }

  Result<> add_samples(const segment::SegmentReader& reader, std::size_t group,
                       const std::vector<Candidate>& newest_first) {
    std::vector<HiddenMatches::Sample>& samples = found_.samples;
    for (const Candidate& candidate : newest_first) {
      if (samples.size() == HiddenMatches::kSamplesMax) {
        if (candidate.time_ns <= samples.back().time_ns) break;
        samples.pop_back();
      }
      const event::ColumnPtr raw = TRY(read_column(reader, group, event::kRaw, {candidate.row}));
      const auto place = std::ranges::upper_bound(samples, candidate.time_ns, std::greater(),
                                                  &HiddenMatches::Sample::time_ns);
      samples.insert(place, {candidate.time_ns, event::text(raw->view(0)), candidate.reason});
    }
    return {};
  }

  static Result<event::ColumnPtr> read_column(const segment::SegmentReader& reader,
                                              std::size_t group, std::string_view name,
                                              const segment::RowIds& rows) {
    const std::vector<std::string> names{std::string(name)};
    const event::EventBatch batch = TRY(reader.read_rows(group, names, rows));
    if (const event::ColumnPtr* column = batch.find(name)) return *column;
    return Error{ErrorCode::kCorruption, "a row group has no " + names.front()};
  }

  const storage::ReadView& view_;
  HiddenMatches& found_;
  // Of the current segment.
  bool is_dropped_ = false;
  std::int64_t visible_from_ns_ = 0;
  std::list<RowSelector> other_deletes_;
};

void add_hidden_matches(const HiddenMatches& some, HiddenMatches& all) {
  all.dropped += some.dropped;
  all.expired += some.expired;
  all.deleted += some.deleted;
  all.samples.insert(all.samples.end(), some.samples.begin(), some.samples.end());
  // Segments finish in any order, which must not show.
  std::ranges::sort(all.samples, std::greater(), [](const HiddenMatches::Sample& sample) {
    return std::tie(sample.time_ns, sample.raw, sample.reason);
  });
  all.samples.resize(std::min(all.samples.size(), HiddenMatches::kSamplesMax));
}

}  // namespace

Result<RewriteEstimate> estimate_rewrite(const EraserParts& parts, metadata::DeleteFilter filter) {
  const metadata::StatePtr state = parts.metadata.state();
  const storage::ReadView view = parts.store.view_of(state, {});
  filter.ends = flushed_offsets(*state);
  RowSelector selector(TRY(scan::DeleteMatcher::compile(filter)));
  RewriteEstimate estimate;
  base::Mutex mutex;
  const std::vector<metadata::SegmentPtr> segments = unchecked_segments(*state, {.filter = filter});
  const auto search = [&](std::size_t i) -> Result<> {
    const metadata::SegmentEntry& segment = *segments[i];
    HiddenMatches hidden;
    Result<bool> found = false;
    if (!base::must_stop())
      found = HiddenMatchCounter(view, hidden).add(segment, parts.segments, selector.match());
    const bool is_checked = !base::must_stop();
    if (is_checked && !found)
      return parts.segments.failed(std::move(found).error(), segment.object_key);
    if (is_checked && !*found) return {};
    const base::MutexLock lock(mutex);
    ++estimate.segments;
    estimate.bytes += segment.size_bytes;
    if (is_checked)
      add_hidden_matches(hidden, estimate.hidden);
    else
      ++estimate.unchecked_segments;
    return {};
  };
  TRY(base::run_in_parallel(segments.size(), storage::kSegmentSearchesMax, search));
  return estimate;
}

}  // namespace lynxdb::deletes
