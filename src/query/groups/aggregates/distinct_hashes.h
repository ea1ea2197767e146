// The distinct hashes of one group: all of them up to a limit, beyond it a HyperLogLog.
//
//   state := size + 1:varint fixed*size | 0 registers
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "platform/base/result.h"
#include "query/groups/aggregates/hyperloglog.h"

namespace lynxdb::query {

// `exact_max` is the limit, and the same in all calls. Not thread-safe.
class DistinctHashes {
 public:
  void prefetch(std::uint64_t hash) const {
    if (const auto* table = std::get_if<Table>(&kept_))
      __builtin_prefetch(&table->slots[hash & table->mask]);
  }
  // True for most hashes that it has, false for all others. Its branches seldom go wrong.
  bool surely_has(std::uint64_t hash) const {
    const auto* table = std::get_if<Table>(&kept_);
    if (table == nullptr || hash == 0) return false;
    return std::min(table->slots[hash & table->mask] ^ hash,
                    table->slots[(hash + 1) & table->mask] ^ hash) == 0;
  }
  void add(std::uint64_t hash, std::size_t exact_max) {
    if (hash == 0) hash = 1;  // 0 marks a free slot.
    if (auto* few = std::get_if<Few>(&kept_)) {
      for (std::size_t i = 0; i < std::min(few->size(), exact_max); ++i)
        if ((*few)[i] == hash || (*few)[i] == 0) return void((*few)[i] = hash);
      reserve(few->size() + 1);
    }
    auto* table = std::get_if<Table>(&kept_);
    if (table == nullptr) return std::get<Sketch>(kept_)->add(hash);
    if (table->size >= table->room()) reserve(table->size + 1);  // Keeps `table` valid.
    if (table->add(hash) && table->size > exact_max) become_sketch();
  }
  // Only while is_estimate().
  void add_to_estimate(std::span<const std::uint64_t> hashes) {
    HyperLogLog& sketch = *std::get<Sketch>(kept_);
    for (const std::uint64_t hash : hashes) sketch.add(std::max<std::uint64_t>(hash, 1));
  }
  void merge(const DistinctHashes& other, std::size_t exact_max);

  bool is_estimate() const { return std::holds_alternative<Sketch>(kept_); }
  std::uint64_t count(std::size_t exact_max) const;

  void encode(std::string& out) const;
  Result<> decode(std::string_view& bytes, std::size_t exact_max);
  std::size_t heap_bytes() const {
    if (const auto* sketch = std::get_if<Sketch>(&kept_)) return (*sketch)->memory_bytes();
    return std::holds_alternative<Table>(kept_) ? slots().size_bytes() : 0;
  }

 private:
  // Where groups are millions, most have no more, and need no memory elsewhere.
  using Few = std::array<std::uint64_t, 3>;
  struct Table {
    std::unique_ptr<std::uint64_t[]> slots;  // Open-addressed; a power of two.
    std::uint32_t mask = 0;
    std::uint32_t size = 0;

    std::size_t room() const { return std::size_t{mask + 1} * 5 / 8; }
    // Whether it is new. There must be room.
    bool add(std::uint64_t hash) {
      std::size_t slot = hash & mask;
      for (; slots[slot] != 0; slot = (slot + 1) & mask)
        if (slots[slot] == hash) return false;
      slots[slot] = hash;
      ++size;
      return true;
    }
  };
  using Sketch = std::unique_ptr<HyperLogLog>;

  // The first three are not for a sketch.
  std::span<const std::uint64_t> slots() const {
    if (const auto* few = std::get_if<Few>(&kept_)) return *few;
    const auto& table = std::get<Table>(kept_);
    return {table.slots.get(), std::size_t{table.mask} + 1};
  }
  std::size_t size() const;
  void reserve(std::size_t hashes);
  HyperLogLog& become_sketch();

  std::variant<Few, Table, Sketch> kept_;
};

}  // namespace lynxdb::query
