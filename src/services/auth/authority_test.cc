// After a pause, a node doubts its keys until it has caught up or is found to be cut off.
#include "services/auth/authority.h"

#include <gtest/gtest.h>

#include "ingest/core/testing/memory_sink.h"
#include "services/auth/testing.h"

namespace lynxdb::auth {
namespace {

using namespace std::chrono_literals;

class PausedNode : public KeyringTest {
 protected:
  PausedNode() { try_to_catch_up(); }

  void try_to_catch_up() { authority_.configure(Mode::kEnforce); }

  std::atomic<bool> has_quorum_{true};
  ingest::testing::MemorySink sink_;
  Authority authority_{{.metadata = *this,
                        .sink = sink_,
                        .clock = clock_,
                        .node_name = "a",
                        .log = [](base::Severity, std::string_view) {},
                        .catch_up = [this] { return has_quorum_.load(); }}};
};

TEST_F(PausedNode, DoubtsItsKeysUntilItHasCaughtUp) {
  EXPECT_FALSE(authority_.is_catching_up());
  has_quorum_ = false;
  try_to_catch_up();
  clock_.advance(10s);
  EXPECT_TRUE(authority_.is_catching_up());
  try_to_catch_up();
  EXPECT_TRUE(authority_.is_catching_up());
  has_quorum_ = true;
  try_to_catch_up();
  EXPECT_FALSE(authority_.is_catching_up());
}

TEST_F(PausedNode, GoesOnWithItsKeysIfItIsCutOff) {
  has_quorum_ = false;
  const auto run_for_a_second = [this] {
    try_to_catch_up();
    clock_.advance(1s);
    return authority_.is_catching_up();
  };
  for (int second = 1; second <= 10; ++second) EXPECT_FALSE(run_for_a_second()) << second;
  clock_.advance(10s);
  for (int second = 1; second <= 10; ++second) EXPECT_EQ(run_for_a_second(), second < 5) << second;
}

}  // namespace
}  // namespace lynxdb::auth
