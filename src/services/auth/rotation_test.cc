// A rotated key stays the same key, and each of its secrets works exactly as long as was promised.
#include "services/auth/rotation.h"

#include <gmock/gmock.h>

#include "services/auth/key_json.h"
#include "services/auth/testing.h"
#include "services/auth/token.h"

namespace lynxdb::auth {
namespace {

using namespace std::chrono_literals;

class RotationTest : public KeyringTest {
 protected:
  RotationTest() {
    LYNXDB_CHECK(propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel11}).has_value());
  }

  std::int64_t in(std::chrono::nanoseconds time) const { return clock_.wall_ns() + time.count(); }
  std::string rotate(std::chrono::nanoseconds overlap) {
    return keys_.rotate(first_.key, in(overlap)).value().token;
  }
  bool works(const std::string& token) const {
    const metadata::ApiKeyPtr key = keys_.find(token);
    return key != nullptr && !key->is_revoked() && !key->has_expired(clock_.wall_ns());
  }

  const IssuedKey first_ = keys_.create({.name = "beat", .indexes = {"web"}}).value();
};

TEST_F(RotationTest, BothSecretsOpenTheSameKeyUntilTheOverlapEnds) {
  const std::string second = rotate(1h);
  metadata::ApiKey expected = first_.key;
  expected.prefix = second.substr(0, 10);
  EXPECT_EQ(*keys_.find(second), expected);
  EXPECT_EQ(keys_.list().size(), 1U);
  clock_.advance(1h - 1ns);
  EXPECT_TRUE(works(first_.token));
  clock_.advance(1ns);
  EXPECT_FALSE(works(first_.token));
  EXPECT_TRUE(works(second));
  EXPECT_FALSE(works(make_token()));
}

TEST_F(RotationTest, AnotherRotationShortensAnOverlapButNeverExtendsOrRevivesIt) {
  const std::string second = rotate(1h);
  const std::string third = rotate(5h);
  clock_.advance(1h);
  EXPECT_FALSE(works(first_.token));
  EXPECT_TRUE(works(second));
  const std::string fourth = rotate(0h);
  const std::string fifth = rotate(1h);
  for (const std::string& token : {first_.token, second, third}) EXPECT_FALSE(works(token));
  EXPECT_TRUE(works(fourth));
  EXPECT_EQ(secrets_of(state_->records, first_.key.id).size(), 3U);
  ASSERT_TRUE(keys_.end_old_secrets(first_.key));
  EXPECT_FALSE(works(fourth));
  EXPECT_TRUE(works(fifth));
}

TEST_F(RotationTest, RevokingEndsEverySecretAndNoOverlapOutlastsTheKey) {
  const std::string second = rotate(1h);
  ASSERT_TRUE(keys_.revoke(first_.key.id));
  EXPECT_FALSE(works(first_.token) || works(second));
  EXPECT_FALSE(keys_.rotate(*keys_.list().front(), in(1h)));
  const IssuedKey brief = keys_.create({.name = "brief", .expires_ns = in(1min)}).value();
  const std::string next = keys_.rotate(brief.key, in(1h)).value().token;
  clock_.advance(1min);
  EXPECT_FALSE(works(brief.token) || works(next));
}

TEST_F(RotationTest, OfTwoAtOnceOnlyOneSucceeds) {
  const auto late = rotation_changes(*state_, first_.key, make_token(), in(1h), in(0h));
  rotate(1h);
  EXPECT_EQ(propose(metadata::ChangeRecords{late}).error().code, ErrorCode::kConflict);
}

TEST_F(RotationTest, ARestoreWithoutKeysLeavesNoSecretThatOpensALaterKey) {
  const std::string second = rotate(1h);
  metadata::State restored = *state_;
  restored.keys.clear();
  state_ = std::make_shared<metadata::State>(restored);
  const metadata::ApiKey root{.hash = first_.key.hash, .id = "key_root", .is_root = true};
  ASSERT_TRUE(keys_.store_root(root, true).value());
  EXPECT_FALSE(works(second));
  EXPECT_EQ(*keys_.find(first_.token), root);
  EXPECT_TRUE(works(keys_.rotate(root, in(0h)).value().token));
  EXPECT_FALSE(works(first_.token));
  EXPECT_TRUE(secrets_of(state_->records, first_.key.id).empty());
}

TEST_F(RotationTest, RefusesAnOverlapThatIsMalformedOrTooLong) {
  EXPECT_EQ(read_rotation_request("", in(0h)).value(), in(24h));
  EXPECT_EQ(read_rotation_request(R"({"overlap":"90m"})", in(0h)).value(), in(90min));
  EXPECT_EQ(read_rotation_request(R"({"overlap":"0"})", in(0h)).value(), in(0h));
  for (const char* body : {"[", R"({"overlap":1})", R"({"overlap":"soon"})", R"({"overlap":"-1h"})",
                           R"({"overlap":""})", R"({"grace":"1h"})"})
    EXPECT_FALSE(read_rotation_request(body, in(0h))) << body;
  EXPECT_THAT(keys_.rotate(first_.key, in(31 * 24h)).error().message,
              ::testing::HasSubstr("30 days"));
}

TEST_F(KeyringTest, NeitherRotatesNorMakesTokensBeforeTheUpgradeIsFinished) {
  const IssuedKey key = keys_.create({.name = "beat"}).value();
  EXPECT_EQ(keys_.rotate(key.key, 0).error().code, ErrorCode::kConflict);
  EXPECT_EQ(keys_.create_token({.name = "ana", .description = "a"}, {}).error().code,
            ErrorCode::kConflict);
}

}  // namespace
}  // namespace lynxdb::auth
