// Keeps pruning from deleting objects that another process relies on.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "platform/base/clock.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::backup {

// Each process writes its own lock object and then lists the others, so at least one of two rivals
// sees the other. That works without conditional writes, which some stores lack.
class RepositoryLock {
 public:
  enum class Mode : std::uint8_t { kShared, kExclusive };

  static constexpr std::chrono::minutes kExpiry{10};

  // Errors: kConflict, and the store's.
  static Result<std::unique_ptr<RepositoryLock>> acquire(io::ObjectStore& store, Mode mode,
                                                         const base::Clock& clock);
  ~RepositoryLock();  // Waits at most 20 seconds for a store that does not answer.

  // kConflict once others may have taken it for expired, as after a suspend.
  Result<> check() const;

 private:
  RepositoryLock(io::ObjectStore& store, Mode mode, const base::Clock& clock);

  Result<> check_rivals(Mode mode);
  void renew();

  io::ObjectStore& store_;
  const base::Clock& clock_;
  const std::string key_;
  std::atomic<std::int64_t> renewed_ns_;
  // When a renewal is no longer waited for.
  std::atomic<base::Clock::Monotonic> give_up_at_{base::Clock::Monotonic::max()};
  base::PeriodicThread renewal_;
};

}  // namespace lynxdb::backup
