#include "server/live/event_streams.h"

#include <algorithm>
#include <utility>

#include "data/event/json_writer.h"
#include "server/auth/gate.h"
#include "server/http/websocket_messages.h"
#include "services/auth/caller.h"
#include "services/auth/tenant.h"
#include "services/auth/token.h"

namespace lynxdb::server {
namespace {

ApiError come_back() {
  return {.status = 503, .code = "SHUTTING_DOWN", .message = "the server is shutting down"};
}

std::string close_message(const ApiError& failure) {
  std::string record;
  append_close_message(
      failure.status >= 500 ? CloseCode::kInternalError : CloseCode::kPolicyViolation,
      auth::redacted(failure.message), record);
  return record;
}

}  // namespace

void append_event(std::string_view name, std::string_view data, std::string_view id,
                  std::string& out) {
  if (!id.empty()) out.append("id: ").append(id).append("\n");
  out.append("event: ").append(name).append("\n");
  for (std::size_t begin = 0; begin <= data.size();) {
    const std::size_t end = std::min(data.find('\n', begin), data.size());
    out.append("data: ").append(data.substr(begin, end - begin)).append("\n");
    begin = end + 1;
  }
  out += '\n';
}

void EventStream::open() {
  if (is_open_.exchange(true)) return;
  Response response;
  if (protocol_.is_websocket) response.status = kSwitchingProtocols;
  response.content_type = "text/event-stream; charset=utf-8";
  response.headers.add("Cache-Control", "no-cache");
  response.headers.add("X-Accel-Buffering", "no");
  response.stream = body_;
  exchange_->respond(std::move(response));
  if (request().method == Method::kHead) stop();
}

Result<> EventStream::write(std::string events) {
  while (authority_.is_catching_up()) TRY(pause(std::chrono::milliseconds(20)));
  if (!is_allowed_()) stop();
  TRY(cancellation_.check());
  open();
  if (request().caller != nullptr) request().caller->count_bytes(events.size());
  return body_->write(std::move(events));
}

Result<> EventStream::send(std::string_view name, std::string_view data, std::string_view id) {
  std::string event;
  append_event(name, data, id, event);
  return write(std::move(event));
}

std::string EventStream::heartbeat(std::string_view id, std::string_view waits_for) {
  last_beat_ = clock_.monotonic();
  event::JsonObject out;
  out.member("ts", event::ValueView::timestamp(clock_.wall_ns()));
  if (!waits_for.empty()) out.member("waits_for", waits_for);
  std::string event;
  append_event("heartbeat", out.finish(), id, event);
  return event;
}

Result<> EventStream::beat(std::string_view id, std::string_view waits_for) {
  if (clock_.monotonic() - last_beat_.load() < kHeartbeat) return {};
  return write(heartbeat(id, waits_for));
}

Result<> EventStream::pause(std::chrono::milliseconds time) {
  const auto until = std::chrono::steady_clock::now() + time;
  const base::MutexLock lock(mutex_);
  while (!cancellation_.cancelled() && stopped_.wait_until(mutex_, until)) {
  }
  return cancellation_.check();
}

void EventStream::stop(std::optional<ApiError> why) {
  const base::MutexLock lock(mutex_);
  if (cancellation_.cancelled()) return;
  failure_ = std::move(why);
  cancellation_.cancel();
  stopped_.notify_all();
}

void EventStream::look_after() {
  if (!is_allowed_()) stop();
  // Its thread is in a long query: proxies must not take the silence for the end.
  constexpr std::chrono::seconds kOverdue = kHeartbeat + std::chrono::seconds(4);
  if (is_open_ && !protocol_.is_websocket && clock_.monotonic() - last_beat_.load() >= kOverdue)
    body_->offer(heartbeat("", ""));
  // Or it waits for a client that does not read.
  if (cancellation_.cancelled() && std::exchange(was_seen_stopped_, true)) body_->close();
}

void EventStream::finish() {
  stop();
  const std::optional<ApiError> failure = [this] {
    const base::MutexLock lock(mutex_);
    return failure_;
  }();
  if (!is_open_) {
    exchange_->respond(
        refusal_response(protocol_.refusal, request(), failure.value_or(come_back())));
  } else if (protocol_.is_websocket) {
    // Grafana and logcli reconnect only if there is no close frame.
    if (failure) (void)body_->write(close_message(*failure));  // Else there is nobody to tell.
  } else if (failure) {
    event::JsonObject out;
    out.member("code", failure->code).member("message", failure->message);
    if (!failure->suggestion.empty()) out.member("suggestion", failure->suggestion);
    std::string event;
    append_event("error", auth::redacted(out.finish()), "", event);
    (void)body_->write(std::move(event));  // Else there is nobody to tell.
  }
  if (is_open_) Gate::audit_result(request());
  is_finished_ = true;
  body_->finish();
}

EventStreams::EventStreams(const auth::Authority& authority, std::size_t streams_max,
                           std::chrono::nanoseconds duration_max, std::string_view limit,
                           base::LimitHits& hits)
    : authority_(authority),
      streams_max_(streams_max),
      limit_(limit),
      hits_(hits),
      duration_max_(duration_max),
      share_(streams_max) {
  keeper_.start([this] {
    look_after();
    return std::chrono::milliseconds(500);
  });
}

void EventStreams::forget_finished() {
  running_.remove_if([share = &share_](const Running& each) {
    if (!each.stream->is_finished_) return false;
    share->give_back(each.tenant);
    return true;
  });
}

void EventStreams::look_after() {
  const base::MutexLock lock(mutex_);
  forget_finished();
  for (const Running& each : running_) {
    if (authority_.clock().monotonic() - each.began >= duration_max_) each.stream->stop();
    each.stream->look_after();
  }
}

void EventStreams::start(const ExchangePtr& exchange, std::function<bool()> is_allowed,
                         std::function<void(const EventStreamPtr&)> work, StreamProtocol protocol) {
  const auto stream =
      std::make_shared<EventStream>(exchange, authority_, std::move(is_allowed), protocol);
  exchange->set_on_cancel([weak = std::weak_ptr(stream)] {
    if (const EventStreamPtr left = weak.lock()) left->stop();
  });
  const std::string tenant = auth::tenant_of({.caller = exchange->request().caller.get()});
  ApiError refusal{
      .status = 429,
      .code = "TOO_MANY_SESSIONS",
      .message = "this node has " + std::to_string(streams_max_) + " such streams already",
      .suggestion = "close one of your team's, or raise tail.max_concurrent_sessions"};
  {
    const base::MutexLock lock(mutex_);
    forget_finished();
    if (is_stopped_) refusal = come_back();
    if (!is_stopped_ && share_.admits(tenant)) {
      share_.take(tenant);
      return running_.push_back({stream, tenant, authority_.clock().monotonic(),
                                 std::jthread([stream, work = std::move(work)] {
                                   work(stream);
                                   stream->finish();
                                 })});
    }
  }
  if (refusal.status == 429) hits_.note(limit_, tenant, refusal.message);
  exchange->respond(refusal_response(protocol.refusal, exchange->request(), refusal));
}

std::size_t EventStreams::active() {
  const base::MutexLock lock(mutex_);
  forget_finished();
  return running_.size();
}

void EventStreams::stop() {
  const base::MutexLock lock(mutex_);
  is_stopped_ = true;
  for (const Running& each : running_) each.stream->stop();
}

void EventStreams::join() {
  stop();
  keeper_.stop();
  std::list<Running> ending;
  const base::MutexLock lock(mutex_);
  for (const Running& each : running_) each.stream->body_->close();
  ending.swap(running_);
}

}  // namespace lynxdb::server
