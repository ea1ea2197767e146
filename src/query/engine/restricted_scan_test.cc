// A restricted scan holds even if its source ignores every filter.
#include "query/engine/restricted_scan.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/execution/testing/batch_builder.h"
#include "query/execution/testing/batch_source.h"

namespace lynxdb::query {
namespace {

Result<SourcePtr> open_unfiltered_rows(const ScanRequest& /*request*/) {
  return SourcePtr(std::make_unique<testing::BatchSource>(std::vector{testing::batch_of_json(
      {R"({"_raw":"c1","app":"pay","card":"c1"})", R"({"_raw":"c2","app":"cart","card":"c2"})",
       R"({"_raw":"c3","app":"staff","card":"c3"})"})}));
}

TEST(RestrictedScan, ShowsTheRowsOfAnyGrantWithThatGrantsFields) {
  const std::vector<ScanGrant> grants = {{.search = "app=pay", .hide = {"card"}},
                                         {.search = "app=cart"}};
  const SourcePtr source = open_restricted(grants, {}, 0, open_unfiltered_rows).value();
  const event::EventBatch rows = source->next().value().value();
  ASSERT_EQ(rows.rows(), 2U);
  EXPECT_EQ((*rows.find("_raw"))->view(0).as_string(), R"({"app":"pay"})");
  EXPECT_TRUE((*rows.find("card"))->is_null(0));
  EXPECT_EQ((*rows.find("card"))->view(1).as_string(), "c2");
}

TEST(RestrictedScan, ReadsAHitsMemberToHideItsSecondName) {
  const auto open = [](const ScanRequest& request) -> Result<SourcePtr> {
    event::EventBatch batch =
        testing::batch_of_json({R"({"attributes.ssn":"s1","ssn":"s1"})", R"({"ssn":"s2"})"});
    if (std::ranges::count(request.fields, "attributes.ssn") == 0) batch.remove("attributes.ssn");
    return SourcePtr(std::make_unique<testing::BatchSource>(std::vector{batch}));
  };
  const std::vector<ScanGrant> grants = {{.hide = {"attributes.ssn"}}};
  ScanRequest request;
  request.all_fields = false;
  request.fields = {"ssn"};
  const event::EventBatch rows =
      open_restricted(grants, request, 0, open).value()->next().value().value();
  EXPECT_EQ(rows.field_count(), 1U);
  EXPECT_TRUE((*rows.find("ssn"))->is_null(0));
  EXPECT_EQ((*rows.find("ssn"))->view(1).as_string(), "s2");
}

TEST(RestrictedScan, RefusesNoGrantAndFiltersThatNameNoField) {
  EXPECT_FALSE(open_restricted({}, {}, 0, open_unfiltered_rows));
  EXPECT_TRUE(print_row_filter("app=pay OR NOT team=a"));
  for (const char* text : {"", "pay", "*", "index=a", "_time>1", "a=1 | head 1", "[FROM a]", "(a"})
    EXPECT_FALSE(print_row_filter(text)) << text;
}

TEST(RestrictedScan, DoesNotTrustTheAbsenceOfAFieldInATruncatedEvent) {
  const auto open = [](const ScanRequest& /*request*/) -> Result<SourcePtr> {
    return SourcePtr(std::make_unique<testing::BatchSource>(std::vector{testing::batch_of_json(
        {R"({"n":"a","ns":"hr"})", R"({"n":"b"})", R"({"n":"c","_truncated":true})",
         R"({"n":"d","ns":"shop","_truncated":true})"})}));
  };
  const auto shown = [&](const char* search) {
    const std::vector<ScanGrant> grants = {{.search = search}};
    const event::EventBatch rows =
        open_restricted(grants, {}, 0, open).value()->next().value().value();
    std::string names;
    for (std::size_t row = 0; row < rows.rows(); ++row)
      names += (*rows.find("n"))->view(row).as_string();
    return names;
  };
  for (const char* search :
       {"NOT ns=hr", "NOT ns IN (hr, x)", "NOT (ns=hr OR n=x)", R"(NOT ns=~"hr")"})
    EXPECT_EQ(shown(search), "bd") << search;
  for (const char* search : {"ns=shop", "ns!=hr", "NOT (NOT ns=shop)"})
    EXPECT_EQ(shown(search), "d") << search;
  EXPECT_EQ(shown("NOT ns=*"), "b");
}

TEST(RestrictedScan, TellsTenantsApartByCase) {
  const auto open = [](const ScanRequest& /*request*/) -> Result<SourcePtr> {
    return SourcePtr(std::make_unique<testing::BatchSource>(std::vector{
        testing::batch_of_json({R"({"n":"a","tenant":"t.a"})", R"({"n":"b","tenant":"T.A"})",
                                R"({"n":"c","tenant":"t-a"})", R"({"n":"d"})"})}));
  };
  const auto shown = [&](const char* search) {
    const std::vector<ScanGrant> grants = {{.search = search}};
    const event::EventBatch rows =
        open_restricted(grants, {}, 0, open).value()->next().value().value();
    std::string names;
    for (std::size_t row = 0; row < rows.rows(); ++row)
      names += (*rows.find("n"))->view(row).as_string();
    return names;
  };
  EXPECT_EQ(shown("tenant=t.a"), "a");
  EXPECT_EQ(shown("tenant IN (T.A, t-a)"), "bc");
  EXPECT_EQ(shown("tenant=t*"), "ac");
  EXPECT_EQ(shown("tenant=t.a OR n=D"), "ad");
  EXPECT_EQ(shown("NOT tenant=t.a"), "cd");
}

}  // namespace
}  // namespace lynxdb::query
