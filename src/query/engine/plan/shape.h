// What rows look like behind each command: fixed columns or not, result type. Walked forwards.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "query/spl2/ast.h"

namespace lynxdb::query {

enum class ResultType : std::uint8_t { kEvents, kAggregate, kTimechart };

struct Shape {
  ResultType type = ResultType::kEvents;
  // The columns that every row prints, in order; nullopt when they depend on the data.
  std::optional<std::vector<std::string>> columns;
  // Columns made by the pipeline so far: calls whose text equals one mean that column.
  std::set<std::string> made;
};

// Shapes of the pipelines that a command or a source names.
using ShapeOfCte = std::function<Shape(const std::string& name)>;

Shape shape_of(const spl2::Pipeline& pipeline, const ShapeOfCte& cte);
// The shape behind `command`, given the one before it.
Shape shape_after(const spl2::Command& command, Shape before, const ShapeOfCte& cte);

// The shape before each of the pipeline's commands, as written, then the one after the last.
std::vector<Shape> shapes_along(const spl2::Pipeline& pipeline,
                                const std::vector<spl2::SourceName>& sources,
                                const ShapeOfCte& cte);

// Those of a query's CTEs, each worked out once: one may stand in the next one several times.
// Immutable.
class CteShapes {
 public:
  explicit CteShapes(const spl2::Query& query);
  // Lives no longer than this object.
  ShapeOfCte lookup() const;

 private:
  std::map<std::string, Shape> shapes_;
};

}  // namespace lynxdb::query
