#include "query/engine/run/shard_text.h"

#include <algorithm>
#include <utility>

#include "platform/base/shortcuts.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/run/command_compiler.h"
#include "query/engine/transforms/transforms.h"

namespace lynxdb::query {

Result<> read_filters(ScanRequest& scan, std::int64_t now_ns) {
  if (scan.filter_text.empty()) return {};
  const spl2::Query query = TRY(read_shard_text(scan.filter_text, scan.level));
  PlannedCommands commands;
  for (const spl2::Command& command : query.main->commands)
    commands.push_back({.command = command});
  if (std::ranges::all_of(query.main->commands, is_filter)) {
    if (base::is_enabled(base::Shortcut::kScanFilters))
      scan.filters = scan_filters(commands, now_ns);
    if (scan.passing_wanted == 0 || scan.window) return {};
    // With a limit, the scan stops by itself instead of reading ahead.
    ScanRequest limited = scan;
    limited.filter_text += " | head " + std::to_string(scan.passing_wanted);
    limited.passing_wanted = 0;
    if (read_filters(limited, now_ns) && limited.limit) {
      scan.filters = std::move(limited.filters);
      scan.limit = std::move(limited.limit);
    }
    return {};
  }
  QueryOptions options;
  options.now_ns = now_ns;
  options.newest_first = true;
  const Plan plan = TRY(make_plan(*query.main, options, {}));
  scan.filters = plan.scan.filters;
  scan.limit = plan.scan.limit;
  return {};
}

Result<std::vector<TransformPtr>> compile_filters(const ScanRequest& scan, std::int64_t now_ns) {
  std::vector<TransformPtr> steps;
  if (scan.passing_wanted == 0) return steps;
  steps.push_back(make_time_range(scan.from_ns, scan.to_ns));
  if (scan.filter_text.empty()) return steps;
  const spl2::Query query = TRY(read_shard_text(scan.filter_text, scan.level));
  CompileContext context;
  context.now_ns = now_ns;
  for (const spl2::Command& command : query.main->commands) {
    if (!is_filter(command)) return Error{ErrorCode::kInvalidArgument, "not a filter"};
    steps.push_back(TRY(compile_transform(command, context)));
  }
  return steps;
}

}  // namespace lynxdb::query
