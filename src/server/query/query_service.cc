#include "server/query/query_service.h"

#include <algorithm>
#include <map>
#include <utility>

#include "data/event/json_writer.h"
#include "data/event/time/time_expression.h"
#include "platform/base/shortcuts.h"
#include "query/engine/cache/result_cache.h"
#include "query/spl2/parser.h"
#include "query/spl2/traits.h"
#include "server/auth/restricted_view.h"
#include "server/http/front.h"
#include "server/lookups/lookup_store.h"
#include "server/lookups/query_writer.h"
#include "server/query/key_slots.h"
#include "server/searches/search_shelf.h"

namespace lynxdb::server {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

constexpr Steady::time_point kNever = Steady::time_point::max();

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

// Where the first error is, and all of them in the details; `rendered` may be empty.
std::string places(const std::vector<spl2::ParseError>& errors, std::string_view rendered) {
  std::string more = "\"position\":" + std::to_string(errors.front().span.offset) +
                     ",\"length\":" + std::to_string(errors.front().span.length) + ",\"details\":";
  event::JsonWriter out(more);
  out.begin_object().name("errors").begin_array();
  for (const spl2::ParseError& error : errors) {
    out.begin_object();
    out.member("position", error.span.offset).member("length", error.span.length);
    out.member("message", error.message);
    if (!error.suggestion.empty()) out.member("suggestion", error.suggestion);
    out.end_object();
  }
  out.end_array();
  if (!rendered.empty()) out.member("rendered", rendered);
  out.end_object();
  return more;
}

}  // namespace

ApiError parse_failure(std::string_view text, const std::vector<spl2::ParseError>& errors) {
  ApiError failure{.status = 400, .code = "INVALID_QUERY", .message = "the query is empty"};
  if (errors.empty()) return failure;
  failure.message = errors.front().message;
  failure.suggestion = errors.front().suggestion;
  failure.more = places(errors, spl2::render_error(text, errors.front()));
  return failure;
}

std::vector<std::string> all_hints(const spl2::Query& query, const query::RunningQuery& running,
                                   std::vector<std::string> hints) {
  for (const spl2::Hint& hint : query.hints) hints.push_back(hint.message);
  for (std::string& hint : running.hints()) hints.push_back(std::move(hint));
  return hints;
}

// --- The context of one request ------------------------------------------------------------------

QueryContext::QueryContext(QueryService& service, QueryJob& job, std::int64_t now_ns,
                           Activity& activity, std::shared_ptr<const auth::Caller> caller)
    : service_(service),
      job_(job),
      limits_(service.limits()),
      now_ns_(now_ns),
      activity_(activity),
      caller_(std::move(caller)) {
  ++service_.counters_.started;
  activity_.begin();
}

QueryContext::~QueryContext() {
  activity_.watch(nullptr);
  const auto took = Steady::now() - started_;
  service_.counters_.latency.add(took);
  service_.counters_.rows_scanned += scanned();
  service_.counters_.spilled_bytes += spilled_bytes_;
  const auto took_ms = std::chrono::duration_cast<milliseconds>(took);
  if (limits_.slow_threshold.count() == 0 || took_ms < limits_.slow_threshold) return;
  if (service_.slow_query_) service_.slow_query_(id(), took_ms);
  // Only jobs, and what was cancelled by its id, have ended by now.
  if (failure_)
    activity_.fail(*failure_);
  else if (cancelled())
    activity_.fail({.status = 409, .code = "CANCELLED", .message = "the query was not finished"});
  activity_.complete({}, "");
  service_.activities_.note_slow(activity_);
}

spl2::ParseOptions QueryContext::parse_options(const std::string& zone) const {
  return service_.parse_options(zone, caller_.get());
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
  if (spl2::first_write(query) != nullptr) writer_ = std::move(writer);
}

Result<QueryView*> QueryContext::view() {
  if (view_ != nullptr) return view_.get();
  if (limits_.result_cache_bytes == 0) cache_use_ = query::CacheUse::kOff;
  if (writer_ != nullptr) partial_results_ = false;
  view_ = TRY(service_.open_view(
      {.partial_results = partial_results_, .deadline = job_.deadline, .cache = cache_use_}));
  activity_.watch(view_.get());
  if (caller_ != nullptr) view_ = restricted_view(view_, *caller_);
  return view_.get();
}

Result<std::unique_ptr<query::RunningQuery>> QueryContext::start(
    std::shared_ptr<const spl2::Query> query, const TimeBounds& bounds, query::OpenSource open) {
  QueryView* view = TRY(this->view());
  query::QueryOptions options = service_.query_options(*view);
  if (cache_use_ != query::CacheUse::kOff) options.describes_shards = true;  // The cache key.
  options.cancellation = &job_.cancellation;
  options.cpu = &job_.cpu;
  if (writer_ != nullptr) options.writer = std::exchange(writer_, nullptr);
  options.now_ns = now_ns_;
  options.from_ns = bounds.from_ns;
  options.to_ns = bounds.to_ns;
  if (job_.deadline != kNever)
    options.timeout = std::max(
        std::chrono::duration_cast<milliseconds>(job_.deadline - Steady::now()), milliseconds(0));
  if (!open) open = std::bind_front(&QueryView::open, view);
  if (activity_.is_job())
    open = [&job = activity_, inner = std::move(open)](const auto& names, const auto& request,
                                                       query::Execution& execution) {
      for (const spl2::SourceName& name : names) job.note_read(name.name);
      return inner(names, request, execution);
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
}

std::uint64_t QueryContext::scanned() const {
  return view_ == nullptr ? scanned_ : std::max(scanned_, view_->counters().rows_read.load());
}

std::int64_t QueryContext::took_ms() const {
  return std::chrono::duration_cast<milliseconds>(Steady::now() - started_).count();
}

void QueryContext::write_missing(event::JsonWriter& out) const {
  if (view_ == nullptr) return;
  std::map<std::string, std::vector<std::uint32_t>> partitions;
  for (const event::MissingEvents& missing : view_->missing())
    partitions[missing.why].push_back(missing.partition);
  if (partitions.empty()) return;
  out.member("partial", true).name("missing").begin_array();
  for (const auto& [why, of] : partitions) {
    out.begin_object().member("reason", why).name("partitions").begin_array();
    for (const std::uint32_t partition : of) out.number(partition);
    out.end_array().end_object();
  }
  out.end_array();
}

std::string QueryContext::meta_json(const std::vector<std::string>& hints) const {
  std::string text;
  event::JsonWriter out(text);
  out.begin_object().member("took_ms", took_ms()).member("scanned", scanned());
  out.member("query_id", id());
  if (!hints.empty()) {
    out.name("hints").begin_array();
    for (const std::string& hint : hints) out.string(hint);
    out.end_array();
  }
  write_missing(out);
  if (view_ != nullptr) write_stats(out, *view_, spilled_bytes_);
  out.end_object();
  return text;
}

// --- The service
// -----------------------------------------------------------------------------------

QueryService::QueryService(EventReader& reader, Activities& activities, const base::Clock& clock,
                           const QueryLimits& limits, std::size_t pool_bytes, LookupStore* lookups)
    : reader_(reader),
      activities_(activities),
      clock_(clock),
      lookups_(lookups),
      memory_(pool_bytes),
      tail_memory_(pool_bytes / 4),
      limits_(limits),
      pool_(limits.running_max, limits.waiting_max,
            [this] { return memory_.used_bytes() < memory_.limit_bytes() / 2; }) {
  set_limits(limits);
}

void QueryService::set_limits(QueryLimits limits) {
  pool_.set_limits(limits.running_max, limits.waiting_max);
  base::disable_shortcuts(limits.disabled_shortcuts);
  if (query::ResultCache* cache = reader_.result_cache())
    cache->set_capacity(limits.result_cache_bytes);
  const base::MutexLock lock(mutex_);
  limits_ = std::move(limits);
}

QueryLimits QueryService::limits() const {
  const base::MutexLock lock(mutex_);
  return limits_;
}

spl2::ParseOptions QueryService::parse_options(const std::string& zone) const {
  spl2::ParseOptions options;
  options.zone = zone;
  options.log_zone = limits().log_zone;
  options.level = reader_.feature_level();
  options.query_bytes_max = limits().text_bytes_max;
  return options;
}

spl2::ParseOptions QueryService::parse_options(const std::string& zone,
                                               const auth::Caller* caller) const {
  spl2::ParseOptions options = parse_options(zone);
  if (add_definitions_) add_definitions_(caller, options);
  return options;
}

Result<std::shared_ptr<QueryView>> QueryService::open_view(const ViewOptions& options) {
  std::shared_ptr<QueryView> view = TRY(reader_.view_with(options));
  return wrap_view_ ? wrap_view_(std::move(view)) : view;
}

query::QueryOptions QueryService::query_options(QueryView& view) {
  const QueryLimits limits = this->limits();
  query::QueryOptions options;
  options.memory_limit_bytes = limits.memory_bytes_max;
  options.memory_pool = &memory_;
  options.threads = limits.threads;
  options.spill_directory = limits.spill_directory;
  options.spill_bytes_max = limits.spill_bytes_max;
  options.newest_first = true;
  options.describes_shards = view.spreads();
  if (lookups_ != nullptr) options.tables = lookups_->tables(audience_of(view.caller()), &view);
  return options;
}

std::shared_ptr<lookups::Tables> QueryService::stored_tables(const QueryView& view) {
  return lookups_ == nullptr ? nullptr : lookups_->tables(audience_of(view.caller()));
}

query::QueryOptions QueryService::tail_options(QueryView& view) {
  query::QueryOptions options = query_options(view);
  options.memory_pool = &tail_memory_;
  return options;
}

void QueryService::submit(const ExchangePtr& exchange, std::chrono::nanoseconds timeout,
                          std::function<Response(QueryContext&)> work, const std::string& text,
                          RefusalWords words) {
  const auto answer = [exchange, work = std::move(work)](QueryContext& context) {
    Response response = work(context);
    if (response.status >= 400)
      context.failure_ =
          ApiError{.status = response.status,
                   .code = response.status == 408 ? "QUERY_TIMEOUT" : "QUERY_FAILED",
                   .message = "it was answered with status " + std::to_string(response.status)};
    response.headers.add("X-Query-ID", context.id());
    exchange->respond(std::move(response));
  };
  submit_streaming(exchange, timeout, answer, text, words);
}

void QueryService::submit_streaming(const ExchangePtr& exchange, std::chrono::nanoseconds timeout,
                                    std::function<void(QueryContext&)> work,
                                    const std::string& text, RefusalWords words) {
  const Request& request = exchange->request();
  const QueryJobPtr job = make_job(
      activities_.add({.kind = "query", .text = text.empty() ? request.path : text}, request),
      request, timeout,
      [exchange, words](const ApiError& error) {
        exchange->respond(refusal_response(words, exchange->request(), error));
      },
      std::move(work));
  if (job == nullptr) return;
  // The job is dropped with its last run; the exchange must not keep it.
  exchange->set_on_cancel([weak = std::weak_ptr(job)] {
    if (const auto running = weak.lock()) running->cancellation.cancel();
  });
  pool_.submit(job);
}

void QueryService::submit_job(const ExchangePtr& exchange, Activity::About about,
                              std::function<Result<>(QueryContext&)> work) {
  const ActivityPtr activity = activities_.add(std::move(about), exchange->request());
  Response accepted;
  accepted.status = 202;
  accepted.headers.add("X-Query-ID", activity->id());
  accepted.body = "{\"data\":" + *activity->json(0) + "}\n";
  const auto refuse = [job = activity.get(),
                       weak = std::weak_ptr(exchange)](const ApiError& error) {
    job->fail(error);
    if (const ExchangePtr waiting = weak.lock()) waiting->respond(error_response(error));
  };
  const auto run = [this, work = std::move(work)](QueryContext& context) {
    context.set_cache_use(query::CacheUse::kOff);  // A job's rounds cut across segments.
    if (const Result<> done = work(context); !done) {
      count_failure(done.error());
      ApiError error = query_error(done.error());
      if (error.status == 408)
        error.suggestion = "narrow the time range, or raise query.max_query_runtime";
      context.activity().fail(std::move(error));
    }
    activities_.drop_expired();
  };
  if (const auto job = make_job(activity, exchange->request(), {}, refuse, run)) pool_.submit(job);
  exchange->respond(std::move(accepted));
}

QueryJobPtr QueryService::make_job(const ActivityPtr& activity, const Request& request,
                                   std::chrono::nanoseconds timeout,
                                   const std::function<void(const ApiError&)>& refuse,
                                   std::function<void(QueryContext&)> work) {
  auto slot = key_slots_ == nullptr ? nullptr : key_slots_->slot_for(request);
  if (slot != nullptr && !slot->may_wait()) {
    ++counters_.refused;
    refuse(slot->refusal());
    return nullptr;
  }
  const std::chrono::nanoseconds longest = limits().runtime_max;
  if (timeout.count() == 0 || (longest.count() > 0 && longest < timeout)) timeout = longest;
  const auto job = std::make_shared<QueryJob>();
  job->deadline = timeout.count() == 0 ? kNever : Steady::now() + timeout;
  job->refused = [this, refuse](QueryJob::Refusal why) { refuse(refusal(why)); };
  job->run = [this, activity, refuse, caller = request.caller, &job = *job, slot = std::move(slot),
              work = std::move(work)]() mutable {
    const auto held = std::move(slot);
    if (held != nullptr && !held->claim()) {
      ++counters_.refused;
      return refuse(held->refusal());
    }
    constexpr std::size_t kNearlyAll = 95;
    if (memory_.used_bytes() / 100 * 100 > memory_.limit_bytes() / 100 * kNearlyAll) {
      ++counters_.refused;
      return refuse({.status = 503,
                     .code = "QUERY_POOL_EXHAUSTED",
                     .message = "other queries hold all the memory for queries"});
    }
    QueryContext context(*this, job, clock_.wall_ns(), *activity, caller);
    work(context);
  };
  activity->on_cancel([refuse, weak = std::weak_ptr(job)] {
    refuse({.status = 409, .code = "CANCELLED", .message = "the query was cancelled"});
    if (const auto running = weak.lock()) running->cancellation.cancel();
  });
  return job;
}

ApiError QueryService::refusal(QueryJob::Refusal why) {
  ++counters_.refused;
  if (why == QueryJob::Refusal::kStopping)
    return {.status = 503, .code = "SHUTTING_DOWN", .message = "the server is shutting down"};
  return {.status = 429,
          .code = "TOO_MANY_QUERIES",
          .message = why == QueryJob::Refusal::kQueueFull
                         ? "too many queries are running and waiting"
                         : "the query timed out while queued"};
}

void QueryService::count_failure(const Error& error) {
  const ErrorCode code = error.code;
  const bool is_stores = code == ErrorCode::kCorruption || code == ErrorCode::kIo;
  if (is_stores && store_failure_) store_failure_(error);
  if (code == ErrorCode::kTimeout) {
    ++counters_.timed_out;
  } else if (code == ErrorCode::kCancelled) {
    ++counters_.cancelled;
  } else {
    ++counters_.failed;
  }
}

ApiError query_error(const Error& error) {
  ApiError api = api_error(error);
  if (error.code == ErrorCode::kTimeout) {
    api.suggestion =
        "narrow the time range, use POST /api/v1/query/stream, or start a job with \"wait\": 0";
  } else if (error.code == ErrorCode::kCancelled) {
    api.status = 503;
    api.code = "SHUTTING_DOWN";
  }
  if (error.code == ErrorCode::kInvalidArgument) api.code = "INVALID_QUERY";
  if (is_unconfirmed_write(error)) api.code = "CONFIRM_WRITE";
  if (error.span) api.more = places({{*error.span, error.message, error.suggestion}}, {});
  return api;
}

Response QueryService::failure(const Error& error) {
  count_failure(error);
  return error_response(query_error(error));
}

}  // namespace lynxdb::server
