// What can stand where, and that a field's name is written so that the language reads it.
#include "cli/shell/completion.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::cli {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;

const std::vector<std::string> kFields = {"status", "statement", "http-status", "größe", "Level"};

std::vector<std::string> offered(std::string_view before) {
  return complete_query(before, kFields).words;
}

TEST(Completion, OffersCommandsBehindPipes) {
  EXPECT_THAT(offered("level=error | sta"), ElementsAre("stats "));
  EXPECT_THAT(offered("* | append [dedu"), ElementsAre("dedup "));
  EXPECT_EQ(complete_query("* | sta", kFields).typed, 3U);
}

TEST(Completion, OffersFieldsAndCommandsAtTheStart) {
  EXPECT_THAT(offered("stat"), ElementsAre("statement", "stats ", "status"));
}

TEST(Completion, OffersFieldsAndFunctionsInCommands) {
  EXPECT_THAT(offered("status=1 stat"), ElementsAre("statement", "status"));
  EXPECT_THAT(offered("* | stats av"), ElementsAre("avg("));
  EXPECT_THAT(offered("* | stats avg(status), percent"), Not(Contains("percent ")));
  EXPECT_THAT(offered("* | stats p9"), ElementsAre("p90(", "p95(", "p99("));
  EXPECT_THAT(offered("* | eval x=low"), ElementsAre("lower("));
  EXPECT_THAT(offered("* | sort low"), IsEmpty());
  EXPECT_THAT(offered("* | stats count by lev"), ElementsAre("Level"));
  EXPECT_THAT(offered("* | sort http"), ElementsAre("`http-status`"));
}

TEST(Completion, OffersNothingInStrings) { EXPECT_THAT(offered("* | where a=\"sta"), IsEmpty()); }

TEST(Completion, FindsWhatWordsHaveInCommon) {
  EXPECT_EQ(common_beginning({"statement", "stats ", "status"}), "stat");
  EXPECT_EQ(common_beginning({"gr\xc3\xb6", "gr\xc3\xbc"}), "gr");
  EXPECT_EQ(common_beginning({}), "");
}

}  // namespace
}  // namespace lynxdb::cli
