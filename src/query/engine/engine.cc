#include "query/engine/engine.h"

#include "data/event/time/civil.h"
#include "data/event/time/time_expression.h"

#include <algorithm>

#include "data/event/attached_fields.h"
#include "data/event/label_fields.h"
#include "platform/base/units.h"
#include "query/engine/run/lookup_session.h"
#include "query/engine/run/pipeline_builder.h"
#include "query/engine/run/query_execution.h"
#include "query/engine/stages/timechart_span.h"
#include "query/execution/allocation_meter.h"
#include "query/spl2/expansion/expansion.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {

namespace {

// The place of an error in what was written, before macros were expanded.
template <typename T>
Result<T> at_written_place(Result<T> result, const spl2::Expansion* expansion) {
  if (result.has_value() || expansion == nullptr) return result;
  if (auto& span = result.error().span) span = expansion->written_span(*span);
  return result;
}

}  // namespace

struct RunningQuery::Impl : QueryExecution {
  Impl(std::shared_ptr<const spl2::Query> query, QueryOptions query_options, OpenSource open)
      : QueryExecution(std::move(query_options)),
        expansion(query->expansion),
        writes(spl2::first_write(*query) != nullptr),
        lookups(options.tables, writes ? options.writer : nullptr, execution),
        builder(std::move(query), options, std::move(open), execution) {}

  Result<std::optional<event::EventBatch>> next() {
    Result<std::optional<event::EventBatch>> batch = [&] {
      const MeterScope metered(&meter);
      return rows->next();
    }();
    meter.reset();
    if (batch && execution.cancellation.has_failed()) TRY(execution.cancellation.check());
    return batch;
  }

  const std::shared_ptr<const spl2::Expansion> expansion;
  AllocationMeter meter{execution};
  const bool writes;
  LookupSession lookups;
  PipelineBuilder builder;
  OperatorPtr rows;  // Last: its workers use everything above.
  bool finished = false;
};

RunningQuery::RunningQuery(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

RunningQuery::~RunningQuery() { impl_->execution.cancellation.cancel(); }

Result<std::optional<event::EventBatch>> RunningQuery::next() {
  if (impl_->finished) return std::optional<event::EventBatch>();
  Result<std::optional<event::EventBatch>> batch = impl_->next();
  if (batch && *batch) {
    (*batch)->remove(event::kAttachedValues);
    (*batch)->remove(event::kLabelNames);
  }
  if (batch) impl_->builder.see_result(*batch);
  if (!batch || !*batch) impl_->finished = true;
  return at_written_place(std::move(batch), impl_->expansion.get());
}

void RunningQuery::cancel() { impl_->execution.cancellation.cancel(); }

Source::Progress RunningQuery::progress() const { return impl_->builder.progress(); }

std::vector<std::string> RunningQuery::hints() const {
  std::vector<std::string> hints = impl_->execution.hints.list();
  for (std::string& hint : impl_->builder.hints()) hints.push_back(std::move(hint));
  impl_->builder.add_format_hints(hints);
  return hints;
}

std::vector<std::string> RunningQuery::estimates() const {
  return impl_->execution.hints.estimates();
}

std::string RunningQuery::fitted_span() const {
  for (const spl2::TimeSpan& span : timechart_spans())
    if (span.ns == impl_->execution.fitted_span_ns) return span.text;
  const std::int64_t span_ns = impl_->execution.fitted_span_ns;
  return span_ns > 0 ? base::duration_text(span_ns) : "";
}

std::uint64_t RunningQuery::spilled_bytes() const { return impl_->spill.spilled_bytes(); }
std::size_t RunningQuery::memory_peak_bytes() const { return impl_->execution.memory.peak_bytes(); }
ResultType RunningQuery::result_type() const { return impl_->builder.main_shape().type; }
std::optional<std::vector<std::string>> RunningQuery::columns() const {
  return impl_->builder.main_shape().columns;
}
std::vector<StepProfile> RunningQuery::profile() const { return impl_->builder.profile(); }

Result<> check(std::shared_ptr<const spl2::Query> query, const QueryOptions& options) {
  SpillSpace spill("", 0);
  Execution execution(options.memory_limit_bytes, spill, options.cancellation, nullptr);
  if (options.timeout)
    execution.cancellation.set_deadline(std::chrono::steady_clock::now() + *options.timeout);
  AllocationMeter meter(execution);
  const MeterScope metered(&meter);
  const auto expansion = query->expansion;
  return at_written_place(PipelineBuilder(std::move(query), options, nullptr, execution).check(),
                          expansion.get());
}

Result<std::unique_ptr<RunningQuery>> start(std::shared_ptr<const spl2::Query> query,
                                            QueryOptions options, OpenSource open) {
  if (options.from_ns)
    options.from_ns =
        std::max(*options.from_ns, INT64_MIN + query->lookback_ns) - query->lookback_ns;
  auto impl =
      std::make_unique<RunningQuery::Impl>(std::move(query), std::move(options), std::move(open));
  const MeterScope metered(&impl->meter);
  TRY(at_written_place(impl->builder.check(), impl->expansion.get()));
  impl->rows = TRY(at_written_place(impl->builder.open_main(), impl->expansion.get()));
  if (impl->writes) impl->rows = impl->lookups.commit_before(std::move(impl->rows));
  return std::make_unique<RunningQuery>(std::move(impl));
}

namespace {

std::size_t stored_scans(const spl2::Pipeline& pipeline, std::size_t default_scans) {
  std::size_t scans = 0;
  const bool makes_rows = !pipeline.commands.empty() && spl2::makes_rows(pipeline.commands.front());
  if (!makes_rows && !pipeline.continues) {
    if (pipeline.sources.empty()) scans = default_scans;
    for (const spl2::SourceName& source : pipeline.sources) scans += source.cte ? 0 : 1;
  }
  const std::size_t inherited = pipeline.sources.empty() ? default_scans : scans;
  for (const spl2::Command& command : pipeline.commands) {
    if (rereads(command)) scans += 2;
    // Its search runs once for each row.
    if (const auto* map = std::get_if<spl2::MapCommand>(&command.node))
      scans += stored_scans(*map->sample, inherited);
    for (const spl2::PipelinePtr& sub : spl2::subsearches_of(command))
      scans += stored_scans(*sub, inherited);
  }
  return scans;
}

}  // namespace

std::size_t stored_scans(const spl2::Query& query) {
  std::size_t scans = stored_scans(*query.main, 1);
  for (const spl2::Cte& cte : query.ctes) scans += stored_scans(*cte.pipeline, 1);
  return scans;
}

Result<> yield_to_own_range(const spl2::Query& query, std::int64_t now_ns,
                            std::optional<std::int64_t>& from_ns,
                            std::optional<std::int64_t>& to_ns) {
  const spl2::OwnRange& own = query.own_range;
  if (own.earliest.empty() && own.latest.empty()) return {};
  if (stored_scans(query) <= 1) {
    if (!own.earliest.empty()) from_ns.reset();
    to_ns.reset();  // Without latest=, Splunk's range ends now.
    return {};
  }
  // A client's "now" is a moment before the query's.
  const bool ends_early = to_ns && *to_ns < now_ns - (60 * event::kNsPerSecond);
  const auto is_outside = [&](const std::string& time) {
    const std::int64_t ns = event::try_time_expression(time, now_ns).value_or(now_ns);
    return (from_ns && ns < *from_ns) || (ends_early && ns > *to_ns);
  };
  if (std::ranges::none_of(own.earliest, is_outside) &&
      std::ranges::none_of(own.latest, is_outside) &&
      !(ends_early && own.latest.size() < own.earliest.size()))
    return {};
  return Error{ErrorCode::kInvalidArgument,
               "earliest= or latest= reaches outside the time range, which it cannot replace in a "
               "query that reads the events more than once",
               "widen the time range, and give each search its own earliest= and latest="};
}

}  // namespace lynxdb::query
