#include "server/query/batch_route.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <thread>
#include <utility>

#include "query/engine/parse_query.h"
#include "query/spl2/traits.h"
#include "server/auth/gate.h"
#include "server/http/body_stream.h"
#include "server/http/compression.h"
#include "server/query/batch_request.h"
#include "services/auth/caller.h"
#include "services/dashboards/panel_result.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kBatchConcurrency = 4;

std::string batch_error_line(const std::string& id, const ApiError& error) {
  event::JsonObject out;
  out.member("id", id).name("error").begin_object();
  out.member("code", error.code).member("message", error.message);
  if (!error.suggestion.empty()) out.member("suggestion", error.suggestion);
  if (!error.more.empty()) out.raw(error.more);
  out.end_object();
  return out.finish();
}

// One batch, from the head of its response to the last line. The context's view is open.
class BatchRun {
 public:
  BatchRun(HttpQueries& service, queries::QueryContext& context, const BatchRequest& batch,
           const queries::TimeBounds& bounds)
      : service_(service), context_(context), batch_(batch), bounds_(bounds) {}

  void answer(Exchange& exchange) EXCLUDES(mutex_) {
    begin_response(exchange);
    send(first_line());
    {
      std::vector<std::jthread> workers;
      for (std::size_t i = 1; i < std::min(kBatchConcurrency, batch_.queries.size()); ++i)
        workers.emplace_back([this] { work(); });
      work();
    }
    if (context_.cancelled()) {
      service_.count_failure(Error{ErrorCode::kCancelled, "the client disconnected"});
      return stream_->abort();
    }
    send("{\"__meta\":" + context_.meta_json({}) + "}");
    const base::MutexLock lock(mutex_);
    if (gzip_ != nullptr && !stream_->write(gzip_->finish())) return stream_->abort();
    stream_->finish();
  }

 private:
  void begin_response(Exchange& exchange) EXCLUDES(mutex_) {
    Response response;
    response.content_type = kNdjson;
    response.headers.add("X-Query-ID", context_.id());
    if (accepts_gzip(exchange.request().headers.get("Accept-Encoding"))) {
      response.headers.add("Content-Encoding", "gzip");
      const base::MutexLock lock(mutex_);
      gzip_ = std::make_unique<GzipStream>();
    }
    response.stream = stream_;
    exchange.respond(std::move(response));
    context_.activity().on_cancel([stream = stream_] { stream->close(); });
  }

  std::string first_line() const {
    event::JsonObject out;
    out.name("__batch").begin_object().member("query_id", context_.id());
    out.time_member("now", context_.now_ns());
    out.time_member("from", bounds_.from_ns);
    out.time_member("to", bounds_.to_ns);
    out.end_object();
    return out.finish();
  }

  // False if the client is gone.
  bool send(std::string line) EXCLUDES(mutex_) {
    line += '\n';
    if (context_.caller() != nullptr) context_.caller()->count_bytes(line.size());
    const base::MutexLock lock(mutex_);
    return stream_->write(gzip_ != nullptr ? gzip_->add(line) : std::move(line)).has_value();
  }

  void work() EXCLUDES(mutex_) {
    for (std::size_t i = next_++; i < batch_.queries.size() && !context_.cancelled(); i = next_++) {
      std::string line = result_line(batch_.queries[i]);
      if (context_.cancelled() || !send(std::move(line))) return;
    }
  }

  std::string result_line(const BatchRequest::Query& each) EXCLUDES(mutex_) {
    const std::string& text = each.request.text;
    auto parsed = query::parse_query(text, with_request(context_.parse_options(), batch_.shared));
    auto* const query = std::get_if<spl2::Query>(&parsed);
    if (query == nullptr)
      return batch_error_line(each.id,
                              parse_failure(text, std::get<std::vector<spl2::ParseError>>(parsed)));
    Result<std::string> line =
        run(each, std::make_shared<const spl2::Query>(dashboards::with_filters(
                      std::move(*query), each.filters ? *each.filters : batch_.filters)));
    if (line) return *std::move(line);
    if (!context_.cancelled()) service_.count_failure(line.error());
    ApiError error = query_error(line.error());
    if (line.error().code == ErrorCode::kTimeout)
      error.suggestion = "narrow the time range, or raise query.max_query_runtime";
    return batch_error_line(each.id, error);
  }

  Result<std::string> run(const BatchRequest::Query& each,
                          const std::shared_ptr<const spl2::Query>& query) EXCLUDES(mutex_) {
    if (const spl2::Command* write = spl2::first_write(*query))
      return Error{ErrorCode::kInvalidArgument,
                   "a batch cannot run '" + write->name + "', which writes data",
                   "use POST /api/v1/query", write->span};
    const std::int64_t began_ms = context_.took_ms();
    const queries::QueryLimits& limits = context_.limits();
    const std::uint64_t limit =
        std::min(each.request.limit.value_or(limits.rows_default), limits.rows_max);
    queries::TimeBounds bounds = bounds_;
    TRY(query::yield_to_own_range(*query, context_.now_ns(), bounds.from_ns, bounds.to_ns));
    const auto running = TRY(context_.start(queries::limited(context_, query, 0, limit), bounds));
    const queries::RowPage page = TRY(queries::read_page(
        *running, 0, limit, each.request.value_bytes_max, context_.answer_memory().get()));
    context_.count_returned(page.rows);
    {
      const base::MutexLock lock(mutex_);
      context_.finished(*running);
    }
    event::JsonObject out;
    out.member("id", each.id);
    TRY(write_panel_result(
        out, *query, running->result_type(), page,
        queries::timechart_interval(*query, *running, bounds, context_.now_ns())));
    out.name("meta").begin_object().member("took_ms", context_.took_ms() - began_ms);
    out.name("hints").strings(queries::all_hints(*query, *running, page.hints)).end_object();
    return out.finish();
  }

  HttpQueries& service_;
  queries::QueryContext& context_;
  const BatchRequest& batch_;
  const queries::TimeBounds bounds_;
  const std::shared_ptr<BodyStream> stream_ = std::make_shared<BodyStream>();
  std::atomic<std::size_t> next_{0};
  base::Mutex mutex_;
  std::unique_ptr<GzipStream> gzip_ GUARDED_BY(mutex_);
};

Result<> run_batch(HttpQueries& service, queries::QueryContext& context, const BatchRequest& batch,
                   Exchange& exchange) {
  const QueryRequest& shared = batch.shared;
  const queries::TimeBounds bounds = TRY(context.time_bounds(shared.from, shared.to, shared.zone));
  context.set_cache_use(query::CacheUse::kAtOnce);
  prepare_context(context, shared);
  TRY(context.view());
  BatchRun(service, context, batch, bounds).answer(exchange);
  Gate::audit_result(exchange.request(), context.id());
  return {};
}

void submit_batch(HttpQueries& service, const ExchangePtr& exchange) {
  Result<BatchRequest> batch = read_batch_request(exchange->request().body_view());
  if (!batch) return exchange->respond(request_failure(batch.error()));
  const std::string text =
      fmt::format("batch of {}: {}", batch->queries.size(), batch->queries.front().request.text);
  service.submit_streaming(
      exchange, std::chrono::nanoseconds(0),
      [&service, exchange, batch = std::make_shared<const BatchRequest>(*std::move(batch))](
          queries::QueryContext& context) {
        if (const Result<> done = run_batch(service, context, *batch, *exchange); !done)
          exchange->respond(service.failure(done.error()));
      },
      text);
}

}  // namespace

Result<> write_panel_result(event::JsonWriter& out, const spl2::Query& query,
                            query::ResultType type, const queries::RowPage& page,
                            std::string_view interval) {
  out.member("panel_type", dashboards::panel_type_of(query, type, page.columns, page.batches));
  out.name("data").raw(TRY(queries::page_json(page, type, interval)));
  const std::optional<dashboards::Drill> drill = dashboards::drill_of(query, page.columns);
  if (!drill) return {};
  out.name("drill").begin_object().member("query", drill->query).name("keys").strings(drill->keys);
  if (!drill->series.empty()) out.member("series", drill->series);
  if (drill->aggregates > 0) out.member("aggregates", drill->aggregates);
  out.end_object();
  return {};
}

void add_batch_route(Router& router, Api& api) {
  router.add({.method = Method::kPost,
              .pattern = "/api/v1/query/batch",
              .needs = auth::Permission::kQuery,
              .handler = [&api](const ExchangePtr& exchange) { submit_batch(api.query, exchange); },
              .body_bytes_max = kSmallBodyBytes,
              .cancellable = true,
              .parameters = std::vector<std::string_view>(),
              .is_harmless = true});
}

}  // namespace lynxdb::server
