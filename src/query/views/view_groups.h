// A view's groups in memory, where new events and stored rows are merged and the limit applies.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "consensus/metadata/deletes.h"
#include "platform/base/memory_budget.h"
#include "query/groups/aggregation_groups.h"
#include "query/views/rows.h"

namespace lynxdb::storage {
struct RetentionBorder;
}  // namespace lynxdb::storage

namespace lynxdb::views {

// What it refers to must outlive whatever it is given to.
struct Grouping {
  const Layout& layout;
  // A bucket keeps that many of its largest groups, and merges the rest into its overflow group.
  std::uint64_t groups_max;
  base::MemoryBudget& memory;
};

// Not thread-safe. Errors: kOutOfBudget; kCorruption.
class ViewGroups {
 public:
  explicit ViewGroups(const Grouping& grouping);

  // Reads their times, keys and states. They may come in any order and repeat groups.
  Result<> add(const Rows& rows);
  // Groups of Layout::shard_text, as query::encode_groups() writes them.
  Result<> add_encoded(std::string_view groups);
  Rows rows();

 private:
  Result<> settle();
  void limit_groups();

  const Grouping grouping_;
  const std::shared_ptr<const query::AggregationSpec> spec_;
  query::GroupSet groups_;
  std::size_t limited_size_ = 0;  // After the last limit_groups().
  base::MemoryReservation memory_;
};

// Decodes the states of only those buckets that are in both.
Result<Rows> merge_rows(const Grouping& grouping, const Rows& stored, const Rows& added);

// Which events to aggregate.
struct EventScan {
  query::LogWindow window;
  TimeRange range{};
  // These deletes' events are left out. Those of all other pending deletes count.
  std::vector<metadata::DeleteFilter> hidden{};
  // Also the events that have expired or whose index was dropped, as far as they still exist.
  bool includes_expired = false;
  const storage::RetentionBorder* border = nullptr;  // What has expired. Null: as of the scan.
};

// Runs the layout's shard text over its inputs, and passes each block of groups to `take`.
using TakeGroups = std::function<Result<>(std::string_view groups)>;
using ScanEvents =
    std::function<Result<>(const Layout& root, const EventScan& scan, const TakeGroups& take)>;

// The rows that those events make in the view, through all the views that it is built on.
Result<Rows> aggregate_events(const Grouping& grouping, const ScanEvents& events, EventScan scan);

}  // namespace lynxdb::views
