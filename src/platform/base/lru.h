// A map that keeps its entries in the order of their last use, and the sum of their costs.
#pragma once

#include <cstddef>
#include <functional>
#include <iterator>
#include <list>
#include <map>
#include <type_traits>
#include <unordered_map>
#include <utility>

namespace lynxdb::base {

// Not thread-safe. It evicts nothing by itself: the owner calls trim(), or erases oldest(). An
// entry stays at its address until it is erased or replaced. Each key is stored once, and is found
// in a hash table if there is a `Hash`, otherwise in a tree.
template <typename Key, typename Value, typename Hash = void>
class Lru {
 public:
  struct Entry {
    Key key;  // Only `value` may be changed.
    Value value;
    std::size_t cost;
  };
  using iterator = typename std::list<Entry>::iterator;

  Lru() = default;
  Lru(const Lru&) = delete;
  Lru& operator=(const Lru&) = delete;

  // The most recently used first.
  auto begin() { return entries_.begin(); }
  auto end() { return entries_.end(); }
  auto begin() const { return entries_.begin(); }
  auto end() const { return entries_.end(); }
  // There must be one.
  iterator oldest() { return std::prev(entries_.end()); }

  bool empty() const { return entries_.empty(); }
  std::size_t size() const { return entries_.size(); }
  std::size_t cost() const { return cost_; }

  // These two do not count as a use.
  bool contains(const Key& key) const { return places_.contains(std::cref(key)); }
  iterator find(const Key& key) {
    const auto found = places_.find(std::cref(key));
    return found == places_.end() ? entries_.end() : found->second;
  }

  void touch(iterator entry) { entries_.splice(entries_.begin(), entries_, entry); }
  // Finds and touches. Null if there is none.
  Value* use(const Key& key) {
    const auto entry = find(key);
    if (entry == entries_.end()) return nullptr;
    touch(entry);
    return &entry->value;
  }

  // As the most recently used. Replaces an entry with the same key.
  Value& add(Key key, Value value, std::size_t entry_cost = 0) {
    if (const auto old = find(key); old != entries_.end()) erase(old);
    entries_.push_front(Entry{std::move(key), std::move(value), entry_cost});
    places_.emplace(std::cref(entries_.front().key), entries_.begin());
    cost_ += entry_cost;
    return entries_.front().value;
  }

  void erase(iterator entry) {
    cost_ -= entry->cost;
    places_.erase(std::cref(entry->key));
    entries_.erase(entry);
  }
  // Erases the oldest entries until the others cost at most `cost_max`.
  void trim(std::size_t cost_max) {
    while (cost_ > cost_max) erase(oldest());
  }

 private:
  using KeyRef = std::reference_wrapper<const Key>;

  std::list<Entry> entries_;
  std::conditional_t<std::is_void_v<Hash>, std::map<KeyRef, iterator, std::less<Key>>,
                     std::unordered_map<KeyRef, iterator, Hash, std::equal_to<Key>>>
      places_;
  std::size_t cost_ = 0;
};

}  // namespace lynxdb::base
