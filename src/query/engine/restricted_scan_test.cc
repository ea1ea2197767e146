// A restricted scan holds even if its source ignores every filter.
#include "query/engine/restricted_scan.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "data/event/label_fields.h"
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

// The values of `n` in the rows that a search shows.
std::string shown_of(const event::EventBatch& stored, const std::string& search) {
  const auto open = [&](const ScanRequest& request) -> Result<SourcePtr> {
    event::EventBatch batch = stored;
    if (!std::ranges::contains(request.fields, event::kLabelNames))
      batch.remove(event::kLabelNames);
    return SourcePtr(std::make_unique<testing::BatchSource>(std::vector{batch}));
  };
  const std::vector<ScanGrant> grants = {{.search = search}};
  const event::EventBatch rows =
      open_restricted(grants, {}, 0, open).value()->next().value().value();
  EXPECT_EQ(rows.find(event::kLabelNames), nullptr);
  std::string names;
  for (std::size_t row = 0; row < rows.rows(); ++row)
    names += (*rows.find("n"))->view(row).as_string();
  return names;
}

TEST(RestrictedScan, LetsARowInOnlyByTheCaseOfItsValueButKeepsItOutInAny) {
  const event::EventBatch rows = testing::batch_of_json(
      {R"({"n":"a","f":"t.a","code":1000})", R"({"n":"b","f":"T.A","level":"ERROR"})",
       R"({"n":"c","f":"t-a"})", R"({"n":"d"})", R"({"n":"e","f":["É_1","x"]})"});
  const std::pair<const char*, const char*> cases[] = {{"f=t.a", "a"},
                                                       {"f IN (T.A, t-a)", "bc"},
                                                       {"f=t*", "ac"},
                                                       {"f=t.a OR n=D", "a"},
                                                       {"f=é_1", ""},
                                                       {"f=É_1", "e"},
                                                       {R"(f LIKE "t_a")", "ac"},
                                                       {R"(f LIKE "%\_1")", "e"},
                                                       {R"(f LIKE "T%")", "b"},
                                                       {R"(f=~"(?i)^t\.a$")", "ab"},
                                                       {"f!=t.a", "ce"},
                                                       {"f NOT IN (t.a)", "ce"},
                                                       {"NOT f=t.a", "cde"},
                                                       {R"(f NOT LIKE "t%")", "e"},
                                                       {"NOT f!=t.a", "ad"},
                                                       {"NOT f NOT IN (T.A)", "bd"},
                                                       {"NOT (NOT f=T.A)", "b"},
                                                       {"NOT (f!=t.a OR n=D)", "a"},
                                                       {"code=1e3", "a"},
                                                       {"_level=ERROR", "b"}};
  for (const auto& [search, shown] : cases) EXPECT_EQ(shown_of(rows, search), shown) << search;
}

TEST(RestrictedScan, LetsARowInByOrderOnlyIfItsOwnCaseFitsToo) {
  const event::EventBatch rows = testing::batch_of_json(
      {R"({"n":"a","f":"prod","code":9})", R"({"n":"b","f":"Prod","code":10})",
       R"({"n":"c","f":"pro","t":"2026-01-02T00:00:00Z"})", R"({"n":"d","f":"prod2"})",
       R"({"n":"e","f":"Test"})", R"({"n":"f","f":"Dev"})", R"({"n":"g","f":"é"})",
       R"({"n":"h"})"});
  const std::pair<const char*, const char*> cases[] = {{"f>=prod", "adg"},
                                                       {"f>prod", "dg"},
                                                       {"f<prod", "cf"},
                                                       {"f<=prod", "abcf"},
                                                       {"f<=Prod", "bf"},
                                                       {"f>=prod f<=prod", "a"},
                                                       {"f>=é", "g"},
                                                       {"NOT f<prod", "adgh"},
                                                       {"NOT f>Prod", "bfh"},
                                                       {"code>9", "b"},
                                                       {R"(t>"2026-01-01T00:00:00Z")", "c"}};
  for (const auto& [search, shown] : cases) EXPECT_EQ(shown_of(rows, search), shown) << search;
}

TEST(RestrictedScan, OrdersNumbersAsTextAndListsByAnyElement) {
  const event::EventBatch rows =
      testing::batch_of_json({R"({"n":"a","f":5})", R"({"n":"b","f":["dev","test"]})",
                              R"({"n":"c","f":["Test"]})", R"({"n":"d"})"});
  const std::pair<const char*, const char*> cases[] = {
      {"f<prod", "ab"}, {"f>=prod", "b"}, {"NOT f<prod", "d"}, {"NOT f>=prod", "ad"}};
  for (const auto& [search, shown] : cases) EXPECT_EQ(shown_of(rows, search), shown) << search;
}

// With a tenant that is attached, two that are parsed beside other attached fields, and one of a
// document.
event::EventBatch rows_of_tenants() {
  event::EventBatch rows = testing::batch_of_json(
      {R"({"n":"a","tenant":"x","card":1,"_truncated":true})", R"({"n":"b","tenant":"x","card":2})",
       R"({"n":"c","tenant":"x"})", R"({"n":"d","tenant":"x"})", R"({"n":"e"})"});
  event::ColumnBuilder names;
  for (const char* list : {"app\xfftenant\xff", "app\xff", "my.tenant\xffTenant\xff"})
    names.append_string(list);
  names.append_null();
  names.append_string("app\xff");
  rows.set(event::kLabelNames, names.finish());
  return rows;
}

TEST(RestrictedScan, TakesNoTenantFromAShippedLine) {
  for (const char* search : {"tenant=x", "tenant!=y", "tenant=*", R"(tenant=~"x")"})
    EXPECT_EQ(shown_of(rows_of_tenants(), search), "ad") << search;
  EXPECT_EQ(shown_of(rows_of_tenants(), "tenant=x OR n=b"), "abd");
  EXPECT_EQ(shown_of(rows_of_tenants(), "NOT tenant=x"), "e");
  EXPECT_EQ(shown_of(rows_of_tenants(), "tenant{}=x"), "abcd");
}

TEST(RestrictedScan, ShowsNoFieldByATenantFromAShippedLine) {
  const auto open = [](const ScanRequest& /*request*/) -> Result<SourcePtr> {
    return SourcePtr(std::make_unique<testing::BatchSource>(std::vector{rows_of_tenants()}));
  };
  const std::vector<ScanGrant> grants = {{.search = "tenant=x"},
                                         {.search = "n=b", .hide = {"card"}}};
  const event::EventBatch rows =
      open_restricted(grants, {}, 0, open).value()->next().value().value();
  ASSERT_EQ(rows.rows(), 3U);
  EXPECT_FALSE((*rows.find("card"))->is_null(0));
  EXPECT_TRUE((*rows.find("card"))->is_null(1));
}

TEST(RestrictedScan, ReadsAllFieldsToHideAHostOfAnySpelling) {
  const auto open = [](const ScanRequest& request) -> Result<SourcePtr> {
    event::EventBatch batch =
        testing::batch_of_json({R"({"MACHINE-name":"h1","host":"h1"})", R"({"host":"h2"})"});
    if (!request.reads("MACHINE-name")) batch.remove("MACHINE-name");
    return SourcePtr(std::make_unique<testing::BatchSource>(std::vector{batch}));
  };
  const std::vector<ScanGrant> grants = {{.hide = {"MACH*"}}};
  ScanRequest request;
  request.all_fields = false;
  request.fields = {"host"};
  const event::EventBatch rows =
      open_restricted(grants, request, 0, open).value()->next().value().value();
  EXPECT_TRUE((*rows.find("host"))->is_null(0));
  EXPECT_EQ((*rows.find("host"))->view(1).as_string(), "h2");
}

}  // namespace
}  // namespace lynxdb::query
