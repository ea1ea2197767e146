// Codes of keys of up to 12 bytes: numbers, short texts, pairs of codes.
//
// Keys lie in the table itself, so that finding one takes one line of memory. Many are looked for
// at once, so that their lines are on their way together.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "platform/base/scatter.h"
#include "platform/base/text_hash.h"

namespace lynxdb::query {

inline constexpr std::uint32_t kNoCode = 0xffffffffU;
// Keys that are looked for together, at most.
inline constexpr std::size_t kKeysAtOnce = 128;

// Not thread-safe.
class WordTable {
 public:
  struct Key {
    std::uint64_t word;
    std::uint32_t tag;
    std::uint32_t hash;
  };
  static Key key(std::uint64_t word, std::uint32_t tag = 0) {
    const std::uint64_t folded = base::folded_product(
        word ^ base::kHashSecret, 0xe7037ed1a0b428dbULL ^ (std::uint64_t{tag} << 16U));
    return {word, tag, static_cast<std::uint32_t>((folded * 0x9e3779b97f4a7c15ULL) >> 32U)};
  }

  WordTable() : slots_(kFirstSlots) {}

  void prefetch(const Key& key) const { __builtin_prefetch(&slots_[key.hash & mask_]); }

  // For a key that peek() did not find: the slots behind its first may lie in the next line.
  void prefetch_further(const Key& key) const {
    __builtin_prefetch(&slots_[(key.hash + 3) & mask_]);
  }

  // The code of a key that lies where it is looked for first, as most do; else kNoCode. Without a
  // branch, which would go wrong often.
  std::uint32_t peek(const Key& key) const {
    const Slot& slot = slots_[key.hash & mask_];
    const std::uint64_t difference = (slot.word ^ key.word) | (slot.tag ^ key.tag);
    return slot.code | (0U - static_cast<std::uint32_t>(difference != 0));
  }

  // Its code, or kNoCode.
  std::uint32_t find(const Key& key) const {
    std::size_t i = key.hash & mask_;
    while (slots_[i].code != kNoCode && (slots_[i].word != key.word || slots_[i].tag != key.tag))
      i = (i + 1) & mask_;
    return slots_[i].code;
  }

  // The code of the key. When it is new, `add` gives it, and leaves this table alone.
  template <typename Add>
  std::uint32_t find_or_add(const Key& key, Add&& add) {
    std::size_t i = key.hash & mask_;
    for (; slots_[i].code != kNoCode; i = (i + 1) & mask_)
      if (slots_[i].word == key.word && slots_[i].tag == key.tag) return slots_[i].code;
    const std::uint32_t code = add();
    slots_[i] = {key.word, key.tag, code};
    if (++used_ > used_max_) grow();
    return code;
  }

  std::size_t size() const { return used_; }
  void reserve(std::size_t keys);
  std::size_t memory_bytes() const { return slots_.capacity() * sizeof(Slot); }

 private:
  struct alignas(16) Slot {
    std::uint64_t word = 0;
    std::uint32_t tag = 0;
    std::uint32_t code = kNoCode;
  };
  static constexpr std::size_t kFirstSlots = 4;

  void grow();
  void rehash(std::size_t slots);

  std::vector<Slot> slots_;  // A power of two.
  std::size_t mask_ = kFirstSlots - 1;
  std::size_t used_ = 0;
  std::size_t used_max_ = kFirstSlots / 2;
};

// Calls fetch(i), and some steps later use(i), for each i below `count`. Processors drop prefetches
// that come in a burst.
template <typename Fetch, typename Use>
__attribute__((always_inline)) inline void with_lead(std::size_t count, Fetch&& fetch, Use&& use) {
  const std::size_t lead = count < 16 ? count : 16;
  for (std::size_t i = 0; i < lead; ++i) fetch(i);
  for (std::size_t i = lead; i < count; ++i) {
    fetch(i);
    use(i - lead);
  }
  for (std::size_t i = count - lead; i < count; ++i) use(i);
}

// Writes each i whose code is kNoCode to `missing`, and says how many they are.
inline std::size_t list_missing(const std::uint32_t* codes, std::size_t count,
                                std::uint8_t* missing) {
  std::size_t size = 0;
  base::scatter(
      count, [&](std::size_t i) { return codes[i] == kNoCode ? 1 : 0; },
      [&](std::size_t i, std::size_t is_missing) {
        missing[size] = static_cast<std::uint8_t>(i);
        size += is_missing;
      });
  return size;
}

// Calls resolve(i), which gives the code, for each i whose code is kNoCode; in order.
template <typename Fetch, typename Resolve>
void resolve_missing(std::uint32_t* codes, std::size_t count, Fetch&& fetch, Resolve&& resolve) {
  std::uint8_t missing[kKeysAtOnce];
  with_lead(
      list_missing(codes, count, missing), [&](std::size_t at) { fetch(missing[at]); },
      [&](std::size_t at) { codes[missing[at]] = resolve(missing[at]); });
}
template <typename Resolve>
void resolve_missing(std::uint32_t* codes, std::size_t count, Resolve&& resolve) {
  resolve_missing(codes, count, [](std::size_t) {}, resolve);
}

}  // namespace lynxdb::query
