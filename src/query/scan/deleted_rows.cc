#include "query/scan/deleted_rows.h"

#include <algorithm>
#include <atomic>
#include <limits>
#include <utility>

#include "query/engine/plan/delete_filter.h"
#include "query/execution/spill.h"
#include "query/scan/unit_filter.h"
#include "query/scan/unit_reader.h"
#include "query/scan/unit_scan.h"
#include "storage/segment/log_positions.h"
#include "storage/segment/segment_head.h"
#include "storage/store/memtable.h"

namespace lynxdb::scan {
namespace {

// Then the rows' log positions need not be read.
bool lies_within_window(const segment::Footer& footer, const query::LogWindow& window) {
  return !footer.sources.empty() &&
         std::ranges::all_of(footer.sources, [&](const segment::OffsetRange& source) {
           return window.has(source.partition, source.end - 1);
         });
}

bool lies_beyond_window(const segment::Footer& footer, const query::LogWindow& window) {
  return !footer.sources.empty() &&
         std::ranges::none_of(footer.sources, [&](const segment::OffsetRange& source) {
           return window.has(source.partition, source.begin);
         });
}

// The scan of one unit apart from any query: nothing has expired, and nothing is counted.
struct LoneScan {
  const query::ScanRequest& request;
  query::Execution& execution;
  const storage::ReadView no_view{nullptr, {}, {}, {0, {}}, nullptr};
  event::ScanCounters uncounted{};
  FindingsRoom room{nullptr};
  UnitFindings findings{};
  const std::atomic<bool> stopped{false};
  const UnitScan scan{request, {}, no_view, execution, uncounted, room, stopped};
};

std::uint64_t bit_of_delete(std::size_t number) { return std::uint64_t{1} << (number % 64); }

}  // namespace

Result<DeleteMatcher> DeleteMatcher::compile(const metadata::DeleteFilter& filter) {
  DeleteMatcher matcher;
  matcher.index_ = filter.index;
  matcher.request_ = TRY(query::plan_delete_filter(filter.text, filter.level, filter.now_ns));
  const std::int64_t to_ns = std::min(filter.to_ns, matcher.request_.to_ns);
  if (to_ns == std::numeric_limits<std::int64_t>::min())
    matcher.time_ = {0, -1};
  else
    matcher.time_ = {std::max(filter.from_ns, matcher.request_.from_ns),
                     to_ns == std::numeric_limits<std::int64_t>::max() ? to_ns : to_ns - 1};
  matcher.pruner_ = KeyPruner(matcher.request_.filters);
  matcher.below_ends_ = matcher.request_;
  matcher.below_ends_.window = {query::LogPosition(filter.ends.size()), filter.ends};
  return matcher;
}

Result<> DeleteMatcher::keep_matches(const Unit& unit, query::Execution& execution,
                                     query::RowMask& mask) const {
  const segment::Footer& footer = unit.reader->footer();
  const segment::RowGroup& group = footer.row_groups[unit.row_group];
  if (footer.index != index_ || overlap(time_, {group.time_min_ns, group.time_max_ns}).is_empty() ||
      lies_beyond_window(footer, *below_ends_.window) || skip_row_group(footer, group, request_)) {
    mask.keep_stretch(0, 0);
    return {};
  }
  // A reader of its own, because the query's may hold only parts of texts.
  LoneScan lone{lies_within_window(footer, *below_ends_.window) ? request_ : below_ends_,
                execution};
  const UnitScan& scan = lone.scan;
  const std::unique_ptr<UnitReader> reader = open_row_group_reader(unit, scan, lone.findings);
  rule_out_rows(*reader, scan, mask);
  if (mask.any()) TRY(reader->keep_within(time_, mask));
  return filter_rows(*reader, scan, mask);
}

Result<segment::RowIds> DeleteMatcher::matches(
    const std::shared_ptr<const segment::SegmentReader>& reader, std::size_t row_group,
    query::Execution& execution) const {
  const segment::RowGroup& group = reader->footer().row_groups[row_group];
  const Unit unit{.time = {group.time_min_ns, group.time_max_ns},
                  .rows = group.rows,
                  .reader = reader,
                  .row_group = row_group};
  query::RowMask mask(group.rows, true);
  TRY(keep_matches(unit, execution, mask));
  return mask.selected();
}

Result<std::vector<std::size_t>> DeleteMatcher::candidates(const segment::SegmentHead& head) const {
  const std::vector<bool> may_match = TRY(pruner_.candidates(head, *head.source()));
  std::vector<std::size_t> groups;
  for (std::size_t i = 0; i < head.footer().row_groups.size(); ++i) {
    const segment::RowGroup& group = head.footer().row_groups[i];
    if (may_match[i] && !overlap(time_, {group.time_min_ns, group.time_max_ns}).is_empty())
      groups.push_back(i);
  }
  return groups;
}

std::vector<segment::ByteRange> DeleteMatcher::ranges(
    const std::shared_ptr<const segment::SegmentReader>& reader, std::size_t row_group) const {
  const segment::Footer& footer = reader->footer();
  const segment::RowGroup& group = footer.row_groups[row_group];
  if (skip_row_group(footer, group, request_)) return {};
  std::vector<std::string> fields;
  for (const query::ScanFilter& filter : request_.filters)
    fields.insert(fields.end(), filter.fields.begin(), filter.fields.end());
  if (!time_.covers({group.time_min_ns, group.time_max_ns})) fields.emplace_back(event::kTime);
  if (!lies_within_window(footer, *below_ends_.window)) {
    fields.emplace_back(segment::kLogPartition);
    fields.emplace_back(segment::kLogOffset);
  }
  return reader->ranges(row_group, fields);
}

Result<event::EventBatch> DeleteMatcher::without_matches(event::EventBatch events) const {
  constexpr std::size_t kMemoryBytes = std::size_t{1} << 30U;
  const event::ColumnPtr* indexes = events.find(event::kIndex);
  if (events.rows() == 0 || indexes == nullptr) return events;
  const auto times = (*events.find(event::kTime))->int_values();
  query::RowMask matched(events.rows(), true);
  matched.filter([&](std::size_t row) {
    return (*indexes)->view(row).as_string() == index_ && time_.covers({times[row], times[row]});
  });
  const Unit unit{
      .rows = events.rows(),
      .tail = storage::make_tail_batch({}, 0, std::make_shared<event::EventBatch>(events))};
  query::SpillSpace no_spill("", 0);
  query::Execution execution(kMemoryBytes, no_spill);
  LoneScan lone{request_, execution};
  const std::unique_ptr<UnitReader> reader = TRY(open_tail_reader(unit, lone.scan, lone.findings));
  TRY(filter_rows(*reader, lone.scan, matched));
  query::RowMask kept(events.rows(), true);
  kept.subtract(matched);
  // Compacted, or the text of the matches would be encoded with the others.
  return matched.any() ? event::compact(events.take(kept.selected())) : events;
}

Result<> PendingDeletes::prepare(const metadata::SegmentEntry& segment) {
  for (std::size_t i = 0; i < filters_.size(); ++i) {
    if (!filters_[i].may_cover(segment) || std::ranges::count(compiled_, i) > 0) continue;
    Result<DeleteMatcher> matcher = DeleteMatcher::compile(filters_[i]);
    // The reason could quote the filter, which only administrators may see.
    if (!matcher)
      return Error{ErrorCode::kUnavailable,
                   "a pending delete in the index '" + segment.index + "' cannot be applied",
                   "see `lynxdb deletes`"};
    compiled_.push_back(i);
    matchers_.push_back(*std::move(matcher));
  }
  return {};
}

Result<std::vector<std::uint64_t>> PendingDeletes::candidates(
    const metadata::SegmentEntry& entry, const segment::SegmentHead& head) const {
  std::vector<std::uint64_t> found(head.footer().row_groups.size());
  for (std::size_t i = 0; i < matchers_.size(); ++i) {
    if (!filters_[compiled_[i]].may_cover(entry)) continue;
    const std::vector<std::size_t> row_groups = TRY(matchers_[i].candidates(head));
    for (const std::size_t row_group : row_groups) found[row_group] |= bit_of_delete(i);
  }
  return found;
}

Result<> PendingDeletes::hide(const Unit& unit, query::Execution& execution,
                              query::RowMask& mask) const {
  for (std::size_t i = 0; i < matchers_.size() && mask.any(); ++i) {
    if ((unit.delete_bits & bit_of_delete(i)) == 0) continue;
    query::RowMask deleted = mask;
    TRY(matchers_[i].keep_matches(unit, execution, deleted));
    mask.subtract(deleted);
  }
  return {};
}

}  // namespace lynxdb::scan
