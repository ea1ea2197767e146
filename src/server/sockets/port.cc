#include "server/sockets/port.h"

#include <pthread.h>

#include <algorithm>
#include <csignal>
#include <utility>

namespace lynxdb::server::sockets {

Port::Port(PortOptions options, Transport transport, ingest::Ingester& ingester)
    : options_(std::move(options)),
      transport_(transport),
      report_(options_.name, options_.log, options_.registry),
      queue_(options_.queue, loop_, ingester, report_, [this] { resume(); }) {}

Result<> Port::start() {
  Result<Bound> bound = bind_sockets(*loop_, options_.address, transport_);
  if (!bound) return Error(bound.error()).in(options_.name);
  address_ = bound->address;
  open(std::move(bound->sockets));
  thread_ = std::thread([this] { run(); });
  return {};
}

void Port::run() {
  // OpenSSL writes without MSG_NOSIGNAL.
  sigset_t pipe_signal;
  sigemptyset(&pipe_signal);
  sigaddset(&pipe_signal, SIGPIPE);
  ::pthread_sigmask(SIG_BLOCK, &pipe_signal, nullptr);
  keep_ticking();
  loop_->run();
}

void Port::keep_ticking() {
  loop_->after(options_.tick_interval, [this] {
    tick(std::chrono::steady_clock::now());
    keep_ticking();
  });
}

bool Port::admits(const Peer& peer) {
  const auto has_peer = [&peer](const base::IpNetwork& network) { return network.admits(peer.ip); };
  if (options_.allowed.empty() || std::ranges::any_of(options_.allowed, has_peer)) return true;
  report_.refuse_sender({peer.text}, shippers::Cause::kNetwork,
                        {ErrorCode::kForbidden, "it is not in ingest.allowed_networks"});
  return false;
}

void Port::begin_stop() {
  loop_->post([this] {
    if (drain_end_) return;
    drain_end_ = std::chrono::steady_clock::now() + options_.drain_time;
    wind_down();
    keep_stopping();
  });
}

void Port::stop(Instant deadline) {
  if (!thread_.joinable()) return;
  begin_stop();
  loop_->post([this, deadline] {
    deadline_ = deadline;
    // Half of the time is kept for storing.
    const Instant now = std::chrono::steady_clock::now();
    drain_end_ = std::min(drain_end_.value_or(now), now + (deadline - now) / 2);
  });
  thread_.join();
}

void Port::keep_stopping() {
  const Instant now = std::chrono::steady_clock::now();
  tick(now);
  if (!is_closed_ && (!has_senders() || now >= drain_end_)) {
    is_closed_ = true;
    queue_.widen();
    close();
  }
  if (is_closed_) queue_.flush();
  if (!is_closed_ || (!queue_.is_empty() && now < deadline_))
    return loop_->after(std::chrono::milliseconds(10), [this] { keep_stopping(); });
  if (const std::size_t events = queue_.unanswered_events(); events > 0) {
    report_.counters().dropped += events;
    report_.warn(
        PortReport::Topic::kStop,
        {ErrorCode::kUnavailable,
         std::to_string(events) +
             " messages may be lost: the store did not accept them within http.shutdown_timeout"});
  }
  loop_->stop();
}

}  // namespace lynxdb::server::sockets
