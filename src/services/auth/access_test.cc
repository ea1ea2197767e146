// Which thing a name means, and whose things a caller trusts. Roles as definitions are tested with
// the catalog.
#include "services/auth/access.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>

#include "services/auth/audience.h"

namespace lynxdb::auth {
namespace {

TEST(VisibleNames, MeanOwnThingsThenThoseOfUnrestrictedCallersThenOtherTeams) {
  const std::string pay = team_audience("pay");
  const std::string ops = team_audience("ops");
  Visibility member{.audiences = {pay}};
  EXPECT_EQ(member.rank(pay, false), 0U);
  EXPECT_EQ(member.rank("", true), 1U);
  EXPECT_EQ(member.rank(ops, true), 2U);
  EXPECT_EQ(member.rank(ops, false), std::nullopt);
  member.takes_from_teams = false;
  EXPECT_EQ(member.rank(ops, true), std::nullopt);
  EXPECT_FALSE(Visibility::decode("[damaged").sees(""));
}

TEST(AccessOfScopes, TrustsEqualBindingsInAnyOrderAndUnrestrictedAdministrators) {
  const auto access = [](const metadata::ApiKey& key) {
    return Access(Rights(std::make_shared<const metadata::ApiKey>(key), nullptr));
  };
  const Access reader = access({.id = "1", .indexes = {"a", "b"}});
  const auto trust_in = [&](const metadata::ApiKey& key) {
    return reader.trust(access(key).sign("", {}, 1));
  };
  constexpr auto kAdmin = metadata::KeyScope::kAdmin;
  EXPECT_EQ(trust_in({.id = "2", .indexes = {"b", "a"}}), Trust::kTrusted);
  EXPECT_EQ(trust_in({.id = "2", .scope = kAdmin}), Trust::kTrusted);
  EXPECT_EQ(trust_in({.id = "2", .scope = kAdmin, .indexes = {"a"}}), Trust::kOther);
  EXPECT_EQ(trust_in({.id = "2", .scope = metadata::KeyScope::kAlerts}), Trust::kOther);
  EXPECT_EQ(reader.trust({}), Trust::kUnknown);
}

}  // namespace
}  // namespace lynxdb::auth
