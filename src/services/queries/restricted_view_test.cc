// A caller with roles sees the rows and values that any of them shows, and the store does the
// filtering.
#include "services/queries/restricted_view.h"

#include <gmock/gmock.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "query/engine/restricted_scan.h"
#include "query/execution/testing/batch_source.h"
#include "services/catalog/kinds/role.h"
#include "services/queries/testing/service_fixture.h"

namespace lynxdb::queries {
namespace {

class RoleViewTest : public testing::ServiceTest {
 protected:
  RoleViewTest() {
    add_events(R"({"n":1,"app":"pay","card":"c1","user":{"email":"e1","id":7},"items":[{"pin":1}]})"
               "\n"
               R"({"n":2,"app":"cart","card":"c2","user":{"email":"e2"}})",
               {.index = "web"});
    add_events(R"({"n":40,"app":"pay","card":"c3"})", {.index = "db"});
    define("role", "pay",
           "role: pay\ncan: [read]\nindexes: [web]\nwhere: app=pay\n"
           "hide: [card, user.email, items.pin]");
    define("role", "cards", "role: cards\ncan: [read]\nindexes: [web]\nhide: [user, app, items]");
    define("role", "db", "role: db\ncan: [read]\nindexes: [db]");
    define("role", "newer", "role: newer\ncan: [read]\nmask: [card]");
  }

  std::string ask(std::vector<std::string> roles, const std::string& text) {
    auth::Caller::Request request;
    request.key = std::make_shared<const metadata::ApiKey>(metadata::ApiKey{
        .name = "ana", .scope = metadata::KeyScope::kNone, .roles = std::move(roles)});
    request.roles = roles_.current();
    return run(service_, activities_, text,
               std::make_shared<const auth::Caller>(std::move(request), audit_));
  }

  // What the store is asked for.
  static query::ScanRequest pushed_down(const query::ScanGrant& grant, query::ScanRequest request) {
    query::ScanRequest seen;
    const auto open = [&seen](const query::ScanRequest& scan) -> Result<query::SourcePtr> {
      seen = scan;
      return query::SourcePtr(
          std::make_shared<query::testing::BatchSource>(std::vector<event::EventBatch>()));
    };
    EXPECT_TRUE(query::open_restricted({&grant, 1}, std::move(request), 0, open));
    return seen;
  }

  auth::RoleCache roles_{*metadata_, catalog::read_role};
  QueryService service_{{events_, activities_, clock_, log_}, {}, std::size_t{1} << 30U};
};

TEST_F(RoleViewTest, RowsAddUpAcrossIndexes) {
  const std::string sum = "FROM * | stats sum(n) AS n";
  EXPECT_EQ(ask({"pay"}, sum), "{\"n\":1}\n");
  EXPECT_EQ(ask({"pay", "db"}, sum), "{\"n\":41}\n");
  EXPECT_EQ(ask({"pay", "cards"}, sum), "{\"n\":3}\n");
  EXPECT_THAT(ask({"pay"}, "FROM db"), ::testing::HasSubstr("may not read the index 'db'"));
}

TEST_F(RoleViewTest, HiddenValuesCanBeNeitherReadNorProbed) {
  for (const std::string probe : {"c1", "card=c1", "card=*", "user.email=e1", "items.pin=1",
                                  "_raw=*e1*", "| where match(_raw, \"card\")"})
    EXPECT_EQ(ask({"pay"}, "FROM web | search n=1 " + probe + " | stats count"), "{\"count\":0}\n")
        << probe;
  EXPECT_EQ(ask({"pay"}, "FROM web | search pay NOT card=c1 | stats count"), "{\"count\":1}\n");
  const std::string event = ask({"pay"}, "FROM web");
  EXPECT_THAT(event, ::testing::HasSubstr(R"(\"n\":1,\"user.id\":7})"));
  EXPECT_THAT(event, ::testing::Not(::testing::ContainsRegex("card|email|pin")));
}

TEST_F(RoleViewTest, ANameWithASubscriptHidesAllElements) {
  add_events(R"({"n":9,"cards":["s1","s2"],"keys":["s3"],"items":{"pin":"s4","sku":"shown"}})",
             {.index = "shop"});
  define("role", "lists", R"(role: lists
can: [read]
hide: ["cards{}", "keys[0]", "items{}.pin"])");
  const std::string event = ask({"lists"}, "FROM shop | table _raw, cards, keys, items.pin");
  EXPECT_THAT(event, ::testing::HasSubstr("shown"));
  EXPECT_THAT(event, ::testing::Not(::testing::ContainsRegex("s[1-4]")));
}

TEST_F(RoleViewTest, AValueShowsIfARoleThatCoversItsRowShowsIt) {
  EXPECT_EQ(ask({"pay", "cards", "db"}, "FROM * | sort n | table app, card, user.email"),
            R"({"app":"pay","card":"c1","user.email":null})"
            "\n"
            R"({"app":null,"card":"c2","user.email":null})"
            "\n"
            R"({"app":"pay","card":"c3","user.email":null})"
            "\n");
  EXPECT_EQ(ask({"pay", "db"}, "FROM * | search c1 OR c3 | table n"), "{\"n\":40}\n");
}

TEST_F(RoleViewTest, ChangedAndUnreadableRolesApplyToTheNextCaller) {
  EXPECT_THAT(ask({"newer"}, "FROM web"), ::testing::StartsWith("error: "));
  define("role", "pay", "role: pay\ncan: [read]\nwhere: app=cart");
  EXPECT_EQ(ask({"pay"}, "FROM * | table n"), "{\"n\":2}\n");
}

constexpr const char* kPayFilter = R"re(search app=pay AND app=~"(?s)\\A(?:pay)\\z")re";

TEST_F(RoleViewTest, TheStoreGetsARowFilterAsIfItWereTyped) {
  query::ScanRequest request;
  request.all_fields = false;
  request.fields = {"n"};
  request.extremes = {{"n", true}};
  request.shard_text = "| stats max(n)";
  const query::ScanRequest scan = pushed_down({"app=pay", {"card"}}, request);
  EXPECT_THAT(scan.shard_text, ::testing::EndsWith(std::string(kPayFilter) + " | stats max(n)"));
  ASSERT_EQ(scan.filters.size(), 2U);
  EXPECT_NE(scan.filters.front().condition, nullptr);
  EXPECT_THAT(scan.only_filtered_by, ::testing::ElementsAre("app"));
  EXPECT_TRUE(scan.extremes.empty());
}

TEST_F(RoleViewTest, NoFragmentCanQuoteAHiddenValueOfTheRowFilterInAHint) {
  query::ScanRequest request;
  request.all_fields = false;
  request.shard_text = "| stats count";
  EXPECT_EQ(pushed_down({"app=pay OR amount>100", {"amount"}}, request).shard_text, "");
  EXPECT_NE(pushed_down({"app=pay OR amount>100", {"app"}}, request).shard_text, "");
}

TEST_F(RoleViewTest, NothingThatReadsAHiddenValueIsPushedDown) {
  query::ScanRequest request;
  request.all_fields = false;
  request.fields = {"card", "n"};
  request.filter_text = "| search n=1 card=c1";
  request.shard_text = "| search n=1 card=c1 | stats count";
  request.passing_wanted = 5;
  const query::ScanRequest scan = pushed_down({"app=pay", {"card"}}, request);
  EXPECT_EQ(scan.shard_text, "");
  EXPECT_THAT(scan.filter_text, ::testing::EndsWith(std::string(kPayFilter) + " | search n=1"));
  EXPECT_EQ(scan.passing_wanted, 0U);
}

TEST_F(RoleViewTest, ARefusalCallsAStandInByItsTitle) {
  auth::Caller::Request request;
  request.key = std::make_shared<const metadata::ApiKey>(metadata::ApiKey{
      .name = "x' may not ", .scope = metadata::KeyScope::kNone, .roles = {"pay"}});
  request.roles = roles_.current();
  request.title = "the rule";
  const auth::Caller caller(std::move(request), audit_);
  EXPECT_EQ(caller.check_read("db").error().message, "the rule may not read the index 'db'");
  EXPECT_EQ(caller.check_read("_audit").error().message, "the rule may not read the audit log");
}

}  // namespace
}  // namespace lynxdb::queries
