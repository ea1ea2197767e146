// Flow commands that keep the best rows: rank, topby, bottomby, bottom, slowest and exemplars.
#include <fmt/format.h>

#include <utility>

#include "query/spl2/commands/aggregate_parser.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/flow/flow_parsers.h"
#include "query/spl2/functions.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"

namespace lynxdb::spl2 {
namespace {

constexpr std::uint64_t kRankedRowsDefault = 10;

bool add_ranked_groups(FlowClauses& out, FlowGrouping grouping, bool descending,
                       std::uint64_t count) {
  const std::string column = grouping.aggregates.front().output;
  if (!out.add_grouping(std::move(grouping))) return false;
  out.add_ranking(column, descending, count);
  return true;
}

}  // namespace

bool at_ranking(const Context& context) {
  if (context.options.is_from_node) return false;
  Context trial = lookahead_context(context, context.cursor.position());
  Cursor& cursor = trial.cursor;
  if (is_digit(cursor.peek()) || cursor.peek() == '$')
    cursor.seek(cursor.position() + 1 + cursor.word_at(cursor.position() + 1).size());
  do {
    if (!parse_field_name(trial, false)) return false;
  } while (cursor.accept(','));
  if (!cursor.accept_keyword("by")) return false;
  cursor.skip_space();
  const std::size_t start = cursor.position();
  const std::size_t name_end = call_name_end(cursor, start);
  if (!find_aggregate(to_lower(cursor.text().substr(start, name_end - start)))) return false;
  const ExprPtr call = parse_call(trial, name_end);
  return !call || !context.made_fields.contains(call->call_text);
}

bool parse_rank_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  constexpr std::string_view kUsage = "rank top 10 by field";
  FlowClauses out(context, word, commands);
  const bool is_top = out.accept("top");
  if (!is_top && !out.accept("bottom"))
    return context.fail_here("expected 'top' or 'bottom'", std::string(kUsage));
  std::uint64_t count = kRankedRowsDefault;
  SortKey key;
  if (!out.read_limit(count) || !out.expect("by", kUsage) || !out.read_sort_key(key)) return false;
  out.add_ranking(key.field, is_top != key.descending, count);
  out.drop_sort_keys();
  return true;
}

// Also `top` and `bottom`, which have `by` in place of `using`.
bool parse_topby_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  const std::string_view keyword = word.ends_with("by") ? "using" : "by";
  const std::string usage = fmt::format("{} 10 path {} avg(ms)", word, keyword);
  FlowClauses out(context, word, commands);
  std::uint64_t count = kRankedRowsDefault;
  FlowGrouping grouping;
  if (!out.read_limit(count)) return false;
  if (context.at_command_end())
    return context.fail_here(fmt::format("{} needs a field", word), usage);
  do {
    if (!parse_by_key(context, grouping.by.emplace_back()) ||
        !context.allows_names(grouping.by.size()))
      return false;
  } while (context.cursor.accept(','));
  return out.expect(keyword, usage) &&
         parse_one_aggregate(context, grouping.aggregates.emplace_back()) &&
         out.read_compute(grouping) &&
         add_ranked_groups(out, std::move(grouping), word.starts_with("top"), count);
}

bool parse_bottom_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  return at_ranking(context) ? parse_topby_command(context, word, commands)
                             : parse_top_command(context, "rare", commands);
}

bool parse_slowest_command(Context& context, std::string_view word,
                           std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  std::uint64_t count = kRankedRowsDefault;
  FlowGrouping grouping;
  std::string duration = "duration_ms";
  if (!out.read_limit(count)) return false;
  bool has_by = out.accept("by");
  if (!has_by && !context.at_command_end()) {
    if (!parse_by_key(context, grouping.by.emplace_back())) return false;
    has_by = out.accept("by");
  }
  if (has_by && !read_field(context, duration)) return false;
  if (!has_by)
    context.hint(out.span(), "slowest ranks by duration_ms; for another field, add: by FIELD");
  if (grouping.by.empty()) {
    out.add_ranking(duration, true, count);
    return true;
  }
  grouping.aggregates = {
      out.aggregate("max", out.field(duration), fmt::format("max({})", duration))};
  return add_ranked_groups(out, std::move(grouping), true, count);
}

bool parse_exemplars_command(Context& context, std::string_view word,
                             std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  DedupCommand dedup;
  if (!out.read_limit(dedup.count)) return false;
  if (out.accept("by") && !parse_names(context, word, "", dedup.fields)) return false;
  out.sort_by("_time", true);
  if (dedup.fields.empty())
    out.add("head", HeadCommand{dedup.count});
  else
    out.add("dedup", std::move(dedup));
  return true;
}

}  // namespace lynxdb::spl2
