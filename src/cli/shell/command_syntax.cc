#include "cli/shell/command_syntax.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "query/spl2/command_table.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::cli {

std::optional<std::string> help_on_command(std::string_view line) {
  constexpr std::string_view kWord = "help ";
  if (!line.starts_with(kWord)) return std::nullopt;
  line.remove_prefix(std::min(line.find_first_not_of(' ', kWord.size()), line.size()));
  const std::string topic = spl2::to_lower(line);
  std::vector<spl2::CommandEntry> entries(spl2::command_entries().begin(),
                                          spl2::command_entries().end());
  entries.push_back({"from", nullptr, true, "INDEX, ...", "", "selects the indexes to read"});
  std::ranges::sort(entries, {}, &spl2::CommandEntry::word);
  std::string all;
  for (const spl2::CommandEntry& entry : entries) {
    if (entry.word == topic)
      return fmt::format("| {} {}\n  {}\n", entry.word, entry.arguments, entry.summary);
    all += fmt::format("{:<13}{}\n", entry.word, entry.summary);
  }
  return topic == "commands" ? std::optional(all) : std::nullopt;
}

}  // namespace lynxdb::cli
