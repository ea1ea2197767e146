#include "server/loki/tail_route.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "platform/base/json.h"
#include "query/engine/logql/arguments.h"
#include "query/engine/parse_query.h"
#include "query/logql/syntax/parser.h"
#include "server/auth/gate.h"
#include "server/http/websocket_messages.h"
#include "server/live/event_streams.h"
#include "server/loki/parameters.h"
#include "server/loki/streams_json.h"
#include "server/loki/tail_messages.h"
#include "services/tails/tail_session.h"

namespace lynxdb::server {
namespace {

constexpr std::int64_t kTailDelayMaxNs = 5'000'000'000;

class WebSocketTail final : public tails::TailOutput {
 public:
  WebSocketTail(EventStream& stream, const base::Clock& clock, std::int64_t delay_ns)
      : stream_(stream), clock_(clock), messages_(categorizes_labels(stream.request()), delay_ns) {}

  const query::Cancellation& cancellation() const override { return stream_.cancellation(); }
  void open() override { stream_.open(); }

  Result<std::size_t> send(std::span<const tails::TailEvent> events) override {
    const std::int64_t now_ns = clock_.wall_ns();
    std::size_t bytes = 0;
    for (const tails::TailEvent& event : events) {
      if (event.name == "result") messages_.add(event.data, now_ns);
      if (event.name == "dropped")
        messages_.add_dropped(base::Json(event.data)["count"].count().value_or(0));
      bytes += event.data.size();
    }
    TRY(send_due());
    return bytes;
  }

  // The connection sends pings. This is called on every tick, when held entries may be due.
  Result<> beat(std::string_view /*id*/, std::string_view /*waits_for*/) override {
    return send_due();
  }
  Result<> pause(std::chrono::milliseconds time) override { return stream_.pause(time); }

 private:
  Result<> send_due() {
    while (true) {
      const std::string message = messages_.take(clock_.wall_ns());
      if (message.empty()) return {};
      std::string record;
      append_text_message(message, record);
      TRY(stream_.write(std::move(record)));
    }
  }

  EventStream& stream_;
  const base::Clock& clock_;
  TailMessages messages_;
};

Result<spl2::Query> parse_tailed_entries(const Request& request, std::string_view text,
                                         const spl2::ParseOptions& options) {
  if (text.size() > options.query_bytes_max)
    return Error{ErrorCode::kInvalidArgument, "the query is longer than query.max_query_length"};
  const query::LogqlScope scope = TRY(loki_scope(request, options.logql));
  const logql::ExprPtr expr = TRY(logql::parse(text));
  const auto* logs = std::get_if<logql::LogQuery>(&expr->node);
  if (logs == nullptr)
    return Error{ErrorCode::kInvalidArgument, "a live tail cannot run a metric query",
                 "use a selector and its stages"};
  auto parsed = query::parse_query(TRY(query::logql_entries_text(*logs, scope)), options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return Error{ErrorCode::kInvalidArgument, errors->front().message, errors->front().suggestion};
  return std::get<spl2::Query>(std::move(parsed));
}

Result<tails::TailQuery> read_loki_tail(Api& api, const Request& request,
                                        const LokiParameters& parameters) {
  constexpr std::int64_t kHourNs = 3'600'000'000'000;
  const spl2::ParseOptions options = api.queries.parse_options("");
  tails::TailQuery tail;
  tail.text = parameters.get("query");
  const std::int64_t since_ns = TRY(parameters.duration_ns("since", kHourNs));
  const std::int64_t usual_ns = std::max<std::int64_t>(api.clock.wall_ns() - since_ns, 0);
  event::append_timestamp(TRY(parameters.time_ns("start", usual_ns)), tail.from);
  tail.write_rows = [categorizes = categorizes_labels(request)](const event::EventBatch& batch) {
    return loki_tail_rows(batch, categorizes);
  };
  const std::size_t lines = TRY(parameters.lines("limit", options.logql));
  const spl2::Query entries = TRY(parse_tailed_entries(request, tail.text, options));
  const std::vector<std::string> unsupported = tails::plan_tail(entries, lines, tail);
  if (unsupported.empty()) return tail;
  return Error{ErrorCode::kInvalidArgument, "a live tail cannot run " + unsupported.front()};
}

Result<> run_loki_tail(Api& api, const EventStreamPtr& stream, const LokiParameters& parameters) {
  const Request& request = stream->request();
  const std::int64_t delay_ns = TRY(parameters.duration_ns("delay_for", 0));
  if (delay_ns > kTailDelayMaxNs)
    return Error{ErrorCode::kInvalidArgument, "delay_for must be at most 5 seconds"};
  const tails::TailQuery query = TRY(read_loki_tail(api, request, parameters));
  const queries::ActivityPtr activity =
      api.activities.add({.kind = "tail", .text = query.text}, client_of(request));
  activity->begin();
  activity->on_cancel([stream] {
    stream->stop(ApiError{.status = 409, .code = "CANCELLED", .message = "the tail was cancelled"});
  });
  WebSocketTail output(*stream, api.clock, delay_ns);
  Result<> ended = tails::run_tail(
      {query, request.caller.get(), output, *activity, api.tail_views, api.queries, api.clock});
  if (ended || ended.error().code == ErrorCode::kCancelled) return {};
  api.query.count_failure(ended.error());
  ended.error().span.reset();  // It is a place in the translation.
  return ended;
}

// CORS does not cover WebSockets, and a page cannot put a key on one. So no other origin may
// connect, even where keys are off or only observed.
std::optional<ApiError> refusal_of_upgrade(Api& api, const Request& request) {
  if (api.gate.check_own_site(request)) return check_websocket_upgrade(request);
  return api_error({ErrorCode::kForbidden, "a page of another origin cannot open a WebSocket",
                    "use GET /api/v1/tail with dialect=logql"});
}

void start_loki_tail(Api& api, const ExchangePtr& exchange) {
  const Request& request = exchange->request();
  if (const std::optional<ApiError> refusal = refusal_of_upgrade(api, request))
    return exchange->respond(loki_refusal(request, *refusal));
  const auto follow = [&api](const EventStreamPtr& stream) {
    const LokiParameters parameters(stream->request());
    if (const Result<> ended = run_loki_tail(api, stream, parameters); !ended)
      stream->stop(loki_error(ended.error(), parameters.get("query")));
  };
  api.tails.start(exchange, api.gate.watch(request), follow,
                  {.is_websocket = true, .refusal = loki_refusal});
}

}  // namespace

void add_loki_tail_route(Router& router, Api& api) {
  router.add({.method = Method::kGet,
              .pattern = std::string(kLokiBase) + "tail",
              .needs = auth::Permission::kQuery,
              .handler = [&api](const ExchangePtr& exchange) { start_loki_tail(api, exchange); },
              .cancellable = true,
              .refusal = loki_refusal});
}

}  // namespace lynxdb::server
