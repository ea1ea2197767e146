// Habits of other tools get a hint, and what only resembles them gets none.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "query/spl2/test_parsing.h"

namespace lynxdb::spl2 {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(HabitHints, SayWhatToWrite) {
  const std::pair<const char*, const char*> cases[] = {
      {"error -timeout", "NOT timeout"},
      {"level:error", "write level=error"},
      {"status:>=500", "write status>=500"},
      {"a OR b c", "(a OR b) c"},
      {"stats avg(ms) | eval r = round('avg(ms)', 1)", "`avg(ms)`, in backticks"},
      {"!timeout", "NOT timeout"},
      {"Failed.*root", R"(| regex "Failed.*root")"},
      {R"("port \d+")", R"(| regex "port \d+")"},
      {R"(.level=="error")", "level=VALUE"},
      {"level=warn,error", "level IN (warn,error)"},
      {"ip IN (a, fd00::/8)", R"(cidrmatch("fd00::/8", ip))"},
      {R"(where ip!="10.0.0.0/8")", "cidrmatch"},
      {"_time=2026-01-15", "_time=2026-01-15*"},
      {"_time>noonish", "is not a valid time"},
      {"* | search latest=soon", "read as a field"},
      {"where _time>2026-01-15", "a date needs quotes"},
      {R"(where _time>"yesterday")", "is not a valid time"},
      {"level=error stats avg(ms) by host", "the command is | stats"},
      {"a OR b timechart count", "the command is | timechart"},
      {"regex Failed", "the command is | regex"},
      {"took>500ms", R"x(| where toseconds(took) > toseconds("500ms"))x"},
      {R"(where size<="1.5GB")", R"x(<= tobytes("1.5GB"))x"},
      {"error staats count", "did you mean | stats?"},
      {"count by level", "did you mean | stats count"},
      {"error avg(ms)", "did you mean | stats avg"},
      {"where user!=null", "user IS NOT NULL"},
      {"where 'Total events'>5", "`Total events`"},
  };
  for (const auto& [query, hint] : cases)
    EXPECT_THAT(hints_of(query), ElementsAre(HasSubstr(hint))) << query;
}

TEST(HabitHints, LeavePlainSearchesAlone) {
  for (const char* query : {"10.0.*",
                            "com.example.*",
                            "org.apache.*Exception",
                            R"(C:\data)",
                            "-1",
                            R"("-Xmx")",
                            ".php",
                            "path=a/8",
                            R"(tags="a,b")",
                            "where a=b-1-2",
                            R"(where _time>"12:30")",
                            "cache stats updated",
                            "no stats",
                            "retry count",
                            "killed by signal",
                            "version>1.2b3",
                            "took=500ms",
                            R"(a "stats" count)",
                            "no such table users",
                            "12:30",
                            "http://a",
                            "std::move",
                            "error:",
                            R"("a:b")",
                            "(a b) OR c",
                            "(a OR b) c"})
    EXPECT_THAT(hints_of(query), IsEmpty()) << query;
}

TEST(HabitHints, FieldsHaveNoDotInFront) {
  for (const char* query : {"where .user.id > 5", "stats count by .user.id"})
    EXPECT_EQ(error_of(query), "field names have no leading dot; user.id") << query;
}

// Nodes of the last release must be able to read what they are sent.
TEST(HabitHints, SplunkCommandsStandForOlderOnes) {
  EXPECT_EQ(canonical("| chart estdc(u) AS n over a"), canonical("stats estdc(u) AS n by a"));
}

TEST(HabitHints, ATimeOfDayBelongsToItsDate) {
  EXPECT_EQ(canonical("earliest=2005-12-05 12:00 a"), canonical("earliest=2005-12-05T12:00 a"));
  EXPECT_EQ(canonical("_time<2005-12-05 9:00:30"), canonical("_time<2005-12-05T09:00:30"));
  EXPECT_NE(canonical(R"(earliest=2005-12-05 "12:00")"), canonical("earliest=2005-12-05T12:00"));
  EXPECT_EQ(canonical("earliest=0 a"), canonical("* a"));
}

TEST(HabitHints, ErrorsLeadToWhatWorks) {
  EXPECT_EQ(error_of("| regex err.r"), R"(a regex needs quotes; regex "err.r")");
}

TEST(HabitHints, ThreeBackticksEncloseAComment) {
  EXPECT_EQ(canonical("a ```why | not``` b | head 1 ```one```"), canonical("a b | head 1"));
}

TEST(HabitHints, ABarBetweenWordsWasMeantAsOr) {
  EXPECT_THAT(error_of("error|warn"), HasSubstr("OR warn"));
}

}  // namespace
}  // namespace lynxdb::spl2
