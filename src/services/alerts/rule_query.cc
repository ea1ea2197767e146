#include "services/alerts/rule_query.h"
#include "query/engine/commands/view_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <ranges>
#include <set>
#include <utility>

#include "platform/base/hash.h"
#include "platform/base/utf8.h"
#include "query/engine/engine.h"
#include "query/engine/parse_query.h"
#include "query/spl2/expansion/expansion.h"
#include "query/spl2/printer.h"
#include "query/spl2/traits.h"
#include "services/alerts/rule_keys.h"

namespace lynxdb::alerts {
namespace {

using spl2::Command;

constexpr std::size_t kKeyBytesMax = 256;
constexpr std::string_view kCutMark = "…#";

Error invalid_query(std::string message, std::string remedy) {
  return {ErrorCode::kInvalidArgument, std::move(message), std::move(remedy)};
}

// A single word is the parser's guess at a mistyped name.
std::string remedy_for(const spl2::ParseError& error) {
  if (error.suggestion.empty()) return "try it with `lynxdb explain`";
  if (error.suggestion.find(' ') != std::string::npos) return error.suggestion;
  return "did you mean " + error.suggestion + "?";
}

bool sets_time_range(const spl2::SearchExpr& search, std::string_view text) {
  const std::string_view written =
      text.substr(std::min<std::size_t>(search.span.offset, text.size()));
  const bool is_bound = search.field == "_time" || search.kind == spl2::SearchKind::kAll;
  return (is_bound && (written.starts_with("earliest") || written.starts_with("latest"))) ||
         std::ranges::any_of(search.args, [&](auto& part) { return sets_time_range(*part, text); });
}

bool sets_time_range(const spl2::Pipeline& pipeline, std::string_view text) {
  return std::ranges::any_of(pipeline.commands, [&](const Command& command) {
    if (const auto* search = std::get_if<spl2::SearchCommand>(&command.node))
      if (sets_time_range(*search->expr, text)) return true;
    return std::ranges::any_of(spl2::subsearches_of(command),
                               [&](auto& sub) { return sets_time_range(*sub, text); });
  });
}

bool streams(const Command& command) {
  return spl2::traits_of(command).is_row_wise() && spl2::subsearches_of(command).empty();
}

Result<std::shared_ptr<const spl2::Query>> parse_rule_query(std::string_view text,
                                                            const spl2::ParseOptions& parsing) {
  auto parsed = query::parse_query(text, parsing);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return invalid_query("invalid query: " + errors->front().message, remedy_for(errors->front()));
  auto tree = std::make_shared<const spl2::Query>(std::get<spl2::Query>(std::move(parsed)));
  if (tree->expansion != nullptr) text = tree->expansion->text;
  if (const Command* write = spl2::first_write(*tree))
    return invalid_query("a rule cannot run " + write->name, "rules only read; remove the command");
  if (query::find_view_command(*tree) != nullptr)
    return invalid_query("a rule cannot list views", "read one with FROM");
  if (sets_time_range(*tree->main, text) || std::ranges::any_of(tree->ctes, [&](auto& cte) {
        return sets_time_range(*cte.pipeline, text);
      }))
    return invalid_query("a rule cannot use earliest= or latest=", "set `window` instead");
  query::QueryOptions options;
  options.from_ns = 0;
  options.to_ns = options.now_ns = 1;
  if (Result<> planned = query::check(tree, options); !planned)
    return std::move(planned.error()).in("invalid query");
  return tree;
}

std::string leading_text(spl2::Pipeline pipeline, std::size_t commands) {
  pipeline.commands.resize(commands);
  const std::string text = spl2::to_text(pipeline);
  return text.empty() ? "*" : text;
}

// The number of leading commands up to the last filter that sees the stored `_time`.
std::size_t input_commands(std::span<const Command> leading) {
  std::size_t count = 0;
  for (std::size_t at = 0; at < leading.size(); ++at) {
    const std::string text = spl2::to_text(leading[at]);
    // A condition on the clock has another answer at each tick.
    if (text.find("_time") != std::string::npos || text.find("now(") != std::string::npos) break;
    if (std::holds_alternative<spl2::FieldsCommand>(leading[at].node)) break;
    if (spl2::traits_of(leading[at]).filters()) count = at + 1;
  }
  return count;
}

// An event rule needs the time of its matches, whichever fields it shows.
std::string text_keeping_time(const spl2::Query& tree, const std::string& written) {
  spl2::Pipeline pipeline = *tree.main;
  bool is_changed = false;
  for (Command& command : pipeline.commands) {
    auto* fields = std::get_if<spl2::FieldsCommand>(&command.node);
    if (fields == nullptr) continue;
    std::erase_if(fields->fields, [](const auto& field) { return field.name == "_time"; });
    if (!fields->remove) fields->fields.push_back({.name = "_time", .span = {}});
    is_changed = true;
  }
  std::erase_if(pipeline.commands, [](const Command& command) {
    const auto* fields = std::get_if<spl2::FieldsCommand>(&command.node);
    return fields != nullptr && fields->fields.empty();
  });
  return is_changed ? leading_text(pipeline, pipeline.commands.size()) : written;
}

bool reads_beyond_window(const Command& command) {
  const auto* patterns = std::get_if<spl2::PatternsCommand>(&command.node);
  return (patterns != nullptr && patterns->previous_ns != 0) ||
         spl2::is_any_of<spl2::CompareCommand, spl2::TimechartCommand>(command);
}

void find_searches(const spl2::Query& tree, RuleQuery& query) {
  const std::vector<Command>& commands = tree.main->commands;
  const auto rest = std::ranges::find_if_not(commands, streams);
  const std::span<const Command> leading(commands.begin(), rest);
  const bool has_one_input = tree.ctes.empty() && std::ranges::all_of(commands, [](auto& command) {
                               return spl2::subsearches_of(command).empty();
                             });
  const std::string canonical = spl2::to_text(tree);
  query.inputs = has_one_input ? leading_text(*tree.main, input_commands(leading)) : "FROM *";
  if (query.is_row_wise) query.inputs = text_keeping_time(tree, query.text);
  query.is_self_contained = has_one_input && canonical.find("now(") == std::string::npos &&
                            canonical.find("time(") == std::string::npos &&
                            std::ranges::none_of(commands, reads_beyond_window);
  const bool finds_patterns =
      rest != commands.end() && std::holds_alternative<spl2::PatternsCommand>(rest->node);
  const bool starts_elsewhere =
      !tree.ctes.empty() || (rest != commands.end() && spl2::makes_rows(*rest));
  const bool shows_result = query.is_row_wise || finds_patterns || starts_elsewhere;
  query.evidence = shows_result ? query.text : leading_text(*tree.main, leading.size());
  if (finds_patterns) query.evidence_column = "sample";
  if (shows_result || query.key_expressions.empty())
    for (const std::string& key : query.keys) query.key_expressions[key] = field_text(key);
}

// Adds the end of each `spotlight` without a condition that is followed by no mention of `weak`.
// Nesting is bounded by the parser.
void find_lead_lists(const spl2::Pipeline& pipeline, std::string_view text,
                     std::set<std::size_t>& ends) {
  for (const Command& command : pipeline.commands) {
    for (const auto& sub : spl2::subsearches_of(command)) find_lead_lists(*sub, text, ends);
    const auto* facets = std::get_if<spl2::FacetsCommand>(&command.node);
    const std::size_t end = std::size_t{command.span.offset} + command.span.length;
    if (facets != nullptr && facets->mode == spl2::SpotlightMode::kOnset && !facets->condition &&
        end <= text.size() && text.find("weak", end) == std::string_view::npos)
      ends.insert(end);
  }
}

// Healthy logs have weak leads, so they would keep a rule firing. Nullopt if none can occur.
std::optional<std::string> without_weak_leads(const spl2::Query& tree, std::string_view written) {
  if (tree.expansion != nullptr) written = tree.expansion->text;
  std::set<std::size_t> ends;
  find_lead_lists(*tree.main, written, ends);
  for (const spl2::Cte& cte : tree.ctes) find_lead_lists(*cte.pipeline, written, ends);
  if (ends.empty()) return std::nullopt;
  std::string text(written);
  for (const std::size_t end : std::views::reverse(ends)) text.insert(end, " | where isnull(weak)");
  return text;
}

std::string string_text(std::string_view text) {
  return spl2::to_text(spl2::Expr{.literal = std::string(text)});
}

}  // namespace

Result<RuleQuery> analyze_query(std::string_view text, std::vector<std::string> by,
                                const spl2::ParseOptions& options) {
  const std::shared_ptr<const spl2::Query> tree = TRY(parse_rule_query(text, options));
  if (const auto strict = without_weak_leads(*tree, text))
    return analyze_query(*strict, std::move(by), options);
  const std::vector<Command>& commands = tree->main->commands;
  RuleQuery query{.text = std::string(text.substr(0, text.find_last_not_of(" \t\r\n;") + 1)),
                  .is_row_wise = tree->ctes.empty() && std::ranges::all_of(commands, streams)};
  if (tree->expansion != nullptr || options.dialect != spl2::Dialect::kLynx)
    query.text = spl2::to_text(*tree);
  const auto streams_or_cuts = [](const Command& command) {
    return streams(command) || std::holds_alternative<spl2::HeadCommand>(command.node);
  };
  if (!query.is_row_wise && tree->ctes.empty() && std::ranges::all_of(commands, streams_or_cuts))
    return invalid_query("head would make this rule miss events",
                         "remove it; `repeat` and `samples` keep messages few and short");
  find_keys(*tree, query);
  if (!by.empty()) query.keys = std::move(by);
  if (std::ranges::any_of(query.keys, [](auto& key) { return key.find('`') != key.npos; }))
    return invalid_query("a label's name cannot contain a backtick", "rename the field with AS");
  find_searches(*tree, query);
  return query;
}

std::string evidence_search(const RuleQuery& query, const Labels& keys) {
  if (keys.contains("_overflow")) return query.evidence;
  std::string conditions;
  for (const std::string& key : query.keys) {
    const auto expression = query.key_expressions.find(key);
    if (expression == query.key_expressions.end() ||
        expression->second.find("(_time") != std::string::npos)
      continue;
    const auto value = keys.find(key);
    conditions += conditions.empty() ? "" : " AND ";
    if (value == keys.end()) {
      conditions += fmt::format("coalesce({}, \"\") = \"\"", expression->second);
    } else if (const std::size_t cut = value->second.rfind(kCutMark); cut != std::string::npos) {
      const std::string start = value->second.substr(0, cut);
      conditions += fmt::format("substr({}, 1, {}) = {}", expression->second,
                                base::count_characters(start), string_text(start));
    } else if (value->second == "true" || value->second == "false") {
      conditions += fmt::format("tostring({}) = \"{}\"", expression->second, value->second);
    } else {
      conditions += fmt::format("{} = {}", expression->second, string_text(value->second));
    }
  }
  return conditions.empty() ? query.evidence : query.evidence + "\n| where " + conditions;
}

std::string key_text(std::string_view value) {
  if (value.size() <= kKeyBytesMax) return std::string(value);
  return fmt::format("{}#{:08x}", shortened(value, kKeyBytesMax), base::crc32c(value));
}

std::optional<std::string_view> start_of_cut_key(std::string_view key) {
  const std::size_t cut = key.rfind(kCutMark);
  if (key.size() <= kKeyBytesMax || cut == std::string_view::npos) return std::nullopt;
  return key.substr(0, cut);
}

std::string field_text(std::string_view name) {
  return spl2::to_text(spl2::Expr{.kind = spl2::ExprKind::kField, .name = std::string(name)});
}

}  // namespace lynxdb::alerts
