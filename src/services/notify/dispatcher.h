// Delivers messages: each receiver has its own ordered queue and thread, so a slow one delays no
// other. Nothing here is durable. The caller keeps a message until it is told the outcome.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/config/alerts_config.h"
#include "services/notify/message.h"

namespace lynxdb::notify {

// Final: either way, the caller forgets the message.
struct Outcome {
  bool is_delivered = false;
  // Why it was refused or given up, or why a delivered mail missed some of its recipients. Never
  // holds a URL or a secret.
  std::string error{};
  std::vector<std::string> deferred{};  // After hurry(): who is retried. Another outcome follows.
};

// Runs without locks, usually on the receiver's thread, whose next message waits for it. It
// may block (to commit the delivery) and may call send(), but not configure() or stop().
using Done = std::function<void(const Outcome&)>;

struct ReceiverStatus {
  std::string name{};
  std::string type{};
  std::size_t queued = 0;
  std::uint64_t delivered = 0;  // Messages, since the process started.
  std::uint64_t failed = 0;     // Messages refused or given up.
  std::uint64_t failed_attempts = 0;
  std::string error{};  // Of the latest attempt; empty while the receiver works.
  std::int64_t last_success_ns = 0;
  std::int64_t last_failure_ns = 0;
};

struct DispatcherOptions {
  const base::Clock* clock = &base::real_clock();  // For times in messages and in the status,
                                                   // Teams' rate limit and SMTP's time limits.
  base::Log log{};
  // Asked before each attempt, from any thread. While it is false, queues and resends wait.
  std::function<bool()> may_send{};
  std::chrono::milliseconds timeout =
      std::chrono::seconds(10);  // Of HTTP; grows for a slow receiver.
  std::chrono::milliseconds backoff_min = std::chrono::seconds(1);
  std::chrono::milliseconds backoff_max = std::chrono::minutes(5);
  std::chrono::milliseconds give_up_after = std::chrono::hours(24);
  std::chrono::milliseconds resend_interval = std::chrono::minutes(1);
  std::size_t queue_messages_max = 2500;  // Of each receiver: one from every rule fits.
  std::size_t queue_bytes_max = std::size_t{16} << 20U;
};

class Heartbeat;
class ReceiverQueue;
struct Verdict;

// Thread-safe. No call waits for the network, except test() and write().
class Dispatcher {
 public:
  explicit Dispatcher(DispatcherOptions options = {});
  ~Dispatcher();
  Dispatcher(const Dispatcher&) = delete;
  Dispatcher& operator=(const Dispatcher&) = delete;

  // At start and after every change. A changed receiver keeps its queue and retries at once. The
  // messages of a removed one fail.
  void configure(const config::AlertsConfig& config) EXCLUDES(mutex_);

  // The receiver that `audience` means by `name`, as the other functions take it. Ask again for
  // each message: receivers come and go. Errors: kNotFound, kForbidden (it is other teams').
  Result<std::string> resolve(std::string_view audience, const std::string& name) const
      EXCLUDES(mutex_);

  // Queues a message. If its id is already queued for this receiver, nothing happens and `done` is
  // discarded. Errors, after which `done` is not called: kNotFound (no such receiver), kOverloaded
  // (it does not fit, even without its samples: offer it again later), kCancelled (stopped).
  Result<> send(const std::string& receiver, Message message, Done done) EXCLUDES(mutex_);

  // Says that a later message is waiting for this one's outcome. If this is a mail that has reached
  // some recipients, it is reported as delivered now, and again when the others are settled.
  void hurry(const std::string& receiver, const std::string& message_id) EXCLUDES(mutex_);

  // Alertmanager forgets alerts that are not repeated. `firing` holds all of a rule's alerts that
  // were announced and still fire, and replaces the previous set of its group and rule; without
  // alerts it removes the set. It is resent every minute, to those `receivers` that are
  // Alertmanagers. Call this after each evaluation of a window rule, and when a rule is removed.
  void set_firing(const std::vector<std::string>& receivers, const Message& firing)
      EXCLUDES(mutex_);

  // Forgets queued messages and firing sets, and interrupts requests. Their `done` is not called,
  // though one that has already begun may still be running.
  void drop_all() EXCLUDES(mutex_);
  // True until the requests that drop_all() interrupted have ended.
  bool is_dropping() const EXCLUDES(mutex_);

  // Requests alerts.heartbeat_url in the background, if it is set. Call it after each successful
  // round; calls within ten seconds of the last request are skipped.
  void heartbeat() EXCLUDES(mutex_);

  // Sends a marked message from the calling thread, once, bypassing the queue and `may_send`.
  // Errors: kNotFound.
  Result<Outcome> test(const std::string& receiver) EXCLUDES(mutex_);

  // Sends a body of remote_write.h in the same way. Without such a receiver, the verdict is kRetry.
  Verdict write(const std::string& receiver, const std::string& body,
                const std::string& tenant = "") EXCLUDES(mutex_);
  bool has_type(const std::string& receiver, config::ReceiverType type) const EXCLUDES(mutex_);

  config::AlertsConfig configuration() const EXCLUDES(mutex_);  // With its secrets.
  std::vector<ReceiverStatus> status() const EXCLUDES(mutex_);  // By name.
  std::string heartbeat_error() const EXCLUDES(mutex_);         // Empty unless the last one failed.
  // http.external_url without a final slash, or empty. Links start with it.
  std::string external_url() const EXCLUDES(mutex_);
  // Equal on nodes whose files give receivers the same names, types and destinations.
  std::string fingerprint() const EXCLUDES(mutex_);

  // Like drop_all(), and returns once no `done` runs any more. Idempotent; the destructor calls it.
  void stop() EXCLUDES(mutex_);

 private:
  using Queues = std::map<std::string, std::shared_ptr<ReceiverQueue>>;

  Result<std::shared_ptr<ReceiverQueue>> find(const std::string& receiver) const EXCLUDES(mutex_);
  Queues all_queues() const EXCLUDES(mutex_);

  const DispatcherOptions options_;
  mutable base::Mutex mutex_;
  config::AlertsConfig config_ GUARDED_BY(mutex_);
  Queues queues_ GUARDED_BY(mutex_);
  std::shared_ptr<Heartbeat> heartbeat_ GUARDED_BY(mutex_);
  bool is_stopped_ GUARDED_BY(mutex_) = false;
};

}  // namespace lynxdb::notify
