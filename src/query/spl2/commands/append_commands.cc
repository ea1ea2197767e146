// Commands that add the rows or columns of another pipeline: append, appendcols, appendpipe, union.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/generated.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/option_parser.h"
#include "query/spl2/syntax/pipeline_parser.h"

namespace lynxdb::spl2 {
namespace {

struct SubsearchOptions {
  std::uint64_t rows_max = 0;  // 0: all.
  bool overrides = false;
};

// Time limits are accepted and ignored: a subsearch always runs to its end.
bool read_subsearch_options(Context& context, std::string_view word, SubsearchOptions& options) {
  if (word == "appendpipe") return parse_all_options(context, word, {{"run_in_preview"}});
  const Option rows{"maxout", &options.rows_max};
  if (word == "appendcols")
    return parse_all_options(context, word,
                             {{"override", &options.overrides}, rows, {"maxtime"}, {"timeout"}});
  return parse_all_options(context, word, {rows, {"maxtime"}, {"timeout"}, {"extendtimerange"}});
}

PipelinePtr with_row_limit(PipelinePtr sub, const SubsearchOptions& options) {
  if (options.rows_max == 0) return sub;
  Pipeline limited = *sub;
  limited.commands.push_back({HeadCommand{options.rows_max}, "head", sub->span});
  return std::make_shared<const Pipeline>(std::move(limited));
}

PipelinePtr read_only_subsearch(Context& context, std::string_view word,
                                SubsearchOptions& options) {
  if (!read_subsearch_options(context, word, options)) return nullptr;
  if (context.cursor.peek() != '[')
    return context.fail_here(fmt::format("{} needs a subsearch in brackets", word),
                             fmt::format("{} [ ... ]", word));
  PipelinePtr sub = parse_subsearch(context);
  if (!sub || !read_subsearch_options(context, word, options)) return nullptr;
  return with_row_limit(std::move(sub), options);
}

// An index, or Splunk's `inputlookup:NAME`.
PipelinePtr read_dataset(Context& context) {
  if (context.cursor.peek() == '[') return parse_subsearch(context);
  std::optional<OptionValue> value = read_value(context);
  if (!value) return nullptr;
  std::string name = value->text;
  const std::size_t colon = name.find(':');
  std::string kind = colon == std::string::npos ? "index" : to_lower(name.substr(0, colon));
  if (colon != std::string::npos) name.erase(0, colon + 1);
  if (name.empty() && !read_text(context, name)) return nullptr;
  if (kind == "lookup") kind = "inputlookup";
  if (kind != "index" && kind != "inputlookup")
    return context.fail(value->span, fmt::format("unknown kind of dataset '{}'", kind),
                        "an index, inputlookup:NAME or a subsearch");
  return parse_generated_search(
      context, value->span,
      fmt::format("| {} {}", kind == "index" ? "from" : kind, in_quotes(name)), Dialect::kLynx);
}

// The rows that appendpipe adds print their columns in the same order as the rows before them.
PipelinePtr in_column_order(Context& context, const Names& columns, PipelinePtr sub) {
  std::vector<Command> all;
  Rewriter(context, all).table(columns);
  all.insert(all.end(), sub->commands.begin(), sub->commands.end());
  const std::optional<Names> added = known_columns(all);
  if (!added) return sub;
  Names ordered;
  for (const std::string& name : columns)
    if (std::ranges::count(*added, name) > 0) ordered.push_back(name);
  for (const std::string& name : *added)
    if (std::ranges::count(columns, name) == 0) ordered.push_back(name);
  if (ordered == *added) return sub;
  Pipeline reordered = *sub;
  Rewriter(context, reordered.commands).table(ordered);
  return std::make_shared<const Pipeline>(std::move(reordered));
}

constexpr const char* kAppendcolsRow = "_appendcols_row";

}  // namespace

bool parse_append_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  SubsearchOptions options;
  PipelinePtr sub = read_only_subsearch(context, word, options);
  if (!sub) return false;
  commands.push_back({.node = AppendCommand{std::move(sub)}, .name = "append"});
  return true;
}

// A full join on the row number.
bool parse_appendcols_command(Context& context, std::string_view word,
                              std::vector<Command>& commands) {
  Rewriter out(context, commands);
  SubsearchOptions options;
  const PipelinePtr sub = read_only_subsearch(context, word, options);
  if (!sub) return false;
  Pipeline right = *sub;
  Rewriter of_right(context, right.commands);
  of_right.add("fields", FieldsCommand{.remove = true, .fields = {{"_*", true, out.span()}}});
  of_right.number_rows(kAppendcolsRow);
  out.number_rows(kAppendcolsRow);
  JoinCommand join{.type = JoinCommand::Type::kFull,
                   .fields = {kAppendcolsRow},
                   .sub = std::make_shared<const Pipeline>(std::move(right))};
  join.overwrite = options.overrides;
  out.add("join", std::move(join));
  out.remove({kAppendcolsRow});
  return true;
}

bool parse_appendpipe_command(Context& context, std::string_view word,
                              std::vector<Command>& commands) {
  SubsearchOptions options;
  if (!read_subsearch_options(context, word, options)) return false;
  if (context.cursor.peek() != '[')
    return context.fail_here("appendpipe needs commands in brackets", "appendpipe [stats count]");
  const std::optional<Names> columns = known_columns(commands);
  PipelinePtr sub = parse_bracketed_continuation(context, columns ? &*columns : nullptr);
  if (!sub) return false;
  if (columns) sub = in_column_order(context, *columns, std::move(sub));
  commands.push_back({.node = AppendpipeCommand{std::move(sub)}, .name = "appendpipe"});
  return true;
}

bool parse_union_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  const bool is_first = context.starts_pipeline;
  SubsearchOptions options;
  std::vector<PipelinePtr> subs;
  while (!context.at_command_end()) {
    if (!read_subsearch_options(context, word, options)) return false;
    if (context.at_command_end()) break;
    if (subs.emplace_back(read_dataset(context)) == nullptr) return false;
    context.cursor.accept(',');
  }
  if (subs.size() < (is_first ? 2U : 1U))
    return context.fail_here("union needs another dataset", "union [ ... ] [ ... ]");
  for (PipelinePtr& sub : subs) sub = with_row_limit(std::move(sub), options);
  if (is_first) {
    commands.push_back({.node = MultisearchCommand{std::move(subs)}, .name = "multisearch"});
    return true;
  }
  for (PipelinePtr& sub : subs)
    commands.push_back({.node = AppendCommand{std::move(sub)}, .name = "append"});
  return true;
}

}  // namespace lynxdb::spl2
