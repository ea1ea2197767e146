// One limit for the bytes that a query (or any bounded consumer) holds.
#pragma once

#include <atomic>
#include <cstddef>
#include <string>

#include "platform/base/memory_gate.h"
#include "platform/base/result.h"

namespace lynxdb::base {

class MemoryPool;

// Thread-safe. Counts what holders reserve; knows nothing of the allocator. Holders reserve before
// they grow: `false` means spill, wait or fail, never "go on anyway".
class MemoryBudget {
 public:
  // What is reserved here is reserved in `pool`, too, when there is one: a limit for several
  // budgets together. It must outlive this.
  explicit MemoryBudget(std::size_t limit_bytes, MemoryBudget* pool = nullptr);

  bool try_reserve(std::size_t bytes);
  void release(std::size_t bytes);

  // At most that of the pool.
  std::size_t limit_bytes() const { return limit_bytes_; }
  // As it was given.
  std::size_t own_limit_bytes() const { return own_limit_bytes_; }
  std::size_t used_bytes() const { return used_bytes_.load(std::memory_order_relaxed); }
  std::size_t peak_bytes() const { return peak_bytes_.load(std::memory_order_relaxed); }

  // The MemoryPool above it, or null.
  MemoryPool* node_pool() const { return node_pool_; }
  // Whether that pool sets the limit, or caused the latest refusal.
  bool is_limited_by_pool() const;

 private:
  friend class MemoryPool;

  bool would_crowd_pool(std::size_t bytes) const;
  bool refuse(bool is_by_pool);

  const std::size_t own_limit_bytes_;
  const std::size_t limit_bytes_;
  MemoryBudget* const pool_;
  MemoryPool* node_pool_;
  std::atomic<bool> was_refused_by_pool_{false};
  std::atomic<std::size_t> used_bytes_{0};
  std::atomic<std::size_t> peak_bytes_{0};
};

// The memory that the queries of a node share. While there are several, its last eighth is kept for
// budgets that hold little, so that large queries spill or fail before small ones do.
class MemoryPool final : public MemoryBudget {
 public:
  explicit MemoryPool(std::size_t limit_bytes);

  // For what queries need only while they decode: a quarter of the limit, in addition to it.
  MemoryGate& decoding() { return decoding_; }

 private:
  MemoryGate decoding_;
};

// One holder's share of a budget; given back on destruction. Belongs to one thread at a time.
// Movable. The budget must outlive it.
class MemoryReservation {
 public:
  MemoryReservation() = default;
  explicit MemoryReservation(MemoryBudget& budget) : budget_(&budget) {}
  MemoryReservation(MemoryReservation&& other) noexcept;
  MemoryReservation& operator=(MemoryReservation&& other) noexcept;
  ~MemoryReservation();

  // Makes the share exactly `bytes`. False (and no change) when the budget has no room; shrinking
  // always succeeds. Without a budget (default-constructed) always true.
  bool resize(std::size_t bytes);
  void clear();
  std::size_t bytes() const { return bytes_; }

 private:
  MemoryBudget* budget_ = nullptr;
  std::size_t bytes_ = 0;
};

}  // namespace lynxdb::base
