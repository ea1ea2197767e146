// Groups and their aggregate states: what a worker fills, a spill file holds and a merge produces.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/groups/aggregation.h"
#include "query/groups/group_rows.h"
#include "query/groups/keys/group_table.h"

namespace lynxdb::query {

//   entry := key  state*     one group, as GroupTable and AggregateStates encode them
//
// Not thread-safe.
class GroupSet {
 public:
  explicit GroupSet(std::shared_ptr<const AggregationSpec> spec);

  void reserve(const GroupTable::Fill& fill) { table_.reserve(fill); }

  // Adds the rows of a batch; some are left out once interrupted().
  void add(const event::EventBatch& batch);
  // The same of rows [begin, end).
  void add(const GroupRows& rows, std::size_t begin, std::size_t end);
  // With `execution` large states are merged side by side, on its threads. Leaves anything once
  // interrupted(). Group g of `other` is group result[g] here.
  std::vector<std::uint32_t> merge(const GroupSet& other, Execution* execution = nullptr);
  // The same under other keys: group g of `other` has those of row g, which hold no lists. Leaves
  // anything once interrupted().
  void merge_as(std::span<const event::ColumnPtr> keys, const GroupSet& other);
  void encode(std::uint32_t group, std::string& out) const;
  // Merges entries, back to back. Error: kCorruption.
  Result<> merge_encoded(std::string_view entries);

  const AggregationSpec& spec() const { return *spec_; }
  const GroupTable& table() const { return table_; }
  std::size_t size() const { return table_.size(); }
  const AggregateStates& states(std::size_t call) const { return *states_[call]; }
  // Of the rows that were added last.
  std::span<const std::uint32_t> last_groups() const { return groups_; }
  // Of rows whose keys were all added before.
  std::vector<std::uint32_t> groups_of(const GroupRows& rows);
  // The rows of these groups: keys, then aggregates. With `only`, just the columns of these names.
  event::EventBatch rows(std::span<const std::uint32_t> groups, Hints& hints,
                         const std::vector<std::string>* only = nullptr) const;
  std::size_t memory_bytes() const;

 private:
  // Adds the rows of groups_, from origin.first on. Some are left out once interrupted().
  void update(std::size_t call, const event::Column* argument, RowOrigin origin) const;

  std::shared_ptr<const AggregationSpec> spec_;
  GroupTable table_;
  std::vector<std::unique_ptr<AggregateStates>> states_;
  std::vector<std::uint32_t> groups_;  // Scratch of add.
};

}  // namespace lynxdb::query
