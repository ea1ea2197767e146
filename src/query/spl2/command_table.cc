#include "query/spl2/command_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "platform/base/check.h"
#include "platform/base/suggest.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/flow/flow_parsers.h"
#include "query/spl2/parser.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// Splunk's commands that only control where a search runs.
bool parse_noop_command(Context& context, std::string_view, std::vector<Command>&) {
  while (at_option(context)) {
    if (context.cursor.next_is("sample_ratio"))
      return context.fail(context.token_span(), "noop does not sample", "where random() % 10 = 0");
    context.cursor.seek(context.cursor.position() + context.cursor.peek_word().size());
    if (!context.cursor.accept('=') || !read_value(context)) return false;
  }
  return true;
}

constexpr CommandEntry kCommands[] = {
    {"search", parse_search_command, true, "word \"a phrase\" f=v f>5 NOT a OR b", "a=1",
     "keeps the rows that match; * is a wildcard"},
    {"where", parse_where_command, true, "EXPRESSION", "a > 1",
     "keeps the rows for which it is true; strings need quotes"},
    {"eval", parse_eval_command, true, "f = EXPRESSION, ...", "c = a", "sets fields"},
    {"stats", parse_stats_command, true, "AGGREGATES [by k, ...]", "count by a",
     "returns one row per group with count, avg(f) AS g, sum, min, max, dc, p95, values"},
    {"sort", parse_sort_command, true, "[-]f, ...", "a", "sorts rows; - means descending"},
    {"head", parse_head_command, true, "[N]", "3", "keeps the first N rows"},
    {"tail", parse_head_command, true, "[N]", "3", "keeps the last N rows"},
    {"limit", parse_head_command, true, "[N]", "3", "alias of head"},
    {"timechart", parse_timechart_command, true, "[span=5m] AGGREGATES [by f]", "span=1m count",
     "returns one row per time bucket"},
    {"rex", parse_rex_command, true, "[field=f] \"id=(?<id>[0-9]+)\"", "\"(?<c>a)\"",
     "extracts named groups as fields; mode=sed \"s/a/b/g\" edits text"},
    {"fields", parse_fields_command, true, "[-] f, ...", "a",
     "keeps these fields, or removes them; * is a wildcard"},
    {"table", parse_fields_command, true, "f, ...", "a", "keeps these columns, in this order"},
    {"dedup", parse_dedup_command, true, "[N] f, ... [sortby -g]", "a",
     "keeps the first rows of each combination of values"},
    {"rename", parse_rename_command, true, "a AS b, ...", "a AS c",
     "renames fields; * is a wildcard"},
    {"bin", parse_bin_command, true, "f [span=5m] [tz=ZONE] [AS g]", "a span=5",
     "rounds times or numbers down"},
    {"streamstats", parse_streamstats_command, true,
     "[window=N] [current=false] AGGREGATES [by k, ...]", "count", "adds running aggregates"},
    {"eventstats", parse_eventstats_command, true, "AGGREGATES [by k, ...]", "count",
     "adds group aggregates to each row"},
    {"join", parse_join_command, true,
     "[type=inner|left|full] [max=N] [overwrite=true] f, ... [SUBSEARCH]", "a [search b=1]",
     "joins rows with matching keys"},
    {"append", parse_append_command, true, "[SUBSEARCH]", "[search b=1]",
     "adds the rows of another search"},
    {"format", parse_format_command, false, "[maxresults=N] [mvsep=OR]", "",
     "writes all rows as one search text"},
    {"return", parse_return_command, false, "[N] f|name=f|$f ...", "a",
     "writes the first rows as a search text, for the search around a subsearch"},
    {"savedsearch", parse_savedsearch_command, false, "NAME [key=value ...]", "errors",
     "runs a saved search, with values for its $key$"},
    {"use", parse_use_command, false, "NAME[(ARGUMENT, ...)]", "errors", "runs a macro"},
    {"multisearch", parse_multisearch_command, true, "[SUBSEARCH] [SUBSEARCH] ...",
     "[search a=1] [search b=1]", "combines the rows of several searches"},
    {"transaction", parse_transaction_command, true,
     "f, ... [maxspan=D] [maxpause=D] [startswith=S] [endswith=S]", "a", "groups related events"},
    {"xyseries", parse_xyseries_command, true, "x y value", "a b c",
     "returns one row per x, one column per y"},
    {"top", parse_top_command, true, "[N] f, ... [by k, ...]", "a",
     "lists the most common values, with count and percent"},
    {"rare", parse_top_command, true, "[N] f, ... [by k, ...]", "a",
     "lists the least common values"},
    {"fillnull", parse_fillnull_command, true, "[value=0] [f, ...]", "c", "replaces nulls"},
    {"regex", parse_regex_command, false, "[f=|f!=]\"REGEX\"", "\"1\"",
     "keeps the rows that match"},
    {"reverse", parse_reverse_command, false, "", "", "reverses the row order"},
    {"unroll", parse_unroll_command, false, "f", "a", "returns one row per element of a list"},
    {"mvexpand", parse_unroll_command, false, "f", "a", "alias of unroll"},
    {"patterns", parse_patterns_command, false, "[field=f] [by k, ...]", "",
     "groups messages that differ only in their values"},
    {"facets", parse_facets_command, false, "[N] [f, ...]", "",
     "lists the most frequent values of each field"},
    {"spotlight", parse_facets_command, false, "[CONDITION [f, ...]]", "a > 1",
     "shows what changed, or what distinguishes the rows that meet a condition"},
    {"compare", parse_compare_command, false, "DURATION [by k, ...]", "1h",
     "compares the result with an earlier time range"},
    {"context", parse_context_command, false, "[before=5] [after=5] [by f, ...]", "",
     "adds the events around each match, like grep -C"},
    {"let", parse_let_command, false, "f = EXPRESSION, ...", "c = a", "sets fields, like eval"},
    {"keep", parse_fields_command, false, "f, ...", "a", "keeps these fields; * is a wildcard"},
    {"omit", parse_omit_command, false, "f, ...", "b", "removes these fields; * is a wildcard"},
    {"select", parse_select_command, false, "f [AS g], ...", "a, b AS c",
     "keeps and renames columns"},
    {"group", parse_group_command, false, "[by k, ...] compute AGGREGATES", "by a compute count()",
     "returns one row per group, like stats"},
    {"every", parse_group_command, false, "SPAN [by k, ...] compute AGGREGATES",
     "1m compute count()", "returns one row per time bucket and group"},
    {"order", parse_order_command, false, "by EXPRESSION [asc|desc], ...", "by a desc",
     "sorts rows"},
    {"take", parse_head_command, false, "[N]", "3", "alias of head"},
    {"running", parse_streamstats_command, false,
     "[window=N] [current=false] AGGREGATES [by k, ...]", "count", "alias of streamstats"},
    {"enrich", parse_eventstats_command, false, "AGGREGATES [by k, ...]", "count",
     "alias of eventstats"},
    {"rank", parse_rank_command, false, "top|bottom N by EXPRESSION", "top 3 by a",
     "keeps the rows with the highest or lowest values"},
    {"topby", parse_topby_command, false, "N f using AGGREGATE [compute AGGREGATES]",
     "3 b using avg(a)", "lists the groups with the highest aggregate"},
    {"bottomby", parse_topby_command, false, "N f using AGGREGATE [compute AGGREGATES]",
     "3 b using avg(a)", "lists the groups with the lowest aggregate"},
    {"bottom", parse_bottom_command, false, "[N] f [by AGGREGATE]", "3 a",
     "lists the least common values, or those with the lowest aggregate"},
    {"slowest", parse_slowest_command, false, "[N] [k] [by f]", "3 by a",
     "keeps the rows or groups with the longest duration"},
    {"exemplars", parse_exemplars_command, false, "[N] [by k, ...]", "2 by a",
     "keeps the newest events of each group"},
    {"latency", parse_latency_command, false, "f every SPAN [by k, ...] [compute p50, avg, ...]",
     "a every 1m", "computes percentiles per time bucket"},
    {"percentiles", parse_percentiles_command, false, "f [by k, ...]", "a",
     "computes p50, p75, p90, p95 and p99"},
    {"errors", parse_errors_command, false, "[by k, ...] [compute AGGREGATES]", "by a",
     "counts the events whose level is error or worse"},
    {"rate", parse_rate_command, false, "[per SPAN] [by k, ...]", "per 1m",
     "counts events per time bucket"},
    {"proportion", parse_proportion_command, false, "CONDITION AS g [every SPAN] [by k, ...]",
     "a > 1 AS c", "computes the share of rows that meet a condition"},
    {"impact", parse_impact_command, false, "[AGGREGATE] by k, ...", "by a",
     "lists each group's share of the total"},
    {"baseline", parse_baseline_command, false, "f window=N [by k, ...]", "a window=3",
     "compares each value with the rows before it"},
    {"changes", parse_changes_command, false, "f [by k, ...]", "a",
     "keeps the events in which a field changed"},
    {"outliers", parse_outliers_command, false,
     "f [method=iqr|mad|zscore] [threshold=T] [all=true] [by k, ...]", "a threshold=0.1",
     "keeps the rows with unusually high or low values"},
    {"chart", parse_chart_command, false, "[limit=10] AGGREGATES [over x] [by y]",
     "count over a by b", "returns one row per x, one column per y"},
    {"bucket", parse_bin_command, false, "f [span=5m] [tz=ZONE] [AS g]", "a span=5",
     "alias of bin"},
    {"foreach", parse_foreach_command, false, "f, ... [eval <<FIELD>> = ...]",
     "a [eval c = <<FIELD>>]", "repeats commands for each field; * is a wildcard"},
    {"makeresults", parse_makeresults_command, false, "[count=1] [format=csv data=\"...\"]", "",
     "generates rows without reading an index"},
    {"tstats", parse_tstats_command, false, "AGGREGATES [where SEARCH] [by k, ... [span=1h]]",
     "count by a", "searches and aggregates in one command"},
    {"metadata", parse_metadata_command, false, "type=hosts|sources|sourcetypes [index=NAME]",
     "type=hosts", "lists hosts, sources or source types with their times and counts"},
    {"eventcount", parse_metadata_command, false, "[index=NAME] [summarize=false]", "",
     "counts the events of indexes"},
    {"map", parse_map_command, false, "[maxsearches=10] search=\"... $f$ ...\"",
     "search=\"search a=$a$\"", "runs a search for each row"},
    {"appendcols", parse_appendcols_command, false, "[override=true] [SUBSEARCH]", "[stats count]",
     "adds the columns of another search, row by row"},
    {"appendpipe", parse_appendpipe_command, false, "[COMMANDS]", "[stats count]",
     "runs commands on the rows so far and adds their result"},
    {"union", parse_union_command, false, "[SUBSEARCH], ...", "[search a=1] [search b=1]",
     "adds the rows of other searches or indexes"},
    {"untable", parse_untable_command, false, "x name value", "n a c",
     "returns one row per cell; the reverse of xyseries"},
    {"mvcombine", parse_mvcombine_command, false, "[delim=\" \"] f", "a",
     "merges rows that differ only in f, which becomes a list"},
    {"tojson", parse_tojson_command, false, "[f, ...] [output_field=_raw]", "a output_field=c",
     "writes fields as a JSON object"},
    {"rangemap", parse_rangemap_command, false, "field=f name=0-9 ... [default=None]",
     "field=a low=0-2", "sets range to the name of the range that holds f"},
    {"gauge", parse_gauge_command, false, "f [LIMIT ...]", "n",
     "returns a value as x and its ranges as y1, y2, ..."},
    {"fieldformat", parse_fieldformat_command, false, "f = EXPRESSION", "c = a",
     "formats a field at the end of the query"},
    {"addinfo", parse_addinfo_command, false, "", "",
     "adds the time range of the query to each row"},
    {"autoregress", parse_autoregress_command, false, "f [AS g] [p=1-3]", "a",
     "adds the values of f from earlier rows"},
    {"metasearch", parse_search_command, false, "SEARCH", "a=1", "alias of search"},
    {"uniq", parse_uniq_command, false, "", "", "drops rows that equal the previous row"},
    {"noop", parse_noop_command, false, "", "", "does nothing"},
    {"localop", parse_noop_command, false, "", "", "does nothing"},
    {"sistats", parse_stats_command, false, "AGGREGATES [by k, ...]", "count by a",
     "alias of stats"},
    {"sichart", parse_chart_command, false, "AGGREGATES [over x] [by y]", "count over a by b",
     "alias of chart"},
    {"sitimechart", parse_timechart_command, false, "[span=5m] AGGREGATES [by f]", "span=1m count",
     "alias of timechart"},
    {"sitop", parse_top_command, false, "[N] f, ... [by k, ...]", "a", "alias of top"},
    {"sirare", parse_top_command, false, "[N] f, ... [by k, ...]", "a", "alias of rare"},
    {"addtotals", parse_totals_command, false, "[col=true] [fieldname=Total] [f, ...]", "a, b",
     "adds the sum of each row's numbers"},
    {"addcoltotals", parse_totals_command, false, "[labelfield=f] [label=Total] [f, ...]", "a, b",
     "adds a final row with the sum of each column"},
    {"transpose", parse_transpose_command, false, "[N] [header_field=f]", "",
     "turns columns into rows"},
    {"lookup", parse_lookup_command, false, "TABLE column [AS f], ... [OUTPUT column [AS g], ...]",
     "t a OUTPUT c", "adds columns from the matching rows of a lookup table"},
    {"inputlookup", parse_inputlookup_command, false, "[append=true] TABLE [where SEARCH]", "t",
     "returns the rows of a lookup table"},
    {"outputlookup", parse_outputlookup_command, false, "[append=true] [key_field=f] TABLE", "t",
     "writes the rows to a lookup table"},
    {"inputcsv", parse_inputlookup_command, false, "[append=true] TABLE [where SEARCH]", "t",
     "alias of inputlookup"},
    {"outputcsv", parse_outputlookup_command, false, "[append=true] TABLE", "t",
     "alias of outputlookup"},
    {"collect", parse_collect_command, false, "index=NAME [source=S] [sourcetype=S] [host=S]",
     "index=summary", "stores the rows as events of an index"},
    {"iplocation", parse_iplocation_command, false, "[prefix=p] [allfields=true] f", "a",
     "adds the city, country and coordinates of an IP address"},
    {"accum", parse_accum_command, false, "f [AS g]", "a", "computes the running sum of f"},
    {"delta", parse_delta_command, false, "f [AS g] [p=1]", "a",
     "computes the change in f since the previous row"},
    {"filldown", parse_filldown_command, false, "[f, ...]", "a",
     "replaces nulls with the previous value"},
    {"convert", parse_convert_command, false, "[timeformat=\"%F\"] ctime(f) [AS g] ...", "num(a)",
     "converts values; also mktime, num, auto, dur2sec, memk, rmcomma and rmunit"},
    {"makemv", parse_makemv_command, false, "[delim=\" \"] f", "a", "splits text into a list"},
    {"nomv", parse_nomv_command, false, "f", "a", "joins a list into one string"},
    {"replace", parse_replace_command, false, "old WITH new, ... [IN f, ...]", "x WITH y IN a",
     "replaces whole values; * is a wildcard"},
    {"strcat", parse_strcat_command, false, "a \"text\" b ... g", "a b c",
     "concatenates fields and strings into g"},
};

struct Missing {
  std::string_view word;
  std::string_view suggestion;
};

// Words of other dialects.
constexpr std::array kElsewhere{
    Missing{"mstats", "stats"},
    Missing{"geostats", "iplocation ip | stats count by lat, lon"},
    Missing{"geom", "stats count by Country"},
    Missing{"multikv", "rex max_match=0 \"...\" | explode a, b"},
    Missing{"xmlkv", "rex \"<name>(?<name>[^<]*)\""},
    Missing{"xpath", "rex \"<name>(?<name>[^<]*)\""},
    Missing{"outlier", "outliers field"},
    Missing{"anomalydetection", "outliers field, or spotlight CONDITION"},
    Missing{"predict", "trendline ema5(field)"},
    Missing{"timewrap", "timechart ... | compare 1d"},
    Missing{"makecontinuous", "timechart"},
    Missing{
        "concurrency",
        "eval step = mvappend(1, -1) | mvexpand step | eval _time = if(step = 1, _time, _time + "
        "duration) | sort _time, step | accum step AS concurrency | where step = 1"},
    Missing{"contingency", "chart count over a by b | addtotals col=true"},
    Missing{"gentimes", "makeresults count=7 | streamstats count AS day"},
    Missing{"reltime", "eval age = tostring(now() - _time, \"duration\")"},
    Missing{"highlight", "search, whose words the page highlights"},
    Missing{"selfjoin", "stats values(*) AS * by field"},
    Missing{"set", "join, or append with stats"},
    Missing{"rest", "the HTTP API under /api/v1"},
    Missing{"datamodel", "FROM index"},
    Missing{"pivot", "chart or stats"},
    Missing{"loadjob", "GET /api/v1/query/jobs/ID"},
    Missing{"sendemail", "an alert rule with an email receiver"},
    Missing{"sendalert", "an alert rule"},
    Missing{"script", "an alert rule with a webhook receiver"},
    Missing{"filter", "where"},
    Missing{"project", "fields"},
    Missing{"summarize", "stats"},
    Missing{"count", "stats count"},
    Missing{"extend", "eval"},
    Missing{"distinct", "dedup field"},
    Missing{"grep", "search"},
    Missing{"wc", "stats count"},
    Missing{"cut", "fields or table"},
    Missing{"cluster", "patterns"},
    Missing{"erex", "rex"},
    Missing{"sed", "rex mode=sed \"s/old/new/g\""},
    Missing{"subsearch", "join or a CTE"},
};

std::vector<CommandEntry> merge_command_entries() {
  std::vector<CommandEntry> all(std::begin(kCommands), std::end(kCommands));
  for (const RegisteredWords& words : registered_words()) {
    if (words.after.empty()) continue;
    const auto after = std::ranges::find(all, words.after, &CommandEntry::word);
    LYNXDB_CHECK(after != all.end());
    all.insert(after + 1, words.entries.begin(), words.entries.end());
  }
  return all;
}

const CommandEntry* find_entry(std::string_view word) {
  const std::span<const CommandEntry> entries = command_entries();
  const auto entry = std::ranges::find(entries, word, &CommandEntry::word);
  return entry == entries.end() ? nullptr : &*entry;
}

}  // namespace

std::span<const CommandEntry> command_entries() {
  static const std::vector<CommandEntry> entries = merge_command_entries();
  return entries;
}

CommandParser find_command(std::string_view word) {
  if (const CommandEntry* entry = find_entry(word)) return entry->parse;
  // Words without a place in the table are only written by translations.
  for (const RegisteredWords& words : registered_words())
    for (const CommandEntry& entry : words.entries)
      if (entry.word == word) return entry.parse;
  return nullptr;
}

bool is_command(std::string_view word) { return find_entry(word) != nullptr; }

bool takes_aggregates(std::string_view word) {
  const CommandEntry* entry = find_entry(word);
  return entry != nullptr && entry->arguments.find("AGGREGATES") != std::string_view::npos;
}

bool is_leading_command(std::string_view word) {
  const std::string lower = to_lower(word);
  const CommandEntry* entry = find_entry(lower);
  return entry != nullptr ? entry->leading : lower.starts_with("unpack_");
}

Failure fail_unknown_command(Context& context, std::string_view word, Span span) {
  if (const auto* elsewhere = std::ranges::find(kElsewhere, word, &Missing::word);
      elsewhere != kElsewhere.end())
    return context.fail(span, fmt::format("command '{}' is not supported", word),
                        std::string(elsewhere->suggestion));
  const std::vector<std::string_view> names = command_names();
  // `error|warn`, as grep -E takes it.
  const bool joins_words = span.offset >= 2 && context.cursor.at(span.offset - 1) == '|' &&
                           is_name_char(context.cursor.at(span.offset - 2));
  return context.fail(
      span, fmt::format("unknown command '{}'", word),
      base::suggest(word, names).value_or(joins_words ? fmt::format("... OR {}", word) : ""));
}

std::vector<std::string_view> command_names() {
  std::vector<std::string_view> names;
  for (const CommandEntry& entry : command_entries()) names.push_back(entry.word);
  names.emplace_back("from");
  return names;
}

}  // namespace lynxdb::spl2
