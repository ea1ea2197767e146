// A personal token never has more than its owner has now, and tokens are few and short-lived.
#include <gmock/gmock.h>

#include "platform/config/values.h"
#include "services/auth/access.h"
#include "services/auth/key_json.h"
#include "services/auth/person.h"
#include "services/auth/rights.h"
#include "services/auth/testing.h"

namespace lynxdb::auth {
namespace {

using namespace std::chrono_literals;

class PersonalTokenTest : public KeyringTest {
 protected:
  PersonalTokenTest() {
    LYNXDB_CHECK(propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel11}).has_value());
    LYNXDB_CHECK(keys_.create({.name = "root", .is_root = true}).has_value());
  }

  void set_rules(std::string_view text) {
    rules_.clear();
    for (const std::string& rule : config::split_list(text))
      rules_.push_back(config::parse_group_rule(rule).value());
  }
  void define(const Role& role) { roles_[role.name].role = std::make_shared<const Role>(role); }
  metadata::ApiKey sign_in(std::string_view groups, std::string_view name = "ana") {
    return keys_
        .open_session(rights_of(name, config::split_list(groups), rules_, false, &roles_).value(),
                      1h, "https://id.example")
        .value()
        .key;
  }
  Result<metadata::ApiKey> make(const metadata::ApiKey& session, const std::string& members = "") {
    const std::string body = R"({"description":"t")" + (members.empty() ? "" : "," + members) + "}";
    const metadata::ApiKey wanted = TRY(read_token_request(body, session, clock_.wall_ns()));
    TRY(present_rights(wanted, rules_, roles_));
    return TRY(keys_.create_token(wanted, session)).key;
  }
  bool can(const metadata::ApiKey& token, Ability ability, std::string_view index) const {
    const Result<metadata::ApiKey> now = present_rights(token, rules_, roles_);
    return now &&
           Rights(std::make_shared<const metadata::ApiKey>(*now), &roles_).can(ability, index);
  }

  std::vector<config::GroupRule> rules_;
  RoleSet roles_;
};

TEST_F(PersonalTokenTest, FollowsTheGroupRulesOfItsOwnerOnly) {
  set_rules("shop-*=query:web, bank=query:web");
  const metadata::ApiKey token = make(sign_in("shop-eu")).value();
  EXPECT_TRUE(can(token, Ability::kRead, "web"));
  EXPECT_FALSE(can(token, Ability::kRead, "pay"));
  set_rules("shop-*=query:web:pay");
  EXPECT_TRUE(can(token, Ability::kRead, "pay"));
  set_rules("shop-us=query:web, bank=query:web");
  EXPECT_FALSE(can(token, Ability::kRead, "web"));
}

TEST_F(PersonalTokenTest, ASessionFollowsThemToo) {
  set_rules("ops=admin");
  const metadata::ApiKey session = sign_in("ops");
  set_rules("ops=query:web");
  EXPECT_TRUE(can(session, Ability::kRead, "web"));
  EXPECT_FALSE(can(session, Ability::kRead, "pay") || can(session, Ability::kAdmin, "web"));
  set_rules("dev=query");
  EXPECT_FALSE(can(session, Ability::kRead, "web"));
}

TEST_F(PersonalTokenTest, TheTextsOfANarrowedOneAreNotTrustedAsItsOwners) {
  set_rules("ops=admin");
  const metadata::ApiKey session = sign_in("ops");
  const auto access = [&](const metadata::ApiKey& key) {
    return Access(Rights(
        std::make_shared<const metadata::ApiKey>(present_rights(key, rules_, roles_).value()),
        &roles_));
  };
  const auto signed_by = [&](const metadata::ApiKey& key) {
    return decode_ownership(encode_ownership(access(key).sign("", {}, 1)));
  };
  const metadata::ApiKey narrow = make(session, R"("scope":"alerts")").value();
  EXPECT_EQ(access(session).trust(signed_by(narrow)), Trust::kOther);
  EXPECT_EQ(access(narrow).trust(signed_by(narrow)), Trust::kTrusted);
  EXPECT_EQ(access(narrow).trust(signed_by(session)), Trust::kTrusted);
  EXPECT_EQ(access(session).trust(signed_by(make(session).value())), Trust::kTrusted);
}

TEST_F(PersonalTokenTest, HasAtMostTheScopeOfItsOwner) {
  set_rules("shop=alerts:web-*, dev=query, ops=admin");
  const metadata::ApiKey bound = sign_in("shop");
  const metadata::ApiKey reader = make(bound, R"("scope":"query")").value();
  EXPECT_TRUE(can(reader, Ability::kRead, "web-1"));
  EXPECT_FALSE(can(reader, Ability::kAlert, "web-1") || can(reader, Ability::kRead, "pay"));
  for (const char* members :
       {R"("scope":"admin")", R"("scope":"ingest")", R"("roles":["any"])",
        R"("scope":"query","indexes":["*"])", R"("scope":"query","indexes":["web-1"])"})
    EXPECT_EQ(make(bound, members).error().code, ErrorCode::kForbidden) << members;
  EXPECT_FALSE(make(sign_in("dev"), R"("scope":"alerts")"));
  const metadata::ApiKey shipper =
      make(sign_in("ops"), R"("scope":"ingest","indexes":["web"])").value();
  EXPECT_TRUE(can(shipper, Ability::kIngest, "web"));
  EXPECT_FALSE(can(shipper, Ability::kIngest, "pay") || can(shipper, Ability::kRead, "web"));
  set_rules("ops=query");
  EXPECT_FALSE(can(shipper, Ability::kIngest, "web"));
}

TEST_F(PersonalTokenTest, KeepsARoleOnlyWhileItsOwnerHoldsIt) {
  Role ship{.name = "ship", .groups = {"shop"}, .abilities = {Ability::kIngest}};
  define(ship);
  define({.name = "view", .team = "shop", .groups = {"shop"}, .abilities = {Ability::kRead}});
  const metadata::ApiKey session = sign_in("shop");
  const metadata::ApiKey whole = make(session).value();
  const metadata::ApiKey narrow = make(session, R"("roles":["ship"])").value();
  EXPECT_TRUE(can(narrow, Ability::kIngest, "web"));
  EXPECT_FALSE(can(narrow, Ability::kRead, "web"));
  EXPECT_FALSE(make(session, R"("scope":"query")"));
  ship.groups = {"bank"};
  define(ship);
  EXPECT_FALSE(can(narrow, Ability::kIngest, "web") || can(whole, Ability::kIngest, "web"));
  EXPECT_TRUE(can(whole, Ability::kRead, "web"));
}

TEST_F(PersonalTokenTest, CannotEnterAnotherUnnamedTeamByDroppingARole) {
  for (const std::string name : {"a", "b"})
    define({.name = name, .groups = {"shop"}, .abilities = {Ability::kRead}, .indexes = {name}});
  EXPECT_THAT(make(sign_in("shop"), R"("roles":["a"])").error().message,
              ::testing::HasSubstr("another team"));
}

TEST_F(PersonalTokenTest, IsOutdatedOnceItsOwnerHasLeftAGroupThatGaveRights) {
  set_rules("*=ingest, user:ana=ingest, shop-*=query");
  ASSERT_TRUE(make(sign_in("shop-eu, choir")));
  EXPECT_TRUE(keys_.outdated("ana", config::split_list("shop-us")).empty());
  EXPECT_TRUE(keys_.outdated("bo", {}).empty());
  EXPECT_EQ(keys_.outdated("ana", config::split_list("choir")).size(), 2U);
}

TEST_F(PersonalTokenTest, RefusesWhatIsMalformedOrLastsTooLong) {
  set_rules("ops=admin, dev=query");
  const metadata::ApiKey session = sign_in("dev");
  for (const char* members : {R"("expires_in":"31d")", R"("root":true)", R"("name":"bo")",
                              R"("roles":[])", R"("indexes":["web"])", R"("groups":["ops"])"})
    EXPECT_EQ(make(session, members).error().code, ErrorCode::kInvalidArgument) << members;
  EXPECT_THAT(read_rotation_request(R"({"overlap":"24"})", 0).error().message,
              ::testing::HasSubstr("24h"));
  EXPECT_FALSE(read_token_request(R"({"description":"t\nops"})", session, 0));
  EXPECT_TRUE(make(session, R"("expires_in":"30d")"));
  EXPECT_THAT(key_json(make(session).value(), 0), ::testing::HasSubstr(R"("description":"t"})"));
}

TEST_F(PersonalTokenTest, APersonHasAFewUntilTheyExpire) {
  set_rules("dev=query");
  const metadata::ApiKey session = sign_in("dev");
  for (std::size_t made = 0; made < kTokensOfPersonMax; ++made) ASSERT_TRUE(make(session));
  EXPECT_EQ(make(session).error().code, ErrorCode::kConflict);
  EXPECT_TRUE(make(sign_in("dev", "bo")));
  EXPECT_EQ(keys_.list().size(), 1U);
  clock_.advance(7 * 24h);
  EXPECT_TRUE(make(sign_in("dev")));
  EXPECT_EQ(keys_.tokens().size(), 1U);
}

TEST_F(PersonalTokenTest, DoesNotSurviveASessionThatEndedWhileItWasMade) {
  set_rules("dev=query");
  const metadata::ApiKey session = sign_in("dev");
  ASSERT_TRUE(keys_.end(session));
  EXPECT_EQ(make(session).error().code, ErrorCode::kForbidden);
  EXPECT_TRUE(keys_.tokens().empty());
}

}  // namespace
}  // namespace lynxdb::auth
