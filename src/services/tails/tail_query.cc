#include "services/tails/tail_query.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "query/engine/plan/rewrite.h"
#include "query/spl2/traits.h"

namespace lynxdb::tails {
namespace {

bool multiplies_rows(const spl2::Command& command) {
  return spl2::traits_of(command).multiplies_rows();
}

// Takes `head` out of the commands, and gives the names of those that cannot work on a stream.
std::vector<std::string> take_heads(std::vector<spl2::Command>& commands, std::uint64_t& rows_max) {
  std::vector<std::string> unsupported;
  std::erase_if(commands, [&](const spl2::Command& command) {
    const auto* head = std::get_if<spl2::HeadCommand>(&command.node);
    const spl2::Traits traits = spl2::traits_of(command);
    if (head != nullptr)
      rows_max = std::min(rows_max, head->count);
    else if (!traits.is_row_wise() || traits.writes())
      unsupported.push_back(command.name);
    else if (!command.inner.empty())
      unsupported.emplace_back("a subsearch");
    else if (rows_max != UINT64_MAX && !traits.keeps_row_count())
      unsupported.push_back(command.name + " after head");
    return head != nullptr;
  });
  return unsupported;
}

TailQuery::Tree with_commands(spl2::Query query, spl2::Pipeline pipeline, std::ptrdiff_t place,
                              const std::string& text) {
  const spl2::Query more = std::get<spl2::Query>(spl2::parse(text));
  pipeline.commands.insert(pipeline.commands.begin() + place, more.main->commands.begin(),
                           more.main->commands.end());
  query.main = std::make_shared<const spl2::Pipeline>(std::move(pipeline));
  return std::make_shared<const spl2::Query>(std::move(query));
}

}  // namespace

std::vector<std::string> plan_tail(const spl2::Query& query, std::uint64_t count, TailQuery& tail) {
  spl2::Pipeline pipeline = *query.main;
  std::vector<std::string> unsupported = take_heads(pipeline.commands, tail.rows_max);
  for (const spl2::Cte& cte : query.ctes) unsupported.push_back("$" + cte.name);
  if (!unsupported.empty()) return unsupported;
  // The rows that unroll makes of one event keep their order.
  const std::ptrdiff_t place =
      std::ranges::find_if(pipeline.commands, multiplies_rows) - pipeline.commands.begin();
  const std::ptrdiff_t behind_filters =
      std::find_if(pipeline.commands.rbegin(), pipeline.commands.rend(), query::is_filter).base() -
      pipeline.commands.begin();
  tail.catch_up = with_commands(query, pipeline, std::max(place, behind_filters),
                                "| head " + std::to_string(count) + " | reverse");
  tail.live = with_commands(query, pipeline, place, "| reverse");
  tail.count = with_commands(query, pipeline, std::ssize(pipeline.commands), "| stats count");
  return {};
}

}  // namespace lynxdb::tails
