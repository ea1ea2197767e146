#include "query/spl2/syntax/pipeline_parser.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "data/formats/formats.h"
#include "platform/base/suggest.h"
#include "query/spl2/command_table.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/expansion.h"
#include "query/spl2/expansion/macro_call.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expansion/subsearches.h"
#include "query/spl2/expansion/variables.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/flow/flow_syntax.h"
#include "query/spl2/hints/meant_command.h"
#include "query/spl2/hints/splunk_meaning.h"
#include "query/spl2/search/search_parser.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/index_source.h"

namespace lynxdb::spl2 {
namespace {

// `| splunk COMMAND` reads one command in Splunk's dialect.
constexpr std::string_view kSplunkPrefix = "splunk";

// Names of indexes and views: `web-*`, `view.errors`.
bool is_source_char(char c) {
  constexpr std::string_view kOthers = "*-.:/@";
  return is_name_char(c) || (c != '\0' && kOthers.find(c) != std::string_view::npos);
}

// Whether `word`, which has just been read, begins `FORMAT(f)`, the short form of `parse
// FORMAT(f)`.
bool at_format_call(const Context& context, std::string_view word) {
  return context.cursor.at(context.cursor.position()) == '(' &&
         (word == "regex" || formats::find_format(word) != nullptr);
}

// Moves to the next `|` outside quotes and brackets, or to the end of the pipeline.
void skip_to_pipe(Context& context) {
  Cursor& cursor = context.cursor;
  std::size_t depth = 0;
  while (cursor.position() < cursor.text().size()) {
    const std::size_t position = cursor.position();
    const char c = cursor.at(position);
    const bool after_word = position > 0 && is_name_char(cursor.at(position - 1));
    const bool token_start = c == ';' || !(after_word || is_space(c));
    if (depth == 0 && token_start && context.at_statement_end(position)) return;
    if (c == '"' || c == '`' || (c == '\'' && !after_word)) {
      if (cursor.read_quoted_raw()) continue;
    } else if (c == '[') {
      ++depth;
    } else if (c == ']') {
      if (depth == 0 && context.brackets > 0) return;
      if (depth > 0) --depth;
    } else if (c == '|' && depth == 0) {
      return;
    }
    cursor.seek(position + 1);
  }
}

class PipelineParser {
 public:
  PipelineParser(Context& context, PipelineKind kind)
      : context_(context), cursor_(context.cursor), kind_(kind) {}

  PipelinePtr parse();
  PipelinePtr parse_continuation(const std::vector<std::string>* columns);

 private:
  template <typename Step>
  void run(Step step);
  bool parse_start();
  bool parse_leading_search();
  bool parse_from();
  bool parse_source();
  bool parse_cte_source();
  bool at_table_dataset();
  bool parse_table_dataset();
  bool parse_from_where();
  bool parse_piped_command();
  bool parse_command(std::string_view word);
  bool check_after_command();
  bool at_from() const;
  void take_index();
  Failure fail_empty();

  Context& context_;
  Cursor& cursor_;
  PipelineKind kind_;
  Pipeline pipeline_;
  std::string command_;  // The command being read, for messages.
  std::size_t command_count_ = 0;
};

Failure PipelineParser::fail_empty() {
  switch (kind_) {
    case PipelineKind::kMain:
      return context_.fail(context_.token_span(), "the query is empty");
    case PipelineKind::kCte:
      return context_.fail_here("expected a pipeline");
    case PipelineKind::kSubsearch:
      return context_.fail_here("the subsearch is empty: expected a pipeline");
  }
  return {};
}

PipelinePtr PipelineParser::parse() {
  const std::size_t errors_before = context_.errors.size();
  cursor_.skip_space();
  const std::size_t start = cursor_.position();
  if (context_.at_command_end() && cursor_.peek() != '|' && !at_from()) return fail_empty();
  run([&] { return parse_start(); });
  while (cursor_.peek() == '|' && !context_.full()) {
    cursor_.accept('|');
    run([&] { return parse_piped_command(); });
  }
  if (context_.errors.size() > errors_before || context_.full()) return nullptr;
  // Commands that do nothing, such as noop, would leave a pipeline that cannot be printed.
  if (pipeline_.commands.empty() && !pipeline_.explicit_from)
    pipeline_.commands.push_back(
        {SearchCommand{std::make_shared<const SearchExpr>()}, "search", cursor_.span_from(start)});
  if (kind_ == PipelineKind::kMain) apply_field_formats(context_, pipeline_.commands);
  collect_subsearches(context_, pipeline_.commands);
  pipeline_.span = cursor_.span_from(start);
  return std::make_shared<const Pipeline>(std::move(pipeline_));
}

// While it is parsed, a `table` in front tells its commands the columns.
PipelinePtr PipelineParser::parse_continuation(const std::vector<std::string>* columns) {
  const std::size_t errors_before = context_.errors.size();
  const std::size_t start = (cursor_.skip_space(), cursor_.position());
  std::vector<Command>& commands = pipeline_.commands;
  if (columns != nullptr) Rewriter(context_, commands).table(*columns);
  command_count_ = 1;
  cursor_.accept('|');
  for (bool has_more = !context_.at_command_end(); has_more;
       has_more = !context_.full() && cursor_.accept('|'))
    run([&] { return parse_piped_command(); });
  if (context_.errors.size() > errors_before || context_.full()) return nullptr;
  apply_field_formats(context_, commands);
  if (columns != nullptr) commands.erase(commands.begin());
  collect_subsearches(context_, pipeline_.commands);
  pipeline_.continues = true;
  pipeline_.span = cursor_.span_from(start);
  return std::make_shared<const Pipeline>(std::move(pipeline_));
}

template <typename Step>
void PipelineParser::run(Step step) {
  if (context_.expansion != nullptr)
    context_.dialect = context_.expansion->dialect_at(cursor_.after_space(cursor_.position()));
  const std::size_t start = cursor_.position();
  if (step() && check_after_command()) return refuse_index_time(context_, start);
  if (context_.full())
    cursor_.seek(cursor_.text().size());
  else
    skip_to_pipe(context_);
}

bool PipelineParser::check_after_command() {
  if (context_.at_command_end()) return true;
  const std::string token = context_.token_text();
  std::string suggestion;
  if (is_command(to_lower(token))) suggestion = fmt::format("| {}", token);
  if (command_ == "from") suggestion = "FROM name | search ...";
  return context_.fail(context_.token_span(),
                       fmt::format("unexpected '{}' after {}", token, command_), suggestion);
}

// FROM with an operator behind it is a field of a search: `from=alice`.
bool PipelineParser::at_from() const {
  const std::size_t position = cursor_.position();
  if (!equal_ignoring_case(cursor_.word_at(position), "from")) return false;
  if (search_run_end(context_, position, false) != position + 4) return false;
  return cursor_.comparison_at(cursor_.after_space(position + 4)).length == 0;
}

bool PipelineParser::parse_start() {
  cursor_.skip_space();
  const std::size_t position = cursor_.position();
  const bool takes_any_command = std::exchange(context_.starts_with_command, false) ||
                                 (kind_ == PipelineKind::kSubsearch && context_.splunk());
  if (cursor_.at(position) == '|') return true;
  if (at_from()) {
    cursor_.seek(position + 4);
    return parse_from();
  }
  if (kind_ == PipelineKind::kSubsearch && cursor_.at(position) == '$') return parse_from();
  const std::size_t run_end = search_run_end(context_, position, false);
  const std::string_view run = cursor_.text().substr(position, run_end - position);
  const bool condition = cursor_.comparison_at(cursor_.after_space(run_end)).length > 0;
  if (is_leading_command(run) && !condition) return parse_command(run);
  // `[inputlookup t]`, as in Splunk. At the start of a whole query the word remains a search.
  const bool reads_table = to_lower(run) == "inputlookup" || to_lower(run) == "inputcsv";
  if (reads_table && !condition && kind_ != PipelineKind::kMain) return parse_command(run);
  if (takes_any_command && !condition && is_command(to_lower(run))) return parse_command(run);
  return parse_leading_search();
}

bool PipelineParser::parse_leading_search() {
  command_ = "the search";
  const std::size_t start = cursor_.position();
  std::vector<Command>& commands = pipeline_.commands;
  if (!parse_search_with_joins(context_, commands)) return suggest_leading_pipe(context_, start);
  hint_at_meant_command(context_, start, *std::get<SearchCommand>(commands.front().node).expr);
  ++command_count_;
  for (Command& command : commands) command.span = cursor_.span_from(start);
  take_index();
  return true;
}

void PipelineParser::take_index() {
  auto* search = std::get_if<SearchCommand>(&pipeline_.commands.front().node);
  if (search == nullptr || pipeline_.explicit_from) return;
  pipeline_.explicit_from = take_index_sources(context_, search->expr, pipeline_.sources);
  if (!search->expr) pipeline_.commands.erase(pipeline_.commands.begin());
}

bool PipelineParser::parse_from() {
  if (at_table_dataset()) return parse_table_dataset();
  command_ = "from";
  pipeline_.explicit_from = true;
  do {
    if (!parse_source()) return false;
  } while (cursor_.accept(','));
  if (cursor_.peek() == '[' && !parse_source_range(context_, pipeline_.commands)) return false;
  if (context_.at_command_end() || !cursor_.next_is("where")) return true;
  return parse_from_where();
}

// Splunk's `from inputlookup:TABLE`. No index has a colon in its name.
bool PipelineParser::at_table_dataset() {
  const std::string word = to_lower(cursor_.peek_word());
  return (word == "inputlookup" || word == "lookup") &&
         cursor_.at(cursor_.position() + word.size()) == ':';
}

bool PipelineParser::parse_table_dataset() {
  command_ = "inputlookup";
  ++command_count_;
  cursor_.seek(cursor_.position() + cursor_.peek_word().size() + 1);
  context_.seen_options.clear();
  context_.starts_pipeline = true;
  return find_command(command_)(context_, command_, pipeline_.commands);
}

bool PipelineParser::parse_cte_source() {
  const std::size_t start = cursor_.position();
  const std::string name(cursor_.word_at(start + 1));
  cursor_.seek(start + 1 + name.size());
  const Span span = cursor_.span_from(start);
  if (name.empty()) return context_.fail(span, "expected a name after '$'");
  if (const Literal* value = variable_at(context_, start, cursor_.position())) {
    const std::string index = variable_text(*value);
    if (index.empty()) return context_.fail(span, "the name of an index cannot be empty");
    pipeline_.sources.push_back({index, index.find('*') != std::string::npos, false, span});
    return true;
  }
  const std::vector<std::string>& known = context_.cte_names;
  if (std::find(known.begin(), known.end(), name) == known.end()) {
    const std::vector<std::string_view> names(known.begin(), known.end());
    const std::optional<std::string> near = base::suggest(name, names);
    return context_.fail(span, fmt::format("'${}' is not defined", name), near ? "$" + *near : "");
  }
  pipeline_.sources.push_back({.name = name, .glob = false, .cte = true, .span = span});
  return true;
}

bool PipelineParser::parse_source() {
  if (context_.at_command_end()) return context_.fail_here("expected the name of an index");
  const std::size_t start = cursor_.position();
  const char c = cursor_.at(start);
  if (c == '$') return parse_cte_source();
  if (c == '[')
    return context_.fail_here("FROM accepts index names, not a subsearch: expected a name",
                              "multisearch [ ... ] [ ... ]");
  SourceName source;
  if (c == '"' || c == '\'' || c == '`') {
    std::optional<std::string> name = parse_string(context_);
    if (!name) return false;
    source.name = *std::move(name);
    if (source.name.empty())
      return context_.fail(cursor_.span_from(start), "the name of an index cannot be empty");
  } else {
    std::size_t end = start;
    while (end < cursor_.text().size() && is_source_char(cursor_.at(end))) ++end;
    if (end == start) return context_.fail_here("expected the name of an index");
    cursor_.seek(end);
    source.name = cursor_.text().substr(start, end - start);
  }
  source.glob = source.name.find('*') != std::string::npos;  // In quotes, too: no index has a star.
  source.span = cursor_.span_from(start);
  pipeline_.sources.push_back(std::move(source));
  return true;
}

bool PipelineParser::parse_from_where() {
  command_ = "where";
  const std::size_t start = cursor_.position();
  cursor_.accept_keyword("where");
  ExprPtr expr = parse_adjacent_conditions(context_);
  if (!expr) return false;
  ++command_count_;
  pipeline_.commands.push_back(
      {.node = WhereCommand{std::move(expr)}, .name = "where", .span = cursor_.span_from(start)});
  return true;
}

bool PipelineParser::parse_piped_command() {
  if (context_.at_command_end()) {
    const bool doubled = cursor_.peek() == '|';
    return context_.fail_here("expected a command", doubled ? "a single | (or OR)" : "");
  }
  if (cursor_.peek() == '`') {
    const Span span = context_.token_span();
    return fail_undefined_macro(
        context_, cursor_.text().substr(span.offset + 1, std::max(span.length, 2U) - 2), span);
  }
  const bool first = command_count_ == 0 && !pipeline_.explicit_from;
  if (at_from() && first) {
    cursor_.seek(cursor_.position() + 4);
    return parse_from();
  }
  if (const std::size_t next = cursor_.after_space(cursor_.position() + kSplunkPrefix.size());
      cursor_.next_is(kSplunkPrefix) && is_command(to_lower(cursor_.word_at(next)))) {
    cursor_.seek(next);
    const Dialect around = std::exchange(context_.dialect, Dialect::kSplunk);
    const bool is_parsed = parse_command(cursor_.word_at(next));
    context_.dialect = around;
    return is_parsed;
  }
  if (at_bare_condition(cursor_)) return parse_command("");
  const std::string_view word = cursor_.peek_word();
  if (word.empty()) return context_.fail_here("expected a command");
  const bool after_from = pipeline_.explicit_from && command_count_ == 0;
  if (after_from && equal_ignoring_case(word, "where")) return parse_from_where();
  return parse_command(word);
}

// `written` is empty before a bare condition.
bool PipelineParser::parse_command(std::string_view written) {
  const std::size_t start = cursor_.position();
  command_ = written.empty() ? "where" : to_lower(written);
  cursor_.seek(start + written.size());
  const Span span = cursor_.span_from(start);
  const bool first = command_count_++ == 0;
  if (command_count_ > context_.options.commands_max)
    return context_.fail(span, fmt::format("a pipeline can have at most {} commands",
                                           context_.options.commands_max));
  if (command_ == "from")
    return context_.fail(span, "from must be the first command", "append [FROM name]");
  if (command_ == "multisearch" && (!first || pipeline_.explicit_from))
    return context_.fail(span, "multisearch must be the first command", "append [ ... ]");
  const CommandParser parse =
      at_format_call(context_, command_) ? find_command("parse") : find_command(command_);
  if (parse == nullptr) return fail_unknown_command(context_, command_, span);
  std::vector<Command>& commands = pipeline_.commands;
  const std::size_t before = commands.size();
  context_.command = command_;
  context_.seen_options.clear();
  context_.starts_pipeline = first && !pipeline_.explicit_from;
  const InputNeeds outer_needs = std::exchange(context_.input_needs, {});
  const bool is_parsed = parse(context_, command_, commands);
  const InputNeeds needs = std::exchange(context_.input_needs, outer_needs);
  if (!is_parsed) return false;
  apply_dialect(context_, command_, commands, before);
  if (commands.size() > 2 * context_.options.commands_max)
    return context_.fail(span,
                         fmt::format("the commands of a pipeline can expand to at most {} steps",
                                     2 * context_.options.commands_max));
  for (std::size_t i = before; i < commands.size(); ++i) {
    commands[i].span = cursor_.span_from(start);
    note_made_fields(context_, commands[i]);
  }
  if (needs.columns || needs.times || needs.searched)
    defer_command(context_, needs, {.node = {}, .name = command_, .span = cursor_.span_from(start)},
                  before, commands);
  if (first && !commands.empty()) take_index();
  return true;
}

template <typename Parse>
PipelinePtr parse_in_brackets(Context& context, Parse parse) {
  Cursor& cursor = context.cursor;
  const NestingGuard guard(context);
  if (!guard.allowed()) return nullptr;
  if (++context.subsearches > context.options.subsearches_max)
    return context.fail(context.token_span(), fmt::format("a query can have at most {} subsearches",
                                                          context.options.subsearches_max));
  const Span open = context.token_span();
  cursor.accept('[');
  ++context.brackets;
  PipelinePtr sub = parse();
  --context.brackets;
  const bool closed = cursor.accept(']');
  if (sub && !closed) return context.fail(open, "the [ is never closed");
  return sub;
}

}  // namespace

PipelinePtr parse_pipeline(Context& context, PipelineKind kind) {
  auto around = std::exchange(context.level_fields, {std::string(kLevelField)});
  auto formats = std::exchange(context.field_formats, {});
  PipelinePtr pipeline = PipelineParser(context, kind).parse();
  context.field_formats = std::move(formats);
  context.level_fields = std::move(around);
  return pipeline;
}

PipelinePtr parse_continuation(Context& context, const std::vector<std::string>* columns) {
  auto formats = std::exchange(context.field_formats, {});
  PipelinePtr pipeline =
      PipelineParser(context, PipelineKind::kSubsearch).parse_continuation(columns);
  context.field_formats = std::move(formats);
  return pipeline;
}

PipelinePtr parse_subsearch(Context& context) {
  return parse_in_brackets(context,
                           [&] { return parse_pipeline(context, PipelineKind::kSubsearch); });
}

PipelinePtr parse_bracketed_continuation(Context& context,
                                         const std::vector<std::string>* columns) {
  return parse_in_brackets(context, [&] { return parse_continuation(context, columns); });
}

}  // namespace lynxdb::spl2
