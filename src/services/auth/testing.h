// A keyring over metadata in memory, at the oldest feature level, with a manual clock.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <memory>

#include "platform/base/check.h"
#include "services/auth/keyring.h"

namespace lynxdb::auth {

class KeyringTest : public ::testing::Test, public metadata::MetadataStore {
 protected:
  KeyringTest() {
    LYNXDB_CHECK(propose(metadata::CreateCluster{"c", 1}).has_value());
    LYNXDB_CHECK(propose(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel}).has_value());
  }

  Result<metadata::StatePtr> propose(const metadata::Command& command) override {
    state_ = std::make_shared<metadata::State>(TRY(metadata::apply_command(*state_, command)));
    return state_;
  }
  Result<> health() const override { return {}; }
  metadata::StatePtr state() const override { return state_; }
  metadata::StatePtr wait_beyond(metadata::Version, std::chrono::milliseconds) const override {
    return state_;
  }

  metadata::StatePtr state_ = std::make_shared<metadata::State>();
  base::ManualClock clock_{1'000'000'000};
  Keyring keys_{*this, clock_};
};

}  // namespace lynxdb::auth
