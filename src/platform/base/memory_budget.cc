#include "platform/base/memory_budget.h"

#include <algorithm>

namespace lynxdb::base {

MemoryBudget::MemoryBudget(std::size_t limit_bytes, MemoryBudget* pool)
    : own_limit_bytes_(limit_bytes),
      limit_bytes_(pool == nullptr ? limit_bytes : std::min(limit_bytes, pool->limit_bytes_)),
      pool_(pool),
      node_pool_(pool == nullptr ? nullptr : pool->node_pool_) {}

MemoryPool::MemoryPool(std::size_t limit_bytes)
    : MemoryBudget(limit_bytes), decoding_(limit_bytes / 4, std::chrono::seconds(2)) {
  node_pool_ = this;
}

bool MemoryBudget::is_limited_by_pool() const {
  return node_pool_ == this || was_refused_by_pool_.load(std::memory_order_relaxed) ||
         (node_pool_ != nullptr && own_limit_bytes_ > limit_bytes_ &&
          limit_bytes_ == node_pool_->limit_bytes());
}

bool MemoryBudget::refuse(bool is_by_pool) {
  was_refused_by_pool_.store(is_by_pool, std::memory_order_relaxed);
  return false;
}

bool MemoryBudget::would_crowd_pool(std::size_t bytes) const {
  if (pool_ != node_pool_) return false;
  const std::size_t limit = pool_->limit_bytes_;
  const std::size_t own = used_bytes();
  const std::size_t all = pool_->used_bytes();
  return own + bytes > limit / 32 && all > own + (limit / 16) && all + bytes > limit - (limit / 8);
}

bool MemoryBudget::try_reserve(std::size_t bytes) {
  std::size_t used = used_bytes();
  if (bytes > limit_bytes_ - used) return refuse(false);
  if (pool_ != nullptr) {
    if (would_crowd_pool(bytes)) return refuse(true);
    if (!pool_->try_reserve(bytes)) return refuse(pool_->is_limited_by_pool());
  }
  do {
    if (bytes > limit_bytes_ - used) {
      if (pool_ != nullptr) pool_->release(bytes);
      return refuse(false);
    }
  } while (!used_bytes_.compare_exchange_weak(used, used + bytes, std::memory_order_relaxed));
  const std::size_t now = used + bytes;
  std::size_t peak = peak_bytes_.load(std::memory_order_relaxed);
  while (now > peak && !peak_bytes_.compare_exchange_weak(peak, now, std::memory_order_relaxed)) {
  }
  return true;
}

void MemoryBudget::release(std::size_t bytes) {
  const std::size_t before = used_bytes_.fetch_sub(bytes, std::memory_order_relaxed);
  LYNXDB_CHECK(before >= bytes);
  if (pool_ != nullptr) pool_->release(bytes);
}

MemoryReservation::MemoryReservation(MemoryReservation&& other) noexcept
    : budget_(std::exchange(other.budget_, nullptr)), bytes_(std::exchange(other.bytes_, 0)) {}

MemoryReservation& MemoryReservation::operator=(MemoryReservation&& other) noexcept {
  if (this != &other) {
    clear();
    budget_ = std::exchange(other.budget_, nullptr);
    bytes_ = std::exchange(other.bytes_, 0);
  }
  return *this;
}

MemoryReservation::~MemoryReservation() { clear(); }

bool MemoryReservation::resize(std::size_t bytes) {
  if (budget_ != nullptr) {
    if (bytes > bytes_ && !budget_->try_reserve(bytes - bytes_)) return false;
    if (bytes < bytes_) budget_->release(bytes_ - bytes);
  }
  bytes_ = bytes;
  return true;
}

void MemoryReservation::clear() {
  if (budget_ != nullptr && bytes_ > 0) budget_->release(bytes_);
  bytes_ = 0;
}

}  // namespace lynxdb::base
