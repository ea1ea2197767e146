// The first key is made once and its maker learns of it, whatever becomes of the answer.
#include "services/auth/keyring.h"

#include <gtest/gtest.h>

#include "consensus/metadata/testing.h"

namespace lynxdb::auth {
namespace {

// Applies every command, and never says so.
class MuteMetadata final : public metadata::MetadataStore {
 public:
  Result<metadata::StatePtr> propose(const metadata::Command& command) override {
    state_ = std::make_shared<metadata::State>(TRY(apply_command(*state_, command)));
    return Error{ErrorCode::kTimeout, "no answer"};
  }
  Result<> health() const override { return {}; }
  metadata::StatePtr state() const override { return state_; }
  metadata::StatePtr wait_beyond(metadata::Version /*version*/,
                                 std::chrono::milliseconds /*timeout*/) const override {
    return state_;
  }

 private:
  metadata::StatePtr state_ = std::make_shared<metadata::State>(metadata::created());
};

TEST(Keyring, FindsItsFirstKeyStoredAfterALostAnswer) {
  MuteMetadata metadata;
  (void)metadata.propose(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel});
  Keyring keys(metadata, base::real_clock());
  const IssuedKey mine = keys.draft_root();
  EXPECT_EQ(keys.store_root(mine.key, true).error().code, ErrorCode::kUnavailable);
  EXPECT_FALSE(keys.store_root(keys.draft_root().key, true).value());
  EXPECT_TRUE(keys.store_root(mine.key, true).value());
  EXPECT_EQ(keys.list(), std::vector{keys.find(mine.token)});
}

}  // namespace
}  // namespace lynxdb::auth
