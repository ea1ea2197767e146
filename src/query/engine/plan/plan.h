// From a pipeline's syntax to its plan: what the workers do beside the source, what one thread does
// behind them.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "query/engine/plan/rewrite.h"
#include "query/engine/plan/shape.h"
#include "query/engine/run/query_options.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// The shard part (`transforms`, then `partial` when it is set) runs beside each source; the
// coordinator part runs once over the merged rows. Indexes into `commands`.
struct Plan {
  std::vector<spl2::SourceName> sources;  // Empty: the first command makes the rows (multisearch).
  ScanRequest scan;                       // Exactly what the stored sources are asked.
  PlannedCommands commands;
  std::size_t whole_filters = 0;     // commands[0, whole_filters) let marked batches through.
  std::size_t transforms = 0;        // commands[0, transforms) are transforms.
  bool partial_aggregation = false;  // commands[transforms] is stats, timechart or top.
  std::size_t late_end = 0;          // With scan.late: commands[0, late_end) get packed fields.
  // Columns made before each command, for calls that mean them; one more for behind the last.
  std::vector<Shape> shapes;
  // Fields that each command must get; one more for the reader of the result.
  std::vector<FieldSet> needed;
  // The `patterns` of the query, if commands[transforms] only counts its templates. A second
  // reading then fetches the samples.
  std::optional<spl2::PatternsCommand> patterns{};
};

// What a plan depends on, beside its pipeline and the query's options.
struct PlanContext {
  FieldSet needed = FieldSet::everything();         // What the reader of the pipeline's rows uses.
  bool any_order = false;                           // That reader does not mind their order.
  std::vector<spl2::SourceName> default_sources{};  // See sources_of().
  ShapeOfCte cte = [](const std::string&) { return Shape(); };
  base::FeatureLevel level = base::kFloorFeatureLevel;  // Of the query's text.
  bool searches_other_scans = false;                    // See attached_values.h.
  bool reads_view = false;                              // See view_states.h.
  bool has_private_filter = false;  // The scan gets a filter that other nodes are not told of.
  bool is_fragment = false;         // Its groups are merged elsewhere.
  // Binds `lookup` commands to their tables. Empty: they stay as they are.
  std::function<Result<>(PlannedCommands&, FieldSet needed)> bind_tables{};
};

// Where a pipeline reads: empty when its first command makes the rows. `default_sources`: those of
// the pipeline around a subsearch without FROM.
std::vector<spl2::SourceName> sources_of(const spl2::Pipeline& pipeline,
                                         const std::vector<spl2::SourceName>& default_sources);

// Makes every decision that does not depend on the stored data. Nothing changes a plan afterwards:
// `explain` shows it, and the coordinator and other nodes run it. Errors: those of `bind_tables`.
Result<Plan> make_plan(const spl2::Pipeline& pipeline, const QueryOptions& options,
                       const PlanContext& context);

// The fields that a result of this shape prints.
FieldSet printed_fields(const Shape& shape);
// Plan::needed for these commands, if `needed` are read behind the last.
std::vector<FieldSet> needed_along(const PlannedCommands& commands, const FieldSet& needed);

// Fields that the subsearch of a command must deliver when `needed` are read behind the command.
FieldSet fields_of_sub(const spl2::Command& command, const FieldSet& needed);

bool is_aggregating(const spl2::Command& command);
// It runs the commands before it more than once.
bool rereads(const spl2::Command& command);
// Whether that sort must turn equal rows round, so that events of one moment follow the direction
// of `_time`.
bool reverses_ties(const Plan& plan, std::size_t sort, bool newest_first);
// Whether the later of two events of one moment comes first at the command `place`. `newest_first`:
// it does at the source.
bool has_later_ties_first(const Plan& plan, std::size_t place, bool newest_first);

}  // namespace lynxdb::query
