// Who did what, as events of the index `_audit`: so any node can tell what all nodes were asked.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ingest/core/ingester.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"

namespace lynxdb::auth {

inline constexpr std::string_view kAuditIndex = "_audit";
// The history of alerts is written and protected in the same way.
inline constexpr std::string_view kAlertsIndex = "_alerts";
// Not stored: queries read it from the nodes' usage counts.
inline constexpr std::string_view kUsageIndex = "_usage";

struct AuditRecord {
  // Fields and their texts; empty ones are left out.
  std::vector<std::pair<std::string_view, std::string>> fields;
  int status = 0;  // 0: none.
  std::vector<std::pair<std::string_view, std::uint64_t>> numbers{};

  friend auto operator<=>(const AuditRecord&, const AuditRecord&) = default;
};

// Thread-safe; only the answers to changes wait for it. Records that the store does not take in
// time go to the server's log instead. Tokens are taken out of all texts.
class AuditLog {
 public:
  static constexpr std::size_t kWaitingBytesMax = std::size_t{8} << 20U;
  // Kinds of refusals that are counted at a time; further ones are counted together.
  static constexpr std::size_t kTalliesMax = 10'000;
  static constexpr std::chrono::seconds kTallyTime{10};

  // How long a change waits for its record. It then succeeds all the same, so that a key can be
  // revoked, or space freed, while the store takes no events.
  static constexpr std::chrono::seconds kChangePatience{2};

  // The erasures since some moment, as a list that grows at its end. Only the requests that began
  // before an erasure keep its values in memory.
  struct Erasures {
    std::function<std::string(std::string_view)> redact{};  // Empty at the end.
    std::shared_ptr<Erasures> next{};
  };

  // `sink` and `clock` must outlive it, and the sink must have answered every append by then.
  AuditLog(ingest::EventSink& sink, const base::Clock& clock, std::string node_name, base::Log log,
           std::string_view index = kAuditIndex);

  void add(const AuditRecord& record) EXCLUDES(mutex_);
  // A request that outlasts an erasure must not quote the erased values again. It calls the first
  // when it begins, and gives the result to the second.
  std::shared_ptr<const Erasures> watch_erasures() const EXCLUDES(erasures_mutex_);
  void add(AuditRecord record, const Erasures* since) EXCLUDES(erasures_mutex_, mutex_);
  // Before the drain() that lets an erasure find the records so far.
  void note_erasure(std::function<std::string(std::string_view)> redact) EXCLUDES(erasures_mutex_);
  // Also to the server's log, at once: no crash loses it.
  void add_change(const AuditRecord& record) EXCLUDES(mutex_);
  // Anybody can cause these, so equal ones become one record with a `count` every kTallyTime.
  void add_refusal(AuditRecord record) EXCLUDES(mutex_);
  // Applied to the reasons of refusals, which may quote an event. Set before the first request.
  void set_masker(std::function<std::string(std::string_view)> mask) { mask_ = std::move(mask); }

  // Hands what waits to the store, unless a batch is on its way. One that failed goes again.
  void flush() EXCLUDES(mutex_);
  // Waits until the store has everything that was added before, but for refusals that are still
  // being counted; note_erasure() ends those counts. False if that takes longer than `patience`.
  bool drain(std::chrono::nanoseconds patience) EXCLUDES(mutex_);
  // The store has refused the last batch for good.
  bool is_refused() const { return is_refused_; }
  // Stores what it can within `patience`, and logs the rest. Idempotent.
  void stop(std::chrono::nanoseconds patience) EXCLUDES(mutex_);

 private:
  struct Tally {
    std::uint64_t count = 0;  // Since it was last written.
    std::int64_t last_ns = 0;
    std::optional<base::Clock::Monotonic> written;
  };
  struct Batch {
    std::string lines;
    std::string id;
  };

  void write_tallies(bool are_all_due) REQUIRES(mutex_);
  void log_lines(base::Severity severity, std::string_view lines) const;

  const base::Clock& clock_;
  const std::string node_name_;
  const base::Log log_;
  const std::string index_;
  std::function<std::string(std::string_view)> mask_;
  std::atomic<bool> is_refused_{false};
  mutable base::Mutex erasures_mutex_;
  std::shared_ptr<Erasures> erasures_end_ GUARDED_BY(erasures_mutex_) =
      std::make_shared<Erasures>();
  base::Mutex mutex_;
  base::CondVar answered_;
  std::string waiting_ GUARDED_BY(mutex_);
  std::map<AuditRecord, Tally> tallies_ GUARDED_BY(mutex_);
  Batch batch_ GUARDED_BY(mutex_);  // Until it is stored.
  std::uint64_t finished_batches_ GUARDED_BY(mutex_) = 0;
  bool is_sending_ GUARDED_BY(mutex_) = false;
  bool is_stopped_ GUARDED_BY(mutex_) = false;
  // Its own, so that no limit or counter of clients is about these events. Last: it calls back.
  ingest::Ingester ingester_;
};

}  // namespace lynxdb::auth
