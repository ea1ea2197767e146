// Commands that split or edit text: makemv, nomv and rex mode=sed.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/commands/sed_script.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/expressions/regex_rewrites.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

bool add_tokenized(Context& context, Rewriter& out, const std::string& name,
                   const OptionValue& tokenizer) {
  constexpr const char* kTokens = "_tokens";
  const std::string regex = with_first_group_named(
      context.splunk() ? pcre_as_re2(tokenizer.text) : tokenizer.text, kTokens);
  if (!check_regex(context, regex, tokenizer.span)) return false;
  out.add("rex", RexCommand{name, regex, {kTokens}, 0, tokenizer.span, context.rules()});
  out.eval(name, out.call("coalesce", {out.field(kTokens), out.field(name)}));
  out.remove({kTokens});
  return true;
}

// Nodes of every level can run replace(). Without the flag g, the match takes the rest along.
ExprPtr sed_as_replace(const Rewriter& out, const ExprPtr& text, SedStep step) {
  if (!step.is_global) {
    std::string& replacement = step.replacement;
    step.regex += "(?P<_behind>(?s:.*))";
    if ((replacement.size() - (replacement.find_last_not_of('$') + 1)) % 2 == 1) replacement += '$';
    replacement += "${_behind}";
  }
  return out.replaced(text, std::move(step.regex), std::move(step.replacement));
}

}  // namespace

bool parse_makemv_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::string name;
  std::string delimiter = " ";
  std::optional<OptionValue> tokenizer;
  bool keeps_empty = false;
  bool sets_single_value = false;  // Only changes how Splunk displays the list.
  while (name.empty() || at_option(context)) {
    if (!at_option(context)) {
      if (!read_field(context, name)) return false;
      continue;
    }
    if (!parse_option(context, word,
                      {{"delim", &delimiter},
                       {"tokenizer", &tokenizer},
                       {"allowempty", &keeps_empty},
                       {"setsv", &sets_single_value}}))
      return false;
    context.cursor.accept(',');
  }
  if (tokenizer) return add_tokenized(context, out, name, *tokenizer);
  ExprPtr text = out.field(name);
  if (!keeps_empty && !delimiter.empty()) {
    const std::string run = fmt::format("(?:{})+", regex_of_text(delimiter));
    text = out.replaced(out.replaced(text, fmt::format("^{0}|{0}$", run), ""), run,
                        replacement_of_text(delimiter));
  }
  out.eval(name, out.call("split", {text, out.value(delimiter)}));
  return true;
}

bool parse_nomv_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::string name;
  if (!read_field(context, name)) return false;
  const auto known = context.list_delimiters.find(name);
  const std::string delimiter = known == context.list_delimiters.end() ? "\n" : known->second;
  out.eval(name, out.call("mvjoin", {out.field(name), out.value(delimiter)}));
  return true;
}

bool add_sed_command(Context& context, const RexCommand& rex, std::vector<Command>& commands) {
  Result<std::vector<SedStep>> steps = parse_sed_script(rex.regex);
  if (!steps) return context.fail(rex.regex_span, steps.error().message, steps.error().suggestion);
  const bool is_plain = std::ranges::all_of(
      *steps, [](auto& step) { return !step.regex.empty() && step.first == 1; });
  for (SedStep& step : *steps) {
    if (is_plain && context.splunk()) step.regex = pcre_as_re2(step.regex);
    if (!step.regex.empty() && !check_regex(context, step.regex, rex.regex_span)) return false;
  }
  Rewriter out(context, commands);
  ExprPtr text = out.field(rex.field);
  if (is_plain) {
    for (const SedStep& step : *steps) text = sed_as_replace(out, text, step);
  } else {
    text = out.call("sed", {text, out.value(rex.regex)});
  }
  out.eval(rex.field, std::move(text));
  return true;
}

}  // namespace lynxdb::spl2
