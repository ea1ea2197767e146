// The functions that templates call.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "platform/base/result.h"
#include "query/logql/templates/template.h"
#include "query/logql/templates/value.h"
#include "query/regex/bounded_regex.h"

namespace lynxdb::logql::templates {

// The arguments have the number and the types that the function declares.
struct Call {
  std::span<const Value> arguments;
  const TemplateInput& input;
  Scratch& scratch;

  std::string_view text(std::size_t i) const { return std::get<std::string_view>(arguments[i]); }
  std::int64_t integer(std::size_t i) const { return std::get<Integer>(arguments[i]).value; }
  const Time& time(std::size_t i) const { return std::get<Time>(arguments[i]); }

  Result<Value> keep(std::string result) const {
    return Value{TRY(scratch.keep(std::move(result)))};
  }
};

using Returned = Result<Value>;

struct Function {
  std::string_view name;  // Of a method of times it starts with a dot; the time is argument 0.
  // A letter for each: `s`tring, `i`nt, `t`ime or `a`ny. With `*`, the last may be absent or
  // repeat.
  std::string_view parameters;
  Returned (*body)(const Call&) = nullptr;  // Null for `and` and `or`, which evaluate lazily.
  bool returns_time = false;
};

// Null if there is none.
const Function* find_function(std::string_view name);
// Says that it is not supported, and names a similar one.
Error unsupported_function(std::string_view name);

Result<> check_argument_count(const Function& function, std::size_t count);
// Checks the arguments and charges for reading them. Errors name the function.
Returned call_function(const Function& function, const Call& call);

// The parts of the table.
std::array<std::span<const Function>, 5> function_tables();
std::span<const Function> builtin_functions();
std::span<const Function> number_functions();
std::span<const Function> regex_functions();
std::span<const Function> text_functions();
std::span<const Function> time_functions();

// Nil unless the argument is JSON.
Returned from_json(const Call& call);

// `$1`, `${1}` and `$name` stand for groups, and `$$` for a dollar sign.
Result<> append_expanded(std::string_view replacement, const query::BoundedRegex& regex,
                         std::span<const std::string_view> groups, std::string& out);

}  // namespace lynxdb::logql::templates
