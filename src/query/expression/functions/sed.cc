// sed(): substitutions and translations of characters, in the syntax of sed.
#include <algorithm>
#include <array>
#include <utility>

#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/function.h"
#include "query/expression/patterns/regex.h"
#include "query/spl2/commands/sed_script.h"

namespace lynxdb::query {
namespace {

struct CompiledSedStep {
  spl2::SedStep step;
  RegexPtr regex;  // Null for `y`.
  std::optional<RegexReplacement> replacement;
};

std::string sed_translated(const spl2::SedStep& step, std::string_view text) {
  std::string out;
  while (!text.empty() && !interrupted()) {
    const auto pair = std::ranges::find_if(
        step.characters, [&](const auto& each) { return text.starts_with(each.first); });
    const bool is_found = pair != step.characters.end();
    out += is_found ? std::string_view(pair->second) : text.substr(0, 1);
    text.remove_prefix(is_found ? pair->first.size() : 1);
  }
  return out;
}

std::string sed_applied(const CompiledSedStep& compiled, const std::string& text) {
  const spl2::SedStep& step = compiled.step;
  if (!compiled.replacement) return sed_translated(step, text);
  std::string out;
  const std::size_t last = step.is_global ? SIZE_MAX : step.first;
  return compiled.replacement->apply_to_matches(text, step.first, last, out, made_value_bytes_max())
             ? out
             : text;
}

Result<ExpressionPtr> build_sed(FunctionArguments arguments, const FunctionContext& context) {
  const std::optional<event::Value> script = constant_argument(arguments, 1);
  if (!script || script->is_null())
    return context.at_argument(
        1, Error{ErrorCode::kInvalidArgument, "sed() needs its script in quotes"});
  auto steps = std::make_shared<std::vector<CompiledSedStep>>();
  std::vector<spl2::SedStep> parsed =
      TRY(context.at_argument(1, spl2::parse_sed_script(event::text(*script))));
  for (spl2::SedStep& step : parsed) {
    CompiledSedStep& compiled = steps->emplace_back();
    compiled.step = std::move(step);
    if (compiled.step.regex.empty()) continue;
    compiled.regex = TRY(context.at_argument(1, Regex::compile(compiled.step.regex)));
    compiled.replacement.emplace(compiled.regex, compiled.step.replacement);
  }
  const auto row = [steps](std::span<const event::ValueView> values, event::ColumnBuilder& out) {
    std::string text = event::text(values[0]);
    for (const CompiledSedStep& step : *steps)
      if (text.size() <= made_value_bytes_max()) text = sed_applied(step, text);
    append_made(text, out);
  };
  return make_call(std::move(arguments), {.row = row});
}

constexpr std::array kSedFunctions = {Function{"sed", 2, 2, build_sed}};

}  // namespace

std::span<const Function> sed_functions() { return kSedFunctions; }

}  // namespace lynxdb::query
