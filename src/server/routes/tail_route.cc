// GET /tail.
#include <variant>

#include "server/auth/gate.h"
#include "server/live/tail_session.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

void follow(Api& api, SharedViews& views, const EventStreamPtr& stream) {
  const auto asked = read_tail_query(stream->request(), api.query);
  const auto* query = std::get_if<TailQuery>(&asked);
  if (query == nullptr) return stream->stop(std::get<ApiError>(asked));
  const ActivityPtr activity =
      api.activities.add({.kind = "tail", .text = query->text}, stream->request());
  activity->begin();
  activity->on_cancel([stream] {
    stream->stop(ApiError{.status = 409, .code = "CANCELLED", .message = "the tail was cancelled"});
  });
  const Result<> ended = run_tail({*query, *stream, *activity, views, api.query, api.clock});
  if (ended || ended.error().code == ErrorCode::kCancelled) return;
  api.query.count_failure(ended.error());
  stream->stop(query_error(ended.error()));
}

}  // namespace

void add_tail_route(Router& router, Api& api) {
  const auto handle = [&api, views = std::make_shared<SharedViews>(api.query.reader())](
                          const ExchangePtr& exchange) {
    api.tails.start(exchange, api.gate.watch(exchange->request()),
                    [&api, views](const EventStreamPtr& stream) { follow(api, *views, stream); });
  };
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/tail",
              .needs = auth::Permission::kQuery,
              .handler = handle,
              .cancellable = true,
              .parameters = {{"q", "count", "from", "tz", "dialect", "max_value_bytes", "batch",
                              "last_event_id"}}});
}

}  // namespace lynxdb::server
