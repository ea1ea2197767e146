// GET /tail.
#include <variant>

#include "server/auth/gate.h"
#include "server/live/event_streams.h"
#include "server/live/tail_request.h"
#include "server/routes/routes.h"
#include "services/tails/tail_session.h"

namespace lynxdb::server {
namespace {

class StreamedTail final : public tails::TailOutput {
 public:
  explicit StreamedTail(EventStream& stream) : stream_(stream) {}

  const query::Cancellation& cancellation() const override { return stream_.cancellation(); }
  void open() override { stream_.open(); }
  Result<std::size_t> send(std::span<const tails::TailEvent> events) override {
    std::string text;
    for (const tails::TailEvent& event : events)
      append_event(event.name, event.data, event.id, text);
    const std::size_t bytes = text.size();
    TRY(stream_.write(std::move(text)));
    return bytes;
  }
  Result<> beat(std::string_view id, std::string_view waits_for) override {
    return stream_.beat(id, waits_for);
  }
  Result<> pause(std::chrono::milliseconds time) override { return stream_.pause(time); }

 private:
  EventStream& stream_;
};

void follow(Api& api, const EventStreamPtr& stream) {
  const auto asked = read_tail_query(stream->request(), api.queries);
  const auto* query = std::get_if<tails::TailQuery>(&asked);
  if (query == nullptr) return stream->stop(std::get<ApiError>(asked));
  const queries::ActivityPtr activity =
      api.activities.add({.kind = "tail", .text = query->text}, client_of(stream->request()));
  activity->begin();
  activity->on_cancel([stream] {
    stream->stop(ApiError{.status = 409, .code = "CANCELLED", .message = "the tail was cancelled"});
  });
  StreamedTail output(*stream);
  const Result<> ended = tails::run_tail({*query, stream->request().caller.get(), output, *activity,
                                          api.tail_views, api.queries, api.clock});
  if (ended || ended.error().code == ErrorCode::kCancelled) return;
  api.query.count_failure(ended.error());
  stream->stop(query_error(ended.error()));
}

}  // namespace

void add_tail_route(Router& router, Api& api) {
  const auto handle = [&api](const ExchangePtr& exchange) {
    api.tails.start(exchange, api.gate.watch(exchange->request()),
                    [&api](const EventStreamPtr& stream) { follow(api, stream); });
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
