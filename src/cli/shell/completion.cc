#include "cli/shell/completion.h"

#include <algorithm>
#include <cctype>

#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "query/spl2/command_table.h"
#include "query/spl2/parser.h"

namespace lynxdb::cli {
namespace {

// What may stand in a name without backquotes.
bool is_name_char(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || byte >= 0x80 || c == '_' || c == '.' || c == '@';
}

bool begins_with(std::string_view word, std::string_view typed) {
  return base::equal_ignoring_case(word.substr(0, typed.size()), typed);
}

struct Place {
  std::size_t word = 0;  // Where the word before the cursor begins.
  bool in_string = false;
  bool at_command = false;  // Behind a pipe: only commands.
  bool at_start = false;    // Of the query: a search, or a command.
  std::string_view command;
};

Place place_of(std::string_view before) {
  Place place;
  place.word = before.size();
  while (place.word > 0 && is_name_char(before[place.word - 1])) --place.word;
  bool expects_command = false;
  place.at_start = true;
  for (std::size_t at = 0; at < place.word; ++at) {
    const char c = before[at];
    if (c == '\\' && place.in_string) {
      ++at;
    } else if (c == '"') {
      place.in_string = !place.in_string;
      expects_command = place.at_start = false;
    } else if (place.in_string || c == ' ' || c == '\n' || c == '\t') {
      continue;
    } else if (c == '|' || c == '[') {
      expects_command = true;
      place.at_start = false;
      place.command = {};
    } else {
      std::size_t end = at;
      while (end < place.word && is_name_char(before[end])) ++end;
      if (expects_command) place.command = before.substr(at, end - at);
      expects_command = place.at_start = false;
      at = std::max(at, end == at ? at : end - 1);
    }
  }
  place.at_command = expects_command;
  return place;
}

using spl2::takes_aggregates;

bool takes_functions(std::string_view command) {
  return takes_aggregates(command) || command == "eval" || command == "where";
}

}  // namespace

Completion complete_query(std::string_view before, const std::vector<std::string>& fields) {
  const Place place = place_of(before);
  Completion completion;
  if (place.in_string) return completion;
  const std::string_view typed = before.substr(place.word);
  completion.typed = typed.size();
  const auto offer = [&](std::string_view name, std::string_view behind) {
    if (begins_with(name, typed))
      completion.words.push_back(std::string(name) + std::string(behind));
  };
  if (place.at_command || place.at_start)
    for (const std::string_view name : spl2::command_names()) offer(name, " ");
  if (!place.at_command) {
    for (const std::string& name : fields) {
      const bool plain = std::ranges::all_of(name, is_name_char);
      if (plain)
        offer(name, "");
      else if (begins_with(name, typed) && name.find('`') == std::string::npos)
        completion.words.push_back("`" + name + "`");
    }
    if (takes_aggregates(place.command))
      for (const std::string_view name : spl2::aggregate_names()) offer(name, "(");
    if (takes_aggregates(place.command))
      for (const std::string_view name : {"p50", "p75", "p90", "p95", "p99"}) offer(name, "(");
    if (takes_functions(place.command))
      for (const std::string_view name : spl2::function_names()) offer(name, "(");
  }
  std::ranges::sort(completion.words);
  const auto same = std::ranges::unique(completion.words);
  completion.words.erase(same.begin(), same.end());
  return completion;
}

std::string common_beginning(const std::vector<std::string>& words) {
  if (words.empty()) return "";
  std::string common = words.front();
  for (const std::string& word : words) {
    const auto differs = std::ranges::mismatch(common, word).in1;
    common.erase(differs, common.end());
  }
  // Not a part of a character.
  while (!common.empty() && common.size() < words.front().size() &&
         base::is_continuation(words.front()[common.size()]))
    common.pop_back();
  return common;
}

}  // namespace lynxdb::cli
