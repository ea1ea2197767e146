// patterns, facets, spotlight, compare and context.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "data/event/common_fields.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expressions/call_rewrites.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

OptionReader count_up_to(std::uint64_t max, std::uint64_t& number) {
  return [max, &number](Context& context) {
    const Span span = context.token_span();
    return read_count_into(context, number) &&
           (number <= max || context.fail(span, fmt::format("the number must be at most {}", max)));
  };
}

bool read_duration_into(Context& context, std::int64_t& ns) {
  const Span span = context.token_span();
  const std::optional<std::int64_t> read = read_duration(context);
  if (read == 0) return context.fail(span, "the duration must be more than 0");
  ns = read.value_or(0);
  return read.has_value();
}

// Each of these commands runs all before it several times, so a chain of them would never end.
bool allows_rereading(Context& context) {
  constexpr std::size_t kRereadsMax = 4;
  if (++context.rereads <= kRereadsMax) return true;
  return context.fail(
      context.token_span(),
      fmt::format("a query can use compare and context at most {} times", kRereadsMax));
}

// Options, and one list of names, which stands behind `keyword` if there is one.
bool read_options_and_names(Context& context, std::string_view command,
                            std::initializer_list<Option> options, std::string_view keyword,
                            std::vector<std::string>& names) {
  while (!context.at_command_end()) {
    if (at_option(context)) {
      if (!parse_option(context, command, options)) return false;
    } else if (!names.empty() || (!keyword.empty() && !context.cursor.accept_keyword(keyword))) {
      return context.fail_here(
          fmt::format("unexpected text in {}", command),
          names.empty() ? fmt::format("{}=... or by field", options.begin()->name) : "");
    } else if (!parse_names(context, command, "by", names)) {
      return false;
    }
  }
  std::set<std::string> seen;
  std::erase_if(names, [&](const std::string& name) { return !seen.insert(name).second; });
  return true;
}

// That of the last time buckets among `before`, or else the query's.
std::string zone_of_days(const Context& context, const std::vector<Command>& before) {
  std::string zone = context.options.zone;
  for (const Command& command : before) {
    if (const auto* chart = std::get_if<TimechartCommand>(&command.node)) zone = chart->zone;
    if (const auto* bin = std::get_if<BinCommand>(&command.node); bin != nullptr && bin->time_span)
      zone = bin->zone;
  }
  return zone;
}

bool set_spotlight_mode(Context& context, Span span, bool is_ranked, bool is_onset,
                        const std::string& since, FacetsCommand& command) {
  if (is_ranked && is_onset) return context.fail(span, "use either rank or onset");
  if (!is_onset && !since.empty()) return context.fail(span, "since needs onset=true");
  if (is_onset && command.fields.size() > 1)
    return context.fail(span, "onset takes at most one field, which holds the message");
  if (!is_ranked && !is_onset) return true;
  if (is_onset && !allows_rereading(context)) return false;
  command.mode = is_onset ? SpotlightMode::kOnset : SpotlightMode::kRanked;
  command.since = since;
  command.zone = context.options.zone;
  return true;
}

// A text that stands where a condition belongs is a phrase to search for. Nesting is bounded by the
// parser.
ExprPtr with_phrases(Context& context, ExprPtr condition) {
  if (condition == nullptr) return nullptr;
  const Span span = condition->span;
  if (const auto* phrase = std::get_if<std::string>(&condition->literal)) {
    // A search has escapes of its own, such as `\*`.
    const std::string_view written = context.cursor.text().substr(span.offset, span.length);
    const Expr search{
        .literal = written.starts_with('"') ? std::string(written) : in_quotes(*phrase),
        .span = span};
    return search_as_condition(context, search, span.offset);
  }
  const ExprKind kind = condition->kind;
  if (kind != ExprKind::kAnd && kind != ExprKind::kOr && kind != ExprKind::kNot) return condition;
  std::vector<ExprPtr> args;
  for (const ExprPtr& arg : condition->args) args.push_back(with_phrases(context, arg));
  if (args == condition->args) return condition;
  return CallBuilder(context, span.offset).node(kind, std::move(args));
}

// spotlight without a condition, which looks for an onset in everything.
bool parse_leads(Context& context, std::vector<Command>& commands) {
  FacetsCommand command;
  const Span span = context.token_span();
  std::string since;
  if (!read_options_and_names(context, "spotlight",
                              {{"limit", count_up_to(1'000'000, command.limit)}, {"since", &since}},
                              "", command.fields) ||
      !set_spotlight_mode(context, span, false, true, since, command))
    return false;
  commands.push_back({.node = std::move(command), .name = "spotlight"});
  return true;
}

}  // namespace

std::vector<std::string> PatternsCommand::text_fields() const {
  if (!field.empty()) return {field};
  std::vector<std::string> names(std::begin(event::kMessageFields),
                                 std::end(event::kMessageFields));
  names.emplace_back("_raw");
  return names;
}

std::vector<std::string> PatternsCommand::columns() const {
  std::vector<std::string> names = by;
  names.insert(names.end(), {"pattern", "count", "percent", "first_seen", "last_seen", "sample"});
  return names;
}

std::vector<std::string> FacetsCommand::columns() const {
  if (mode == SpotlightMode::kOnset && !condition)
    return {"kind",  "time",   "service", "field", "value", "before",   "after", "unit",
            "count", "sample", "details", "host",  "until", "services", "onset", "weak"};
  if (mode == SpotlightMode::kOnset)
    return {"phase", "time",     "state", "sample",  "details", "host",
            "count", "previous", "hosts", "pattern", "field",   "onset"};
  if (mode == SpotlightMode::kRanked)
    return {"field", "value", "selected", "others", "diff", "count", "group"};
  if (condition) return {"field", "value", "selected", "others", "diff"};
  return {"field", "value", "count", "percent"};
}

bool parse_patterns_command(Context& context, std::string_view word,
                            std::vector<Command>& commands) {
  PatternsCommand command;
  command.zone = zone_of_days(context, commands);
  const auto read_samples = [&](Context&) {
    context.needs = std::max(context.needs, base::FeatureLevel::kLevel11);
    return read_bool(context, command.has_samples);
  };
  const auto read_previous = [&](Context&) {
    return allows_rereading(context) && read_duration_into(context, command.previous_ns);
  };
  if (!read_options_and_names(context, word,
                              {{"field", into(command.field, read_field)},
                               {"similar", count_up_to(1'000'000, command.similar)},
                               {"previous", read_previous},
                               {"samples", read_samples}},
                              "by", command.by))
    return false;
  commands.push_back({.node = std::move(command), .name = std::string(word)});
  return true;
}

bool parse_facets_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  constexpr std::uint64_t kValuesMax = 1'000'000;
  FacetsCommand command;
  if (word == "spotlight") {
    // Options need the star, because `spotlight limit=5` is a condition.
    if (context.at_command_end() || context.cursor.accept('*'))
      return parse_leads(context, commands);
    command.limit = 20;
    command.condition = with_phrases(context, parse_expression(context));
    if (!command.condition) return false;
  } else if (is_digit(context.cursor.peek()) && !count_up_to(kValuesMax, command.limit)(context)) {
    return false;
  }
  const Span span = context.token_span();
  bool is_ranked = false;
  bool is_onset = false;
  std::string since;
  const Option limit{"limit", count_up_to(kValuesMax, command.limit)};
  const Option values{"max_values", count_up_to(kValuesMax, command.max_values)};
  const std::initializer_list<Option> of_facets = {limit, values};
  const std::initializer_list<Option> of_spotlight = {
      limit, values, {"rank", &is_ranked}, {"onset", &is_onset}, {"since", &since}};
  if (!read_options_and_names(context, word, command.condition ? of_spotlight : of_facets, "",
                              command.fields) ||
      !set_spotlight_mode(context, span, is_ranked, is_onset, since, command))
    return false;
  command.has_templates = command.condition && command.fields.empty();
  commands.push_back({.node = std::move(command), .name = std::string(word)});
  return true;
}

bool parse_compare_command(Context& context, std::string_view word,
                           std::vector<Command>& commands) {
  CompareCommand command;
  command.zone = zone_of_days(context, commands);
  if (context.cursor.accept_keyword("previous")) context.cursor.accept('=');
  context.cursor.accept('-');  // It always looks back, so -1h means 1h.
  if (context.at_command_end())
    return context.fail_here("expected how far to look back", "compare 1d");
  if (!allows_rereading(context) || !read_duration_into(context, command.shift_ns)) return false;
  if (!context.at_command_end() && context.cursor.accept_keyword("by") &&
      !parse_names(context, word, "", command.by))
    return false;
  // Both times must be counted by one set of patterns.
  auto* patterns = commands.empty() ? nullptr : std::get_if<PatternsCommand>(&commands.back().node);
  if (patterns != nullptr && patterns->previous_ns == 0 && command.by.empty())
    patterns->previous_ns = command.shift_ns;
  else
    commands.push_back({.node = std::move(command), .name = std::string(word)});
  return true;
}

bool parse_context_command(Context& context, std::string_view word,
                           std::vector<Command>& commands) {
  constexpr std::uint64_t kNeighboursMax = 1000;
  for (const Command& before : commands)
    if (before.name != "search" && before.name != "where" && before.name != "regex")
      return context.fail(before.span, "only search, where and regex can come before context",
                          fmt::format("| context | {} ...", before.name));
  ContextCommand command;
  if (!allows_rereading(context) ||
      !read_options_and_names(context, word,
                              {{"before", count_up_to(kNeighboursMax, command.before)},
                               {"after", count_up_to(kNeighboursMax, command.after)},
                               {"within", into(command.within_ns, read_duration_into)}},
                              "by", command.by))
    return false;
  if (command.by.empty()) command.by = {"_index", "_source", "host"};
  commands.push_back({.node = std::move(command), .name = std::string(word)});
  return true;
}

}  // namespace lynxdb::spl2
