// Numbers distinct keys 0, 1, 2... in the order in which they first appear.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "platform/base/hash.h"
#include "platform/base/text_hash.h"

namespace lynxdb::segment::summary {

inline bool same_key(std::uint64_t a, std::uint64_t b) { return a == b; }
inline bool same_key(std::string_view a, std::string_view b) { return base::same_text(a, b); }

// Key is std::uint64_t, or a std::string_view whose bytes outlive it.
template <typename Key>
class Numbering {
 public:
  std::uint32_t of(Key key) {
    std::uint32_t& slot = slot_for(key);
    return slot != 0 ? slot - 1 : add(key, slot);
  }

  // For a table that is larger than the processor's caches.
  void prefetch(Key key) const { __builtin_prefetch(&slots_[hash(key) & (slots_.size() - 1)]); }

  std::uint32_t size() const { return static_cast<std::uint32_t>(keys_.size()); }
  const std::vector<Key>& keys() const { return keys_; }

 private:
  static std::uint64_t hash(std::uint64_t key) { return base::mix64(key); }
  static std::uint64_t hash(std::string_view key) { return base::text_hash(key); }

  std::uint32_t& slot_for(Key key) {
    const std::size_t mask = slots_.size() - 1;
    std::size_t at = hash(key) & mask;
    while (slots_[at] != 0 && !same_key(keys_[slots_[at] - 1], key)) at = (at + 1) & mask;
    return slots_[at];
  }

  __attribute__((noinline)) std::uint32_t add(Key key, std::uint32_t& slot) {
    keys_.push_back(key);
    slot = size();
    if (2 * keys_.size() > slots_.size()) grow();
    return size() - 1;
  }

  void grow() {
    slots_.assign(4 * slots_.size(), 0);
    for (std::uint32_t i = 0; i < size(); ++i) slot_for(keys_[i]) = i + 1;
  }

  std::vector<Key> keys_;
  std::vector<std::uint32_t> slots_ = std::vector<std::uint32_t>(1024);  // A number plus 1, or 0.
};

inline std::uint64_t pair_key(std::uint32_t high, std::uint32_t low) {
  return (std::uint64_t{high} << 32U) | low;
}

// Divides items into classes that agree in all codes seen so far.
struct Classes {
  explicit Classes(std::size_t items) : of_item(items), first_item(items == 0 ? 0 : 1) {}

  // `codes` has one for each item.
  Classes split_by(std::span<const std::uint32_t> codes) const {
    Classes split = *this;
    Numbering<std::uint64_t> added;
    for (std::uint32_t item = 0; item < of_item.size(); ++item) {
      // Labels often follow from each other, and then nothing is hashed.
      if (codes[item] == codes[first_item[of_item[item]]]) continue;
      split.of_item[item] = size() + added.of(pair_key(of_item[item], codes[item]));
      if (split.of_item[item] == split.size()) split.first_item.push_back(item);
    }
    return split;
  }
  std::uint32_t size() const { return static_cast<std::uint32_t>(first_item.size()); }

  std::vector<std::uint32_t> of_item;
  std::vector<std::uint32_t> first_item;  // Of each class.
};

}  // namespace lynxdb::segment::summary
