// What results were read with, and what rules read.
#include "services/auth/reads.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "services/auth/audience.h"

namespace lynxdb::auth {
namespace {

TEST(StoredReads, DependOnlyOnTheLimitsOfTheGrants) {
  const Role web{.abilities = {Ability::kRead}, .indexes = {"web"}, .where = "a=\"1\""};
  const Role db{.abilities = {Ability::kRead}, .indexes = {"db"}, .hide = {"card"}};
  Role renamed = web;
  renamed.name = "other";
  const std::vector<Role> grants = {db, web};
  EXPECT_EQ(encode_reads(std::vector{web, renamed, db}), encode_reads(grants));
  EXPECT_EQ(decode_reads(encode_reads(grants)), grants);
  EXPECT_TRUE(includes_reads(grants, encode_reads({})));
  EXPECT_FALSE(includes_reads({}, encode_reads(grants)));
}

TEST(StoredReads, OfARuleAreWhereItsRolesBothReadAndAlert) {
  RoleSet roles;
  for (const Role& role : std::vector<Role>{
           {.name = "r", .team = "pay", .abilities = {Ability::kRead}, .indexes = {"web-*"}},
           {.name = "a", .team = "pay", .abilities = {Ability::kAlert}, .indexes = {"web-1", "db"}},
           {.name = "x", .team = "ops", .abilities = {Ability::kRead, Ability::kAlert}}})
    roles[role.name].role = std::make_shared<const Role>(role);
  const std::string pay = team_audience("pay");
  EXPECT_EQ(rule_reads(pay, {.roles = {"r", "a", "x"}}, roles).value(),
            R"([{"indexes":["web-1"]}])");
  EXPECT_EQ(rule_reads(pay, {.uses_team_roles = true}, roles).value(),
            R"([{"indexes":["web-*"]}])");
  EXPECT_EQ(rule_reads(pay, {.roles = {"r", "x"}}, roles).error().code, ErrorCode::kForbidden);
  EXPECT_EQ(rule_reads("", {}, roles).value(), "");
}

}  // namespace
}  // namespace lynxdb::auth
