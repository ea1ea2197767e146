#include "query/spl2/expansion/macro_call.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "platform/base/suggest.h"
#include "platform/base/text.h"
#include "query/spl2/search/search_pattern.h"

namespace lynxdb::spl2 {
namespace {

bool is_macro_name_char(char c) {
  return is_name_char(c) || std::string_view("-.:@/").find(c) != std::string_view::npos;
}

// The next `,` or `)` outside of quotes and inner parentheses, or the end of the text.
std::size_t macro_argument_end(std::string_view text, std::size_t position) {
  Cursor cursor(text);
  for (std::size_t depth = 0; position < text.size(); ++position) {
    const char c = text[position];
    if (depth == 0 && (c == ',' || c == ')')) break;
    if (c == '(') ++depth;
    if (c == ')') --depth;
    if (c != '"') continue;
    cursor.seek(position);
    if (!cursor.read_quoted_raw()) return text.size();
    position = cursor.position() - 1;
  }
  return position;
}

std::size_t macro_name_end(std::string_view text, std::size_t position) {
  while (position < text.size() && is_macro_name_char(text[position])) ++position;
  return position;
}

std::string unquoted_argument(std::string_view text) {
  Cursor cursor(text);
  const auto raw = text.starts_with('"') ? cursor.read_quoted_raw() : std::nullopt;
  return raw && cursor.position() == text.size() ? splunk_unescape(*raw) : std::string(text);
}

}  // namespace

bool is_macro_name(std::string_view name) {
  return !name.empty() && name.find_first_of("@/") == std::string_view::npos &&
         std::ranges::all_of(name, is_macro_name_char);
}

std::size_t macro_call_end(std::string_view text, std::size_t position) {
  std::size_t end = macro_name_end(text, position);
  if (!text.substr(end).starts_with('(')) return end;
  while (end < text.size() && text[end] != ')') end = macro_argument_end(text, end + 1);
  return std::min(end + 1, text.size());
}

std::optional<MacroCall> read_macro_call(std::string_view text) {
  text = base::trim(text);
  const std::size_t name_end = macro_name_end(text, 0);
  if (name_end == 0) return std::nullopt;
  MacroCall call{std::string(text.substr(0, name_end)), {}, name_end < text.size()};
  // The name of a definition has no slash: `@team/name` is stored as `team.name`.
  if (call.name.starts_with('@')) std::ranges::replace(call.name.erase(0, 1), '/', '.');
  if (!call.has_parentheses) return call;
  const std::string_view list = base::trim(text.substr(name_end));
  if (!list.starts_with('(')) return std::nullopt;
  std::size_t end = 0;
  while (end < list.size() && list[end] != ')') {
    const std::size_t start = end + 1;
    end = macro_argument_end(list, start);
    call.arguments.emplace_back(base::trim(list.substr(start, end - start)));
  }
  if (end + 1 != list.size()) return std::nullopt;
  if (call.arguments.size() == 1 && call.arguments.front().empty()) call.arguments.clear();
  return call;
}

const Macro* find_macro(const ParseOptions& options, const MacroCall& call) {
  if (options.definitions == nullptr) return nullptr;
  const auto named = options.definitions->macros.find(call.name);
  if (named == options.definitions->macros.end()) return nullptr;
  for (const Macro& macro : named->second)
    if (macro.parameters.size() == call.arguments.size()) return &macro;
  return nullptr;
}

Replacements macro_arguments(const Macro& macro, const MacroCall& call) {
  Replacements by_name;
  Replacements by_position;
  for (std::size_t i = 0; i < call.arguments.size(); ++i) {
    const std::string_view argument = call.arguments[i];
    by_position.emplace_back(macro.parameters[i], unquoted_argument(argument));
    const std::size_t equals = argument.find('=');
    const std::string_view name = base::trim(argument.substr(0, equals));
    if (equals != std::string_view::npos && std::ranges::count(macro.parameters, name) > 0)
      by_name.emplace_back(name, unquoted_argument(base::trim(argument.substr(equals + 1))));
  }
  return by_name.size() == by_position.size() ? by_name : by_position;
}

std::string with_replacements(std::string_view text, const Replacements& replacements,
                              std::size_t bytes_max) {
  std::string result;
  while (!text.empty() && result.size() <= bytes_max) {
    const std::size_t close = text.starts_with('$') ? text.find('$', 1) : std::string_view::npos;
    const auto found = close == std::string_view::npos
                           ? replacements.end()
                           : std::ranges::find(replacements, text.substr(1, close - 1),
                                               &Replacements::value_type::first);
    const bool is_known = found != replacements.end();
    result += is_known ? std::string_view(found->second) : text.substr(0, 1);
    text.remove_prefix(is_known ? close + 1 : 1);
  }
  return result;
}

Failure fail_undefined_macro(Context& context, std::string_view call, Span span) {
  const std::optional<MacroCall> read = read_macro_call(call);
  if (!read) return context.fail(span, "invalid macro call", "`name` or `name(a, b)`");
  std::vector<std::string_view> names;
  if (const auto& definitions = context.options.definitions)
    for (const auto& [name, macros] : definitions->macros) {
      if (name == read->name && !macros.empty())
        return context.fail(
            span, fmt::format("wrong number of arguments for macro '{}'", name),
            fmt::format("`{}({})`", name, fmt::join(macros.front().parameters, ", ")));
      names.push_back(name);
    }
  return context.fail(span, fmt::format("macro '{}' is not defined", read->name),
                      base::suggest(read->name, names)
                          .value_or("store it with lynxdb apply, or pass --definitions FILE"));
}

}  // namespace lynxdb::spl2
