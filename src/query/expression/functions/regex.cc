// match, replace, mvfind, sed: what takes a regular expression.
#include <algorithm>
#include <array>
#include <utility>

#include "query/execution/execution.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/elements.h"
#include "query/expression/functions/function.h"
#include "query/expression/nodes/nodes.h"
#include "query/expression/nodes/values.h"
#include "query/expression/patterns/regex.h"
#include "query/spl2/commands/sed_script.h"

namespace lynxdb::query {

namespace {

constexpr std::size_t kKeptBytesMax = 16U << 10U;

// The compiled pattern of a constant argument; null when the argument varies or is null.
Result<RegexPtr> constant_regex(const FunctionArguments& arguments, std::size_t i,
                                const FunctionContext& context) {
  const std::optional<Value> pattern = constant_argument(arguments, i);
  if (!pattern || pattern->is_null()) return RegexPtr();
  return context.at_argument(i, Regex::compile(event::text(*pattern), false, context.rules));
}

// Patterns that vary by row: each thread keeps its last one.
RegexPtr computed_regex(ValueView value, spl2::StoredRules rules) {
  thread_local std::optional<std::pair<std::string, bool>> last_key;
  thread_local RegexPtr last;
  std::string scratch;
  if (const std::pair key(text_of(value, scratch), rules.brackets_know_letters());
      key != last_key) {
    last = regex_or_null(last_key.emplace(key).first, rules);
    // The thread may outlive a query that was stopped.
    if (last == nullptr && !current_cancellation().check()) last_key.reset();
  }
  return last;
}

Result<ExpressionPtr> build_match(FunctionArguments arguments, const FunctionContext& context) {
  return context.at_argument(1, make_regex_match(std::move(arguments[0]), std::move(arguments[1]),
                                                 /*negated=*/false, context.rules));
}

void replace_in(const RegexReplacement& replacement, ValueView value, ColumnBuilder& out) {
  std::string scratch;
  // Its room is kept from row to row, unless it is large.
  thread_local std::string replaced;
  replaced.clear();
  const std::string_view text = text_of(value, scratch);
  const bool any = replacement.apply(text, replaced, made_value_bytes_max());
  append_made(any ? std::string_view(replaced) : text, out);
  if (replaced.capacity() > kKeptBytesMax) std::string().swap(replaced);
}

Result<ExpressionPtr> build_replace(FunctionArguments arguments, const FunctionContext& context) {
  const RegexPtr literal = TRY(constant_regex(arguments, 1, context));
  const std::optional<Value> text = constant_argument(arguments, 2);
  RowFunction function;
  if (literal != nullptr && text && !text->is_null()) {
    const auto replacement = std::make_shared<const RegexReplacement>(literal, event::text(*text));
    function.row = [replacement](RowValues values, ColumnBuilder& out) {
      replace_in(*replacement, values[0], out);
    };
  } else {
    function.row = [literal, rules = context.rules](RowValues values, ColumnBuilder& out) {
      const RegexPtr regex = literal != nullptr ? literal : computed_regex(values[1], rules);
      if (regex == nullptr) return out.append_null();
      replace_in(RegexReplacement(regex, event::text(values[2])), values[0], out);
    };
  }
  return make_call(std::move(arguments), std::move(function));
}

// Index of the first element that fits; a single value is element 0.
ValueView find_element(const Regex& regex, ValueView list) {
  std::string scratch;
  for (std::size_t i = 0; i < element_count(list); ++i)
    if (regex.matches(text_of(element_at(list, i), scratch)))
      return ValueView::integer(static_cast<std::int64_t>(i));
  return {};
}

Result<ExpressionPtr> build_mvfind(FunctionArguments arguments, const FunctionContext& context) {
  const RegexPtr literal = TRY(constant_regex(arguments, 1, context));
  const auto row = [literal, rules = context.rules](RowValues values, ColumnBuilder& out) {
    const RegexPtr regex = literal != nullptr ? literal : computed_regex(values[1], rules);
    out.append(regex != nullptr ? find_element(*regex, values[0]) : ValueView());
  };
  return make_call(std::move(arguments), {.row = row, .lists = ListMode::kWhole});
}

// --- sed: substitutions and translations of characters, in the syntax of sed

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
  return compiled.replacement->apply(text, out, made_value_bytes_max(), step.first, last) ? out
                                                                                          : text;
}

Result<ExpressionPtr> build_sed(FunctionArguments arguments, const FunctionContext& context) {
  const std::optional<Value> script = constant_argument(arguments, 1);
  if (!script || script->is_null())
    return context.at_argument(
        1, Error{ErrorCode::kInvalidArgument, "sed() needs its script in quotes"});
  auto steps = std::make_shared<std::vector<CompiledSedStep>>();
  std::vector<spl2::SedStep> parsed =
      TRY(context.at_argument(1, spl2::parse_sed_script(event::text(*script))));
  for (const spl2::SedStep& step : parsed) {
    CompiledSedStep& compiled = steps->emplace_back();
    compiled.step = step;
    if (step.regex.empty()) continue;
    compiled.regex = TRY(context.at_argument(1, Regex::compile(step.regex, false, context.rules)));
    compiled.replacement.emplace(compiled.regex, compiled.step.replacement);
  }
  const auto row = [steps](RowValues values, ColumnBuilder& out) {
    std::string text = event::text(values[0]);
    for (const CompiledSedStep& step : *steps)
      if (text.size() <= made_value_bytes_max()) text = sed_applied(step, text);
    append_made(text, out);
  };
  return make_call(std::move(arguments), {.row = row});
}

constexpr std::array kRegexFunctions = {
    Function{"match", 2, 2, build_match},
    Function{"replace", 3, 3, build_replace},
    Function{"mvfind", 2, 2, build_mvfind},
    Function{"sed", 2, 2, build_sed},
};

}  // namespace

std::span<const Function> regex_functions() { return kRegexFunctions; }

}  // namespace lynxdb::query
