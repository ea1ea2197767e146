#include "server/query/http_queries.h"

#include <memory>
#include <utility>

#include "data/event/json_writer.h"
#include "server/auth/gate.h"
#include "server/lookups/query_writer.h"

namespace lynxdb::server {
namespace {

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

ApiError refusal_error(const queries::Refusal& refusal) {
  ApiError error = api_error({refusal.kind, refusal.failure.message, refusal.failure.suggestion});
  error.code = refusal.failure.code;
  return error;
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

ApiError query_error(const Error& error) {
  ApiError api = api_error(error);
  if (error.code == ErrorCode::kTimeout && error.suggestion.empty()) {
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

void HttpQueries::submit(const ExchangePtr& exchange, std::chrono::nanoseconds timeout, Work work,
                         const std::string& text, RefusalWords words) {
  const auto respond = [this, exchange, words,
                        work = std::move(work)](queries::QueryContext& context) {
    constexpr std::size_t kUnchargedBytes = 64U << 10U;
    Result<Response> made = work(context);
    Response response = made ? *std::move(made) : failure(made.error());
    const std::size_t bytes = response.body.size();
    if (const Result<> held =
            context.answer_memory()->resize(bytes > kUnchargedBytes ? bytes : 0)) {
      response.memory = context.answer_memory();
    } else {
      count_failure(held.error());
      response = refusal_response(words, exchange->request(), query_error(held.error()));
    }
    if (response.status >= 400)
      context.note_failure({response.status == 408 ? "QUERY_TIMEOUT" : "QUERY_FAILED",
                            "it was answered with status " + std::to_string(response.status)});
    response.headers.add("X-Query-ID", context.id());
    exchange->respond(std::move(response));
  };
  submit_streaming(exchange, timeout, respond, text, words);
}

void HttpQueries::submit_streaming(const ExchangePtr& exchange, std::chrono::nanoseconds timeout,
                                   std::function<void(queries::QueryContext&)> work,
                                   const std::string& text, RefusalWords words) {
  const Request& request = exchange->request();
  const auto refuse = [exchange, words](const queries::Refusal& refusal) {
    exchange->respond(refusal_response(words, exchange->request(), refusal_error(refusal)));
  };
  const queries::QueryJobPtr job =
      service_.admit({activities_.add({.kind = "query", .text = text.empty() ? request.path : text},
                                      client_of(request)),
                      request.caller, timeout, refuse, std::move(work)});
  if (job == nullptr) return;
  // The job is dropped with its last run; the exchange must not keep it.
  exchange->set_on_cancel([weak = std::weak_ptr(job)] {
    if (const auto running = weak.lock()) running->cancellation.cancel();
  });
  service_.enqueue(job);
}

void HttpQueries::submit_job(const ExchangePtr& exchange, queries::Activity::About about,
                             std::function<Result<>(queries::QueryContext&)> work) {
  const queries::ActivityPtr activity =
      activities_.add(std::move(about), client_of(exchange->request()));
  Response accepted;
  accepted.status = 202;
  accepted.headers.add("X-Query-ID", activity->id());
  accepted.body = "{\"data\":" + *activity->json(0) + "}\n";
  const auto refuse = [job = activity.get(),
                       weak = std::weak_ptr(exchange)](const queries::Refusal& refusal) {
    job->fail(refusal.failure);
    if (const ExchangePtr waiting = weak.lock())
      waiting->respond(error_response(refusal_error(refusal)));
  };
  const auto run = [this, request = exchange->request(),
                    work = std::move(work)](queries::QueryContext& context) {
    context.set_cache_use(query::CacheUse::kAtOnce);  // It is slow, so a second run gains most.
    if (const Result<> done = work(context); !done) {
      count_failure(done.error());
      ApiError error = query_error(done.error());
      if (error.status == 408)
        error.suggestion = "narrow the time range, or raise query.max_query_runtime";
      context.activity().fail({error.code, error.message, error.suggestion});
    }
    Gate::audit_result(request, context.id());
    activities_.drop_expired();
  };
  if (const auto job = service_.admit({activity, exchange->request().caller, {}, refuse, run}))
    service_.enqueue(job);
  exchange->respond(std::move(accepted));
}

Response HttpQueries::failure(const Error& error) {
  count_failure(error);
  return error_response(query_error(error));
}

}  // namespace lynxdb::server
