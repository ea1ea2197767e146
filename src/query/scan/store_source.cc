#include "query/scan/store_source.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "data/event/label_fields.h"
#include "platform/base/shortcuts.h"
#include "platform/base/stop_scope.h"
#include "query/engine/plan/row_condition.h"
#include "query/execution/cpu_turns.h"
#include "query/scan/late_rows.h"
#include "query/scan/wave_planner.h"
#include "query/scan/wave_scan.h"

namespace lynxdb::scan {
namespace {

// A batch of the tail may mix indexes. Names that only the others have must not reach the query.
void add_visible_fields(const storage::TailBatch& tail, const UnitScan& scan,
                        std::vector<std::string>& names) {
  std::vector<std::size_t> rows;
  std::size_t next = 0;
  for (const storage::IndexRun& run : storage::index_runs(tail)) {
    if (scan.wants_index(run.index))
      for (std::size_t i = 0; i < run.rows; ++i) rows.push_back(next + i);
    next += run.rows;
  }
  for (const event::Field& field : tail.events->fields())
    if (std::ranges::any_of(rows, [&](std::size_t row) { return !field.column->is_null(row); }))
      names.push_back(field.name);
}

// A scan keeps to its time range exactly, so the filters that the range came from drop nothing.
query::ScanRequest without_time_filters(query::ScanRequest request) {
  const bool is_open = request.to_ns == std::numeric_limits<std::int64_t>::max();
  std::erase_if(request.filters, [&](const query::ScanFilter& filter) {
    if (filter.condition == nullptr || !filter.condition->times) return false;
    const query::IntRange& times = *filter.condition->times;
    return request.from_ns < request.to_ns && times.low <= request.from_ns &&
           times.high >= request.to_ns - (is_open ? 0 : 1);
  });
  return request;
}

class StoreSource final : public query::Source, private WaveSupplier {
 public:
  StoreSource(storage::ReadView view, SegmentOpener& opener, std::vector<std::string> indexes,
              query::ScanRequest request, query::Execution& execution,
              event::ScanCounters& counters, KeepOrder keep_order);
  ~StoreSource() override { stopped_ = true; }

  Result<> begin() { return waves_.begin(); }

  Result<std::optional<event::EventBatch>> next() override { return waves_.next(); }
  void stop() override {
    waves_.stop();  // First, so that the error of an interrupted plan is not reported.
    stopped_ = true;
  }
  Progress progress() const override { return {.events = shared_.events.load()}; }
  std::vector<std::string> known_fields() const override;

 private:
  using WavePtr = std::unique_ptr<WaveScan>;

  Result<Supplied> next_wave() override;
  void prepare_next_wave() override;
  Result<WavePtr> plan_wave();
  Result<Supplied> next_finalists();
  std::function<bool()> stop_check() const {
    return [this] { return shared_.must_stop(); };
  }

  const storage::ReadView view_;
  query::ScanRequest request_;  // Constant after the constructor.
  FindingsRoom findings_room_;
  std::atomic<bool> stopped_{false};
  SharedScan shared_;
  std::optional<WavePlanner> planner_;  // None if no index is read.
  std::size_t waves_planned_ = 0;
  std::uint64_t slices_guessed_ = 0;  // Of later waves, and included in the counters' total.
  std::optional<JobsAhead<WavePtr>> prepared_;  // While it is set, its job owns the planner.
  Waves waves_{*this};
};

StoreSource::StoreSource(storage::ReadView view, SegmentOpener& opener,
                         std::vector<std::string> indexes, query::ScanRequest request,
                         query::Execution& execution, event::ScanCounters& counters,
                         KeepOrder keep_order)
    : view_(std::move(view)),
      request_(without_time_filters(std::move(request))),
      findings_room_(execution.memory.node_pool()),
      shared_{.scan = {.request = request_,
                       .indexes = std::move(indexes),
                       .view = view_,
                       .execution = execution,
                       .counters = counters,
                       .findings_room = findings_room_,
                       .stopped = stopped_,
                       .fields = request_.fields},
              .opener = opener,
              .account = FetchAccount(counters),
              .keeps_order = keep_order == KeepOrder::kYes} {
  // Rows that are merged with those of other nodes must be like them. And with a window, rows of
  // one time do not come as they stand.
  shared_.marks_batches = request_.whole_filters > 0 && !shared_.keeps_order;
  if (shared_.marks_batches) {
    for (const std::string& field : request_.only_filtered_by)
      std::erase(shared_.scan.fields, field);
    base::note_taken(base::Shortcut::kWholeFilters);
  }
  // A filter that is repeated may need `_raw`.
  for (const std::string& field : request_.instead_of_raw)
    if (event::is_label_request(field) && (shared_.marks_batches || request_.whole_filters == 0))
      shared_.scan.fields.push_back(field);
  if (request_.limit && !request_.window) {
    shared_.limit = &*request_.limit;
    if (!request_.limit->order.empty()) shared_.top.emplace(*request_.limit, execution);
  }
  if (const auto& late = request_.late; late && late->by_reference && late->rows && !*late->rows) {
    const auto rows =
        std::make_shared<StoredLateRows>(view_, opener, request_, execution, counters);
    *late->rows = rows;
    shared_.scan.late_rows = rows.get();
    request_.field_patterns = late->early;
  }
  if (!request_.filters.empty()) base::note_taken(base::Shortcut::kScanFilters);
  if (!shared_.scan.indexes.empty())
    planner_.emplace(shared_.scan, opener, shared_.account, stop_check());
}

Result<StoreSource::WavePtr> StoreSource::plan_wave() {
  std::vector<Unit> units = TRY(planner_->next());
  std::uint64_t rows = 0;
  for (const Unit& unit : units) rows += unit.rows;
  auto wave = std::make_unique<WaveScan>(shared_, std::move(units), ++waves_planned_ == 1,
                                         planner_->is_done());
  // Progress is the share of slices done, so the total includes a guess for the later waves.
  const std::uint64_t guess =
      planner_->rows_left() * wave->slices() / std::max<std::uint64_t>(rows, 1);
  shared_.scan.counters.slices_total +=
      wave->slices() + guess - std::exchange(slices_guessed_, guess);
  return wave;
}

void StoreSource::prepare_next_wave() {
  if (shared_.opener.remote() == nullptr || !planner_->is_long() || planner_->is_done()) return;
  prepared_.emplace(shared_.opener.remote(), shared_.account, stop_check(), 1, [this](std::size_t) {
    Result<WavePtr> wave = plan_wave();
    if (wave) (*wave)->prefetch();
    return wave;
  });
  prepared_->start();
}

Result<WaveSupplier::Supplied> StoreSource::next_wave() {
  const bool has_enough = shared_.events > 0 && shared_.limit != nullptr && !shared_.top &&
                          shared_.events >= shared_.limit->rows;
  if (!planner_ || has_enough) return Supplied();
  const auto asks = stop_check();
  const base::StopScope scope(asks);
  const query::TurnScope turn(shared_.scan.execution.cpu);
  if (!prepared_ && waves_planned_ > 0 && planner_->is_done()) return next_finalists();
  Result<WavePtr> wave = prepared_ ? prepared_->next() : plan_wave();
  prepared_.reset();
  if (!wave) return std::move(wave).error();
  const bool has_finalists = shared_.top && waves_planned_ > 1;
  return Supplied{*std::move(wave), planner_->is_done() && !has_finalists};
}

// Other nodes rely on getting no more rows than the limit, so waves do not hand out their own best.
Result<WaveSupplier::Supplied> StoreSource::next_finalists() {
  if (shared_.finalists.empty()) return Supplied();
  Finalists::OfWave wave =
      TRY(shared_.finalists.take_wave(shared_.opener, shared_.account, stop_check()));
  ++shared_.scan.counters.slices_total;
  return Supplied{std::make_unique<WaveScan>(shared_, std::move(wave)), shared_.finalists.empty()};
}

// Those of segments and batches in which no event passes the filters, too.
std::vector<std::string> StoreSource::known_fields() const {
  if (!planner_) return {};
  std::vector<std::string> names = planner_->known_fields();
  bool has_parked = false;
  for (const storage::TailBatchPtr& tail : view_.tail()) {
    if (tail->events != nullptr) add_visible_fields(*tail, shared_.scan, names);
    has_parked = has_parked || tail->events == nullptr;
  }
  // Nobody else has seen these, and a parked batch may have them.
  if (has_parked)
    names.insert(names.end(), request_.only_filtered_by.begin(), request_.only_filtered_by.end());
  std::erase_if(names, is_hidden);
  return names;
}

}  // namespace

Result<query::SourcePtr> open_store_source(storage::ReadView view, SegmentOpener& opener,
                                           const std::vector<spl2::SourceName>& names,
                                           const query::ScanRequest& request,
                                           query::Execution& execution,
                                           event::ScanCounters& counters) {
  std::vector<std::string> indexes = select_indexes(view, names, execution.hints);
  return open_store_source(std::move(view), opener, std::move(indexes), request, execution,
                           counters, KeepOrder::kNo);
}

Result<query::SourcePtr> open_store_source(storage::ReadView view, SegmentOpener& opener,
                                           std::vector<std::string> indexes,
                                           const query::ScanRequest& request,
                                           query::Execution& execution,
                                           event::ScanCounters& counters, KeepOrder keep_order) {
  auto source = std::make_shared<StoreSource>(std::move(view), opener, std::move(indexes), request,
                                              execution, counters, keep_order);
  TRY(source->begin());
  return query::SourcePtr(std::move(source));
}

}  // namespace lynxdb::scan
