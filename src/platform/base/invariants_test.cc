// Invariant checks are off in a release unless the variable asks for them.
#include "platform/base/invariants.h"

#include <gtest/gtest.h>

namespace lynxdb::base {
namespace {

TEST(Invariants, OnlyOneAndTrueEnableTheChecks) {
  EXPECT_TRUE(enables_invariant_checks("1"));
  EXPECT_TRUE(enables_invariant_checks("true"));
  EXPECT_FALSE(enables_invariant_checks(nullptr));
  for (const char* value : {"", "0", "false", "10"})
    EXPECT_FALSE(enables_invariant_checks(value)) << value;
}

}  // namespace
}  // namespace lynxdb::base
