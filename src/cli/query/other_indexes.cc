#include "cli/query/other_indexes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <variant>
#include <vector>

#include "cli/remote/server_call.h"
#include "data/event/event_batch.h"
#include "query/spl2/traits.h"

namespace lynxdb::cli {
namespace {

bool has_source_names(const spl2::Pipeline& pipeline) {
  const auto of_sub = [](const spl2::PipelinePtr& sub) { return has_source_names(*sub); };
  return !std::ranges::all_of(pipeline.sources, &spl2::SourceName::cte) ||
         std::ranges::any_of(pipeline.commands, [&](const spl2::Command& command) {
           return std::ranges::any_of(spl2::subsearches_of(command), of_sub);
         });
}

bool is_origin_field(const std::string& name) {
  const std::string_view field = event::alias_target(name).value_or(name);
  return field == event::kSource || field == event::kIndex;
}

bool is_origin_key(const spl2::ByKey& key) {
  return key.expr->kind == spl2::ExprKind::kField && is_origin_field(key.expr->name);
}

}  // namespace

bool names_no_index(const spl2::Query& query) {
  return !has_source_names(*query.main) &&
         std::ranges::none_of(query.ctes,
                              [](const spl2::Cte& cte) { return has_source_names(*cte.pipeline); });
}

bool groups_by_origin(const spl2::Query& query) {
  return std::ranges::any_of(query.main->commands, [](const spl2::Command& command) {
    if (const auto* stats = std::get_if<spl2::StatsCommand>(&command.node))
      return std::ranges::any_of(stats->by, is_origin_key);
    if (const auto* chart = std::get_if<spl2::TimechartCommand>(&command.node))
      return chart->by && is_origin_key(*chart->by);
    const auto* top = std::get_if<spl2::TopCommand>(&command.node);
    return top != nullptr &&
           (is_origin_field(top->field) || std::ranges::any_of(top->by, is_origin_field));
  });
}

std::string other_indexes_hint(client::HttpClient& client) {
  constexpr std::size_t kNamesMax = 5;
  const Result<client::Response> response =
      client.send({.path = "/api/v1/indexes", .total_max = std::chrono::seconds(2)});
  if (!response.has_value() || !response->ok()) return "";
  const std::string data = json_member(response->body, "data").value_or("{}");
  std::vector<std::string> names;
  for (const std::string& index : json_items(data, "indexes")) {
    std::string name = json_string_member(index, "name");
    // A key that is bound to sources gets no counts.
    if (name != "main" && json_member(index, "event_count") != "0")
      names.push_back(std::move(name));
  }
  if (names.empty()) return "";
  const bool has_more = names.size() > kNamesMax;
  if (has_more) names.resize(kNamesMax);
  return fmt::format("only main was searched; there {} also {}{}: begin with index={} or index=*",
                     names.size() == 1 ? "is" : "are", fmt::join(names, ", "),
                     has_more ? " and more" : "", names.front());
}

}  // namespace lynxdb::cli
