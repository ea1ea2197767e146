// POST and GET /query, POST /query/stream.
#include <algorithm>
#include <utility>
#include <variant>

#include "data/event/attached_fields.h"
#include "data/event/json_writer.h"
#include "data/input/exact_format.h"
#include "query/engine/parse_query.h"
#include "query/output/formula_guard.h"
#include "query/output/local_times.h"
#include "query/output/output_buffer.h"
#include "query/output/writer.h"
#include "query/spl2/traits.h"
#include "server/auth/gate.h"
#include "server/http/body_stream.h"
#include "server/http/compression.h"
#include "server/lookups/query_writer.h"
#include "server/query/query_request.h"
#include "server/routes/routes.h"
#include "server/views/view_queries.h"
#include "services/auth/caller.h"
#include "services/queries/cut_values.h"
#include "services/queries/job.h"
#include "services/queries/materialized.h"
#include "services/queries/query_result.h"
#include "services/queries/query_service.h"
#include "services/queries/unsearched_indexes.h"

namespace lynxdb::server {
namespace {

using QueryPtr = std::shared_ptr<const spl2::Query>;
using RunningPtr = std::unique_ptr<query::RunningQuery>;

// The parsed query, or null and `failure` is set.
QueryPtr parse(const QueryRequest& request, const queries::QueryService& service,
               const auth::Caller* caller, Response& failure) {
  const std::string& text = request.text;
  const std::size_t bytes_max = service.limits().text_bytes_max;
  if (text.size() > bytes_max) {
    failure =
        error_response(ApiError{.status = 400,
                                .code = "QUERY_TOO_LARGE",
                                .message = "the query is longer than " + std::to_string(bytes_max) +
                                           " bytes (query.max_query_length)"});
    return nullptr;
  }
  auto parsed = query::parse_query(text, with_request(service.parse_options("", caller), request));
  if (auto* query = std::get_if<spl2::Query>(&parsed))
    return std::make_shared<const spl2::Query>(std::move(*query));
  failure = error_response(parse_failure(text, std::get<std::vector<spl2::ParseError>>(parsed)));
  return nullptr;
}

// Lets the query write if the request may, and carries out a command about views. Replaces `query`.
Result<> prepare_effects(Api& api, const Request& head, const QueryRequest& request,
                         queries::QueryContext& context, QueryPtr& query) {
  const auto writer = make_query_writer(api, head, request, query);
  TRY(run_view_command(api, head, request, context, writer.get(), query));
  context.allow_writes(*query, writer);
  return {};
}

std::string with_escaped_formulas(std::string_view rows, queries::ResultFormat format) {
  output::FormulaGuard guard(format == queries::ResultFormat::kTsv ? output::Delimited::kTsv
                                                                   : output::Delimited::kCsv);
  std::string escaped;
  guard.add(rows, escaped);
  guard.finish(escaped);
  return escaped;
}

// As many as fit into the headers that proxies accept. They may quote events, so any byte that is
// not printable ASCII becomes a question mark.
void add_hint_headers(std::vector<std::string> hints, Response& response) {
  constexpr std::size_t kBytesMax = 2048;
  std::size_t bytes = 0;
  for (std::string& hint : hints) {
    if ((bytes += hint.size()) > kBytesMax) return;
    std::ranges::replace_if(hint, [](char c) { return c < ' ' || c > '~'; }, '?');
    response.headers.add("X-Hint", hint);
  }
}

Result<Response> run_query(Api& api, queries::QueryContext& context, const QueryRequest& request,
                           const QueryPtr& query) {
  const queries::QueryLimits& limits = context.limits();
  const queries::TimeBounds bounds = TRY(bounds_of(context, request, *query));
  const std::uint64_t limit =
      std::min(request.limit.value_or(limits.rows_default), limits.rows_max);
  const RunningPtr running =
      TRY(context.start(queries::limited(context, query, request.offset, limit), bounds));
  const bool is_table = request.format == queries::ResultFormat::kCsv ||
                        request.format == queries::ResultFormat::kTsv;
  const queries::RowPage page =
      TRY(queries::read_page(*running, request.offset, limit, request.value_bytes_max,
                             context.answer_memory().get(), nullptr, is_table));
  context.finished(*running);
  context.count_returned(page.rows);
  std::vector<std::string> hints = queries::all_hints(*query, *running, page.hints);
  if (request.format == queries::ResultFormat::kJson) {
    std::string data = TRY(queries::page_json(
        page, running->result_type(),
        queries::timechart_interval(*query, *running, bounds, context.now_ns())));
    set_view_result_type(*query, data);
    hints.append_range(queries::unsearched_index_hints(api.queries, context, *query, bounds));
    return data_response(data, context.meta_json(hints));
  }
  Response response;
  response.content_type = content_type_of(request.format);
  response.body = TRY(queries::page_text(page, *running, request.format, limits));
  if (request.escapes_formulas)
    response.body = with_escaped_formulas(response.body, request.format);
  if (page.has_more) response.headers.add("X-Has-More", "true");
  if (context.lacks_events()) response.headers.add("X-Partial-Results", "true");
  add_hint_headers(std::move(hints), response);
  return response;
}

Result<> run_query_job(Api& api, queries::QueryContext& context, const QueryRequest& request,
                       const QueryPtr& query) {
  const queries::QueryLimits& limits = context.limits();
  prepare_context(context, request);
  const queries::TimeBounds bounds = TRY(bounds_of(context, request, *query));
  const std::uint64_t limit = std::min(request.limit.value_or(limits.rows_max), limits.rows_max);
  std::uint64_t rows_shown = 0;
  const auto read = [&](query::RunningQuery& running,
                        bool is_partial) -> Result<queries::KeptResult> {
    const query::ResultType type = running.result_type();
    const auto grew = [&](queries::RowPage& page) {
      // Else it would keep all the row groups alive that its texts are of.
      page.batches.back() = event::compact(page.batches.back());
      if (type != query::ResultType::kEvents || page.rows <= rows_shown + rows_shown / 10) return;
      rows_shown = page.rows;
      queries::RowPage so_far = page;
      so_far.has_more = true;
      context.activity().show(queries::keep_page(std::move(so_far), type, ""));
    };
    TRY(context.answer_memory()->resize(0));  // This page replaces the preview.
    queries::RowPage page =
        TRY(queries::read_page(running, request.offset, limit, request.value_bytes_max,
                               context.answer_memory().get(), grew));
    const bool is_full = type == query::ResultType::kEvents && page.has_more && page.rows == limit;
    rows_shown = page.rows;
    if (!is_partial) context.count_returned(page.rows);
    if (is_partial && type == query::ResultType::kEvents) {
      page.total.reset();
      page.has_more = true;
    }
    queries::KeptResult kept =
        queries::keep_page(std::move(page), type,
                           queries::timechart_interval(*query, running, bounds, context.now_ns()));
    kept.is_full = is_full;
    return kept;
  };
  return queries::run_job(
      context,
      {.query = queries::limited(context, query, request.offset, limit),
       .bounds = bounds,
       .read = read,
       .first_hints = queries::unsearched_index_hints(api.queries, context, *query, bounds)});
}

void start_job(Api& api, const ExchangePtr& exchange, const QueryRequest& request) {
  if (request.has_format && request.format != queries::ResultFormat::kJson)
    return exchange->respond(
        validation_error("the result of a job is always JSON", "leave format out"));
  Response failure;
  QueryPtr query = parse(request, api.queries, exchange->request().caller.get(), failure);
  if (query == nullptr) return exchange->respond(std::move(failure));
  api.query.submit_job(exchange, {"job", request.text, request.from, request.to},
                       [&api, head = exchange->request(), request,
                        query](queries::QueryContext& context) -> Result<> {
                         QueryPtr vetted = query;
                         TRY(prepare_effects(api, head, request, context, vetted));
                         return run_query_job(api, context, request, vetted);
                       });
}

void query(Api& api, const ExchangePtr& exchange) {
  auto request = read_query_request(exchange->request(), QueryRoute::kQuery);
  if (!request.has_value()) return exchange->respond(request_failure(request.error()));
  answer_query(api, exchange, *request);
}

// --- Streams
// ---------------------------------------------------------------------------------------

// Hands rows to a client, packed when it asked for that.
class StreamSink final : public output::ByteSink {
 public:
  StreamSink(BodyStream& stream, bool packs, const auth::Caller* caller)
      : stream_(stream), caller_(caller) {
    if (packs) gzip_ = std::make_unique<GzipStream>();
  }
  Result<> write(std::string_view bytes) override {
    if (caller_ != nullptr) caller_->count_bytes(bytes.size());
    return stream_.write(gzip_ == nullptr ? std::string(bytes) : gzip_->add(bytes));
  }
  Result<> commit() override {
    if (gzip_ != nullptr) TRY(stream_.write(gzip_->finish()));
    stream_.finish();
    return {};
  }

 private:
  BodyStream& stream_;
  const auth::Caller* const caller_;
  std::unique_ptr<GzipStream> gzip_;
};

Result<std::uint64_t> write_rows(const queries::QueryContext& context, query::RunningQuery& running,
                                 const QueryRequest& request, output::OutputBuffer& out) {
  std::optional<event::TimeZone> zone;
  if (request.has_local_times && !request.exact) zone = TRY(event::TimeZone::named(request.zone));
  const std::unique_ptr<output::Writer> writer = output::make_ndjson_writer(out);
  std::uint64_t rows = 0;
  while (const std::optional<event::EventBatch> batch = TRY(running.next())) {
    rows += batch->rows();
    context.count_returned(batch->rows());
    if (std::string lines; request.exact) {
      TRY(input::write_exact_lines(*batch, lines));
      out.append(lines);
    } else {
      const event::EventBatch cut = queries::cut_values(*batch, request.value_bytes_max);
      TRY(writer->write(zone ? output::with_local_times(cut, *zone) : cut));
    }
    TRY(out.flush());  // The next batch may be long in coming.
  }
  return rows;
}

std::string last_line(queries::QueryContext& context, const Result<std::uint64_t>& rows,
                      const std::vector<std::string>& hints, const auth::Caller* caller) {
  event::JsonObject out;
  if (rows.has_value()) {
    out.name("__meta").begin_object().member("total", *rows);
    out.member("scanned", context.scanned()).member("took_ms", context.took_ms());
    // The store's count is hidden from a restricted caller, so its zero does not mean none.
    if (caller != nullptr && caller->is_bound() && context.scanned() == 0)
      out.member("scanned_withheld", true);
    if (!hints.empty()) out.name("hints").strings(hints);
    if (!context.estimates().empty()) out.name("estimates").strings(context.estimates());
    context.write_missing(out);
  } else {
    const ApiError error = query_error(rows.error());
    out.name("__error").begin_object().member("code", error.code).member("message", error.message);
    if (!error.suggestion.empty()) out.member("suggestion", error.suggestion);
    if (const auto& span = rows.error().span)
      out.member("position", span->offset).member("length", span->length);
  }
  out.end_object();
  return out.finish() + "\n";
}

// Answers with the head of the stream, then feeds it to the end.
void feed(Api& api, queries::QueryContext& context, const ExchangePtr& exchange,
          const QueryPtr& query, query::RunningQuery& running, const QueryRequest& request) {
  const bool packs = accepts_gzip(exchange->request().headers.get("Accept-Encoding"));
  const auto stream = std::make_shared<BodyStream>();
  Response response;
  response.content_type = kNdjson;
  response.headers.add("X-Query-ID", context.id());
  if (packs) response.headers.add("Content-Encoding", "gzip");
  response.stream = stream;
  exchange->respond(std::move(response));
  context.activity().on_cancel([stream] { stream->close(); });  // Its client may not be reading.
  StreamSink sink(*stream, packs, context.caller());
  context.count_returned(0);
  output::OutputBuffer out(sink);
  const Result<std::uint64_t> rows = write_rows(context, running, request, out);
  context.finished(running);
  if (context.cancelled()) {
    api.query.count_failure(Error{ErrorCode::kCancelled, "the client disconnected"});
    return stream->abort();
  }
  if (!rows.has_value()) api.query.count_failure(rows.error());
  std::vector<std::string> hints;
  if (const auto bounds = bounds_of(context, request, *query); bounds && rows && !request.exact)
    hints = queries::unsearched_index_hints(api.queries, context, *query, *bounds);
  out.append(last_line(context, rows, queries::all_hints(*query, running, std::move(hints)),
                       exchange->request().caller.get()));
  if (!out.flush().has_value() || !sink.commit().has_value()) stream->abort();
}

// `query` followed by `fields _raw`, if its rows are stored events with their lines.
Result<QueryPtr> with_only_lines(const QueryPtr& query, queries::QueryContext& context) {
  const auto keeps_lines = [](const spl2::Command& command) {
    return spl2::traits_of(command).filters() ||
           spl2::is_any_of<spl2::HeadCommand, spl2::TailCommand, spl2::SortCommand,
                           spl2::DedupCommand, spl2::ReverseCommand>(command);
  };
  if (!query->ctes.empty() || !std::ranges::all_of(query->main->commands, keeps_lines) ||
      TRY(queries::find_materialized(*TRY(context.view()), query->main->sources)))
    return query;
  auto pipeline = std::make_shared<spl2::Pipeline>(*query->main);
  pipeline->commands.push_back(
      {.node = spl2::FieldsCommand{.fields = {{.name = std::string(event::kRaw), .span = {}}}},
       .name = "fields"});
  auto copy = std::make_shared<spl2::Query>(*query);
  copy->main = std::move(pipeline);
  return QueryPtr(std::move(copy));
}

// Opens the context's view so that whole events also carry the names of their attached fields.
query::OpenSource with_attached_names(queries::QueryContext& context) {
  return [&context](const std::vector<spl2::SourceName>& names, query::ScanRequest request,
                    query::Execution& execution) -> Result<query::SourcePtr> {
    if (request.all_fields) request.fields.emplace_back(event::kAttachedNames);
    return TRY(context.view())->open(names, request, execution);
  };
}

void stream(Api& api, const ExchangePtr& exchange) {
  auto request = read_query_request(exchange->request(), QueryRoute::kStream);
  if (!request.has_value()) return exchange->respond(request_failure(request.error()));
  if (request->format != queries::ResultFormat::kJson &&
      request->format != queries::ResultFormat::kNdjson)
    return exchange->respond(validation_error("a stream is always NDJSON", "leave format out"));
  if (request->exact && request->value_bytes_max > 0)
    return exchange->respond(validation_error("exact cannot be combined with max_value_bytes"));
  api.query.submit_streaming(
      exchange, std::chrono::nanoseconds(0),
      [&api, exchange, request = *request](queries::QueryContext& context) {
        Response failure;
        QueryPtr query = parse(request, api.queries, exchange->request().caller.get(), failure);
        if (query == nullptr) return exchange->respond(std::move(failure));
        const auto bounds = bounds_of(context, request, *query);
        if (!bounds.has_value()) return exchange->respond(api.query.failure(bounds.error()));
        prepare_context(context, request);
        const Result<> prepared =
            prepare_effects(api, exchange->request(), request, context, query);
        if (!prepared) return exchange->respond(api.query.failure(prepared.error()));
        const auto shown = request.wants_only_lines ? with_only_lines(query, context) : query;
        if (!shown) return exchange->respond(api.query.failure(shown.error()));
        const auto running =
            context.start(*shown, *bounds, request.exact ? with_attached_names(context) : nullptr);
        if (!running.has_value()) return exchange->respond(api.query.failure(running.error()));
        feed(api, context, exchange, query, **running, request);
        Gate::audit_result(exchange->request(), context.id());
      },
      request->text);
}

}  // namespace

void answer_query(Api& api, const ExchangePtr& exchange, const QueryRequest& request) {
  if (request.wait && request.wait->count() == 0) return start_job(api, exchange, request);
  const auto timeout = request.wait.value_or(api.query.limits().sync_timeout);
  api.query.submit(
      exchange, timeout,
      [&api, request, exchange](queries::QueryContext& context) -> Result<Response> {
        Response failure;
        QueryPtr query = parse(request, api.queries, exchange->request().caller.get(), failure);
        if (query == nullptr) return failure;
        prepare_context(context, request);
        TRY(prepare_effects(api, exchange->request(), request, context, query));
        return run_query(api, context, request, query);
      },
      request.text);
}

Response request_failure(const Error& error) {
  ApiError api = api_error(error);
  if (error.code == ErrorCode::kParse) api.code = "INVALID_JSON";
  return error_response(api);
}

Response data_response(std::string_view data, std::string_view meta) {
  Response response;
  response.body.reserve(data.size() + meta.size() + 32);
  response.body.append("{\"data\":").append(data);
  if (!meta.empty()) response.body.append(",\"meta\":").append(meta);
  response.body += "}\n";
  return response;
}

void add_query_routes(Router& router, Api& api) {
  const auto add = [&](Method method, std::string pattern,
                       void (*handle)(Api&, const ExchangePtr&)) {
    const bool has_body = method == Method::kPost;
    router.add({.method = method,
                .pattern = std::move(pattern),
                .needs = auth::Permission::kQuery,
                .handler = [&api, handle](const ExchangePtr& exchange) { handle(api, exchange); },
                .body_bytes_max = has_body ? kSmallBodyBytes : 0,
                .cancellable = true,
                .parameters = has_body ? std::vector<std::string_view>() : query_parameters(),
                .is_harmless = true});
  };
  add(Method::kPost, "/api/v1/query", query);
  add(Method::kGet, "/api/v1/query", query);
  add(Method::kPost, "/api/v1/query/stream", stream);
}

}  // namespace lynxdb::server
