// A person gets what their groups give and no more, and their sessions never crowd out keys.
#include "services/auth/person.h"

#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/config/values.h"
#include "services/auth/keyring.h"
#include "services/auth/permission.h"
#include "services/auth/testing.h"

namespace lynxdb::auth {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

std::string rights(std::string_view name, std::string_view groups,
                   std::string_view rules_text =
                       "ship=ingest, shop=query:web-*, app=query:app:db, "
                       "dev=query, cn=ops*=admin, user:*@boss.io=full") {
  std::vector<config::GroupRule> rules;
  for (const std::string& text : config::split_list(rules_text))
    rules.push_back(config::parse_group_rule(text).value());
  const auto key = rights_of(name, config::split_list(groups), rules);
  if (!key) return key.error().message;
  EXPECT_FALSE(check_permission(*key, Permission::kKeys));
  return fmt::format("{} {}", to_string(key->scope), fmt::join(key->indexes, " "));
}

TEST(Person, HasTheHighestScopeWithTheIndexesOfAllGroupsThatGiveIt) {
  EXPECT_EQ(rights("ana", "shop,app"), "query app db web-*");
  EXPECT_EQ(rights("ana", "shop,dev"), "query ");
  EXPECT_EQ(rights("ana", "ship,shop"), "query web-*");
  EXPECT_EQ(rights("ana", "a,b", "a=query:web, b=ingest"), "query web");
  EXPECT_EQ(rights("ana", "shop,cn=ops-eu"), "admin ");
  EXPECT_EQ(rights("ana@boss.io", ""), "full ");
  EXPECT_EQ(rights("ana", "", "*=query:main"), "query main");
}

TEST(Person, InNoMappedGroupIsToldWhy) {
  EXPECT_THAT(rights("dev", "Dev,guests"), HasSubstr("its groups: Dev, guests"));
  EXPECT_THAT(rights("ana@boss.io.example", ""), HasSubstr("no groups were sent"));
  EXPECT_THAT(rights("eve", "user:a@boss.io,a@boss.io"), HasSubstr("in no group"));
  for (const std::string& name : {std::string("a\nb"), std::string("\xff"), std::string(257, 'a')})
    EXPECT_THAT(rights(name, "dev"), HasSubstr("a person's name"));
}

TEST(Person, OnlyAddressesIgnoreAsciiCase) {
  EXPECT_EQ(rights("Ana@Example.com", "", "user:ana@example.COM=query"), "query ");
  EXPECT_EQ(rights("ana@BOSS.io", ""), "full ");
  EXPECT_THAT(rights("aB3x", "", "user:ab3X=query"), HasSubstr("matches no user: rule"));
  EXPECT_THAT(rights("\u212Aim@x.io", "", "user:kim@x.io=query"), HasSubstr("matches no user"));
}

TEST(Person, WithTooManyGroupsIsToldSoUnlessAnotherRuleFits) {
  const std::vector rules = {config::parse_group_rule("user:ana=query").value()};
  EXPECT_TRUE(rights_of("ana", {}, rules, true));
  EXPECT_THAT(rights_of("bo", {}, rules, true).error().message, HasSubstr("too many groups"));
}

class SessionTest : public KeyringTest {
 protected:
  void fill(std::size_t keys, const std::string& id_mark) {
    while (state_->keys.size() < keys) {
      const std::string name = std::to_string(state_->keys.size());
      ASSERT_TRUE(propose(metadata::CreateKey{{.hash = name, .id = id_mark + name, .name = name}}));
    }
  }
  std::string open(const std::string& name) {
    clock_.advance(1s);
    return keys_.open_session({.name = name}, 1h, "https://id.example").value().token;
  }
};

TEST_F(SessionTest, IsNeverTheFirstKey) {
  EXPECT_FALSE(keys_.open_session({.name = "ana"}, 1h, "https://id.example"));
}

TEST_F(SessionTest, TheOldestOfAPersonEndsAtTheirLimit) {
  fill(1, "key_");
  const std::string of_another = open("bo");
  const std::string first = open("ana");
  for (std::size_t i = 1; i < kSessionsOfPersonMax; ++i) open("ana");
  EXPECT_FALSE(keys_.find(first)->is_revoked());
  open("ana");
  EXPECT_TRUE(keys_.find(first)->is_revoked());
  EXPECT_FALSE(keys_.find(of_another)->is_revoked());
  EXPECT_EQ(keys_.list().size(), 1U);
  EXPECT_FALSE(keys_.end_session("key_0"));
}

TEST_F(SessionTest, ExpiredOnesGoFasterThanNewOnesCome) {
  fill(1, "key_");
  for (const char* name : {"a", "b", "c", "d"}) open(name);
  clock_.advance(1h);
  for (const char* name : {"e", "f"}) open(name);
  EXPECT_EQ(keys_.sessions().size(), 2U);
}

TEST_F(SessionTest, TakeHalfOfTheRoomAtMostAndGiveWayToKeys) {
  fill(kSessionsMax, "ses_");
  fill(metadata::kApiKeysMax, "key_");
  EXPECT_TRUE(keys_.create({.name = "shipper"}));
  EXPECT_EQ(keys_.sessions().size(), kSessionsMax - 1);
  const std::string revoked = keys_.revoke("key_3000").value()->hash;
  ASSERT_TRUE(keys_.end_session("ses_7"));
  open("ana");
  EXPECT_TRUE(state_->keys.contains(revoked));
  for (const char* id : {"key_3001", "key_3002", "key_3003"}) ASSERT_TRUE(keys_.revoke(id));
  for (const char* name : {"a", "b", "c"}) open(name);
  EXPECT_EQ(keys_.sessions().size(), kSessionsMax);
}

}  // namespace
}  // namespace lynxdb::auth
