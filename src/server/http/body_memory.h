// Memory for the bodies of all requests that are read or answered.
#pragma once

#include <algorithm>
#include <cstddef>

#include "platform/base/memory_budget.h"

namespace lynxdb::server {

// Thread-safe.
struct BodyBudget {
  BodyBudget(std::size_t pool_bytes, std::size_t reserve_bytes)
      : pool(pool_bytes), reserve(reserve_bytes) {}

  base::MemoryBudget pool;
  // For a body that is begun when the pool is full: bodies that are half read, and wait for each
  // other's memory, come to their end one after the other.
  base::MemoryBudget reserve;
};

// The memory of one request. Belongs to one thread at a time; the budget must outlive it.
class BodyMemory {
 public:
  explicit BodyMemory(BodyBudget& budget)
      : reserve_bytes_(budget.reserve.limit_bytes()),
        request_bytes_max_(std::max(reserve_bytes_, budget.pool.limit_bytes())),
        pool_(budget.pool),
        reserve_(budget.reserve) {}

  // Has room for `bytes`. False: not now. `whole_bytes` is what the request may come to: of the
  // reserve it takes that at once, or nothing.
  bool grow(std::size_t bytes, std::size_t whole_bytes) {
    if (bytes <= std::max(pool_.bytes(), reserve_.bytes()) || pool_.resize(bytes)) return true;
    if (bytes > reserve_bytes_ || !reserve_.resize(std::clamp(whole_bytes, bytes, reserve_bytes_)))
      return false;
    pool_.clear();
    return true;
  }

  // Has room for `bytes` more, such as records decoded from the body. A request counts for no more
  // than the pool or the reserve can hold, so that it always succeeds on an idle server.
  bool add(std::size_t bytes) {
    return grow(std::min(std::max(pool_.bytes(), reserve_.bytes()) + bytes, request_bytes_max_), 0);
  }

 private:
  std::size_t reserve_bytes_;
  std::size_t request_bytes_max_;
  base::MemoryReservation pool_;
  base::MemoryReservation reserve_;
};

}  // namespace lynxdb::server
