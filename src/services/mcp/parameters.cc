#include "services/mcp/parameters.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "data/event/json_object.h"

namespace lynxdb::mcp {
namespace {

// Models often send "20" for 20, and null or "" for an absent argument.
Result<std::string> argument_text(const Parameter& parameter, const event::JsonMember* member) {
  const auto invalid = [&](std::string_view problem) {
    return Error{ErrorCode::kInvalidArgument, fmt::format("{} {}", parameter.name, problem),
                 std::string(parameter.description)};
  };
  if (member == nullptr || member->json == "null" || member->json == R"("")") {
    if (parameter.is_required) return invalid("is required");
    return std::string(parameter.fallback);
  }
  if (member->value.is_null()) return invalid("must be a single value");
  std::string text = event::text(member->value);
  if (parameter.max == 0) return text;
  const event::ValueView number = event::parse_number(text).value_or(event::ValueView());
  if (number.type() != event::Type::kInt || number.as_int() < parameter.min ||
      number.as_int() > parameter.max)
    return invalid(fmt::format("must be an integer from {} to {}", parameter.min, parameter.max));
  return text;
}

}  // namespace

void write_input_schema(std::span<const Parameter> parameters, event::JsonWriter& out) {
  out.begin_object().member("type", "object").name("properties").begin_object();
  for (const Parameter& parameter : parameters) {
    out.name(parameter.name).begin_object().member("description", parameter.description);
    if (parameter.max > 0) {
      out.member("type", "integer").name("default").raw(parameter.fallback);
      out.member("minimum", parameter.min).member("maximum", parameter.max);
    } else {
      out.member("type", "string");
      if (!parameter.fallback.empty()) out.member("default", parameter.fallback);
    }
    out.end_object();
  }
  out.end_object().name("required").begin_array();
  for (const Parameter& parameter : parameters)
    if (parameter.is_required) out.string(parameter.name);
  out.end_array().member("additionalProperties", false).end_object();
}

Result<Arguments> Arguments::read(std::string_view json, std::span<const Parameter> parameters) {
  const auto members = TRY(event::read_json_object(json, event::RepeatedMember::kRefused));
  std::vector<std::string_view> names;
  for (const Parameter& parameter : parameters) names.push_back(parameter.name);
  for (const event::JsonMember& member : members)
    if (std::ranges::count(names, member.name) == 0)
      return Error{ErrorCode::kInvalidArgument, "unknown argument '" + member.name + "'",
                   fmt::format("the arguments are {}", fmt::join(names, ", "))};
  Arguments arguments;
  for (const Parameter& parameter : parameters) {
    const auto member = std::ranges::find(members, parameter.name, &event::JsonMember::name);
    arguments.values_[parameter.name] =
        TRY(argument_text(parameter, member == members.end() ? nullptr : &*member));
  }
  return arguments;
}

std::string Arguments::text(std::string_view name) const {
  const auto found = values_.find(name);
  return found == values_.end() ? "" : found->second;
}

std::size_t Arguments::number(std::string_view name) const {
  return static_cast<std::size_t>(event::parse_number(text(name))->as_int());
}

}  // namespace lynxdb::mcp
