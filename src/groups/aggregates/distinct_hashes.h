// The distinct hashes of one group: all of them up to a limit, beyond it a HyperLogLog.
//
//   state := size + 1:varint fixed*size | 0 registers
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "groups/aggregates/hyperloglog.h"

namespace lynxdb::query {

// `exact_max` is the limit, and the same in all calls. Not thread-safe.
class DistinctHashes {
 public:
  void prefetch(std::uint64_t hash) const {
    if (slots_) __builtin_prefetch(&slots_[hash & mask_]);
  }
  // True for most hashes that it has, false for all others. Its branches seldom go wrong.
  bool surely_has(std::uint64_t hash) const {
    if (!slots_ || hash == 0) return false;
    return std::min(slots_[hash & mask_] ^ hash, slots_[(hash + 1) & mask_] ^ hash) == 0;
  }
  void add(std::uint64_t hash, std::size_t exact_max) {
    if (hash == 0) hash = 1;  // 0 marks a free slot.
    if (sketch_) return sketch_->add(hash);
    if (size_ >= room()) reserve(size_ + 1);
    std::size_t slot = hash & mask_;
    for (; slots_[slot] != 0; slot = (slot + 1) & mask_)
      if (slots_[slot] == hash) return;
    slots_[slot] = hash;
    if (++size_ > exact_max) become_sketch();
  }
  void merge(const DistinctHashes& other, std::size_t exact_max);

  bool is_estimate() const { return sketch_ != nullptr; }
  std::uint64_t count(std::size_t exact_max) const {
    return sketch_ ? std::max<std::uint64_t>(sketch_->estimate(), exact_max + 1) : size_;
  }

  void encode(std::string& out) const;
  Result<> decode(std::string_view& bytes, std::size_t exact_max);
  std::size_t heap_bytes() const {
    return sketch_ ? sketch_->memory_bytes() : slots().size_bytes();
  }

 private:
  std::span<const std::uint64_t> slots() const { return {slots_.get(), slots_ ? mask_ + 1 : 0}; }
  std::size_t room() const { return std::size_t{mask_ + 1} * 5 / 8; }
  void reserve(std::size_t hashes);
  void become_sketch();

  std::unique_ptr<std::uint64_t[]> slots_;  // Open-addressed; a power of two.
  std::uint32_t mask_ = 0;
  std::uint32_t size_ = 0;
  std::unique_ptr<HyperLogLog> sketch_;
};

}  // namespace lynxdb::query
