// Which values each group has, and how often: what values() and mode() are made of.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "query/groups/aggregates/aggregate.h"
#include "query/groups/keys/group_table_interner.h"
#include "query/groups/keys/split_table.h"

namespace lynxdb::query {

// Values are the same when their text forms are; each keeps the lowest type it had in its group.
class ValueCountStates : public AggregateStates {
 public:
  void resize(std::size_t groups) override {
    seen_.resize(groups);
    leaders_.resize(groups, kNowhere);
  }
  void update(std::span<const std::uint32_t> groups, const event::Column* argument,
              const RowOrigin& origin) override;
  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override;
  void encode(std::size_t group, std::string& out) const override;
  Result<> decode_append(std::string_view& bytes) override;
  std::size_t groups() const override { return seen_.size(); }
  std::size_t memory_bytes() const override;

 protected:
  // In sort order; texts decide between values that sort as equal.
  std::vector<event::Value> sorted_values(std::size_t group) const;
  // The first in sort order, of several. Asked again, it does not look at all values.
  event::Value most_frequent(std::size_t group) const;

 private:
  struct Seen {
    std::uint64_t count = 0;
    std::uint32_t code = 0;
    event::Type type = event::Type::kString;
  };
  struct Item;
  static constexpr std::uint32_t kNowhere = UINT32_MAX;
  // The values of a group with no more are looked through, and are not in `places_`.
  static constexpr std::size_t kScannedMax = 32;

  static std::uint64_t pair(std::size_t group, std::uint32_t code) {
    return (static_cast<std::uint64_t>(group) << 32U) | code;
  }
  // Where the group has the code; where it will be added if it does not.
  std::uint32_t place_for(std::size_t group, std::uint32_t code);
  void index(std::size_t group);
  void add(std::size_t group, std::uint32_t code, event::Type type, std::uint64_t count);
  void challenge(std::size_t group, std::uint32_t place) const;
  event::Value value(const Seen& seen) const;
  Item item(const Seen& seen) const;
  bool before(const Item& a, const Item& b) const;

  KeyInterner interner_;
  std::vector<std::vector<Seen>> seen_;  // Per group, each value once, in no order.
  std::size_t seen_bytes_ = 0;
  SplitTable<boost::unordered_flat_map<std::uint64_t, std::uint32_t, MixedWordHash>> places_;
  // The place of the most frequent value of each group that was asked for it, kept up from then on.
  mutable std::vector<std::uint32_t> leaders_;
};

}  // namespace lynxdb::query
