// Rewrites of a pipeline's commands that never change its answer, only its cost.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "query/engine/plan/field_usage.h"
#include "query/execution/scan_request.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// A command after rewriting, with what the rewriter found out about it.
struct PlannedCommand {
  spl2::Command command;
  // Of sort and reverse: only the first so many rows are wanted (`sort ... | head N`); exact.
  std::optional<std::uint64_t> row_limit{};
  // Of stats, eventstats and join: the answer is the same for any order of its rows.
  bool any_order = false;
};

using PlannedCommands = std::vector<PlannedCommand>;

// Row by row, nothing remembered: may run beside the workers.
bool is_transform(const spl2::Command& command);
// Only leaves rows out.
bool is_filter(const spl2::Command& command);
// The row-by-row commands that give as many rows as they get.
bool keeps_row_count(const spl2::Command& command);
// Whether a filter that reads `read` gives the same rows before `command` as behind it.
bool commutes(const FieldSet& read, const spl2::Command& command);
// The same for a filter on `_time`.
bool commutes_with_time(const spl2::Command& command);

// If `term` is a bound such as `earliest=` becomes, narrows the range to it and returns true.
bool take_time_bound(const spl2::SearchExpr& term, std::int64_t now_ns, std::int64_t& from_ns,
                     std::int64_t& to_ns);

// Constant conditions: `where true` goes; after `where false` nothing is read (head 0).
void fold_conditions(PlannedCommands& commands, std::int64_t now_ns);
// Filters move towards the source, past commands that neither make nor remove the fields they read.
void push_down_filters(PlannedCommands& commands);
// `sort ... | head N` and `reverse | head N`, with row-by-row commands that keep the number of rows
// between them.
void limit_sorts(PlannedCommands& commands);
// Removes assignments of eval that nobody reads. `needed`: fields read behind the last command.
void drop_dead_evals(PlannedCommands& commands, const FieldSet& needed);
// Lets each descriptor leave out the work whose result is not read after it.
void narrow_descriptors(PlannedCommands& commands, const FieldSet& needed);

// What the source must deliver for these commands: fields, literals that `_raw` must contain, time
// bounds, row limit.
ScanRequest scan_request(const PlannedCommands& commands, const FieldSet& needed,
                         std::int64_t now_ns);

}  // namespace lynxdb::query
