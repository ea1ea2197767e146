// Codes of long texts, by their hash. Who uses it keeps the texts, and compares them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "groups/keys/word_table.h"

namespace lynxdb::query {

// Not thread-safe.
class TextTable {
 public:
  TextTable() : slots_(kFirstSlots) {}

  void prefetch(std::uint32_t hash) const {
    __builtin_prefetch(&slots_[hash & mask_]);
    __builtin_prefetch(&slots_[(hash + kNearSlots - 1) & mask_]);
  }

  // A code of that hash, if it lies near where it is looked for first, as nearly all do; else
  // kNoCode. Without a branch, which would go wrong often.
  std::uint32_t candidate(std::uint32_t hash) const {
    std::uint32_t code = kNoCode;
    for (std::size_t i = 0; i < kNearSlots; ++i) {
      const Slot& slot = slots_[(hash + i) & mask_];
      // All ones unless the hashes are the same. The compiler makes a branch of a comparison.
      std::uint64_t difference = slot.hash ^ hash;
      __asm__("" : "+r"(difference));
      code = std::min(code, slot.code | static_cast<std::uint32_t>((0 - difference) >> 32U));
    }
    return code;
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
    if (++used_ * 8 > slots_.size() * 5) grow();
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
  static constexpr std::size_t kNearSlots = 3;

  void grow();
  void rehash(std::size_t slots);

  std::vector<Slot> slots_;  // A power of two.
  std::size_t mask_ = kFirstSlots - 1;
  std::size_t used_ = 0;
};

}  // namespace lynxdb::query
