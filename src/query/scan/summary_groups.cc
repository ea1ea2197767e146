#include "query/scan/summary_groups.h"

#include <algorithm>
#include <atomic>
#include <optional>
#include <span>

#include "data/event/attached_fields.h"
#include "data/event/label_fields.h"
#include "data/event/line_fields.h"
#include "data/event/row_weights.h"
#include "platform/base/hash.h"
#include "platform/base/mutex.h"
#include "platform/base/shortcuts.h"
#include "platform/base/stop_scope.h"
#include "query/engine/shard.h"
#include "query/execution/allocation_meter.h"
#include "query/execution/cpu_turns.h"
#include "query/scan/deleted_rows.h"
#include "query/scan/heads_ahead.h"
#include "query/scan/jobs_ahead.h"
#include "query/scan/segment_groups.h"
#include "query/scan/store_source.h"
#include "query/scan/unit_scan.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/summary/summary.h"

namespace lynxdb::scan {
namespace {

using segment::summary::TableReader;
using segment::summary::WeightedRows;

constexpr std::uint64_t kTablesAheadBytes = 16U << 20U;
constexpr std::size_t kSummaryFieldSamples = 8;
constexpr std::size_t kCellsPerThread = 50'000;
// After this many segments in a row that could not help, the older ones are not asked: the result
// cache may answer them without their heads. A head of an old format is large, and counts for more.
constexpr std::size_t kRefusalsMax = 128;
constexpr std::size_t kRefusalsPerOldFormat = 32;

struct HeadVerdict {
  std::optional<SummaryRead> read;
  bool has_old_format = false;
  bool may_have_deleted_rows = false;  // The summary would count them.
  std::vector<std::string> columns{};
};

bool may_have_summary(const metadata::SegmentPtr& entry) {
  return entry->rows >= segment::summary_rows_min();
}

// Adds the pseudo-fields of data/event/label_fields.h.
event::EventBatch with_requested_fields(event::EventBatch batch, const query::SummaryShard& shard) {
  if (const event::ColumnPtr* names = batch.find(event::kAttachedNames)) {
    batch.set(event::kLabelNames, *names);
    batch.remove(event::kAttachedNames);
  }
  for (const std::string& field : shard.fields)
    if (const event::ColumnPtr* notes = batch.find(event::kLineFields);
        notes != nullptr && field.starts_with(event::kKnownLines))
      batch.set(field, event::known_lines(*notes, field));
  return batch;
}

// Asked before any row is counted, so that the result cache can still serve a segment that fails.
Result<bool> needs_no_lines(const query::SummaryShard& shard, const SummaryRead& read,
                            const segment::SegmentHead& head) {
  if (!shard.answers) return true;
  TableReader table = TRY(TableReader::fetch(read.table, *head.source()));
  const WeightedRows rows =
      TRY(WeightedRows::open(std::move(table), read.buckets, head.footer().index));
  return shard.answers(with_requested_fields(rows.label_sets(), shard));
}

// The weighted rows of all segments, in any order.
class WeightedSource final : public query::Source {
 public:
  WeightedSource(const query::SummaryShard& shard, std::span<const SummarizedSegment> segments,
                 SegmentOpener& opener, FetchAccount& account, const query::Execution& execution)
      : shard_(shard),
        segments_(segments),
        opener_(opener),
        execution_(execution),
        tables_(
            opener.remote(), account, [this] { return must_stop(); }, segments.size(),
            [this](std::size_t i) { return fetch(segments_[i]); }) {}

  Result<std::optional<event::EventBatch>> next() override {
    const auto asks = [this] { return must_stop(); };
    const base::StopScope scope(asks);
    Work work = TRY(query::unmetered([this] { return take_work(); }));
    if (work.of == nullptr) return std::optional<event::EventBatch>();
    query::TurnScope::take();
    TRY(execution_.cancellation.check());
    Result<event::EventBatch> batch = read(work);
    if (!batch) return failed(std::move(batch).error(), *work.of->segment);
    batch->set_sequence(sequence_++);
    if (work.rows->has_more()) {
      const base::MutexLock lock(unfinished_mutex_);
      unfinished_.push_back(std::move(work));
    }
    return std::optional(*std::move(batch));
  }
  void stop() override { is_stopped_ = true; }
  Progress progress() const override { return {}; }

 private:
  struct Work {
    const SummarizedSegment* of = nullptr;
    std::unique_ptr<TableReader> table{};
    std::unique_ptr<WeightedRows> rows{};
  };

  bool must_stop() const { return is_stopped_ || !execution_.cancellation.check(); }

  // The head of a remote segment may have left the cache, and is not needed again.
  Result<TableReader> fetch(const SummarizedSegment& taken) const {
    if (opener_.remote() != nullptr)
      return TableReader::fetch(taken.read.table, *opener_.remote()->bytes_of(*taken.segment));
    const HeadPtr head = TRY(opener_.head(*taken.segment));
    return TableReader::fetch(taken.read.table, *head->source());
  }

  // Bytes of a mapped file that cannot be read are zeros, which look like damage.
  Error failed(Error error, const metadata::SegmentEntry& entry) const {
    if (opener_.remote() == nullptr) {
      const Result<HeadPtr> head = opener_.head(entry);
      const Result<> readable = head ? (*head)->source()->check() : Result<>(head.error());
      if (!readable) error = readable.error();
    }
    return opener_.failed(std::move(error), entry.object_key);
  }

  // How many tables from `first` on may be held at once.
  std::size_t window_from(std::size_t first) const {
    const std::size_t most = std::min(2 * RemoteSegments::kRequestsMax, segments_.size() - first);
    std::size_t count = 0;
    for (std::uint64_t bytes = 0; count < most && bytes < kTablesAheadBytes; ++count)
      bytes += segments_[first + count].read.table.size_bytes();
    return count;
  }

  Result<Work> take_work() EXCLUDES(unfinished_mutex_, tables_mutex_) {
    if (is_stopped_) return Work();
    if (const base::MutexLock lock(unfinished_mutex_); !unfinished_.empty()) {
      Work work = std::move(unfinished_.back());
      unfinished_.pop_back();
      return work;
    }
    const base::MutexLock lock(tables_mutex_);
    if (taken_ == segments_.size() || is_stopped_) return Work();
    tables_.set_window(window_from(taken_));
    const SummarizedSegment& taken = segments_[taken_++];
    Result<TableReader> table = tables_.next();
    if (table) return Work{&taken, std::make_unique<TableReader>(*std::move(table))};
    is_stopped_ = true;
    if (table.error().code != ErrorCode::kUnavailable) TRY(execution_.cancellation.check());
    return opener_.failed(std::move(table).error(), taken.segment->object_key);
  }

  Result<event::EventBatch> read(Work& work) const {
    if (work.rows == nullptr) {
      work.rows = std::make_unique<WeightedRows>(TRY(WeightedRows::open(
          std::move(*work.table), work.of->read.buckets, work.of->segment->index)));
    }
    event::EventBatch batch = TRY(work.rows->next());
    const auto origin = static_cast<std::int64_t>(base::xxh3(work.of->segment->object_key));
    batch.set(event::kRowOrigin, event::Column::ints(std::vector(batch.rows(), origin)));
    return with_requested_fields(std::move(batch), shard_);
  }

  const query::SummaryShard& shard_;
  const std::span<const SummarizedSegment> segments_;
  SegmentOpener& opener_;
  const query::Execution& execution_;
  std::atomic<bool> is_stopped_{false};
  std::atomic<std::uint64_t> sequence_{0};
  base::Mutex unfinished_mutex_;
  std::vector<Work> unfinished_ GUARDED_BY(unfinished_mutex_);
  base::Mutex tables_mutex_;  // Held while waiting for the store, so never with a CPU turn.
  std::size_t taken_ GUARDED_BY(tables_mutex_) = 0;
  JobsAhead<TableReader> tables_ GUARDED_BY(tables_mutex_);
};

}  // namespace

std::optional<query::SummaryShard> summary_shard_for(
    const storage::ReadView& view, const std::vector<metadata::SegmentPtr>& wanted,
    const query::ScanRequest& request, std::int64_t now_ns) {
  if (std::ranges::none_of(wanted, may_have_summary)) return std::nullopt;
  std::set<std::int64_t> event_times;
  for (const metadata::SegmentPtr& entry : wanted) {
    // A pending delete may hide the first or the last event.
    const auto covers = [&](const auto& filter) { return filter.may_cover(*entry); };
    if (!may_have_summary(entry) || std::ranges::any_of(view.border().deletes, covers)) continue;
    for (const std::int64_t time_ns : {entry->time_min_ns, entry->time_max_ns})
      if (time_ns >= view.visible_from_ns(entry->index)) event_times.insert(time_ns);
  }
  return query::summary_shard(request, now_ns, std::move(event_times));
}

SummaryGroups::SummaryGroups(query::SummaryShard shard, base::FeatureLevel level,
                             SegmentOpener& opener, query::Execution& execution,
                             event::ScanCounters& counters)
    : shard_(std::move(shard)),
      level_(level),
      opener_(opener),
      execution_(execution),
      counters_(counters),
      account_(counters) {}

Result<std::vector<metadata::SegmentPtr>> SummaryGroups::take(
    const storage::ReadView& view, std::vector<metadata::SegmentPtr> wanted) {
  std::vector<metadata::SegmentPtr> asked(wanted.rbegin(), wanted.rend());
  std::erase_if(asked, [&](const auto& entry) { return !may_have_summary(entry); });
  PendingDeletes deletes(view.border().deletes);
  for (const metadata::SegmentPtr& entry : asked) TRY(deletes.prepare(*entry));
  const auto judge = [&](std::size_t i, const HeadPtr& head) -> Result<HeadVerdict> {
    const std::int64_t visible_from_ns = view.visible_from_ns(asked[i]->index);
    HeadVerdict verdict{TRY(plan_summary_read(shard_, head->footer(), visible_from_ns)),
                        head->is_complete()};
    if (verdict.read && !TRY(needs_no_lines(shard_, *verdict.read, *head))) verdict.read.reset();
    if (verdict.read) {
      const std::vector<std::uint64_t> bits = TRY(deletes.candidates(*asked[i], *head));
      verdict.may_have_deleted_rows = std::ranges::any_of(bits, [](auto of) { return of != 0; });
    }
    if (verdict.read && i < kSummaryFieldSamples) verdict.columns = head->footer().columns;
    return verdict;
  };
  const auto must_stop = [this] { return !execution_.cancellation.check(); };
  const base::StopScope scope(must_stop);
  HeadsAhead<HeadVerdict> heads(opener_, account_, must_stop, asked, judge);
  std::set<metadata::SegmentId> taken;
  for (std::size_t i = 0, refusals = 0; i < asked.size() && refusals < kRefusalsMax; ++i) {
    TRY(execution_.cancellation.check());
    HeadVerdict verdict = TRY(heads.next());
    refusals += verdict.has_old_format ? kRefusalsPerOldFormat : 1;
    if (!verdict.read) continue;
    refusals = 0;
    if (verdict.may_have_deleted_rows) continue;
    taken.insert(asked[i]->id);
    fields_.insert(verdict.columns.begin(), verdict.columns.end());
    add({asked[i], *std::move(verdict.read)}, view.visible_from_ns(asked[i]->index));
  }
  std::erase_if(fields_, is_hidden);
  std::erase_if(wanted, [&](const auto& entry) { return taken.contains(entry->id); });
  return wanted;
}

void SummaryGroups::add(SummarizedSegment taken, std::int64_t visible_from_ns) {
  const std::int64_t from_ns = std::max(shard_.shard.from_ns, visible_from_ns);
  const std::int64_t first_ns = taken.read.buckets.starts_ns.front();
  const std::int64_t last_ns = taken.read.buckets.last_ns;
  if (std::max(from_ns, taken.segment->time_min_ns) < first_ns)
    edges_[{from_ns, first_ns}].push_back(taken.segment);
  if (last_ns < std::min(shard_.shard.to_ns - 1, taken.segment->time_max_ns))
    edges_[{last_ns + 1, shard_.shard.to_ns}].push_back(taken.segment);
  fields_.emplace(event::kIndex);
  for (const auto& label : taken.read.table.labels) fields_.insert(label.name);
  segments_.push_back(std::move(taken));
}

Result<> SummaryGroups::collect(query::PartialAggregation& merged) {
  base::note_taken(base::Shortcut::kSummaries);
  counters_.segments_total += segments_.size();
  counters_.segments_summarized += segments_.size();
  std::size_t cells = 0;
  for (const SummarizedSegment& taken : segments_) {
    cells += taken.read.table.cells;
    counters_.bytes_read += taken.read.table.size_bytes();
  }
  const auto open_summaries = [&](const auto& /*names*/, const query::ScanRequest& /*request*/,
                                  query::Execution& execution) -> Result<query::SourcePtr> {
    return query::SourcePtr(
        std::make_shared<WeightedSource>(shard_, segments_, opener_, account_, execution));
  };
  TRY(run(open_summaries, std::min(execution_.threads, 1 + (cells / kCellsPerThread)), merged));

  for (const auto& [range, segments] : edges_) {
    event::ScanCounters of_edge;
    const auto open_edge = [&](const auto& /*names*/, query::ScanRequest request,
                               query::Execution& execution) {
      return open_segments(segments, range.first, range.second, opener_, std::move(request),
                           execution, of_edge);
    };
    TRY(run(open_edge, execution_.threads, merged));
    add_edge_work(of_edge, counters_);
  }
  return {};
}

Result<> SummaryGroups::run(const query::OpenSource& open, std::size_t threads,
                            query::PartialAggregation& merged) {
  Result<> merging;
  const auto keep = [&](const std::string& block) {
    merging = merged.merge_encoded(block);
    return merging.has_value();
  };
  std::vector<std::string> hints =
      TRY(query::run_subshard(shard_.shard.text, level_, execution_, threads, open, keep));
  for (std::string& hint : hints) execution_.hints.add(std::move(hint));
  return merging;
}

}  // namespace lynxdb::scan
