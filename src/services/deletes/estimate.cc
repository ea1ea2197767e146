// The preview of a delete: what it would rewrite, and the hidden events that it would erase.
#include <algorithm>
#include <functional>
#include <list>
#include <string>
#include <utility>
#include <vector>

#include "query/scan/segment_opener.h"
#include "services/deletes/steps.h"
#include "storage/store/store.h"

namespace lynxdb::deletes {
namespace {

// Sorts a segment's matches into visible and hidden ones, by the rules of a read view.
class HiddenMatchCounter {
 public:
  HiddenMatchCounter(const storage::ReadView& view, HiddenMatches& found)
      : view_(view), found_(found) {}

  // Whether the segment has any matches, hidden or not.
  Result<bool> add(const metadata::SegmentEntry& segment, const storage::SegmentReaderPtr& reader,
                   const storage::MatchRows& match) {
    is_dropped_ = !view_.state().segments.contains(segment.id);
    visible_from_ns_ = view_.visible_from_ns(segment.index);
    other_deletes_.clear();
    for (const metadata::DeleteFilter& other : view_.border().deletes)
      if (!is_dropped_ && other.may_cover(segment))
        other_deletes_.emplace_back(TRY(scan::DeleteMatcher::compile(other)));
    if (!is_dropped_ && segment.time_min_ns >= visible_from_ns_ && other_deletes_.empty())
      return storage::has_matching_rows(reader, match);
    bool has_matches = false;
    for (std::size_t group = 0; group < reader->footer().row_groups.size(); ++group) {
      const segment::RowIds rows = TRY(match(reader, group));
      if (rows.empty()) continue;
      has_matches = true;
      TRY(add_rows(reader, group, rows));
    }
    return has_matches;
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
      for (const std::uint32_t row : TRY(other.match()(reader, group))) is_deleted[row] = true;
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

}  // namespace

Result<RewriteEstimate> estimate_rewrite(const EraserParts& parts, metadata::DeleteFilter filter) {
  const metadata::StatePtr state = parts.metadata.state();
  const storage::ReadView view = parts.store.view_of(state, {});
  filter.ends = flushed_offsets(*state);
  RowSelector selector(TRY(scan::DeleteMatcher::compile(filter)));
  RewriteEstimate estimate;
  HiddenMatchCounter counter(view, estimate.hidden);
  for (const metadata::SegmentPtr& segment : unchecked_segments(*state, {.filter = filter})) {
    const auto reader = parts.segments.open(*segment);
    Result<bool> found =
        reader ? counter.add(*segment, *reader, selector.match()) : Result<bool>(reader.error());
    if (!found) return parts.segments.failed(std::move(found).error(), segment->object_key);
    if (!*found) continue;
    ++estimate.segments;
    estimate.bytes += segment->size_bytes;
  }
  return estimate;
}

}  // namespace lynxdb::deletes
