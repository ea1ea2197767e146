#include "query/engine/plan/fragment_text.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "query/spl2/parser.h"
#include "query/spl2/printer.h"

namespace lynxdb::query {

Result<spl2::Query> read_shard_text(const std::string& text, base::FeatureLevel level) {
  spl2::ParseOptions options;
  options.level = level;
  options.is_from_node = true;
  auto parsed = spl2::parse(text, options);
  if (auto* query = std::get_if<spl2::Query>(&parsed)) return std::move(*query);
  const auto& errors = std::get<std::vector<spl2::ParseError>>(parsed);
  return Error{ErrorCode::kInvalidArgument,
               errors.empty() ? std::string("no query") : errors.front().message};
}

namespace {

// The commands as text, or "" when reading it again would not give the same: rewriting may make
// trees that nobody can write. Nor is there one where nodes of `level` would not understand it.
std::string fragment_of(const PlannedCommands& commands, std::size_t count,
                        base::FeatureLevel level) {
  if (count == 0) return {};
  spl2::Pipeline pipeline;
  for (std::size_t i = 0; i < count; ++i) pipeline.commands.push_back(commands[i].command);
  std::string text = spl2::to_text(pipeline);
  const auto again = read_shard_text(text, base::kNewestFeatureLevel);
  if (!again || !again->ctes.empty() || !again->main->sources.empty()) return {};
  // A view's level is below the floor, which every node has.
  if (again->needs > std::max(level, base::kFloorFeatureLevel)) return {};
  return spl2::to_text(*again->main) == text ? text : std::string();
}

}  // namespace

void describe_shard(Plan& plan, const QueryOptions& options) {
  const bool reads_cte = std::ranges::any_of(plan.sources, &spl2::SourceName::cte);
  std::size_t filters = 0;
  while (filters < plan.commands.size() && is_filter(plan.commands[filters].command)) ++filters;
  if (!reads_cte) plan.scan.filter_text = fragment_of(plan.commands, filters, plan.scan.level);
  // Others would count events that do not pass.
  if (filters > 0 && plan.scan.filter_text.empty()) plan.scan.passing_wanted = 0;
  if (reads_cte || !plan.partial_aggregation || !plan.scan.any_order) return;
  plan.scan.shard_text = fragment_of(plan.commands, plan.transforms + 1, plan.scan.level);
  plan.scan.query_from_ns = options.from_ns;
  plan.scan.query_to_ns = options.to_ns;
}

void describe_limit(Plan& plan) {
  ScanRequest& scan = plan.scan;
  if (!scan.limit || scan.limit->order.empty() ||
      std::ranges::any_of(plan.sources, &spl2::SourceName::cte))
    return;
  const auto end =
      std::ranges::find_if(plan.commands, spl2::is_any_of<spl2::HeadCommand, spl2::TailCommand>,
                           &PlannedCommand::command);
  const auto count = static_cast<std::size_t>(end - plan.commands.begin()) + 1;
  if (std::string text = fragment_of(plan.commands, count, scan.level); !text.empty())
    scan.filter_text = std::move(text);
}

}  // namespace lynxdb::query
