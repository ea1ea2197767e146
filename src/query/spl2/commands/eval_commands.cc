// Commands that stand for an eval: replace and strcat.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/name_patterns.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// `a*` WITH `b*`, as a regular expression and its replacement.
struct ValuePair {
  std::string regex = "(?s)^";
  std::string replacement{};
};

std::optional<ValuePair> read_value_pair(Context& context) {
  const std::optional<OptionValue> from = read_value(context);
  if (!from) return std::nullopt;
  if (!context.cursor.accept_keyword("with"))
    return context.fail_here("expected WITH", "replace old WITH new IN field");
  const std::optional<OptionValue> to = read_value(context);
  if (!to) return std::nullopt;
  if (std::ranges::count(to->text, '*') > std::ranges::count(from->text, '*'))
    return context.fail(to->span, "the new value has more wildcards than the old one");
  ValuePair pair;
  for (const char& c : from->text) pair.regex += c == '*' ? "(.*?)" : regex_of_text({&c, 1});
  pair.regex += '$';
  int group = 0;
  for (const char& c : to->text)
    pair.replacement += c == '*' ? fmt::format("${{{}}}", ++group) : replacement_of_text({&c, 1});
  return pair;
}

}  // namespace

bool parse_replace_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  std::vector<ValuePair> pairs;
  do {
    std::optional<ValuePair> pair = read_value_pair(context);
    if (!pair) return false;
    pairs.push_back(*std::move(pair));
    context.cursor.accept(',');
  } while (!context.at_command_end() && !context.cursor.next_is("in"));
  std::vector<FieldName> patterns;
  if (!context.cursor.accept_keyword("in"))
    patterns = all_visible_columns();
  else if (!read_name_patterns(context, "", patterns))
    return false;
  const Names names = matching_columns(context, commands, patterns);
  if (!context.allows_names(names.size()) || !context.allows_names(pairs.size())) return false;
  if (names.size() * pairs.size() > 10 * context.options.names_max)
    return context.fail(out.span(), "replace has too many fields and values", "IN field");
  for (const std::string& name : names) {
    const ExprPtr field = out.field(name);
    std::vector<ExprPtr> cases;
    for (const auto& [regex, replacement] : pairs)
      cases.insert(cases.end(), {out.call("match", {field, out.value(regex)}),
                                 out.replaced(field, regex, replacement)});
    cases.push_back(field);
    out.eval(name, out.call("case", std::move(cases)));
  }
  return true;
}

bool parse_strcat_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  bool needs_all = false;
  if (at_option(context) && !parse_option(context, word, {{"allrequired", &needs_all}}))
    return false;
  ExprPtr joined;
  for (std::size_t parts = 1; context.allows_names(parts); ++parts) {
    const bool is_text = context.cursor.peek() == '"';
    std::string text;
    if (!(is_text ? read_text(context, text) : read_field(context, text))) return false;
    if (context.at_command_end()) {
      if (!joined || text.empty())
        return context.fail_here("strcat needs parts and a field", R"(strcat a ":" b result)");
      out.eval(text, joined);
      return true;
    }
    ExprPtr part = is_text ? out.value(text) : out.field(text);
    if (!is_text && !needs_all) part = out.call("coalesce", {part, out.value("")});
    joined = joined ? out.binary(joined, Op::kConcat, part) : part;
  }
  return false;
}

}  // namespace lynxdb::spl2
