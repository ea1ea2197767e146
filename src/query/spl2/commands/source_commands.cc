// Splunk's commands that start a pipeline: makeresults, tstats, metadata and eventcount.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/aggregate_results.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/commands/inline_rows.h"
#include "query/spl2/expansion/generated.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/search/search_parser.h"
#include "query/spl2/search/search_pattern.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

bool check_starts_pipeline(Context& context, std::string_view word) {
  if (context.starts_pipeline) return true;
  return context.fail_here(fmt::format("{} must be the first command", word),
                           fmt::format("append [| {} ...]", word));
}

// Where the next `by` or `groupby` outside quotes and brackets stands, or the end of the command.
std::size_t tstats_keys_start(Context& context) {
  Cursor cursor = context.cursor;
  std::size_t depth = 0;
  while (!cursor.at_text_end()) {
    const std::size_t position = cursor.position();
    const char c = cursor.at(position);
    const bool starts_word = is_space(cursor.at(position - 1)) || cursor.at(position - 1) == ')';
    const std::string word = to_lower(cursor.word_at(position));
    const bool is_keyword = starts_word && (word == "by" || word == "groupby") &&
                            is_space(cursor.at(position + word.size()));
    if (depth == 0 && (is_keyword || c == '|' || c == ']' || context.at_statement_end(position)))
      break;
    if (c == '"' && cursor.read_quoted_raw()) continue;
    if (c == '(' || c == '[') ++depth;
    if ((c == ')' || c == ']') && depth > 0) --depth;
    cursor.seek(position + std::max<std::size_t>(word.size(), 1));
  }
  return cursor.position();
}

class Tstats {
 public:
  Tstats(Context& context, std::vector<Command>& commands)
      : context_(context), commands_(commands), out_(context, own_) {}

  bool parse() {
    const std::size_t start = (context_.cursor.skip_space(), context_.cursor.position());
    const bool is_first = context_.starts_pipeline;
    const std::size_t subsearches = context_.loose_subsearches.size();
    clause_.read_keyword = [this](std::string_view word) { return read_keyword(word); };
    if (!parse_aggregate_clause(context_, "tstats", clause_, [this] { return read_option(); }))
      return false;
    context_.starts_pipeline = is_first;
    if (appends_ && !is_first) {
      context_.loose_subsearches.resize(subsearches);  // The text is parsed again.
      return add_as_subsearch(start);
    }
    if (!check_starts_pipeline(context_, "tstats")) return false;
    prepare_keys();
    // With prestats, the next command aggregates the events itself.
    if (!is_prestats_) add_stats(context_, clause_, own_);
    std::ranges::move(own_, std::back_inserter(commands_));
    return true;
  }

 private:
  bool add_as_subsearch(std::size_t start) {
    const Span span = context_.cursor.span_from(start);
    PipelinePtr sub = parse_generated_search(
        context_, span,
        fmt::format("| tstats {}", context_.cursor.text().substr(span.offset, span.length)),
        context_.dialect);
    if (sub) commands_.push_back({.node = AppendCommand{sub}, .name = "append"});
    return sub != nullptr;
  }

  bool read_keyword(std::string_view word) {
    Cursor& cursor = context_.cursor;
    if (word == "from")
      return context_.fail(context_.token_span(), "there are no data models or namespaces",
                           "tstats ... where index=NAME");
    if (!own_.empty()) return context_.fail(context_.token_span(), "tstats accepts one where");
    const Cursor whole = cursor;
    cursor = Cursor(whole.text().substr(0, tstats_keys_start(context_)));
    cursor.seek(whole.position());
    const bool is_read = context_.at_command_end() || parse_search_with_joins(context_, own_);
    const std::size_t end = cursor.position();
    cursor = whole;
    cursor.seek(end);
    return is_read;
  }

  bool read_option() {
    const auto ignored = [this](Context& context) {
      context.hint(out_.span(), fmt::format("tstats ignores {}: it reads the events",
                                            context.seen_options.back()));
      return read_value(context).has_value();
    };
    return parse_option(context_, "tstats",
                        {{"span", &span_},
                         {"prestats", &is_prestats_},
                         {"append", &appends_},
                         {"fillnull_value", &fill_},
                         {"summariesonly", ignored},
                         {"allow_old_summaries", ignored},
                         {"local", ignored},
                         {"include_reduced_buckets", ignored},
                         {"chunk_size", ignored}});
  }

  void prepare_keys() {
    for (const ByKey& key : clause_.by) {
      if (key.expr->kind != ExprKind::kField) continue;
      const std::string& name = key.expr->name;
      if (name == "_time") {
        BinCommand bin{name, span_, std::nullopt, false, "", name};
        if (!span_) context_.hint(key.span, "tstats groups _time by the hour unless span= is set");
        complete_zone(context_, bin.zone);
        out_.add("bin", std::move(bin));
      } else if (fill_) {
        out_.eval(name, out_.call("coalesce", {key.expr, out_.value(*fill_)}));
      }
    }
  }

  Context& context_;
  std::vector<Command>& commands_;
  std::vector<Command> own_;
  Rewriter out_;
  AggregateClause clause_;
  std::optional<TimeSpan> span_;
  std::optional<std::string> fill_;
  bool is_prestats_ = false;
  bool appends_ = false;
};

// The arguments of metadata and eventcount: index terms mixed with options.
struct IndexQuestion {
  Names included;
  Names excluded;
  std::string type;
  bool summarizes = true;
};

bool read_index_question(Context& context, std::string_view word, IndexQuestion& question) {
  Cursor& cursor = context.cursor;
  while (!context.at_command_end()) {
    if (cursor.accept('(') || cursor.accept(')') || cursor.accept(',') ||
        cursor.accept_keyword("or") || cursor.accept_keyword("and") ||
        cursor.accept_keyword("where"))
      continue;
    bool excludes = cursor.accept_keyword("not");
    if (cursor.accept_keyword("index")) {
      excludes = cursor.accept('!') != excludes;
      if (!cursor.accept('=')) return context.fail_here("expected '='", "index=NAME");
      if (!read_text(context, (excludes ? question.excluded : question.included).emplace_back()))
        return false;
      continue;
    }
    if (!at_option(context)) return context.fail_here("expected an option", "index=NAME");
    context.seen_options.clear();
    if (!parse_option(context, word,
                      {{"type", &question.type},
                       {"summarize", &question.summarizes},
                       {"splunk_server"},
                       {"splunk_server_group"},
                       {"datatype"},
                       {"list_vix"}}))
      return false;
  }
  return true;
}

// The pipeline parser turns the leading `index IN (...)` into the pipeline's sources.
bool add_index_answer(Context& context, Span place, const IndexQuestion& question,
                      std::string_view rest, std::vector<Command>& commands) {
  if (!question.included.empty()) {
    SearchExpr indexes{.kind = SearchKind::kIn, .field = "index", .span = place};
    for (const std::string& name : question.included)
      indexes.values.push_back(quoted_pattern(name));
    commands.push_back({SearchCommand{std::make_shared<const SearchExpr>(indexes)}, "search"});
  }
  std::string text;
  for (const std::string& name : question.excluded)
    text += fmt::format("search _index!={} | ", in_quotes(name));
  return add_generated(context, place, text + std::string(rest), commands);
}

}  // namespace

bool parse_makeresults_command(Context& context, std::string_view word,
                               std::vector<Command>& commands) {
  Rewriter out(context, commands);
  if (!check_starts_pipeline(context, word)) return false;
  std::uint64_t count = 1;
  bool annotates = false;
  std::string format;
  std::optional<OptionValue> data;
  if (is_digit(context.cursor.peek()) && !read_count_into(context, count)) return false;
  if (!parse_all_options(context, word,
                         {{"count", &count},
                          {"annotate", &annotates},
                          {"format", &format},
                          {"data", &data},
                          {"splunk_server"},
                          {"splunk_server_group"}}))
    return false;
  if (data.has_value() == format.empty())
    return context.fail(out.span(), "format= and data= go together", R"(format=csv data="a\n1")");
  if (data) return add_inline_rows(context, to_lower(format), *data, commands);
  out.add("makeresults", MakeresultsCommand{count});
  if (annotates)
    for (const char* name : {"_raw", "_source", "_sourcetype", "host"})
      out.eval(name, out.value({}));
  return true;
}

bool parse_tstats_command(Context& context, std::string_view, std::vector<Command>& commands) {
  return Tstats(context, commands).parse();
}

bool parse_metadata_command(Context& context, std::string_view word,
                            std::vector<Command>& commands) {
  const Span place = context.token_span();
  IndexQuestion question;
  if (!check_starts_pipeline(context, word) || !read_index_question(context, word, question))
    return false;
  if (word == "eventcount")
    return add_index_answer(context, place, question,
                            question.summarizes ? "stats count" : "stats count by index", commands);
  const std::string type = to_lower(question.type);
  if (type != "hosts" && type != "sources" && type != "sourcetypes")
    return context.fail(place, "metadata needs type=hosts, sources or sourcetypes");
  return add_index_answer(
      context, place, question,
      fmt::format("stats min(_time) AS firstTime, max(_time) AS lastTime, max(_time) AS "
                  "recentTime, count AS totalCount by {0} | where isnotnull({0}) | eval type = {1}",
                  type.substr(0, type.size() - 1), in_quotes(type)),
      commands);
}

}  // namespace lynxdb::spl2
