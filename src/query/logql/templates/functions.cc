#include "query/logql/templates/functions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "platform/base/suggest.h"

namespace lynxdb::logql::templates {
namespace {

std::string_view fixed_parameters(const Function& function) {
  return function.parameters.substr(0, function.parameters.find('*'));
}

Result<> check_argument(char parameter, const Value& value) {
  if (parameter == 'a') return {};
  const std::string_view wanted = parameter == 's'   ? "string"
                                  : parameter == 'i' ? "int"
                                                     : "time.Time";
  if (type_name(value) == wanted) return {};
  return render_error(fmt::format("expected {}, got {}{}", wanted, type_name(value),
                                  parameter == 'i' ? "; convert it with `int`" : ""));
}

Returned checked_call(const Function& function, const Call& call) {
  const std::string_view parameters = fixed_parameters(function);
  for (std::size_t i = 0; i < call.arguments.size(); ++i) {
    TRY(check_argument(parameters[std::min(i, parameters.size() - 1)], call.arguments[i]));
    if (const auto* text = std::get_if<std::string_view>(&call.arguments[i]))
      TRY(call.scratch.spend(text->size()));
  }
  return function.body(call);
}

}  // namespace

std::array<std::span<const Function>, 5> function_tables() {
  return {builtin_functions(), number_functions(), regex_functions(), text_functions(),
          time_functions()};
}

const Function* find_function(std::string_view name) {
  for (const auto table : function_tables())
    for (const Function& function : table)
      if (function.name == name) return &function;
  return nullptr;
}

Error unsupported_function(std::string_view name) {
  std::vector<std::string_view> known;
  for (const auto table : function_tables())
    for (const Function& function : table)
      if (function.name.starts_with('.') == name.starts_with('.')) known.push_back(function.name);
  const auto nearest = base::suggest(name, known);
  return {ErrorCode::kParse, fmt::format("the template function `{}` is not supported", name),
          nearest ? fmt::format("did you mean `{}`?", *nearest)
                  : "the LogQL reference lists the functions; a label is written {{.name}}"};
}

Result<> check_argument_count(const Function& function, std::size_t count) {
  const std::size_t declared = fixed_parameters(function).size();
  const bool repeats = function.parameters.ends_with('*');
  if (repeats ? count + 1 >= declared : count == declared) return {};
  return render_error(fmt::format("wrong number of arguments for {}: expected {}{}, got {}",
                                  function.name, repeats ? "at least " : "",
                                  repeats ? declared - 1 : declared, count));
}

Returned call_function(const Function& function, const Call& call) {
  TRY(check_argument_count(function, call.arguments.size()));
  auto result = checked_call(function, call);
  if (!result) return std::move(result).error().in(function.name);
  return result;
}

}  // namespace lynxdb::logql::templates
