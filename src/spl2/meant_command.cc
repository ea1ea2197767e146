#include "spl2/meant_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "base/suggest.h"
#include "spl2/ascii_case.h"
#include "spl2/command_table.h"
#include "spl2/search_parser.h"

namespace lynxdb::spl2 {
namespace {

template <std::size_t kCount>
bool is_one_of(const std::array<std::string_view, kCount>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Many short words are near to a short command, and many commands take any words: `short circuit`
// is no `sort circuit`. Then only letters that changed places count.
bool is_typing_mistake(std::string_view word, std::string_view command) {
  constexpr std::array<std::string_view, 3> kOwnArguments = {"stats", "eval", "rename"};
  constexpr std::size_t kLongName = 8;
  return command.size() >= kLongName || is_one_of(kOwnArguments, command) ||
         std::is_permutation(word.begin(), word.end(), command.begin(), command.end());
}

// The command that `word` may have been meant for, or "".
std::string meant_by(std::string_view word) {
  // Commands that are words at the start of a query, though nobody looks for them.
  constexpr std::array<std::string_view, 6> kNeedPipe = {"regex",    "unroll", "mvexpand",
                                                         "patterns", "facets", "spotlight"};
  if (is_one_of(kNeedPipe, word)) return std::string(word);
  // They hold pipelines, which are not to be read twice; `from` is no command here.
  constexpr std::array<std::string_view, 4> kLeftOut = {"append", "join", "multisearch", "from"};
  std::vector<std::string_view> names = command_names();
  std::erase_if(names, [&](std::string_view name) {
    return is_one_of(kLeftOut, name) || !is_leading_command(name);
  });
  const std::string name = base::suggest(word, names).value_or("");
  return name != word && is_typing_mistake(word, name) ? name : "";
}

}  // namespace

void hint_at_meant_command(Context& context, std::size_t start) {
  const std::size_t end = search_run_end(context, start, false);
  const std::string word = to_lower(context.cursor.text().substr(start, end - start));
  const std::string command = meant_by(word);
  if (command.empty()) return;
  Context trial = context;
  trial.errors.clear();
  trial.seen_options.clear();
  trial.cursor.seek(end);
  std::vector<Command> commands;
  const CommandParser parse = find_command(command);
  if ((command != word && trial.at_command_end()) || !parse(trial, command, commands) ||
      !trial.at_command_end())
    return;
  // Advice about the terms of a search that was not meant as one would mislead.
  std::erase_if(context.hints, [end](const Hint& hint) { return hint.span.offset >= end; });
  context.hint(context.cursor.span(start, end),
               command == word
                   ? fmt::format("'{0}' is looked for as a word: the command is | {0}", word)
                   : fmt::format("'{}' is looked for as a word: did you mean the command {}?", word,
                                 command));
}

}  // namespace lynxdb::spl2
