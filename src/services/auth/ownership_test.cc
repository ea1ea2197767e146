// Ownership survives its encoding, and damaged bytes grant nothing.
#include "services/auth/ownership.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "services/auth/reads.h"

namespace lynxdb::auth {
namespace {

TEST(OwnershipBytes, KeepEveryMemberIgnoreLaterOnesAndShowNothingWhenCut) {
  const Ownership owner{.author_id = "key:1",
                        .author = "ana",
                        .rights = "mark",
                        .saved_ns = 7,
                        .is_shared = true,
                        .is_paused = true,
                        .roles = {"a", "b"},
                        .uses_team_roles = true,
                        .reads = "[{}]",
                        .person = metadata::ApiKey{.id = "tok_",
                                                   .name = "ana",
                                                   .scope = metadata::KeyScope::kQuery,
                                                   .indexes = {"web"},
                                                   .memberships = std::vector<std::string>{"ops"},
                                                   .is_narrowed = true}};
  const std::string bytes = encode_ownership(owner);
  EXPECT_EQ(decode_ownership(bytes), owner);
  EXPECT_EQ(decode_ownership(bytes + "later"), owner);
  EXPECT_EQ(decode_ownership(""), Ownership());
  const Role everything;
  for (std::size_t size = 1; size < bytes.size(); ++size) {
    const Ownership cut = decode_ownership(bytes.substr(0, size));
    EXPECT_FALSE(cut.is_shared || cut.uses_team_roles || cut.author_id.empty()) << size;
    EXPECT_FALSE(includes_reads({&everything, 1}, cut.reads)) << size;
  }
}

}  // namespace
}  // namespace lynxdb::auth
