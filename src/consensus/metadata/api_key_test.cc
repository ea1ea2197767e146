// Keys are part of the state from level 4 on, their bytes never change, and a root key always
// stays.
#include <gtest/gtest.h>

#include "consensus/metadata/testing.h"

namespace lynxdb::metadata {
namespace {

// By way of its bytes, as a command reaches other nodes.
Result<State> after(const State& state, const Command& command) {
  std::string bytes;
  encode(command, bytes);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(decode_command(bytes.substr(0, size)));
  return apply_command(state, decode_command(bytes).value());
}

State with_root() {
  const State raised = *after(created(), RaiseFeatureLevel{base::FeatureLevel::kKeys});
  return *after(raised, CreateKey{{.hash = "root", .is_root = true}, true});
}

ApiKey worked_key() {
  return {"h", "i", "p", "n", "d", KeyScope::kQuery, false, {"web"}, {"a*"}, 1, 2, 3, 4};
}

TEST(ApiKeys, HaveTheBytesThatTheFormatSays) {
  using namespace std::string_literals;
  std::string bytes;
  encode(CreateKey{worked_key(), true}, bytes);
  EXPECT_EQ(bytes,
            "\22\1h\1i\1p\1n\1d\2\0\1\3web\1\2a*"
            "\1\0\0\0\0\0\0\0\2\0\0\0\0\0\0\0\3\0\0\0\0\0\0\0\4\0\0\0\0\0\0\0\1"s);
}

TEST(ApiKeys, AreInSnapshots) {
  std::string bytes;
  encode(*after(with_root(), CreateKey{worked_key()}), bytes);
  EXPECT_EQ(bytes.substr(0, 4), "LXM\6");
  EXPECT_EQ(*decode_state(bytes).value().keys.at("h"), worked_key());
}

TEST(ApiKeys, NeedTheirLevelAndOnlyOneIsTheFirst) {
  EXPECT_FALSE(after(created(), CreateKey{worked_key()}));
  EXPECT_FALSE(after(with_root(), CreateKey{worked_key(), true}));
}

TEST(ApiKeys, TheLastRootKeyStays) {
  const State two = *after(with_root(), CreateKey{{.hash = "other", .is_root = true}});
  const State one = *after(two, RevokeKey{"root", 7});
  EXPECT_EQ(one.keys.at("root")->revoked_ns, 7);
  EXPECT_FALSE(two.keys.at("root")->is_revoked());
  EXPECT_FALSE(after(one, RevokeKey{"other", 8}));
}

TEST(ApiKeys, TheirLastUseNeverGoesBack) {
  const State used = *after(with_root(), NoteKeyUse{{"root", "unknown"}, 9});
  EXPECT_EQ(after(used, NoteKeyUse{{"root"}, 5})->keys.at("root")->last_used_ns, 9);
}

TEST(ApiKeys, AtTheLimitTheOneRevokedFirstMakesRoom) {
  State state = with_root();
  while (state.keys.size() < kApiKeysMax)
    state = *apply_command(state, CreateKey{{.hash = std::to_string(state.keys.size())}});
  EXPECT_FALSE(after(state, CreateKey{{.hash = "new"}}));
  state = *after(*after(state, RevokeKey{"9", 1}), RevokeKey{"8", 2});
  state = *after(state, CreateKey{{.hash = "new"}});
  EXPECT_FALSE(state.keys.contains("9"));
  EXPECT_TRUE(state.keys.contains("8"));
}

TEST(ApiKeys, WithRolesNeedLevel9AndAScopeByteThatOlderVersionsRefuse) {
  ApiKey key = worked_key();
  key.scope = KeyScope::kNone;
  key.roles = {"pay"};
  key.groups = {"ops-*"};
  std::string bytes;
  put_api_key(key, bytes);
  EXPECT_EQ(bytes[10], '\x86');  // After five strings of one letter.
  State state = *after(with_root(), CreateKey{worked_key()});
  key.hash = "other";
  state.feature_level = base::FeatureLevel::kShipperEvents;
  EXPECT_FALSE(after(state, CreateKey{key}));
  state.feature_level = base::FeatureLevel::kLevel9;
  EXPECT_EQ(*after(state, CreateKey{key}).value().keys.at("other"), key);
}

TEST(ApiKeys, KeepMembershipsFromLevel11On) {
  ApiKey key = worked_key();
  for (const auto& memberships : {std::vector<std::string>(), {"ops-*", "a\nb"}}) {
    key.memberships = memberships;
    State state = with_root();
    state.feature_level = base::kFloorFeatureLevel;
    EXPECT_FALSE(after(state, CreateKey{key}));
    state.feature_level = base::FeatureLevel::kLevel11;
    EXPECT_EQ(*after(state, CreateKey{key}).value().keys.at("h"), key);
  }
}

}  // namespace
}  // namespace lynxdb::metadata
