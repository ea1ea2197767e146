// The shell explains every command, and leaves other lines to the search.
#include "cli/shell/command_syntax.h"

#include <gtest/gtest.h>

#include "query/spl2/parser.h"

namespace lynxdb::cli {
namespace {

TEST(CommandSyntax, KnowsEveryCommand) {
  for (const std::string_view name : spl2::command_names())
    EXPECT_TRUE(help_on_command("help " + std::string(name)).has_value()) << name;
}

TEST(CommandSyntax, OtherLinesAreSearches) {
  for (const char* line : {"help wanted", "help ", "help stats | head", "helpstats", "stats"})
    EXPECT_FALSE(help_on_command(line).has_value()) << line;
}

}  // namespace
}  // namespace lynxdb::cli
