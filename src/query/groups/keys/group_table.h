// Groups by text form: a combination of key values becomes a group number.
//
// Each key has its codes (group_table_interner.h); combinations of codes are numbered pair by pair.
// A group remembers the lowest type of each of its keys, in the order of the data model: that is
// how it is printed. Null is a value like any other here.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/column.h"
#include "platform/base/result.h"
#include "query/groups/keys/group_table_interner.h"
#include "query/groups/keys/pair_table.h"

namespace lynxdb::query {

// Groups count from 0 in order of first appearance. Without keys there is one group, from the
// start. Not thread-safe.
class GroupTable {
 public:
  explicit GroupTable(std::size_t keys);

  // The group of each row of [first, first + groups.size()), made where it is new. One column per
  // key, without lists.
  void assign(std::span<const event::ColumnPtr> keys, std::size_t first,
              std::span<std::uint32_t> groups);
  // The same of values: those of key k are keys[k].
  void assign_values(std::span<const std::vector<event::ValueView>> keys,
                     std::span<std::uint32_t> groups);
  // Group g of `other` is group result[g] here, made where it is new. Once interrupted() the result
  // means nothing.
  std::vector<std::uint32_t> merge(const GroupTable& other);

  std::size_t size() const { return size_; }
  std::size_t keys() const { return keys_.size(); }
  // Borrowed until the table changes.
  event::ValueView value(std::size_t key, std::uint32_t group, std::string& scratch) const;
  std::string text(std::size_t key, std::uint32_t group) const {
    return keys_[key].interner.text(code(key, group));
  }
  // The number of the key's value: the same for groups that share it, in order of first appearance.
  std::uint32_t code(std::size_t key, std::uint32_t group) const {
    return keys_.size() == 1 ? group : keys_[key].codes[group];
  }
  const KeyInterner& interner(std::size_t key) const { return keys_[key].interner; }

  // All groups, ascending key by key; values of one key that sort as equal are ordered by text, so
  // that groups whose first keys agree in value and text are neighbours. The first `keys_by_text`
  // keys sort as their texts: there the types do not matter. In no order once interrupted().
  std::vector<std::uint32_t> sorted(std::size_t keys_by_text = 0) const;
  // The same of these groups, each named once.
  std::vector<std::uint32_t> sorted(std::vector<std::uint32_t> groups,
                                    std::size_t keys_by_text = 0) const;
  // The key of these groups, one row each.
  event::ColumnPtr key_column(std::size_t key, std::span<const std::uint32_t> groups) const;

  // The key of one group as bytes, and back: the group with that key, made if it is new.
  void encode_key(std::uint32_t group, std::string& out) const;
  Result<std::uint32_t> decode_key(std::string_view& bytes);
  // What add_key_hashes() makes of the rows of that group.
  std::uint64_t hash(std::uint32_t group) const;
  // For a walk through all groups that is at this one. With several keys, values lie far apart.
  void prefetch_beyond(std::uint32_t group) const;

  using Fill = std::vector<KeyInterner::Fill>;  // Of each key, or empty.
  Fill fill() const;
  void reserve(const Fill& fill);

  std::size_t memory_bytes() const;

 private:
  struct Key {
    KeyInterner interner;
    std::vector<std::uint32_t> codes;  // Per group; of a single key it would count 0, 1, 2...
    std::vector<std::uint8_t> types;   // Per group, the lowest type seen.
    std::uint32_t types_seen = 0;      // Bit per type.
    PairTable pairs;  // Of the number of the keys before, and the code; not of the first.
  };

  // The groups of the rows whose codes are in row_codes_; those of the first key in `groups`.
  void number_rows(std::span<std::uint32_t> groups);
  std::uint32_t* row_codes(std::size_t key, std::span<std::uint32_t> groups);
  void note_types(Key& key, const event::Column& column, std::size_t first,
                  std::span<const std::uint32_t> groups);
  void lower_type(Key& key, std::uint32_t group, event::Type type);
  std::vector<std::uint32_t> ranks(std::size_t key, bool by_text,
                                   std::span<const std::uint32_t> groups) const;

  std::vector<Key> keys_;
  std::size_t size_ = 0;
  std::vector<std::vector<std::uint32_t>> row_codes_;  // Scratch of assign, per key.
};

}  // namespace lynxdb::query
