// Codes of long texts, by their hash. Who uses it keeps the texts, and compares them.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <vector>

#include "platform/base/byte_block.h"
#include "query/groups/keys/word_table.h"

namespace lynxdb::query {

// Not thread-safe.
class TextTable {
 public:
  TextTable() : slots_(kFirstSlots + kNearSlots - 1) {}

  void prefetch(std::uint32_t hash) const {
    __builtin_prefetch(&slots_[hash & mask_]);
    __builtin_prefetch(&slots_[(hash & mask_) + kNearSlots - 1]);
  }

  // A code of that hash, if it lies near where it is looked for first, as nearly all do; else
  // kNoCode. Without a branch, which would go wrong often.
  std::uint32_t candidate(std::uint32_t hash) const {
    using Four = std::uint32_t __attribute__((vector_size(16)));
    std::array<Four, 2> near;
    static_assert(sizeof near == kNearSlots * sizeof(Slot));
    std::memcpy(near.data(), &slots_[hash & mask_], sizeof near);
    const Four hashes = __builtin_shufflevector(near[0], near[1], 0, 2, 4, 6);
    const unsigned same = base::mask_of(hashes == hash);  // Four bits for each slot.
    const std::uint32_t code = slots_[(hash & mask_) + (std::countr_zero(same | 0x1000U) / 4)].code;
    static_assert(kNoCode == ~std::uint32_t{0});
    return code | (0U - (same == 0 ? 1U : 0U));
  }

  // The code of that hash for which `same` is true, or kNoCode.
  template <typename Same>
  std::uint32_t find(std::uint32_t hash, Same&& same) const {
    std::size_t i = hash & mask_;
    while (slots_[i].code != kNoCode && (slots_[i].hash != hash || !same(slots_[i].code)))
      i = (i + 1) & mask_;
    return slots_[i].code;
  }

  // The same; if there is none, `add` gives it.
  template <typename Same, typename Add>
  std::uint32_t find_or_add(std::uint32_t hash, Same&& same, Add&& add) {
    std::size_t i = hash & mask_;
    for (; slots_[i].code != kNoCode; i = (i + 1) & mask_)
      if (slots_[i].hash == hash && same(slots_[i].code)) return slots_[i].code;
    const std::uint32_t code = add();
    slots_[i] = {hash, code};
    if (++used_ * 8 > (mask_ + 1) * 5) grow();
    return code;
  }

  std::size_t size() const { return used_; }
  void reserve(std::size_t texts);
  std::size_t memory_bytes() const { return slots_.capacity() * sizeof(Slot); }

 private:
  struct Slot {
    std::uint32_t hash = 0;
    std::uint32_t code = kNoCode;
  };
  static constexpr std::size_t kFirstSlots = 4;
  static constexpr std::size_t kNearSlots = 4;

  void grow();
  void rehash(std::size_t slots);

  std::vector<Slot> slots_;  // A power of two, and empty ones that candidate() may read.
  std::size_t mask_ = kFirstSlots - 1;
  std::size_t used_ = 0;
};

}  // namespace lynxdb::query
