// One receiver's queue, and the thread that delivers its messages in order. For mail, the order is
// that of each recipient, so one whom the server defers does not hold up the others.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "platform/base/mutex.h"
#include "services/notify/dispatcher.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/expiring_alerts.h"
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
  void hurry(const std::string& message_id) EXCLUDES(mutex_);
  void set_firing(const Message& firing, bool is_addressed) EXCLUDES(mutex_);
  void drop_all() EXCLUDES(mutex_);
  bool is_dropping() const EXCLUDES(mutex_);
  Outcome test(Message message) EXCLUDES(mutex_);
  Verdict write(const std::string& body, const std::string& tenant) EXCLUDES(mutex_);
  ReceiverStatus status() const EXCLUDES(mutex_);

  void interrupt() EXCLUDES(mutex_);  // Begins stop(), without waiting.
  void stop() EXCLUDES(mutex_);
  void fail_all(const std::string& error) EXCLUDES(mutex_);  // After stop().

 private:
  using Time = std::chrono::steady_clock::time_point;

  struct Target {
    config::ReceiverConfig receiver;
    std::string external_url;
    std::vector<std::string> recipients;  // Of mail: distinct bare addresses.
  };
  using TargetPtr = std::shared_ptr<const Target>;

  struct MailProgress {
    std::set<std::string> settled{};  // Recipients that have the mail, or were refused for good.
    bool has_reached_some = false;
    bool is_reported = false;  // `done` was called early.
    Time not_before{};
    std::string deferral{};  // Why it is waiting for another attempt.
  };

  // Only the thread touches the members from `target` to `outcome`, and the alerts.
  struct Entry {
    Message message;
    Done done;
    std::size_t bytes = 0;
    Time give_up_at{};
    TargetPtr target{};  // What `bodies` were encoded for.
    Bodies bodies{};
    std::size_t next_body = 0;
    std::uint32_t failures = 0;  // In a row.
    Outcome outcome{};
    MailProgress mail{};  // Changed only under the mutex.
  };
  using EntryPtr = std::shared_ptr<Entry>;

  struct Work {
    enum class Task : std::uint8_t { kAttempt, kReport, kResend };

    Task task;
    TargetPtr target;
    EntryPtr entry{};
    std::vector<std::string> recipients{};  // Of this attempt at a mail.
  };

  TargetPtr current_target() const EXCLUDES(mutex_);
  void run() EXCLUDES(mutex_);
  std::optional<Work> wait_for_work() EXCLUDES(mutex_);
  // These two lower `wake` to the time at which there may be work.
  std::optional<Work> next_request(Time now, Time& wake) REQUIRES(mutex_);
  std::optional<Work> next_mail(Time now, Time& wake) REQUIRES(mutex_);
  void attempt(const Work& work) EXCLUDES(mutex_);
  bool settle(Entry& entry, const Verdict& verdict) REQUIRES(mutex_);
  bool settle_mail(const Work& work, const Verdict& verdict) REQUIRES(mutex_);
  void report_early(const EntryPtr& entry) EXCLUDES(mutex_);
  void finish(const EntryPtr& entry) EXCLUDES(mutex_);
  void remove(const EntryPtr& entry) REQUIRES(mutex_);
  void resend(const Target& target) EXCLUDES(mutex_);
  Bodies bodies_of(Message& message, const Target& target, Sender& sender) const;
  void retry_now() REQUIRES(mutex_);
  std::string first_deferral() const REQUIRES(mutex_);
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
  std::deque<EntryPtr> entries_ GUARDED_BY(mutex_);
  // By id: unreported mails that have reached only some recipients, and those of them to report.
  std::map<std::string, EntryPtr> partial_ GUARDED_BY(mutex_);
  std::map<std::string, EntryPtr> hurried_ GUARDED_BY(mutex_);
  std::size_t bytes_ GUARDED_BY(mutex_) = 0;
  FiringSets firing_ GUARDED_BY(mutex_);
  ExpiringAlerts expiring_ GUARDED_BY(mutex_);
  std::deque<Time> teams_posts_ GUARDED_BY(mutex_);  // The latest ones.
  bool is_throttled_ GUARDED_BY(mutex_) = false;     // Since the queue was last empty.
  Time next_attempt_ GUARDED_BY(mutex_);
  Time next_resend_ GUARDED_BY(mutex_);
  bool is_working_ GUARDED_BY(mutex_) = false;  // The thread is outside wait_for_work().
  bool is_gone_ GUARDED_BY(mutex_) = false;
  ReceiverStatus status_ GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace lynxdb::notify
