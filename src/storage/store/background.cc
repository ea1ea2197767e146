// What the store does by itself: stage when it is time, upload what is staged, maintain at
// intervals.
#include <algorithm>
#include <utility>

#include "consensus/metadata/index_drops.h"
#include "platform/base/backoff.h"
#include "platform/base/random_id.h"
#include "platform/base/runtime.h"
#include "storage/store/manifest/ownership.h"
#include "storage/store/store_impl.h"

namespace lynxdb::storage {
namespace {

constexpr std::chrono::milliseconds kFlushCheck{100};
constexpr std::chrono::milliseconds kIdleCheck{500};
constexpr std::chrono::seconds kIdleAfter{2};
constexpr std::chrono::milliseconds kRetryMin{1'000};
constexpr std::chrono::milliseconds kRetryMax{30'000};
// One small request of each node now and then is no load for an object store that comes back, and
// what has waited on disk for long should not wait longer.
constexpr std::chrono::milliseconds kUploadRetryMax{5'000};
// Even where events never stop coming, and never come fast enough to fill a memtable, they are
// flushed after this many idle time-outs.
constexpr int kOldestInIdleTimeouts = 10;
// Where segments are not merged, what has expired and what nobody reads goes nevertheless.
constexpr std::chrono::milliseconds kCleaning{30'000};
// A failed deletion degrades the node's health, which should recover soon after the repair.
constexpr std::chrono::milliseconds kDeletionRetry{10'000};
// How old the object store's copy of the manifest may be; older when it is so large that putting it
// would take more than this much of the network.
constexpr std::chrono::milliseconds kManifestCheck{2'000};
constexpr std::uint64_t kManifestBytesPerMs = 4'000;
constexpr std::uint64_t kManifestWarningPercent = 75;
// Flushes free memory every few seconds where much comes in. Once none has for so long, something
// is in their way, and events leave memory for files of this machine.
constexpr std::chrono::seconds kHeldUp{5};

// A flush writes an object for each index, however few events it has. So the more indexes only
// trickle, the longer the next flush waits.
std::chrono::milliseconds quiet_delay(std::size_t quiet_indexes, const FlushOptions& flush) {
  constexpr std::int64_t kFreeIndexes = 20;
  constexpr std::int64_t kIndexesPerTimeout = 3;
  constexpr std::int64_t kTimeoutsMax = 60;
  const std::int64_t timeouts =
      (static_cast<std::int64_t>(quiet_indexes) - kFreeIndexes) / kIndexesPerTimeout;
  return flush.idle_timeout * std::clamp<std::int64_t>(timeouts, 0, kTimeoutsMax);
}

}  // namespace

void StoreImpl::run_flushes() {
  base::Backoff retry(kRetryMin, kRetryMax);
  for (bool is_behind = false; std::exchange(is_behind, false) ? pause({}) : await_check();) {
    // A flush or a trim may have broken it, and no later write need come to find out.
    if (wal_->broken()) log_broken(Error{ErrorCode::kIo, "the log can no longer be written"});
    if (!should_flush()) continue;
    pace_.begin();
    const bool is_staged = stage_now().has_value();
    pace_.end();
    if (is_staged) {
      retry.reset();
      wake_workers();
      is_behind = !is_replicated() && tail_.size().bytes >= options_.flush.begin_bytes();
      continue;
    }
    if (!pause(retry.next())) return;
  }
}

void StoreImpl::run_uploads() {
  base::Backoff retry(kRetryMin, kUploadRetryMax);
  while (await_check()) {
    if (options_.may_upload && !options_.may_upload()) continue;
    if (uploader_.upload_staged()) {
      retry.reset();
      continue;
    }
    // Nodes that lost the same store do not come back to it in step.
    if (!pause(base::with_jitter(retry.next(), base::random_number()))) return;
  }
}

bool StoreImpl::should_flush() {
  unflushed_age_.observe(tail_.status(), options_.clock->monotonic());
  if (is_replicated() && tail_.staged_size().flushes > 0) return false;  // One at a time.
  const TailSize size = tail_.size();
  if (size.events == 0) {
    last_flush_ = now_ns();
    // Other leaders have taken over the events of a flush that failed. An empty one clears it.
    return flusher_.problem().has_value();
  }
  if (size.led_parked_bytes > 0) return true;
  // Memory that only other nodes can free is no reason to flush crumbs.
  constexpr std::size_t kLedPartMin = 8;
  const bool is_worth_it = size.led_bytes >= size.bytes / kLedPartMin;
  if (size.bytes >= options_.flush.begin_bytes() && is_worth_it) return true;
  // Ids leave memory only after their flush. A node may also follow twice as much as it leads.
  const std::size_t ids_max = options_.dedup.total_max;
  if (size.ids >= ids_max / 2 && size.events >= ids_max / 6) return true;
  const std::chrono::nanoseconds now(now_ns());
  const std::chrono::nanoseconds idle = now - std::chrono::nanoseconds(last_append_.load());
  const std::chrono::nanoseconds age = now - std::chrono::nanoseconds(last_flush_.load());
  const FlushOptions& flush = options_.flush;
  if (flush.age_max.count() > 0 && age >= flush.age_max) return true;
  constexpr std::size_t kDelayedEventsMax = 100'000;
  const bool is_delayed =
      size.events < kDelayedEventsMax && age < quiet_delay(flusher_.quiet_indexes(), flush);
  if (flush.idle_timeout.count() == 0 || is_delayed) return false;
  return idle >= flush.idle_timeout ||
         (flush.age_max.count() == 0 && age >= kOldestInIdleTimeouts * flush.idle_timeout);
}

Result<> StoreImpl::park_now() {
  while (is_replicated() && TRY(tail_.park_some(*parking_))) {
  }
  return {};
}

// Well before appends are refused.
bool StoreImpl::should_park() const {
  return tail_.size().bytes >= options_.flush.threshold_bytes / 4 * 3 &&
         options_.clock->monotonic() - tail_.last_freed() >= kHeldUp;
}

void StoreImpl::run_parking() {
  // The flush that ends the outage needs room too. Resuming takes more, or the space of a
  // dropped flush would let parts of requests in for a moment.
  const auto has_room = [this] {
    const std::uint64_t reserves = lacks_parking_room_ ? 2 : 1;
    return free_disk_bytes(options_.disk) / reserves > options_.flush.threshold_bytes;
  };
  while (await_check()) {
    const bool is_due = should_park();
    lacks_parking_room_ = is_due && !has_room();
    if (!is_due) continue;
    Result<bool> parked = true;
    while (parked && *parked && !stopping_ && has_room() &&
           tail_.size().bytes > options_.flush.threshold_bytes / 8 * 5)
      parked = tail_.park_some(*parking_);
    if (parked) continue;
    options_.log(Severity::kError, "events stay in memory: " + parked.error().message);
    if (!pause(kRetryMin)) return;
  }
}

void StoreImpl::run_maintenance() {
  const bool merges = options_.compaction.interval.count() > 0;
  const std::chrono::milliseconds interval = merges ? options_.compaction.interval : kCleaning;
  for (std::chrono::milliseconds left = interval;;) {
    const auto wait = garbage_.failure() ? std::min(left, kDeletionRetry) : left;
    if (!pause(wait)) return;
    const bool is_due = wait == left;
    left = is_due ? interval : left - wait;
    const std::uint64_t compactions = compactor_.compactions();
    // It logs what goes wrong, and the next round tries again.
    (void)maintain(merges && is_due, Compactor::Retry::kWhenTimeHasPassed).has_value();
    // More may be due by now. Waiting would limit a bucket to a few merges per interval.
    if (compactor_.compactions() > compactions) left = {};
  }
}

void StoreImpl::run_manifest() {
  std::string noted;
  bool has_warned = false;
  const auto wait = [&] {
    const std::chrono::milliseconds cost(manifest_.written_bytes() / kManifestBytesPerMs);
    return std::max(kManifestCheck, cost);
  };
  while (pause(wait())) {
    garbage_.watch_segments();
    if (options_.keeps_house && !options_.keeps_house()) {
      manifest_.leave_to_others();
      continue;
    }
    const auto updated = manifest_.update();
    const std::string problem = updated ? "" : updated.error().message;
    if (!problem.empty() && problem != noted && updated.error().code != ErrorCode::kCancelled)
      options_.log(Severity::kError, "the object store's copy of the manifest: " + problem);
    noted = problem;
    const auto warning = manifest_warning();
    if (warning && !has_warned)
      options_.log(Severity::kWarning, warning->message + "; " + warning->suggestion);
    has_warned = warning.has_value();
  }
}

std::optional<Error> StoreImpl::manifest_warning() const {
  const metadata::StatePtr state = metadata_.state();
  const std::uint64_t percent =
      100 * state->segments.estimated_bytes() / options_.bucket.manifest_bytes_max;
  if (percent < kManifestWarningPercent) return std::nullopt;
  return Error{ErrorCode::kOutOfBudget,
               "the manifest of " + std::to_string(state->segments.size()) + " segments is at " +
                   std::to_string(percent) + "% of the size that a rebuild or restore accepts",
               "reduce the number of segments: shorten retention, use fewer indexes, or set "
               "storage.partition_by to daily"};
}

// An idle original must object to a clone before that one's probation ends.
void StoreImpl::run_lineage() {
  // A conflict is reported from the metadata, and an outage by run_lease().
  while (pause(kLineagePoll))
    if (!options_.keeps_house || options_.keeps_house()) (void)manifest_.lineage().check();
}

void StoreImpl::run_lease() {
  for (bool was_renewed = true;;) {
    const auto renewed = lease_.renew();
    if (!renewed && was_renewed && renewed.error().code != ErrorCode::kCancelled)
      options_.log(Severity::kWarning,
                   "cannot renew the lease in the object store, so deletion is "
                   "paused: " +
                       renewed.error().message);
    was_renewed = renewed.has_value();
    if (!pause(renewed ? std::chrono::milliseconds(kLeaseRenewal) : kUploadRetryMax)) return;
  }
}

Result<> StoreImpl::mirror_now() {
  if (!options_.keeps_house || options_.keeps_house()) TRY(manifest_.update());
  // The successor does not know these segments, and will delete them.
  if (auto fenced = lease_.takeover()) return *std::move(fenced);
  return {};
}

Result<> StoreImpl::maintain_now() { return maintain(true, Compactor::Retry::kAll); }

Result<> StoreImpl::compact(Compactor::Retry retry) {
  const metadata::StatePtr state = metadata_.state();
  // drop_expired() reports unreadable drops. A merge could revive what they hide.
  if (!index_drops(*state)) return {};
  return compactor_.run(retry, expiry_.without_dropped(state), expiry_.policy()->configured);
}

Result<> StoreImpl::maintain(bool merges, Compactor::Retry retry) {
  const base::MutexLock lock(maintenance_mutex_);
  if (options_.keeps_house && !options_.keeps_house()) {
    garbage_.set_failure(std::nullopt);
    garbage_.skip_removed_segments();
    return merges && !lease_.takeover() ? compact(retry) : Result<>();
  }
  if (auto fenced = lease_.takeover()) return *std::move(fenced);
  if (auto ready = manifest_.ready(); !ready) {
    options_.log(Severity::kError, "maintenance: " + ready.error().message);
    if (ready.error().code == ErrorCode::kCorruption) garbage_.set_failure(ready.error());
    return ready;
  }
  // Each is worth doing when the one before fails.
  auto compacted = merges ? compact(retry) : Result<>();
  auto dropped = expiry_.drop_expired();
  garbage_.add_replaced_tables();
  garbage_.add_removed_segments();
  // What is deleted must not be named by the manifest that a rebuild would find, nor by a change
  // whose outcome is unknown because the metadata's log broke: it may be there after a restart.
  auto mirrored = metadata_.health();
  const bool has_metadata = mirrored.has_value();  // Its loss is reported elsewhere.
  if (mirrored) mirrored = manifest_.update();
  if (auto conflict = history_conflict(*metadata_.state())) {
    garbage_.set_failure(std::nullopt);  // It is a problem of its own.
    return *std::move(conflict);
  }
  if (has_metadata && !mirrored) {
    Error error =
        std::move(mirrored).error().in("the manifest that a rebuild needs is out of date");
    if (error.suggestion.empty()) error.suggestion = "check that the object store allows writes";
    mirrored = std::move(error);
  }
  const bool may_delete = mirrored && !manifest_.lineage().is_on_probation();
  auto collected = may_delete ? garbage_.collect() : Result<>();
  auto orphans = may_delete ? garbage_.collect_orphans() : Result<>();
  const bool is_retry = !merges && garbage_.failure();
  std::optional<Error> failure;
  for (auto* done : {&dropped, &mirrored, &collected, &orphans}) {
    if (*done) continue;
    const bool is_store_error = done != &dropped && has_metadata;
    if (!is_retry || !is_store_error)
      options_.log(Severity::kError, "maintenance: " + done->error().message);
    if (is_store_error && !failure && done->error().code != ErrorCode::kCancelled)
      failure = done->error();
  }
  garbage_.set_failure(std::move(failure));
  TRY(std::move(compacted));
  TRY(std::move(dropped));
  TRY(std::move(mirrored));
  TRY(std::move(collected));
  return orphans;
}

bool StoreImpl::pause(std::chrono::milliseconds time) {
  const auto until = base::steady_now() + time;
  const base::MutexLock lock(mutex_);
  while (!stopped_ && wake_.wait_until(mutex_, until)) {
  }
  return !stopped_;
}

bool StoreImpl::await_check() {
  const bool has_staged = tail_.staged_size().flushes > 0;
  {
    const base::MutexLock lock(mutex_);
    // Before the time of the last append is read: a later append sees the flag.
    const bool was_idle = is_idle_.exchange(true);
    if (!has_staged && std::chrono::nanoseconds(now_ns() - last_append_) >= kIdleAfter) {
      const auto until = base::steady_now() + kIdleCheck;
      while (!stopped_ && is_idle_ && wake_.wait_until(mutex_, until)) {
      }
      return !stopped_;
    }
    is_idle_ = was_idle;
  }
  return pause(kFlushCheck);
}

void StoreImpl::wake_workers() {
  if (!is_idle_) return;
  const base::MutexLock lock(mutex_);
  is_idle_ = false;
  wake_.notify_all();
}

}  // namespace lynxdb::storage
