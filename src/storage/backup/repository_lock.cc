#include "storage/backup/repository_lock.h"

#include <fmt/format.h>

#include <span>

#include "platform/base/random_id.h"
#include "platform/base/stop_scope.h"
#include "storage/backup/transfer.h"

namespace lynxdb::backup {
namespace {

constexpr std::int64_t kLockExpiryNs = std::chrono::nanoseconds(RepositoryLock::kExpiry).count();
constexpr std::chrono::seconds kLockRenewal{30};
constexpr std::chrono::seconds kPatience{10};

// A lock that stays expires, so it is not worth the minutes that the store's retries can take.
void try_remove_lock(io::ObjectStore& store, const std::string& key, const base::Clock& clock) {
  const auto is_late = [&, end = clock.monotonic() + kPatience] {
    return clock.monotonic() >= end;
  };
  const base::StopScope scope(is_late);
  (void)store.remove(std::span(&key, 1));
}

}  // namespace

RepositoryLock::RepositoryLock(io::ObjectStore& store, Mode mode, const base::Clock& clock)
    : store_(store),
      clock_(clock),
      key_((mode == Mode::kShared ? "locks/shared-" : "locks/exclusive-") + base::random_id()),
      renewed_ns_(clock.wall_ns()) {}

RepositoryLock::~RepositoryLock() {
  // Not at once: a renewal that is cut off may arrive after the removal, and leave the lock behind.
  give_up_at_ = clock_.monotonic() + kPatience;
  renewal_.stop();
  try_remove_lock(store_, key_, clock_);
}

Result<std::unique_ptr<RepositoryLock>> RepositoryLock::acquire(io::ObjectStore& store, Mode mode,
                                                                const base::Clock& clock) {
  std::unique_ptr<RepositoryLock> lock(new RepositoryLock(store, mode, clock));
  TRY(store.put(lock->key_, ""));
  TRY(lock->check_rivals(mode));
  lock->renewal_.start([self = lock.get()] {
    self->renew();
    return kLockRenewal;
  });
  return lock;
}

Result<> RepositoryLock::check_rivals(Mode mode) {
  // Ages are measured with the store's clock, which all rivals share.
  const std::int64_t now_ns = TRY(store_.head(key_)).modified_ns;
  return for_each_object(store_, "locks/", [&](const io::ObjectInfo& other) -> Result<> {
    if (other.key == key_) return {};
    if (now_ns - other.modified_ns > kLockExpiryNs) {
      try_remove_lock(store_, other.key, clock_);
      return {};
    }
    if (mode == Mode::kShared && other.key.starts_with("locks/shared-")) return {};
    return Error{ErrorCode::kConflict,
                 "another command is using the backup location (" + other.key + ")",
                 fmt::format("try again later; an interrupted command's lock expires in {} minutes",
                             kExpiry.count())};
  });
}

void RepositoryLock::renew() {
  const auto is_late = [this] { return clock_.monotonic() >= give_up_at_.load(); };
  const base::StopScope scope(is_late);
  const std::int64_t now_ns = clock_.wall_ns();
  if (check() && store_.put(key_, "") && check()) renewed_ns_ = now_ns;
}

Result<> RepositoryLock::check() const {
  // Monotonic time stands still during a suspend, while the lock ages in the store.
  if (clock_.wall_ns() - renewed_ns_ < kLockExpiryNs / 2) return {};
  return Error{ErrorCode::kConflict, "the lock on the backup location could not be renewed",
               "run the command again to resume"};
}

}  // namespace lynxdb::backup
