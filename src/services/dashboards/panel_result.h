// What a query's result means for its panel: how to draw it, and which events are behind it.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "query/engine/plan/shape.h"
#include "query/spl2/ast.h"

namespace lynxdb::dashboards {

// One of kPanelTypes, for a panel that names none.
std::string_view panel_type_of(const spl2::Query& query, query::ResultType type,
                               std::span<const std::string> columns,
                               std::span<const event::EventBatch> rows);

struct Drill {
  std::string query{};              // The leading row-by-row commands.
  std::vector<std::string> keys{};  // Columns of the result that are fields of those events.
  std::string series{};             // Of a timechart: the field that names its series.
  std::size_t aggregates = 0;       // Likewise.
};

// Nullopt if the query does not begin with stored events.
std::optional<Drill> drill_of(const spl2::Query& query, std::span<const std::string> columns);

}  // namespace lynxdb::dashboards
