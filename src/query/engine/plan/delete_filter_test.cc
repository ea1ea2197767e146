// A delete selects the same events after an upgrade as before it.
#include "query/engine/plan/delete_filter.h"

#include <gtest/gtest.h>

#include <string>

#include "query/execution/testing/batch_builder.h"

namespace lynxdb::query {
namespace {

std::string deleted_events(const std::string& filter, base::FeatureLevel level) {
  event::EventBatch rows = testing::batch_of_json(
      {R"({"n":"a","_error":"x","_service":"shop","_message":"m","ip":"10.0.0.1",)"
       R"("seq":"15295287788888597037","who":"José"})",
       R"({"n":"b","service":"shop","status":503,"msg":"m","ip":"::ffff:10.0.0.2"})"});
  const ScanRequest request = plan_delete_filter(filter, level, 0).value();
  for (const ScanFilter& each : request.filters) rows = each.keep->apply(rows).value();
  std::string names;
  for (std::size_t row = 0; row < rows.rows(); ++row)
    names += (*rows.find("n"))->view(row).as_string();
  return names;
}

TEST(DeleteFilter, ComputesNoFieldsIfItIsOlderThanThey) {
  for (const char* filter : {"| search _error=*", "| search _service=shop OR n=x",
                             "| where isnotnull(_message)", R"(| regex _message="m")"}) {
    EXPECT_EQ(deleted_events(filter, base::FeatureLevel::kLevel9), "a") << filter;
    EXPECT_EQ(deleted_events(filter, base::FeatureLevel::kLevel10), "ab") << filter;
  }
}

TEST(DeleteFilter, RoundsWideIntegersBeforeLevel11) {
  for (const char* filter :
       {"| search seq>15295287788888597036", "| where seq > 15295287788888597036",
        R"(| where seq > "15295287788888597036")"}) {
    EXPECT_EQ(deleted_events(filter, base::FeatureLevel::kLevel10), "") << filter;
    EXPECT_EQ(deleted_events(filter, base::FeatureLevel::kLevel11), "a") << filter;
  }
}

TEST(DeleteFilter, TakesLettersForNonWordsInBracketsBeforeLevel11) {
  for (const char* filter : {R"(| regex who="^[^\\W]+$")", R"(| search who=~"^[^\\W]+$")",
                             R"(| where who =~ "^[^\\W]+$")", R"(| where match(who, "^[^\\W]+$"))",
                             R"(| where match(who, if(n = "a", "^[^\\W]+$", "x")))",
                             R"(| where replace(who, "[\\W]", "") = who)",
                             R"(| where replace(who, if(n = "a", "[\\W]", "x"), "") = who)"}) {
    EXPECT_EQ(deleted_events(filter, base::FeatureLevel::kLevel10), "") << filter;
    EXPECT_EQ(deleted_events(filter, base::FeatureLevel::kLevel11), "a") << filter;
  }
}

TEST(DeleteFilter, KeepsThePrintedMeaningOfNotMatch) {
  EXPECT_EQ(deleted_events(R"(| where NOT match(msg, "x"))", base::kNewestFeatureLevel), "b");
}

TEST(DeleteFilter, KeepsTheRulesOfLevel8) {
  for (const char* filter :
       {R"(| where cidrmatch("10.0.0.0/8", ip))", R"(| search ip<<="10.0.0.0/8")",
        R"(| where n="a" OR printf("%'d", status)="503")"}) {
    EXPECT_EQ(deleted_events(filter, base::FeatureLevel::kShipperEvents), "a") << filter;
    EXPECT_EQ(deleted_events(filter, base::kFloorFeatureLevel), "ab") << filter;
    EXPECT_EQ(deleted_events(filter, base::kNewestFeatureLevel), "ab") << filter;
  }
}

}  // namespace
}  // namespace lynxdb::query
