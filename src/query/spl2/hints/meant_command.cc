#include "query/spl2/hints/meant_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/suggest.h"
#include "query/spl2/command_table.h"
#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/functions.h"
#include "query/spl2/search/search_parser.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

// Many short words are near to a short command, and many commands take any words: `short circuit`
// is no `sort circuit`. Then only letters that changed places count.
bool is_typing_mistake(std::string_view word, std::string_view command) {
  constexpr std::array<std::string_view, 3> kOwnArguments = {"stats", "eval", "rename"};
  constexpr std::size_t kLongName = 8;
  return command.size() >= kLongName || std::ranges::contains(kOwnArguments, command) ||
         std::is_permutation(word.begin(), word.end(), command.begin(), command.end());
}

// The command that `word` may have been meant for, or "".
std::string meant_by(std::string_view word) {
  // Commands that are words at the start of a query, though nobody looks for them.
  constexpr std::array<std::string_view, 7> kNeedPipe = {
      "chart", "regex", "unroll", "mvexpand", "patterns", "facets", "spotlight"};
  if (std::ranges::contains(kNeedPipe, word)) return std::string(word);
  // They hold pipelines, which are not to be read twice; `from` is no command here.
  constexpr std::array<std::string_view, 4> kLeftOut = {"append", "join", "multisearch", "from"};
  static const std::vector<std::string_view> kNames = [&] {
    std::vector<std::string_view> names = command_names();
    std::erase_if(names, [&](std::string_view name) {
      return std::ranges::contains(kLeftOut, name) || !is_leading_command(name);
    });
    return names;
  }();
  const std::string name = base::suggest(word, kNames).value_or("");
  return name != word && is_typing_mistake(word, name) ? name : "";
}

// Whether what stands from `end` to the end of the search is what `command` takes.
bool takes_rest(const Context& context, const std::string& command, std::size_t end) {
  Context trial = context;
  trial.errors.clear();
  trial.seen_options.clear();
  trial.cursor.seek(end);
  std::vector<Command> commands;
  return find_command(command)(trial, command, commands) && trial.at_command_end();
}

void hint_at_command(Context& context, Span span, const std::string& word,
                     const std::string& command) {
  // Advice about the terms of a search that was not meant as one would mislead.
  std::erase_if(context.hints,
                [&](const Hint& hint) { return hint.span.offset >= span.offset + span.length; });
  context.hint(
      span, command == word
                ? fmt::format("'{0}' is searched for as a word: the command is | {0}", word)
                : fmt::format("'{}' is searched for as a word: did you mean the command {}?", word,
                              command));
}

// `level=error stats count`. Only commands that hardly are words of a message.
bool hint_at_missing_pipe(Context& context, const SearchExpr& search) {
  constexpr std::array<std::string_view, 7> kNoWords = {
      "stats", "eventstats", "streamstats", "timechart", "eval", "rex", "dedup"};
  const SearchExpr& terms = search.kind == SearchKind::kOr ? *search.args.back() : search;
  if (terms.kind != SearchKind::kAnd) return false;
  const auto term = std::ranges::find_if(terms.args, [&](const SearchPtr& each) {
    return each->kind == SearchKind::kText && !each->values.front().quoted &&
           std::ranges::contains(kNoWords, each->values.front().text);
  });
  if (term == terms.args.end()) return false;
  const Span span = (*term)->span;
  const std::string& word = (*term)->values.front().text;
  if (!takes_rest(context, word, span.offset + span.length)) return false;
  hint_at_command(context, span, word, word);
  return true;
}

// `error staats count`, `count by level`. That the rest reads as aggregates tells them from words.
void hint_at_aggregation(Context& context, const SearchExpr& search) {
  const SearchExpr& terms = search.kind == SearchKind::kOr ? *search.args.back() : search;
  if (terms.kind != SearchKind::kAnd) return;
  const auto word_of = [](const SearchPtr& term) {
    const bool is_word = term->kind == SearchKind::kText && !term->values.front().quoted;
    return is_word ? to_lower(term->values.front().text) : "";
  };
  const bool has_by =
      std::ranges::any_of(terms.args, [&](const SearchPtr& term) { return word_of(term) == "by"; });
  const auto first = std::ranges::find_if(
      terms.args, [&](const SearchPtr& term) { return find_aggregate(word_of(term)).has_value(); });
  if (first == terms.args.end() || !takes_rest(context, "stats", (*first)->span.offset)) return;
  const Span span = (*first)->span;
  if (first != terms.args.begin()) {
    const std::string before = word_of(*(first - 1));
    const std::string command = before.empty() ? "" : meant_by(before);
    if (command.ends_with("stats") || command == "timechart")
      return context.hint(
          (*(first - 1))->span,
          fmt::format("'{}' is searched for as a word: did you mean | {}?", before, command));
  }
  if (has_by || context.cursor.at(span.offset + span.length) == '(')
    context.hint(span, fmt::format("'{0}' is searched for as a word: did you mean | stats {0} ...?",
                                   word_of(*first)));
}

// `| TEXT`, if the search at `start` would be a command after a pipe; otherwise "".
std::string as_piped_command(const Context& context, std::size_t start) {
  constexpr std::size_t kShownBytesMax = 80;
  const std::string_view text = context.cursor.text();
  const std::size_t end = search_run_end(context, start, false);
  const std::string word = to_lower(text.substr(start, end - start));
  const CommandParser parse = find_command(word);
  if (parse == nullptr || is_leading_command(word) || context.options.is_from_node) return "";
  Context trial = lookahead_context(context, end);
  std::vector<Command> commands;
  if (!parse(trial, word, commands) || !trial.at_command_end()) return "";
  const std::size_t length = trial.cursor.span_from(start).length;
  return length <= kShownBytesMax ? fmt::format("| {}", text.substr(start, length))
                                  : fmt::format("| {} ...", word);
}

// `keep calm` and `errors` are good searches, so the hint waits until nothing is found. Nobody
// sees what a subsearch finds.
void hint_at_command_word(Context& context, Span word) {
  const std::string command = as_piped_command(context, word.offset);
  if (command.empty()) return;
  // Nobody searches for the words of `group by x compute count()`.
  if (command.find(" compute count()") != std::string::npos &&
      command.find_first_of("\"'") == std::string::npos) {
    context.fail(word, "this command needs a | before it", command);
    return;
  }
  std::string hint = fmt::format("'{}' is searched for as a word; to use the command, write {}",
                                 context.cursor.text().substr(word.offset, word.length), command);
  if (context.brackets > 0)
    context.hint(word, std::move(hint));
  else
    context.hints_if_empty.push_back(std::move(hint));
}

}  // namespace

Failure suggest_leading_pipe(Context& context, std::size_t start) {
  std::string command = as_piped_command(context, start);
  if (!command.empty() && !context.errors.empty())
    context.errors.back().suggestion = std::move(command);
  return {};
}

void hint_at_meant_command(Context& context, std::size_t start, const SearchExpr& search) {
  const std::size_t end = search_run_end(context, start, false);
  const std::string word = to_lower(context.cursor.text().substr(start, end - start));
  const std::string command = meant_by(word);
  const bool has_more = search.kind == SearchKind::kAnd || search.kind == SearchKind::kOr;
  // A regular expression often lacks its quotes.
  const bool is_meant = word == "regex" ? has_more
                                        : !command.empty() && (has_more || command == word) &&
                                              takes_rest(context, command, end);
  if (!is_meant) hint_at_command_word(context, context.cursor.span(start, end));
  if (is_meant)
    hint_at_command(context, context.cursor.span(start, end), word, command);
  else if (!hint_at_missing_pipe(context, search))
    hint_at_aggregation(context, search);
}

}  // namespace lynxdb::spl2
