#include "platform/config/group_rule.h"

#include <algorithm>
#include <ranges>

#include "platform/base/index_name.h"
#include "platform/base/text.h"

namespace lynxdb::config {
namespace {

constexpr std::string_view kPersonMark = "user:";

bool is_index_pattern(std::string pattern) {
  std::ranges::replace(pattern, '*', 'x');
  return base::is_index_name(pattern);
}

}  // namespace

Result<GroupRule> parse_group_rule(std::string_view text) {
  const auto wrong = [text](const std::string& why, const char* remedy) {
    return Error{ErrorCode::kInvalidArgument, "'" + std::string(text) + "' in auth.groups " + why,
                 remedy};
  };
  const std::size_t equals = text.rfind('=');
  GroupRule rule;
  rule.is_person = text.starts_with(kPersonMark);
  rule.pattern =
      base::trim(text.substr(0, equals).substr(rule.is_person ? kPersonMark.size() : 0), " ");
  if (equals == std::string_view::npos || equals + 1 == text.size() || rule.pattern.empty())
    return wrong("is not GROUP=SCOPE", "write a value such as ops=admin or shop=query:web-*");
  for (const auto word : std::views::split(text.substr(equals + 1), ':'))
    rule.indexes.emplace_back(base::trim({word.begin(), word.end()}, " "));
  rule.scope = rule.indexes.front();
  rule.indexes.erase(rule.indexes.begin());
  const bool may_be_bound =
      rule.scope == "ingest" || rule.scope == "query" || rule.scope == "alerts";
  if (!may_be_bound && rule.scope != "admin" && rule.scope != "full")
    return wrong("has the unknown scope '" + rule.scope + "'",
                 "use ingest, query, alerts or admin, and * for a comma in the name of a group");
  if (!may_be_bound && !rule.indexes.empty())
    return wrong("binds " + rule.scope + " to indexes",
                 "only query, alerts and ingest can be bound");
  for (const std::string& index : rule.indexes)
    if (!is_index_pattern(index))
      return wrong("names the index '" + index + "'", "use letters, digits, '_', '.', '-' and '*'");
  return rule;
}

}  // namespace lynxdb::config
