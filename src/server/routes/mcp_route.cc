// POST /mcp: the Model Context Protocol over streamable HTTP.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "platform/base/text.h"
#include "query/engine/field_summary.h"
#include "query/engine/parse_query.h"
#include "server/es/es_response.h"
#include "server/query/query_request.h"
#include "server/routes/routes.h"
#include "services/auth/token.h"
#include "services/mcp/protocol.h"
#include "services/mcp/tools.h"
#include "services/queries/cut_values.h"
#include "services/queries/query_result.h"

namespace lynxdb::server {
namespace {

class McpBackend final : public mcp::Backend {
 public:
  explicit McpBackend(queries::QueryContext& context) : context_(context) {}

  std::int64_t now_ns() const override { return context_.now_ns(); }

  Result<std::vector<std::string>> indexes() override { return TRY(context_.view())->indexes(); }

  Result<mcp::Rows> query(const mcp::Search& search) override {
    const auto parsed = TRY(parse_search(search));
    const std::uint64_t limit =
        std::min<std::uint64_t>(search.rows_max, context_.limits().rows_max);
    queries::TimeBounds bounds{search.from_ns, search.to_ns};
    TRY(query::yield_to_own_range(*parsed, now_ns(), bounds.from_ns, bounds.to_ns));
    const auto running = TRY(context_.start(queries::limited(context_, parsed, 0, limit), bounds));
    const queries::RowPage page = TRY(queries::read_page(*running, 0, limit, search.value_bytes_max,
                                                         context_.answer_memory().get()));
    context_.finished(*running);
    context_.count_returned(page.rows);
    mcp::Rows rows{{}, page.has_more, page.total, queries::all_hints(*parsed, *running)};
    TRY(queries::for_each_unpacked(page.batches, [&](const event::EventBatch& batch) {
      rows.batches.push_back(batch);
      return Result<>();
    }));
    return rows;
  }

  Result<mcp::Rows> fields(const mcp::Search& search, const std::string& prefix) override {
    constexpr std::size_t kSampleRows = 10'000;
    const auto parsed = TRY(parse_search(search));
    const auto running = TRY(context_.start(queries::limited(context_, parsed, 0, kSampleRows),
                                            {search.from_ns, search.to_ns}));
    query::FieldSummary summary;
    std::size_t seen = 0;
    while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
      summary.add(batch->slice(0, std::min(batch->rows(), kSampleRows - seen)));
      seen += batch->rows();
      if (seen > kSampleRows) break;
    }
    context_.finished(*running);
    mcp::Rows rows = describe_fields(summary, prefix, search);
    if (seen > kSampleRows)
      rows.hints.push_back(
          fmt::format("TRUNCATED sample: only the newest {} events were examined", kSampleRows));
    rows.hints = queries::all_hints(*parsed, *running, std::move(rows.hints));
    return rows;
  }

 private:
  Result<std::shared_ptr<const spl2::Query>> parse_search(const mcp::Search& search) const {
    if (search.text.size() > context_.limits().text_bytes_max)
      return Error{ErrorCode::kInvalidArgument, "the query is longer than query.max_query_length"};
    spl2::ParseOptions options = context_.parse_options(search.zone);
    options.dialect = TRY(read_dialect(search.dialect));
    auto parsed = query::parse_query(search.text, options);
    if (auto* valid = std::get_if<spl2::Query>(&parsed))
      return std::make_shared<const spl2::Query>(std::move(*valid));
    const auto& errors = std::get<std::vector<spl2::ParseError>>(parsed);
    const ApiError error = parse_failure(search.text, errors);
    return Error{ErrorCode::kParse,
                 fmt::format("{} (at byte {} of the query)", error.message, errors[0].span.offset),
                 error.suggestion};
  }

  static mcp::Rows describe_fields(const query::FieldSummary& summary, const std::string& prefix,
                                   const mcp::Search& search) {
    constexpr std::size_t kExamples = 5;
    const event::EventBatch all = summary.rows([&](const std::string& name) {
      return name.starts_with(prefix) && name != event::kRaw && name != event::kId;
    });
    event::EventBatch shown = all.slice(0, std::min(all.rows(), search.rows_max));
    event::ColumnBuilder examples;
    for (std::size_t row = 0; row < shown.rows(); ++row) {
      const std::string name = event::text((*shown.find("name"))->view(row));
      std::vector<event::Value> values;
      for (const auto& [value, count] : summary.frequent_values(name, kExamples))
        if (count > 1 || values.empty()) values.push_back(event::Value::string(value));
      examples.append(event::Value::list(std::move(values)));
    }
    for (const std::string_view name : {"avg", "p50", "p99", "top_values"}) shown.remove(name);
    shown.set("examples", examples.finish());
    return {{queries::cut_values(shown, search.value_bytes_max)},
            shown.rows() < all.rows(),
            all.rows(),
            {}};
  }

  queries::QueryContext& context_;
};

std::string mcp_tool_failure(const mcp::ToolCall& call, const ApiError& error) {
  return call.failure(auth::redacted(error.message), auth::redacted(error.suggestion));
}

// `message` is a tool call or a batch.
Response answer_mcp_calls(const mcp::Message& message,
                          const std::function<std::string(const mcp::ToolCall&)>& run) {
  if (const auto* call = std::get_if<mcp::ToolCall>(&message)) return {.body = run(*call)};
  std::string json = std::get<mcp::Batch>(message).answer(
      [&](const mcp::Batch::Call& one) { return run(one.call); });
  return {.status = json.empty() ? 202 : 200, .body = std::move(json)};
}

// For calls that the query pool did not run.
Response mcp_call_refused(const Request& request, const ApiError& error) {
  return answer_mcp_calls(mcp::read_message(request.body_view(), ""),
                          [&](const mcp::ToolCall& call) { return mcp_tool_failure(call, error); });
}

// For the audit log and the list of running queries. Empty if the message calls no tool.
std::string describe_mcp_calls(const mcp::Message& message) {
  std::string text;
  const auto add = [&](const mcp::ToolCall& call) {
    text += (text.empty() ? "mcp " : "; ") + call.name + " " + call.arguments;
  };
  if (const auto* call = std::get_if<mcp::ToolCall>(&message)) add(*call);
  if (const auto* batch = std::get_if<mcp::Batch>(&message))
    for (const mcp::Batch::Call& one : batch->calls) add(one.call);
  return text;
}

void answer_mcp(Api& api, const ExchangePtr& exchange) {
  const Request& request = exchange->request();
  const mcp::HttpHeaders headers{request.headers.get("MCP-Protocol-Version"),
                                 request.headers.get("Mcp-Method"),
                                 request.headers.get("Mcp-Name")};
  const mcp::Message message = mcp::read_message(request.body_view(), api.version, &headers);
  if (const auto* reply = std::get_if<mcp::Reply>(&message))
    return exchange->respond(Response{.status = reply->http_status, .body = reply->json});
  if (std::holds_alternative<mcp::Notification>(message))
    return exchange->respond(Response{.status = 202});
  const std::string calls = describe_mcp_calls(message);
  if (calls.empty()) return exchange->respond(answer_mcp_calls(message, nullptr));
  const auto work = [&api, message](queries::QueryContext& context) {
    McpBackend backend(context);
    context.set_partial_results(false);
    return answer_mcp_calls(message, [&](const mcp::ToolCall& call) {
      const Result<std::string> text = mcp::run_tool(call.name, call.arguments, backend);
      if (text) return call.success(*text);
      api.query.count_failure(text.error());
      return mcp_tool_failure(call, query_error(text.error()));
    });
  };
  api.query.submit(exchange, api.query.limits().sync_timeout, work, calls, mcp_call_refused);
}

// Unlike other routes, this does not trust an origin that equals Host: with DNS rebinding, any page
// can arrange that.
bool is_allowed_mcp_origin(const Request& request, const std::vector<std::string>& allowed) {
  const std::optional<std::string_view> origin = request.headers.find("Origin");
  return !origin || std::ranges::any_of(allowed, [&](const std::string& name) {
    return base::equal_ignoring_case(name, *origin);
  });
}

void refuse_mcp_stream(const ExchangePtr& exchange) {
  // An Elasticsearch client asks whether the index "mcp" exists.
  if (exchange->request().method == Method::kHead)
    return exchange->respond(es_response(exchange->request(), 200, ""));
  Response response = error_response(ApiError{.status = 405,
                                              .code = "METHOD_NOT_ALLOWED",
                                              .message = "this MCP server has no event stream",
                                              .suggestion = "send each message with POST"});
  response.headers.add("Allow", "POST");
  exchange->respond(std::move(response));
}

}  // namespace

void add_mcp_route(Router& router, Api& api, const std::vector<std::string>& cors_origins) {
  const auto handle = [&api, cors_origins](const ExchangePtr& exchange) {
    if (is_allowed_mcp_origin(exchange->request(), cors_origins)) return answer_mcp(api, exchange);
    exchange->respond(error_response(Error{ErrorCode::kForbidden, "this origin may not call /mcp",
                                           "add it to http.cors_origins"}));
  };
  // Vague, so that Elasticsearch clients can still PUT an index named "mcp".
  router.add({.method = Method::kPost,
              .pattern = "/mcp",
              .needs = auth::Permission::kQuery,
              .handler = handle,
              .body_bytes_max = mcp::kMessageBytesMax,
              .cancellable = true,
              .vague = true,
              .is_harmless = true});
  router.add({.method = Method::kGet,
              .pattern = "/mcp",
              .needs = auth::Permission::kAnyKey,
              .handler = refuse_mcp_stream,
              .vague = true});
  // A vague route gets no answer to a CORS preflight by itself.
  router.add(
      {.method = Method::kOptions,
       .pattern = "/mcp",
       .needs = auth::Permission::kNone,
       .handler = [](const ExchangePtr& exchange) { exchange->respond(Response{.status = 204}); },
       .vague = true});
}

}  // namespace lynxdb::server
