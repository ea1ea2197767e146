// A line loses its own time and level, and nothing else.
#include "cli/terminal/line_prefix.h"

#include <gtest/gtest.h>

namespace lynxdb::cli {
namespace {

TEST(LinePrefix, DropsTheTimeAndTheLevel) {
  for (const char* line :
       {"2026-01-15 10:30:07 ERROR disk full", "2026-01-15T10:30:07.123+02:00 [warn] disk full",
        "[2026/01/15 10:30:07] Error: disk full", "ERROR 10:30:07,5 - disk full",
        "ts=2026-01-15T10:30:07Z level=info disk full", "Jan  5 10:30:07 disk full"})
    EXPECT_EQ(without_line_prefix(line, "07", true), "disk full") << line;
  EXPECT_EQ(without_line_prefix(R"(::1 - - [15/Jan/2026:10:30:07 +0000] "GET /" 200)", "07", false),
            R"(::1 "GET /" 200)");
}

TEST(LinePrefix, KeepsWhatIsPartOfTheMessage) {
  for (const char* line : {"10:30:08 is the deadline", "Error reading the file", "10:30:07 ", "",
                           "retry at 10:30:07 failed"})
    EXPECT_EQ(without_line_prefix(line, "07", true), line);
  EXPECT_EQ(without_line_prefix("ERROR disk full", "07", false), "ERROR disk full");
}

}  // namespace
}  // namespace lynxdb::cli
