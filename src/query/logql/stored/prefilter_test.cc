// The prefilter asks for what indexes can answer. tests/query/stored_labels_test.cc shows that it
// drops no matching event.
#include <gtest/gtest.h>

#include "query/logql/stored/event_labels.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::logql {
namespace {

std::string prefilter_of(const std::string& text) {
  return prefilter_text(std::get<LogQuery>((*parse(text))->node), default_stream_labels());
}

std::string line_prefilter_of(const std::string& stages) {
  return prefilter_of(R"({service_name=~".+"} )" + stages);
}

TEST(Prefilter, NamesTheValuesOfMatchers) {
  EXPECT_EQ(prefilter_of(R"({app="a*\"", env!="x"})"), R"(| search `_attached#as:app`="a\*\"")");
  EXPECT_EQ(prefilter_of(R"({app=~"web|db"})"), R"(| search `_attached#as:app` IN ("web", "db"))");
  EXPECT_EQ(prefilter_of(R"({app=~"api-.*"})"), R"(| search `_attached#as:app`="*api-*")");
  EXPECT_EQ(prefilter_of(R"({app=~".+", env=~"a|"})"), R"(| search `_attached#as:app`=*)");
  EXPECT_EQ(prefilter_of(R"({service_name="unknown_service"})"), "");
}

TEST(Prefilter, NamesTheTextsOfLineFilters) {
  EXPECT_EQ(line_prefilter_of(R"(|= "card declined" != "x")"),
            R"(| search _raw="*card declined*")");
  EXPECT_EQ(line_prefilter_of(R"(|= "ab" or "cd")"), R"(| search (_raw="*ab*" OR _raw="*cd*"))");
  EXPECT_EQ(line_prefilter_of(R"(|~ `took \d+ms`)"), R"(| search _raw="*took*" _raw="*ms*")");
  EXPECT_EQ(line_prefilter_of(R"(|> "<_>paid<_>EUR")"), R"(| search _raw="*paid*" _raw="*EUR*")");
  EXPECT_EQ(
      line_prefilter_of(R"(|~ "(?i)Disc")"),
      R"(| search (_raw="*disc*" OR _raw="*diſc*" OR `_attached#as:log`="*diſc*" OR "*diſc*"))");
}

TEST(Prefilter, LeavesOutWhatTheStoredLineMayLack) {
  EXPECT_EQ(line_prefilter_of(R"(|= "id: 12\n")"), R"(| search _raw="*id:*" _raw="*12*")");
  for (const char* stages : {R"(|= "ab" or "")", R"(| decolorize |= "ab")", R"(|~ "(ab)?")",
                             R"(|= ip("10.0.0.1"))", R"(| unpack |= "ab")"})
    EXPECT_EQ(line_prefilter_of(stages), "") << stages;
}

}  // namespace
}  // namespace lynxdb::logql
