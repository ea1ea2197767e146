// One node's view of the cluster-wide quotas on bytes.
//
// Every node keeps the whole allowance, and subtracts what it admits and what the others report. A
// batch is admitted while the balance is positive and may leave a debt, so none is too large to
// pass, and what several nodes admit at once is paid back afterwards.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ingest/usage/limits.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"

namespace lynxdb::usage {

struct Breach {
  Error error;  // kOverloaded; names the limit and when it will have room.
  std::chrono::seconds retry_after;
  bool drops = false;
};

// What one node has admitted (docs/formats/usage.md).
struct QuotaReport {
  struct Entry {
    Subject subject;
    std::uint64_t today_bytes = 0;
    std::int64_t new_bytes = 0;  // Since its last report; negative after a refund.
  };

  std::string node{};
  std::int64_t day = 0;  // Since 1970, in UTC.
  std::vector<Entry> entries{};

  std::string encode() const;
  // Takes any bytes. Errors: kCorruption.
  static Result<QuotaReport> decode(std::string_view bytes);
};

struct QuotaStatus {
  Subject subject;
  Limit limit;
  std::uint64_t today_bytes = 0;  // On all nodes.
  bool is_throttled = false;      // By its rate, within the last minute.

  // "exceeded", "throttled", "warning" (from 80% of the daily limit) or "ok".
  std::string_view state() const;
};

// Thread-safe.
class Quotas {
 public:
  // Unused allowance accumulates for this long.
  static constexpr std::chrono::seconds kBurst{2};
  // A daily limit may be raised at any time, so senders do not wait for midnight.
  static constexpr std::chrono::seconds kRetryAfterMax{300};
  // Beyond this, accounts without usage are forgotten, and subjects without limits get none.
  static constexpr std::size_t kAccountsMax = 8192;

  // `clock` must outlive it.
  Quotas(const base::Clock& clock, std::string node, base::Log log);

  void set_limits(Limits limits) EXCLUDES(mutex_);
  Limit limit_of(const Subject& subject) const EXCLUDES(mutex_);

  // Why the subject may store nothing now.
  std::optional<Breach> check(const Subject& subject) EXCLUDES(mutex_);
  // Negative bytes refund a charge.
  void charge(const Subject& subject, std::int64_t bytes) EXCLUDES(mutex_);

  // For the other nodes: what has changed since the last call.
  QuotaReport take_news() EXCLUDES(mutex_);
  // For storage: this node's totals against daily limits.
  QuotaReport daily_totals() EXCLUDES(mutex_);
  // Takes either kind, also this node's own from before a restart.
  void hear(const QuotaReport& report) EXCLUDES(mutex_);

  // Of the subjects that have limits, and either usage or a definition of their own.
  std::vector<QuotaStatus> statuses() EXCLUDES(mutex_);

 private:
  struct Account {
    Limit limit{};
    double spent = 0;  // Of the burst; more than that is debt.
    base::Clock::Monotonic refilled{};
    std::optional<base::Clock::Monotonic> throttled{};
    std::uint64_t own_bytes = 0;  // Today.
    std::map<std::string, std::uint64_t> others_bytes{};
    std::int64_t unreported_bytes = 0;
    bool has_news = false;
    int warned_percent = 0;

    std::uint64_t today_bytes() const;
  };

  void roll_day() REQUIRES(mutex_);
  Account* account_of(const Subject& subject) REQUIRES(mutex_);
  void warn_if_due(const Subject& subject, Account& account) REQUIRES(mutex_);

  const base::Clock& clock_;
  const std::string node_;
  const base::Log log_;
  mutable base::Mutex mutex_;
  Limits limits_ GUARDED_BY(mutex_);
  std::map<Subject, Account> accounts_ GUARDED_BY(mutex_);
  std::int64_t day_ GUARDED_BY(mutex_) = 0;
};

inline constexpr std::int64_t kSecondsPerDay = 86'400;
inline std::int64_t wall_seconds(const base::Clock& clock) {
  return clock.wall_ns() / 1'000'000'000;
}

}  // namespace lynxdb::usage
