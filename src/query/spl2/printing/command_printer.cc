#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "platform/base/units.h"
#include "query/spl2/commands/lookup_syntax.h"
#include "query/spl2/descriptor.h"
#include "query/spl2/expressions/call_text.h"
#include "query/spl2/expressions/splunk_variants.h"
#include "query/spl2/parser.h"
#include "query/spl2/printer.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::spl2 {
namespace {

template <typename List, typename Print>
std::string join_items(const List& items, Print print) {
  return items | std::views::transform(print) | std::views::join_with(std::string_view(", ")) |
         std::ranges::to<std::string>();
}

std::string clause_text(const std::vector<Aggregate>& aggregates, const std::vector<ByKey>& by) {
  std::string text = join_items(aggregates, [](const Aggregate& a) { return to_text(a); });
  if (!by.empty()) text += " by " + join_items(by, [](const ByKey& key) { return to_text(key); });
  return text;
}

std::string repeats_option(const std::vector<ByKey>& by) {
  return std::ranges::any_of(by, &ByKey::keeps_repeats) ? "dedup_splitvals=false " : "";
}

std::string with_alias(std::string text, const std::string& output) {
  return call_text(text) == output ? text : fmt::format("{} AS {}", text, list_name(output));
}

std::string subsearch_text(const PipelinePtr& sub) { return "[" + to_text(*sub) + "]"; }

std::string field_text(const FieldName& field) {
  return field.glob ? glob_text(field.name) : list_name(field.name);
}

std::string by_text(const std::vector<std::string>& by) {
  return by.empty() ? "" : " by " + join_names(by);
}

std::string text(const SearchCommand& c) { return "search " + to_text(*c.expr); }
std::string text(const WhereCommand& c) { return "where " + to_text(*c.expr); }
std::string text(const HeadCommand& c) { return fmt::format("head {}", c.count); }
std::string text(const TailCommand& c) { return fmt::format("tail {}", c.count); }
std::string text(const ReverseCommand&) { return "reverse"; }
std::string text(const AppendCommand& c) { return "append " + subsearch_text(c.sub); }
std::string text(const StatsCommand& c) {
  return "stats " + repeats_option(c.by) + clause_text(c.aggregates, c.by);
}
std::string text(const EventstatsCommand& c) {
  return "eventstats " + clause_text(c.aggregates, c.by);
}

std::string text(const EvalCommand& c) {
  return "eval " + join_items(c.assignments, [](const EvalCommand::Assignment& a) {
           return fmt::format("{} = {}", list_name(a.field), to_text(*a.expr));
         });
}

std::string text(const FieldsCommand& c) {
  const std::string_view word = c.table ? "table " : c.remove ? "fields - " : "fields ";
  return std::string(word) + join_items(c.fields, field_text);
}

std::string text(const RenameCommand& c) {
  return "rename " + join_items(c.pairs, [](const RenameCommand::Pair& pair) {
           return fmt::format("{} AS {}", list_name(pair.from), list_name(pair.to));
         });
}

std::string text(const AppendpipeCommand& c) { return "appendpipe " + subsearch_text(c.sub); }

// Text that is parsed only at run time has to keep its dialect.
std::string dialect_prefix(const ParseOptions& options) {
  return options.dialect == Dialect::kSplunk ? "splunk " : "";
}

std::string text(const MapCommand& c) {
  return fmt::format("{}map maxsearches={} search={}", dialect_prefix(*c.options), c.max_searches,
                     in_quotes(c.search));
}

std::string text(const DeferredCommand& c) {
  const bool may_end_in_comment =
      c.text.find("--") != std::string::npos || c.text.find('#') != std::string::npos;
  return dialect_prefix(*c.options) + c.text + (may_end_in_comment ? "\n" : "");
}

std::string text(const SortCommand& c) {
  return "sort " + join_items(c.keys, [](const SortKey& key) {
           return (key.descending ? "-" : "") + list_name(key.field);
         });
}

std::string text(const DedupCommand& c) {
  return fmt::format("dedup {}{}", c.count == 1 ? "" : fmt::format("{} ", c.count),
                     join_names(c.fields));
}

std::string text(const StreamstatsCommand& c) {
  std::string options;
  if (c.window != 0) options += fmt::format("window={} ", c.window);
  if (!c.current) options += "current=false ";
  if (c.is_global) options += "global=true ";
  if (c.time_window_ns > 0) options += "time_window=" + base::duration_text(c.time_window_ns) + " ";
  if (c.reset_on_change) options += "reset_on_change=true ";
  if (!c.use_null) options += "usenull=false ";
  if (c.reset_before) options += "reset_before=" + in_quotes(to_text(*c.reset_before)) + " ";
  if (c.reset_after) options += "reset_after=" + in_quotes(to_text(*c.reset_after)) + " ";
  return "streamstats " + options + clause_text(c.aggregates, c.by);
}

std::string text(const TimechartCommand& c) {
  std::string options;
  if (c.span) options += fmt::format("span={} ", c.span->text);
  if (!c.zone.empty()) options += fmt::format("tz={} ", in_quotes(c.zone));
  if (c.limit != 10) options += fmt::format("limit={} ", c.limit);
  if (c.null_name != "NULL") options += fmt::format("nullstr={} ", in_quotes(c.null_name));
  if (c.other_name != "OTHER") options += fmt::format("otherstr={} ", in_quotes(c.other_name));
  if (!c.use_other) options += "useother=false ";
  if (!c.use_null) options += "usenull=false ";
  if (!c.fill) options += "cont=false ";
  if (c.long_format) options += "format=long ";
  if (c.bins != 0) options += fmt::format("bins={} ", c.bins);
  if (c.span_min_ns != 0) options += "minspan=" + base::duration_text(c.span_min_ns) + " ";
  if (c.fills_range) options += "fixedrange=true ";
  if (!c.keeps_partial) options += "partial=false ";
  if (c.by) options += repeats_option({*c.by});
  return "timechart " + options +
         clause_text(c.aggregates, c.by ? std::vector<ByKey>{*c.by} : std::vector<ByKey>{});
}

std::string text(const BinCommand& c) {
  std::string result = "bin " + list_name(c.field);
  if (c.time_span) result += " span=" + c.time_span->text;
  if (c.number_span)
    result += " span=" + (c.number_span_is_int
                              ? fmt::format("{}", static_cast<std::int64_t>(*c.number_span))
                              : number_text(*c.number_span));
  if (!c.zone.empty()) result += " tz=" + in_quotes(c.zone);
  return c.output == c.field ? result : fmt::format("{} AS {}", result, list_name(c.output));
}

std::string text(const TopCommand& c) {
  return fmt::format("{} {} {}{}", c.rare ? "rare" : "top", c.limit, list_name(c.field),
                     by_text(c.by));
}

std::string text(const RexCommand& c) {
  std::string result = "rex ";
  if (c.field != "_raw") result += fmt::format("field={} ", list_name(c.field));
  result += in_quotes(c.regex);
  return c.max_match == 1 ? result : result + fmt::format(" max_match={}", c.max_match);
}

std::string text(const RegexCommand& c) {
  return fmt::format("regex {}{}{}", list_name(c.field), c.negated ? "!=" : "=",
                     in_quotes(c.regex));
}

std::string text(const JoinCommand& c) {
  std::string result = "join";
  if (c.type != JoinCommand::Type::kInner)
    result += c.type == JoinCommand::Type::kLeft ? " type=left" : " type=full";
  if (c.matches_max != 0) result += fmt::format(" max={}", c.matches_max);
  if (c.overwrite) result += " overwrite=true";
  if (!c.fields.empty()) result += " " + join_names(c.fields);
  return result + " " + subsearch_text(c.sub);
}

std::string text(const LookupCommand& c) { return command_text(c); }
std::string text(const InputLookupCommand& c) { return command_text(c); }
std::string text(const OutputLookupCommand& c) { return command_text(c); }
std::string text(const CollectCommand& c) { return command_text(c); }

std::string text(const MultisearchCommand& c) {
  std::string result = "multisearch";
  for (const PipelinePtr& sub : c.subs) result += " " + subsearch_text(sub);
  return result;
}

std::string text(const DescriptorCommand& c) { return c.descriptor->text(); }

std::string text(const PatternsCommand& c) {
  std::string result = "patterns";
  if (!c.field.empty()) result += " field=" + list_name(c.field);
  result += fmt::format(" similar={}", c.similar);
  if (!c.has_samples) result += " samples=false";
  if (c.previous_ns != 0) result += " previous=" + base::duration_text(c.previous_ns);
  return result + by_text(c.by);
}

std::string text(const FacetsCommand& c) {
  std::string mode;
  if (c.mode != SpotlightMode::kPlain && c.condition)
    mode = c.mode == SpotlightMode::kRanked ? " rank=true" : " onset=true";
  if (!c.since.empty()) mode += " since=" + to_text(Expr{.literal = c.since});
  if (c.mode == SpotlightMode::kOnset && !c.condition)
    return fmt::format("spotlight * limit={}{}{}{}", c.limit, mode, c.fields.empty() ? "" : " ",
                       join_names(c.fields));
  return fmt::format("{} limit={} max_values={}{}{}{}",
                     c.condition ? "spotlight (" + to_text(*c.condition) + ")" : "facets", c.limit,
                     c.max_values, mode, c.fields.empty() ? "" : " ", join_names(c.fields));
}

std::string text(const CompareCommand& c) {
  return "compare " + base::duration_text(c.shift_ns) + by_text(c.by);
}

std::string text(const ContextCommand& c) {
  return fmt::format("context before={} after={} within={}{}", c.before, c.after,
                     base::duration_text(c.within_ns), by_text(c.by));
}

std::string aggregate_call(const Aggregate& aggregate) {
  if (!aggregate.argument) return aggregate.function;
  const std::string argument = to_text(*aggregate.argument);
  if (aggregate.counts_condition) return fmt::format("{}(eval({}))", aggregate.function, argument);
  const std::string_view variant = aggregate.as_splunk ? kSplunkVariantPrefix : "";
  if (aggregate.is_exact)
    return fmt::format("{}exactperc{}({})", variant, number_text(aggregate.percentile), argument);
  if (aggregate.function == "perc")
    return fmt::format("{}perc({}, {})", variant, argument, number_text(aggregate.percentile));
  return fmt::format("{}{}({})", variant, aggregate.function, argument);
}

}  // namespace

std::string to_text(const Aggregate& aggregate) {
  return with_alias(aggregate_call(aggregate), aggregate.output);
}

std::string to_text(const ByKey& key) {
  if (key.expr->kind != ExprKind::kField) return with_alias(to_text(*key.expr), key.output);
  const std::string name = list_name(key.expr->name);
  return key.output == key.expr->name ? name : fmt::format("{} AS {}", name, list_name(key.output));
}

std::string to_text(const Command& command) {
  return std::visit([](const auto& node) { return text(node); }, command.node);
}

}  // namespace lynxdb::spl2
