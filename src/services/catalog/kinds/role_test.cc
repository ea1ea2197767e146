// A role means what it says or is refused; roles add up; nobody grants more than they have.
#include "services/catalog/kinds/role.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "platform/config/server_config.h"
#include "services/auth/key_json.h"
#include "services/auth/person.h"
#include "services/auth/rights.h"

namespace lynxdb::catalog {
namespace {

auth::RoleSetPtr role_set_of(const std::vector<std::string>& texts) {
  auto roles = std::make_shared<auth::RoleSet>();
  for (const std::string& text : texts) {
    const auth::Role role = read_role(text).value();
    (*roles)[role.name].role = std::make_shared<const auth::Role>(role);
  }
  (*roles)["newer"].problem = "line 3: unknown key";
  return roles;
}

class RoleTest : public ::testing::Test {
 protected:
  static metadata::ApiKeyPtr key_with(std::vector<std::string> names) {
    return std::make_shared<const metadata::ApiKey>(
        metadata::ApiKey{.id = "key_1",
                         .name = "ana",
                         .scope = metadata::KeyScope::kNone,
                         .roles = std::move(names)});
  }
  auth::Rights holding(std::vector<std::string> names) const {
    return {key_with(std::move(names)), roles_.get()};
  }

  const auth::RoleSetPtr roles_ = role_set_of(
      {"role: pay\nteam: pay\ngroups: [pay-*]\ncan: [read]\nindexes: [web-*]\nwhere: app=pay",
       "role: oncall\nteam: ops\ngroups: ['user:*@ops.io']\ncan: [read, alert]\nindexes: [db]",
       "role: lead\nteam: pay\ncan: [admin]\nindexes: [web-*]", "role: viewer\ncan: [read]",
       "role: shipper\ncan: [ingest]\nindexes: [web-1]", "role: boss\ncan: admin\nindexes: ['*']"});
};

TEST_F(RoleTest, AMissingCommaInHideGetsAWarning) {
  const auto document = parse_document("role: r\ncan: [read]\nhide: [card pin, email]");
  Warnings warnings;
  ASSERT_TRUE(kRoleKind.check(*document, warnings));
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_THAT(warnings[0].message(), ::testing::HasSubstr("line 3: 'card pin' hides one"));
}

TEST_F(RoleTest, MistakesAreRefusedWithTheirLine) {
  const std::pair<std::string, std::string> cases[] = {
      {"", "line 1: 'can' is missing"},
      {"can: [write]", "line 2: unknown ability 'write'"},
      {"can: [read]\nindexes: []", "line 3: 'indexes' must list"},
      {"can: [read]\nindexes: ['a b']", "line 3: 'a b' is not the name"},
      {"can: [read]\nhide: card, pin", "line 3: 'hide' must be a list"},
      {"can: [read]\nhide: [_raw]", "line 3: '_raw' cannot be hidden"},
      {"can: [read]\nhidden: [card]", "line 3: "},
      {"can: [read]\nteam: a.b", "line 3: invalid team name"},
      {"can: [read]\nwhere: ''", "line 3: "},
      {"can: [read]\nwhere: '*'", "line 3: invalid where"},
      {"can: [read]\nwhere: checkout", "line 3: invalid where: each condition"},
      {"can: [read]\nwhere: index=web a=1", "line 3: invalid where: it names an index"},
      {"can: [read]\nwhere: a=1 earliest=-1h", "line 3: invalid where: it depends on the time"},
      {"can: [read]\nwhere: a=1 | head 1", "line 3: invalid where: it must be one search"},
      {"can: [read]\nwhere: NOT a=b\u00A0", "line 3: invalid where: it has a no-break space"},
      {"can: [read]\nwhere: a=\"\\\"\" b!=\u201Cc\u201D", "it has a typographic quote"},
      {"can: [read]\nhide: [card\u200B]", "line 3: a name in 'hide' begins or ends with a zero"},
      {"can: [read]\nhide: [card\u200D]", "begins or ends with a zero-width joiner"},
      {"can: [read]\nwhere: NOT a=b\u200C", "line 3: invalid where: it has a non-joiner"},
      {"can: [read]\nhide: [card,\u00A0pin]", "begins or ends with a no-break space"},
      {"can: [read]\nhide: [\u2018card\u2019]", "begins or ends with a typographic quote"},
      {"can: [audit]\nindexes: [web]", "line 2: audit and backup concern the whole server"},
      {"can: [read, backup]\nhide: [card]", "line 2: audit and backup concern"},
      {"can: [ingest]\nwhere: a=1", "this role cannot read"},
      {"can: [read, delete]\nhide: [card]", "line 2: delete and admin need"},
      {"can: [admin]\nwhere: a=1", "line 2: delete and admin need"}};
  for (const auto& [text, message] : cases) {
    const Result<auth::Role> role = read_role("role: r\n" + text);
    ASSERT_FALSE(role) << text;
    EXPECT_THAT(role.error().message, ::testing::HasSubstr(message)) << text;
  }
}

TEST_F(RoleTest, UnusualSpacesAndQuotesCanBePartOfNamesAndQuotedValues) {
  const auto role = read_role(
      "role: r\ncan: [read]\nhide: [carte\u00A0d\u2019identit\u00E9]\nwhere: a=\"10\u00A0km\"");
  ASSERT_TRUE(role) << role.error().message;
  EXPECT_THAT(role->hide, ::testing::ElementsAre("carte\u00A0d\u2019identit\u00E9"));
  EXPECT_THAT(role->where, ::testing::HasSubstr("10\u00A0km"));
}

TEST_F(RoleTest, RolesAddUpButKeepTheirIndexes) {
  const auth::Rights rights = holding({"pay", "oncall", "shipper"});
  EXPECT_EQ(rights.identity(), "key:key_1");
  EXPECT_EQ(rights.teams(), (std::set<std::string>{"ops", "pay"}));
  EXPECT_TRUE(rights.reads("web-2") && rights.reads_whole("db") && rights.can_ingest("web-1", "a"));
  EXPECT_FALSE(rights.reads_whole("web-2") || rights.reads("hr") || rights.can_ingest("db", "a"));
  EXPECT_TRUE(rights.check(auth::Permission::kAlerts));
  for (const auth::Permission permission :
       {auth::Permission::kEdit, auth::Permission::kTables, auth::Permission::kMonitor,
        auth::Permission::kDelete, auth::Permission::kRoles, auth::Permission::kKeys})
    EXPECT_FALSE(rights.check(permission)) << auth::activity_of(permission);
  EXPECT_TRUE(holding({"boss"}).check(auth::Permission::kAudit));
  EXPECT_FALSE(holding({"boss"}).check(auth::Permission::kKeys));
  EXPECT_FALSE(holding({"lead"}).check(auth::Permission::kCluster));
}

TEST_F(RoleTest, AMissingOrUnreadableRoleGrantsNothing) {
  for (const auth::Rights& rights :
       {holding({"gone"}), holding({"newer"}), auth::Rights(key_with({"boss"}), nullptr)}) {
    EXPECT_TRUE(rights.grants().empty());
    const Result<> allowed = rights.check(auth::Permission::kQuery);
    ASSERT_FALSE(allowed);
    EXPECT_THAT(allowed.error().message, ::testing::HasSubstr("grants nothing"));
  }
  EXPECT_EQ(auth::read_key_request(R"({"roles":[]})", 0)->scope, metadata::KeyScope::kNone);
}

TEST_F(RoleTest, APersonHasTheirScopeAndTheRolesOfTheirGroups) {
  const std::vector<config::GroupRule> rules = {config::parse_group_rule("hr=query:hr").value()};
  const std::vector<std::string> groups = {"hr", "pay-eu"};
  const auto key = std::make_shared<const metadata::ApiKey>(
      auth::rights_of("Bo@OPS.io", groups, rules, false, roles_.get()).value());
  const auth::Rights rights(key, roles_.get());
  EXPECT_TRUE(rights.reads_whole("hr") && rights.reads("web-1") && rights.reads_whole("db"));
  const auth::RoleSetPtr later = role_set_of({"role: pay\ngroups: [others]\ncan: [read]"});
  EXPECT_FALSE(auth::Rights(key, later.get()).reads("web-1"));
  EXPECT_FALSE(auth::rights_of("eve", {}, rules, false, roles_.get()));
}

TEST_F(RoleTest, NobodyGrantsMoreThanTheyHave) {
  const auth::Rights lead = holding({"lead", "viewer"});
  const auth::Rights boss = holding({"boss"});
  EXPECT_TRUE(
      kRoleKind.is_open_to(&lead, "role: pay.a\nteam: pay\ncan: [admin]\nindexes: [web-e*]"));
  for (const char* text : {"role: pay.a\nteam: pay\ncan: [read]",
                           "role: pay.a\nteam: pay\ncan: [read]\nindexes: [web*]",
                           "role: pay.a\nteam: pay\ncan: [read]\nindexes: [web-1, db]",
                           "role: pay.a\nteam: ops\ncan: [read]\nindexes: [web-1]",
                           "role: oncall\nteam: pay\ncan: [read]\nindexes: [web-1]", "role: ["}) {
    EXPECT_FALSE(kRoleKind.is_open_to(&lead, text)) << text;
    EXPECT_TRUE(kRoleKind.is_open_to(&boss, text)) << text;
  }
}

TEST_F(RoleTest, AuditAndBackupAllowOnlyThat) {
  using enum auth::Permission;
  const auto roles = role_set_of({"role: audit\ncan: [audit]", "role: backup\ncan: [backup]"});
  for (auto number = static_cast<int>(kIngest); number <= static_cast<int>(kKeys); ++number) {
    const auto permission = static_cast<auth::Permission>(number);
    for (const auto& [name, own] : {std::pair("audit", kAudit), std::pair("backup", kBackup)})
      EXPECT_EQ(auth::Rights(key_with({name}), roles.get()).check(permission).has_value(),
                permission == own)
          << name << " " << auth::activity_of(permission);
  }
  EXPECT_TRUE(holding({"boss"}).check(kBackup) && holding({"boss"}).check(kRepair));
  EXPECT_FALSE(holding({"lead"}).check(kBackup) || holding({"lead"}).check(kAudit));
}

TEST_F(RoleTest, AuditNeedsAllNodesUpgraded) {
  const metadata::RecordChange put{
      .record = {.kind = "role", .name = "a", .body = "role: a\ncan: [audit]"}};
  const metadata::Records after = metadata::Records().with({&put, 1}).value();
  const config::ServerConfig config;
  metadata::State state;
  state.feature_level = base::kFloorFeatureLevel;
  EXPECT_THAT(kRoleKind.preview({state, after, config}).error().message,
              ::testing::HasSubstr("feature level 11"));
  state.feature_level = base::kNewestFeatureLevel;
  EXPECT_TRUE(kRoleKind.preview({state, after, config}));
}

}  // namespace
}  // namespace lynxdb::catalog
