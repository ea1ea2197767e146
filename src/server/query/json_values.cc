#include "server/query/json_values.h"

#include <fmt/format.h>

#include <algorithm>

#include "data/event/json_object.h"
#include "platform/base/ascii.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kRequestVariablesMax = 100;
// A variable may be used thousands of times in one query.
constexpr std::size_t kVariableBytesMax = 4096;
constexpr std::size_t kFilterValuesMax = 1000;

Result<std::vector<event::JsonMember>> read_named_values(std::string_view json,
                                                         std::string_view what, std::size_t max) {
  auto members = event::read_json_object(json, event::RepeatedMember::kRefused);
  if (!members && members.error().code != ErrorCode::kParse)
    return std::move(members).error().in(what);
  if (members && members->size() <= max) return members;
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{} must be an object with at most {} members", what, max)};
}

Result<spl2::Literal> read_json_literal(const event::Value& value, std::string_view what) {
  if (value.type() == event::Type::kString) return spl2::Literal(value.as_string());
  if (value.type() == event::Type::kInt) return spl2::Literal(value.as_int());
  if (value.type() == event::Type::kFloat) return spl2::Literal(value.as_float());
  if (value.type() == event::Type::kBool) return spl2::Literal(value.as_bool());
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{} must be text, a number, true or false", what)};
}

}  // namespace

Result<std::vector<base::Json>> read_json_list(std::string_view json, std::string_view what,
                                               std::size_t size_max) {
  const auto list = base::Json::parse(json, {.children_max = size_max});
  if (list && list->is_array()) return list->items();
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{} must be a list with at most {} elements", what, size_max)};
}

Result<spl2::Variables> read_variables(std::string_view json) {
  const auto is_word = [](char c) { return base::is_alpha(c) || base::is_digit(c) || c == '_'; };
  spl2::Variables variables;
  for (const auto& member : TRY(read_named_values(json, "variables", kRequestVariablesMax))) {
    const std::string what = "variable '" + member.name + "'";
    if (member.name.empty() || !std::ranges::all_of(member.name, is_word))
      return Error{ErrorCode::kInvalidArgument, what + " has an invalid name",
                   "use letters, digits and underscores, without the $"};
    if (member.json.size() > kVariableBytesMax)
      return Error{ErrorCode::kInvalidArgument, what + " is longer than 4 KB"};
    variables[member.name] = TRY(read_json_literal(member.value, what));
  }
  return variables;
}

Result<dashboards::Filters> read_filters(std::string_view json) {
  dashboards::Filters filters;
  for (const auto& member : TRY(read_named_values(json, "filters", dashboards::kFiltersMax))) {
    if (member.name.empty())
      return Error{ErrorCode::kInvalidArgument, "a filter needs the name of a field"};
    const std::string what = "filter '" + member.name + "'";
    const auto add = [&](const event::Value& value, std::string_view source) -> Result<> {
      filters[member.name].push_back(
          source == "null" ? spl2::Literal() : TRY(read_json_literal(value, "a value of " + what)));
      return {};
    };
    if (!member.json.starts_with('['))
      TRY(add(member.value, member.json));
    else
      for (const base::Json& item : TRY(read_json_list(member.json, what, kFilterValuesMax)))
        TRY(add(event::scalar_value(item), item.source()));
  }
  return filters;
}

}  // namespace lynxdb::server
