// One receiver's queue, and the thread that delivers its messages in order.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "platform/base/mutex.h"
#include "services/notify/dispatcher.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/firing_sets.h"
#include "services/notify/sender.h"

namespace lynxdb::notify {

// Thread-safe. Messages must be normalized. See Dispatcher for the contract.
class ReceiverQueue {
 public:
  ReceiverQueue(DispatcherOptions options, const config::ReceiverConfig& receiver,
                const std::string& external_url);
  ~ReceiverQueue() { stop(); }
  ReceiverQueue(const ReceiverQueue&) = delete;
  ReceiverQueue& operator=(const ReceiverQueue&) = delete;

  void configure(const config::ReceiverConfig& receiver, const std::string& external_url)
      EXCLUDES(mutex_);
  Result<> push(Message message, Done done) EXCLUDES(mutex_);
  void set_firing(const Message& firing, bool is_addressed) EXCLUDES(mutex_);
  void drop_all() EXCLUDES(mutex_);
  bool is_dropping() const EXCLUDES(mutex_);
  Outcome test(const Message& message) EXCLUDES(mutex_);
  ReceiverStatus status() const EXCLUDES(mutex_);

  void interrupt() EXCLUDES(mutex_);  // Begins stop(), without waiting.
  void stop() EXCLUDES(mutex_);
  void fail_all(const std::string& error) EXCLUDES(mutex_);  // After stop().

 private:
  using Time = std::chrono::steady_clock::time_point;

  struct Target {
    config::ReceiverConfig receiver;
    std::string external_url;
  };
  using TargetPtr = std::shared_ptr<const Target>;

  // Only the thread touches the members from `target` on, and the alerts.
  struct Entry {
    Message message;
    Done done;
    std::size_t bytes = 0;
    TargetPtr target{};  // What `bodies` were encoded for.
    Bodies bodies{};
    std::size_t next_body = 0;
    std::uint32_t failures = 0;  // In a row.
    Outcome outcome{};
  };

  struct Work {
    TargetPtr target;
    std::shared_ptr<Entry> entry;  // Null: resend the firing alerts.
  };

  void run() EXCLUDES(mutex_);
  std::optional<Work> wait_for_work() EXCLUDES(mutex_);
  void attempt(Entry& entry, const TargetPtr& target) EXCLUDES(mutex_);
  bool settle(Entry& entry, const Verdict& verdict) REQUIRES(mutex_);
  void finish(Entry& entry) EXCLUDES(mutex_);
  void resend(const Target& target) EXCLUDES(mutex_);
  Bodies bodies_of(const Message& message, const Target& target) const;
  void record(const Verdict& verdict) REQUIRES(mutex_);
  void set_error(const std::string& error) REQUIRES(mutex_);
  bool is_cancelled() const { return is_stopping_ || is_dropped_; }

  const DispatcherOptions options_;
  std::atomic<bool> is_stopping_{false};
  std::atomic<bool> is_dropped_{false};  // The thread's current work is void.
  Sender sender_;                        // The thread's.
  mutable base::Mutex mutex_;
  base::CondVar changed_;
  TargetPtr target_ GUARDED_BY(mutex_);
  std::deque<std::shared_ptr<Entry>> entries_ GUARDED_BY(mutex_);
  std::size_t bytes_ GUARDED_BY(mutex_) = 0;
  FiringSets firing_ GUARDED_BY(mutex_);
  Time next_attempt_ GUARDED_BY(mutex_);
  Time next_resend_ GUARDED_BY(mutex_);
  bool is_working_ GUARDED_BY(mutex_) = false;  // The thread is outside wait_for_work().
  bool is_gone_ GUARDED_BY(mutex_) = false;
  ReceiverStatus status_ GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace lynxdb::notify
