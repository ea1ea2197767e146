// A sorted map of which a copy costs next to nothing: copies share what they have in common, and a
// change copies the few entries around it. For states of which each version is kept by readers
// while the next one is made.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

#include "platform/base/check.h"

namespace lynxdb::metadata {

// Reads are as those of std::map; a change names its key. Like std::map it may be read, and copied,
// by many threads at once, as long as none changes it.
template <typename Key, typename Value>
class PersistentMap {
 public:
  using key_type = Key;
  using mapped_type = Value;
  using value_type = std::pair<Key, Value>;

 private:
  // Entries in order, at least one. `owner`: the map that may change it in place, because no copy
  // of that map was made since it has the leaf.
  struct Leaf {
    std::uint64_t owner = 0;
    std::vector<value_type> entries;
  };
  using Leaves = std::vector<std::shared_ptr<Leaf>>;
  // A change copies one leaf and the list of them: both are short.
  static constexpr std::size_t kLeafBytes = 4096;
  static constexpr std::size_t kLeafMax = std::max<std::size_t>(kLeafBytes / sizeof(value_type), 8);

 public:
  class const_iterator {
   public:
    using iterator_category = std::forward_iterator_tag;
    using value_type = PersistentMap::value_type;
    using difference_type = std::ptrdiff_t;
    using pointer = const value_type*;
    using reference = const value_type&;

    const_iterator() = default;
    reference operator*() const { return (*leaf_)->entries[at_]; }
    pointer operator->() const { return &**this; }
    const_iterator& operator++() {
      if (++at_ < (*leaf_)->entries.size()) return *this;
      ++leaf_;
      at_ = 0;
      return *this;
    }
    const_iterator operator++(int) {
      const_iterator before = *this;
      ++*this;
      return before;
    }
    friend bool operator==(const const_iterator&, const const_iterator&) = default;

   private:
    friend class PersistentMap;
    const_iterator(typename Leaves::const_iterator leaf, std::size_t at) : leaf_(leaf), at_(at) {}

    typename Leaves::const_iterator leaf_{};
    std::size_t at_ = 0;
  };
  using iterator = const_iterator;

  PersistentMap() = default;
  PersistentMap(std::initializer_list<value_type> entries) {
    for (const value_type& entry : entries) (*this)[entry.first] = entry.second;
  }
  PersistentMap(const PersistentMap& other) : leaves_(other.leaves_), size_(other.size_) {
    // Its leaves are not its own any more. Copies of what is shared leave it alone.
    if (other.owner_.load(std::memory_order_relaxed) != 0) other.owner_ = 0;
  }
  PersistentMap(PersistentMap&& other) noexcept { swap(other); }
  PersistentMap& operator=(PersistentMap other) noexcept {
    swap(other);
    return *this;
  }
  ~PersistentMap() = default;

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const_iterator begin() const { return {leaves_.begin(), 0}; }
  const_iterator end() const { return {leaves_.end(), 0}; }

  const value_type& back() const { return leaves_.back()->entries.back(); }
  const_iterator lower_bound(const Key& key) const {
    const auto leaf = std::partition_point(
        leaves_.begin(), leaves_.end(),
        [&](const std::shared_ptr<Leaf>& one) { return one->entries.back().first < key; });
    if (leaf == leaves_.end()) return end();
    const auto& entries = (*leaf)->entries;
    const auto entry = std::partition_point(entries.begin(), entries.end(),
                                            [&](const value_type& one) { return one.first < key; });
    return {leaf, static_cast<std::size_t>(entry - entries.begin())};
  }
  const_iterator find(const Key& key) const {
    const const_iterator found = lower_bound(key);
    return found != end() && found->first == key ? found : end();
  }
  bool contains(const Key& key) const { return find(key) != end(); }
  const Value& at(const Key& key) const {
    const const_iterator found = find(key);
    LYNXDB_CHECK(found != end());
    return found->second;
  }

  // Null: it is not there. What is changed by it is changed before the next call, copies included.
  Value* edit(const Key& key) {
    const const_iterator found = find(key);
    return found == end() ? nullptr : &own(leaf_of(found)).entries[found.at_].second;
  }
  // Calls `change` with each key and value, in order.
  template <typename Change>
  void edit_all(const Change& change) {
    for (std::size_t leaf = 0; leaf < leaves_.size(); ++leaf)
      for (auto& [key, value] : own(leaf).entries) change(std::as_const(key), value);
  }
  Value& operator[](const Key& key) {
    if (Value* const value = edit(key)) return *value;
    return insert(key);
  }
  // How many there were: 0 or 1.
  std::size_t erase(const Key& key) {
    const const_iterator found = find(key);
    if (found == end()) return 0;
    const std::size_t leaf = leaf_of(found);
    auto& entries = own(leaf).entries;
    entries.erase(entries.begin() + static_cast<std::ptrdiff_t>(found.at_));
    // Sparse leaves are joined, or the list of them would grow with the map's history.
    if (leaf > 0 && leaves_[leaf - 1]->entries.size() + entries.size() <= kLeafMax / 2) {
      auto& previous = own(leaf - 1).entries;
      for (value_type& entry : entries) previous.push_back(std::move(entry));
      entries.clear();
    }
    if (entries.empty()) leaves_.erase(leaves_.begin() + static_cast<std::ptrdiff_t>(leaf));
    --size_;
    return 1;
  }
  void clear() { *this = PersistentMap(); }

  // Calls `report(before, after)` for each key whose value differs; null where it is absent.
  template <typename Report>
  void changes_since(const PersistentMap& older, const Report& report) const {
    const_iterator before = older.begin();
    const_iterator after = begin();
    while (before != older.end() || after != end()) {
      const bool has_both = before != older.end() && after != end();
      if (has_both && before.at_ == 0 && after.at_ == 0 && *before.leaf_ == *after.leaf_) {
        ++before.leaf_;
        ++after.leaf_;
      } else if (has_both ? before->first < after->first : after == end()) {
        report(&(before++)->second, nullptr);
      } else if (!has_both || after->first < before->first) {
        report(nullptr, &(after++)->second);
      } else {
        if (before->second != after->second) report(&before->second, &after->second);
        ++before;
        ++after;
      }
    }
  }

  friend bool operator==(const PersistentMap& a, const PersistentMap& b) {
    return a.size_ == b.size_ && std::equal(a.begin(), a.end(), b.begin());
  }

 private:
  void swap(PersistentMap& other) noexcept {
    leaves_.swap(other.leaves_);
    std::swap(size_, other.size_);
    owner_ = other.owner_.exchange(owner_);
  }

  std::size_t leaf_of(const const_iterator& at) const {
    return static_cast<std::size_t>(at.leaf_ - leaves_.begin());
  }

  // The leaf, to be changed: no other map has it.
  Leaf& own(std::size_t leaf) {
    if (owner_ == 0) owner_ = next_owner();
    std::shared_ptr<Leaf>& held = leaves_[leaf];
    if (held->owner != owner_) held = std::make_shared<Leaf>(Leaf{owner_, held->entries});
    return *held;
  }
  static std::uint64_t next_owner() {
    static std::atomic<std::uint64_t> last{0};
    return ++last;
  }

  // `key` is not there.
  Value& insert(const Key& key) {
    const const_iterator next = lower_bound(key);
    // Keys mostly grow: the last leaf is filled, and never split.
    const bool is_last = next == end();
    if (is_last && (leaves_.empty() || leaves_.back()->entries.size() >= kLeafMax))
      leaves_.push_back(std::make_shared<Leaf>(Leaf{0, {}}));
    std::size_t leaf = is_last ? leaves_.size() - 1 : leaf_of(next);
    std::size_t at = is_last ? leaves_[leaf]->entries.size() : next.at_;
    if (!is_last && leaves_[leaf]->entries.size() >= kLeafMax) {
      split(leaf);
      if (at > leaves_[leaf]->entries.size()) at -= leaves_[leaf++]->entries.size();
    }
    ++size_;
    auto& entries = own(leaf).entries;
    return entries.emplace(entries.begin() + static_cast<std::ptrdiff_t>(at), key, Value())->second;
  }
  void split(std::size_t leaf) {
    auto& entries = own(leaf).entries;
    const auto middle = entries.begin() + static_cast<std::ptrdiff_t>(entries.size() / 2);
    auto upper = std::make_shared<Leaf>(Leaf{owner_, {middle, entries.end()}});
    entries.erase(middle, entries.end());
    leaves_.insert(leaves_.begin() + static_cast<std::ptrdiff_t>(leaf) + 1, std::move(upper));
  }

  Leaves leaves_;
  std::size_t size_ = 0;
  // Of the leaves that are this map's alone. Copying a map takes it away from the original.
  mutable std::atomic<std::uint64_t> owner_{0};
};

}  // namespace lynxdb::metadata
