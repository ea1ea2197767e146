// Detected fields have the types, parsers and values of the entries, within the limits.
#include "query/logql/stages/detected_fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace lynxdb::logql {
namespace {

std::vector<std::string> summaries_of(const DetectedFields& detected) {
  std::vector<std::string> texts;
  for (const DetectedField& field : detected.fields())
    texts.push_back(fmt::format("{} {} {} [{}] [{}] [{}]", field.label, field.type,
                                field.cardinality, fmt::join(field.parsers, ","),
                                fmt::join(field.json_path, ","), fmt::join(field.values, ",")));
  return texts;
}

TEST(DetectedFields, HaveTheTypeOfTheirValues) {
  DetectedFields detected({});
  detected.add("a=-3 b=2.5 c=true d=15ms e=4KB f=word", {});
  EXPECT_THAT(summaries_of(detected),
              ::testing::ElementsAre("a int 1 [logfmt] [] []", "b float 1 [logfmt] [] []",
                                     "c boolean 1 [logfmt] [] []", "d duration 1 [logfmt] [] []",
                                     "e bytes 1 [logfmt] [] []", "f string 1 [logfmt] [] []"));
}

TEST(DetectedFields, ComeFromMetadataAndFromTheParserThatFitsTheLine) {
  const Labels labels = {{"app", "x"},
                         {"pod", "y", LabelClass::kMetadata},
                         {kErrorLabel, "JSONParserErr", LabelClass::kParsed}};
  DetectedFields detected({.values_max = 10});
  detected.add(R"({"a":{"b-c":2},"app":"z"})", labels);
  detected.add("a_b_c=1 a_b_c=1", labels);
  detected.add(R"({"cut":1,"off)", labels);
  EXPECT_THAT(
      summaries_of(detected),
      ::testing::ElementsAre("a_b_c int 2 [json,logfmt] [a,b-c] [1,2]",
                             "app_extracted string 1 [json] [app] [z]", "pod string 1 [] [] [y]"));
}

TEST(DetectedFields, HaveThePathOfTheKeyThatGaveTheValue) {
  DetectedFields detected({.values_max = 10});
  detected.add(R"({"a":{"b":1},"a_b":2})", {});
  EXPECT_THAT(summaries_of(detected), ::testing::ElementsAre("a_b int 1 [json] [a,b] [1]"));
}

TEST(DetectedFields, StayWithinTheirLimits) {
  DetectedFields first({.fields_max = 1, .values_max = 2});
  DetectedFields named({.fields_max = 1, .values_max = 1, .only_label = "b"});
  for (const char* line : {"a=3 b=x", "a=2 b=y", "a=1"}) {
    first.add(line, {});
    named.add(line, {});
  }
  EXPECT_THAT(summaries_of(first), ::testing::ElementsAre("a int 3 [logfmt] [] [2,3]"));
  EXPECT_THAT(summaries_of(named), ::testing::ElementsAre("b string 2 [logfmt] [] [x]"));
}

}  // namespace
}  // namespace lynxdb::logql
