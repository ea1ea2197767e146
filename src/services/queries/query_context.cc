#include "services/queries/query_context.h"

#include <algorithm>
#include <map>

#include "data/event/json_writer.h"
#include "data/event/time/time_expression.h"
#include "query/engine/cache/summary_shard.h"
#include "query/lookups/table_write.h"
#include "query/spl2/traits.h"
#include "services/queries/materialized.h"
#include "services/queries/query_service.h"
#include "services/queries/restricted_view.h"
#include "services/queries/scan_tally.h"
#include "services/queries/table_guard.h"

namespace lynxdb::queries {
namespace {

void write_nodes(event::JsonWriter& out, const std::map<std::string, event::NodeWork>& nodes) {
  out.name("nodes").begin_array();
  for (const auto& [name, work] : nodes) {
    out.begin_object().member("name", name).member("segments", work.segments);
    out.member("tail_rows", work.tail_rows).member("rows_read", work.rows_read);
    out.member("rows_received", work.rows_received);
    out.member("bytes_received", work.bytes_received).member("failures", work.failures);
    out.end_object();
  }
  out.end_array();
}

void write_stats(event::JsonWriter& out, const QueryView& view, std::uint64_t spilled_bytes) {
  const event::ScanCounters& counters = view.counters();
  const auto skipped = [&](event::Skip why) {
    return counters.segments_skipped[static_cast<std::size_t>(why)].load();
  };
  out.name("stats").begin_object();
  out.member("segments_total", counters.segments_total.load());
  out.member("segments_scanned", counters.segments_scanned());
  out.member("segments_cached", counters.segments_cached.load());
  out.member("segments_summarized", counters.segments_summarized.load());
  out.member("row_groups_skipped_by_keys", counters.row_groups_skipped_by_keys.load());
  out.name("segments_skipped").begin_object();
  out.member("time", skipped(event::Skip::kTime)).member("index", skipped(event::Skip::kIndex));
  // Token filters and term indexes.
  out.member("bloom", skipped(event::Skip::kText)).member("stats", skipped(event::Skip::kStats));
  out.end_object();
  out.member("rows_read", counters.rows_read.load());
  out.member("bytes_read", counters.bytes_read.load());
  out.member("spilled_bytes", spilled_bytes);
  out.name("object_store").begin_object();
  out.member("requests", counters.fetch_requests.load());
  out.member("bytes", counters.fetch_bytes.load());
  out.member("cache_hits", counters.fetch_cache_hits.load());
  out.member("wait_ms", counters.fetch_wait_us.load() / 1000).end_object();
  if (const auto work = view.work(); !work.empty()) write_nodes(out, work);
  out.end_object();
}

}  // namespace

query::QueryOptions limited_options(const QueryLimits& limits) {
  query::QueryOptions options;
  options.memory_limit_bytes = limits.memory_bytes_max;
  options.threads = limits.threads;
  options.spill_directory = limits.spill_directory;
  options.spill_bytes_max = limits.spill_bytes_max;
  return options;
}

std::vector<std::string> all_hints(const spl2::Query& query, const query::RunningQuery& running,
                                   std::vector<std::string> hints) {
  for (const spl2::Hint& hint : query.hints) hints.push_back(hint.message);
  const std::vector<std::string> estimates = running.estimates();
  hints.insert(hints.begin(), estimates.begin(), estimates.end());
  for (std::string& hint : running.hints())
    if (std::ranges::count(estimates, hint) == 0) hints.push_back(std::move(hint));
  return hints;
}

QueryContext::QueryContext(QueryService& service, QueryJob& job, std::int64_t now_ns,
                           Activity& activity, std::shared_ptr<const auth::Caller> caller)
    : service_(service),
      job_(job),
      limits_(service.limits()),
      now_ns_(now_ns),
      activity_(activity),
      caller_(std::move(caller)),
      answer_memory_(std::make_shared<AnswerMemory>(service.pools_)),
      tally_(std::make_unique<ScanTally>()) {
  ++service_.counters_.started;
  activity_.begin();
}

QueryContext::~QueryContext() {
  activity_.watch(nullptr);
  const auto took = std::chrono::steady_clock::now() - started_;
  service_.counters_.latency.add(took);
  service_.counters_.rows_scanned += scanned();
  service_.counters_.spilled_bytes += spilled_bytes_;
  const auto took_ms = std::chrono::duration_cast<std::chrono::milliseconds>(took);
  if (limits_.slow_threshold.count() == 0 || took_ms < limits_.slow_threshold) return;
  service_.parts_.log(base::Severity::kInfo,
                      "slow query " + id() + ": " + std::to_string(took_ms.count()) + " ms");
  // Only jobs, and what was cancelled by its id, have ended by now.
  if (failure_)
    activity_.fail(*failure_);
  else if (cancelled())
    activity_.fail({.code = "CANCELLED", .message = "the query was not finished"});
  activity_.complete({}, "");
  service_.parts_.activities.note_slow(activity_);
}

spl2::ParseOptions QueryContext::parse_options(const std::string& zone) const {
  return service_.parse_options(zone, caller_.get());
}

auth::Trust QueryContext::vet(std::string_view text, const spl2::ParseOptions& options,
                              spl2::Query& query) const {
  return service_.vet(caller_.get(), text, options, query);
}

Result<TimeBounds> QueryContext::time_bounds(std::string_view from, std::string_view to,
                                             std::string_view zone) const {
  TimeBounds bounds;
  const auto read = [&](std::string_view text, std::string_view name,
                        std::optional<std::int64_t>& bound) -> Result<> {
    if (text.empty()) return {};
    auto time = event::parse_time_expression(text, now_ns_, zone);
    if (!time.has_value()) return std::move(time.error()).in(name);
    bound = *time;
    return {};
  };
  TRY(read(from, "from", bounds.from_ns));
  TRY(read(to, "to", bounds.to_ns));
  if (bounds.from_ns && bounds.to_ns && *bounds.from_ns > *bounds.to_ns)
    return Error{ErrorCode::kInvalidArgument, "from is after to"};
  return bounds;
}

void QueryContext::allow_writes(const spl2::Query& query, std::shared_ptr<lookups::Writer> writer) {
  if (spl2::first_write(query) == nullptr) return;
  writer_ = std::move(writer);
  answer_memory_->never_refuse();
}

scan::SegmentOpener* QueryContext::segment_opener() const {
  return service_.reader().segment_opener();
}

Result<QueryView*> QueryContext::view() {
  if (view_ != nullptr) return view_.get();
  if (limits_.result_cache_bytes == 0) cache_use_ = query::CacheUse::kOff;
  if (writer_ != nullptr) partial_results_ = false;
  view_ = TRY(service_.open_view(
      {.partial_results = partial_results_, .deadline = job_.deadline, .cache = cache_use_}));
  activity_.watch(view_.get());
  store_counters_ = &view_->counters();
  if (caller_ != nullptr) view_ = restricted_view(view_, *caller_);
  return view_.get();
}

Result<std::unique_ptr<query::RunningQuery>> QueryContext::start(
    std::shared_ptr<const spl2::Query> query, const TimeBounds& bounds, query::OpenSource open,
    bool is_preview) {
  QueryView* view = TRY(this->view());
  std::call_once(has_query_, [&] { first_query_ = query; });
  query::QueryOptions options = service_.query_options(*view);
  if (cache_use_ != query::CacheUse::kOff || query::may_use_summaries(*query))
    options.describes_shards = true;
  if (cache_use_ == query::CacheUse::kOff || partial_results_ || is_preview)
    options.result_cache = nullptr;
  options.cancellation = &job_.cancellation;
  options.cpu = &job_.cpu;
  if (const auto* guard = dynamic_cast<const TableGuard*>(writer_.get());
      guard != nullptr && options.tables != nullptr)
    options.tables = guard->guard(std::move(options.tables));
  if (writer_ != nullptr) options.writer = std::exchange(writer_, nullptr);
  options.now_ns = now_ns_;
  options.from_ns = bounds.from_ns;
  options.to_ns = bounds.to_ns;
  if (job_.deadline != std::chrono::steady_clock::time_point::max())
    options.timeout = std::max(std::chrono::duration_cast<std::chrono::milliseconds>(
                                   job_.deadline - std::chrono::steady_clock::now()),
                               std::chrono::milliseconds(0));
  if (!open) open = std::bind_front(&QueryView::open, view);
  // A preview may be made of what a pass has read so far, in the middle of that pass.
  if (!is_preview)
    open = [this, query, inner = std::move(open)](const auto& names, const auto& request,
                                                  query::Execution& execution) {
      begin_pass(query, request);
      for (const spl2::SourceName& name : names)
        if (is_view_name(*view_, name.name)) reads_materialized_ = true;
      return inner(names, request, execution);
    };
  if (activity_.is_job())
    open = [&job = activity_, view, inner = std::move(open)](const auto& names, const auto& request,
                                                             query::Execution& execution) {
      auto source = inner(names, request, execution);
      if (!source) return source;  // A refused job has not read the audit log.
      for (const spl2::SourceName& name : names) job.note_read(name.name);
      if (const auto found = find_materialized(*view, names); found && *found)
        for (const spl2::SourceName& input : (*found)->layout->inputs) job.note_read(input.name);
      return source;
    };
  return query::start(std::move(query), std::move(options), std::move(open));
}

Result<std::unique_ptr<query::RunningQuery>> QueryContext::start_text(const std::string& text,
                                                                      const TimeBounds& bounds) {
  auto parsed = spl2::parse(text, parse_options());
  if (auto* query = std::get_if<spl2::Query>(&parsed)) {
    auto running = start(std::make_shared<const spl2::Query>(std::move(*query)), bounds);
    if (!running.has_value()) running.error().span.reset();  // The client did not write the text.
    return running;
  }
  return Error{ErrorCode::kInvalidArgument,
               std::get<std::vector<spl2::ParseError>>(parsed).front().message};
}

void QueryContext::finished(const query::RunningQuery& running) {
  scanned_ += running.progress().events;
  spilled_bytes_ += running.spilled_bytes();
  for (std::string& text : running.estimates()) note_estimate(std::move(text));
}

void QueryContext::count_returned(std::uint64_t rows) const {
  if (caller_ != nullptr) caller_->count_rows(rows);
}

void QueryContext::note_estimate(std::string text) {
  if (std::ranges::count(estimates_, text) == 0) estimates_.push_back(std::move(text));
}

void QueryContext::begin_pass(const std::shared_ptr<const spl2::Query>& query,
                              const query::ScanRequest& request) {
  tally_->begin_pass(query, request, store_counters_->rows_read);
}

std::uint64_t QueryContext::scanned() const {
  // Which rows a scan passes over depends on the hidden events beside them.
  if (caller_ != nullptr && caller_->is_filtered()) return 0;
  // A shared view reads the recent events of indexes that the caller may not.
  if (caller_ != nullptr && caller_->is_bound() && reads_materialized_) return 0;
  if (view_ == nullptr) return scanned_;
  const std::uint64_t rows_read = store_counters_->rows_read;
  return std::max(scanned_, rows_read) - std::min(rows_read, tally_->repeated_rows(rows_read));
}

std::int64_t QueryContext::took_ms() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() -
                                                               started_)
      .count();
}

void QueryContext::write_missing(event::JsonWriter& out) const {
  if (view_ == nullptr) return;
  std::map<std::string, std::vector<std::uint32_t>> partitions;
  for (const event::MissingEvents& missing : view_->missing()) {
    std::vector<std::uint32_t>& affected = partitions[missing.why];
    if (!missing.is_of_segments) affected.push_back(missing.partition);
  }
  if (partitions.empty()) return;
  out.member("partial", true).name("missing").begin_array();
  for (const auto& [why, of] : partitions) {
    out.begin_object().member("reason", why).name("partitions").begin_array();
    for (const std::uint32_t partition : of) out.number(partition);
    out.end_array().end_object();
  }
  out.end_array();
}

std::string QueryContext::meta_json(std::vector<std::string> hints) const {
  const std::int64_t slow_ms = limits_.slow_threshold.count();
  if (first_query_ != nullptr && slow_ms > 0 && took_ms() >= slow_ms)
    if (std::string hint = view_hint(*view_, *first_query_); !hint.empty())
      hints.push_back(std::move(hint));
  event::JsonObject out;
  out.member("took_ms", took_ms()).member("scanned", scanned());
  out.member("query_id", id());
  if (!hints.empty()) {
    out.name("hints").strings(hints);
  }
  write_missing(out);
  if (view_ != nullptr) write_stats(out, *view_, spilled_bytes_);
  return out.finish();
}

}  // namespace lynxdb::queries
