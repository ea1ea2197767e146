#include "services/notify/heartbeat.h"

#include <utility>

#include "services/notify/transport.h"
#include "services/notify/verdict.h"

namespace lynxdb::notify {

Heartbeat::Heartbeat(DispatcherOptions options, std::string url)
    : options_(std::move(options)), monitor_{.urls = {std::move(url)}} {}

void Heartbeat::beat() {
  constexpr std::chrono::seconds kSpacing{10};
  const auto now = std::chrono::steady_clock::now();
  const base::MutexLock lock(mutex_);
  if (now < quiet_until_) return;
  quiet_until_ = now + kSpacing;
  requests_.try_submit([this] { request(); });
}

void Heartbeat::forget_error() {
  const base::MutexLock lock(mutex_);
  error_.clear();
}

std::string Heartbeat::error() const {
  const base::MutexLock lock(mutex_);
  return error_;
}

void Heartbeat::request() {
  if (is_stopping_) return;
  const Reply reply = perform({.receiver = monitor_,
                               .url = monitor_.urls.front(),
                               .timeout = options_.timeout,
                               .is_cancelled = [this] { return is_stopping_.load(); }});
  const std::string error = judge(monitor_, reply, options_.clock->wall_ns()).error;
  const base::MutexLock lock(mutex_);
  if (options_.log && !is_stopping_ && !error.empty() && error_.empty())
    options_.log(base::Severity::kWarning, "alerts.heartbeat_url: " + error);
  error_ = error;
}

}  // namespace lynxdb::notify
