#include "tests/oracle/stored_events.h"

#include <algorithm>
#include <memory>
#include <sstream>
#include <string>

#include "platform/base/shortcuts.h"
#include "query/scan/cached_source.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::oracle {
namespace {

struct CaseStore {
  explicit CaseStore(std::size_t row_group_rows) : stored(row_group_rows) {}

  scan::stored_testing::Stored stored;
  event::ScanCounters counters;
};

event::EventBatch parse_stored_lines(const std::string& lines) {
  event::EventBatch batch = scan::stored_testing::parse(lines);
  batch.set(event::kSource,
            event::Column::constant(event::Value::string("test.log"), batch.rows()));
  return batch;
}

}  // namespace

query::OpenSource store_events(const Events& events, Random& random,
                               std::size_t row_group_rows_min) {
  const std::size_t count = events.rows.size();
  const auto store = std::make_shared<CaseStore>(row_group_rows_min + random.below(count / 2 + 1));
  const std::size_t flushed = random.chance(50) ? count : count - random.below(count / 3 + 1);
  const std::size_t first = random.below(flushed + 1);
  std::istringstream input(events.ndjson);
  const auto next_lines = [&](std::size_t wanted) {
    std::string lines;
    for (std::string line; wanted > 0 && std::getline(input, line); --wanted) lines += line + "\n";
    return parse_stored_lines(lines);
  };
  set_mode(base::Shortcut::kSummaries, base::ShortcutMode::kForced);
  for (const std::size_t size : {first, flushed - first})
    if (size > 0) store->stored.flushed(next_lines(size));
  set_mode(base::Shortcut::kSummaries, base::ShortcutMode::kAuto);
  if (flushed < count) store->stored.unflushed(next_lines(count - flushed));
  return
      [store](const auto& names, const query::ScanRequest& request, query::Execution& execution) {
        const storage::ReadView view = store->stored.view();
        return scan::open_cached_source(view, store->stored.opener(),
                                        scan::select_indexes(view, names, execution.hints), request,
                                        execution, store->counters, query::CacheUse::kOff);
      };
}

Rows in_stored_order(Rows rows) {
  rows = sorted(rows, [](const Row& a, const Row& b) {
    return a.read("_time").integer < b.read("_time").integer;
  });
  std::ranges::reverse(rows);
  return rows;
}

}  // namespace lynxdb::oracle
