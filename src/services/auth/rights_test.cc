// Roles add up, each within its own indexes.
#include "services/auth/rights.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

namespace lynxdb::auth {
namespace {

TEST(RightsOfRoles, KeepEachAbilityAndFilterInTheIndexesOfItsRole) {
  RoleSet roles = {{"newer", {.problem = "unknown key"}}};
  for (const Role& role : std::vector<Role>{
           {.name = "web", .abilities = {Ability::kRead}, .indexes = {"web-*"}, .hide = {"card"}},
           {.name = "one", .abilities = {Ability::kRead}, .indexes = {"web-1"}},
           {.name = "ship", .abilities = {Ability::kIngest}, .indexes = {"db"}}})
    roles[role.name].role = std::make_shared<const Role>(role);
  const Rights rights(
      std::make_shared<const metadata::ApiKey>(metadata::ApiKey{
          .scope = metadata::KeyScope::kNone, .roles = {"web", "one", "ship", "newer", "gone"}}),
      &roles);
  EXPECT_TRUE(rights.reads("web-2") && rights.reads_whole("web-1") && rights.is_filtered());
  EXPECT_FALSE(rights.reads_whole("web-2") || rights.reads_whole("web-*") || rights.reads("db"));
  EXPECT_TRUE(rights.can_ingest("db", "any"));
  EXPECT_FALSE(rights.can_ingest("web-1", "any"));
  EXPECT_FALSE(rights.check(Permission::kMonitor));
  EXPECT_EQ(rights.lost_roles().size(), 2U);
}

TEST(RightsOfRoles, AreNoneWithoutAKey) {
  const Rights nobody;
  EXPECT_EQ(nobody.identity(), "");
  EXPECT_FALSE(nobody.reads("main") || nobody.may_manage(nullptr));
  EXPECT_EQ(nobody.check(Permission::kQuery).error().code, ErrorCode::kForbidden);
}

}  // namespace
}  // namespace lynxdb::auth
