// Stored roles are parsed once for each revision.
#include "services/auth/role.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::auth {
namespace {

TEST(StoredRoles, AreParsedOnlyWhenChangedAndKeepTheirProblem) {
  const auto put = [](const char* name, const char* body, const char* audience = "") {
    return metadata::RecordChange{
        .record = {
            .kind = std::string(kRoleKindName), .name = name, .audience = audience, .body = body}};
  };
  int parsed = 0;
  const auto parse = [&parsed](std::string_view text) -> Result<Role> {
    ++parsed;
    if (text == "bad") return Error{ErrorCode::kInvalidArgument, "unknown key"};
    return Role{.team = std::string(text)};
  };
  const metadata::Records first =
      metadata::Records()
          .with(std::vector{put("a", "pay"), put("b", "ops"), put("c", "pay", "some")})
          .value();
  const RoleSet before = read_roles(first, parse);
  EXPECT_FALSE(before.contains("c"));
  const RoleSet after = read_roles(first.with(std::vector{put("b", "bad")}).value(), parse, before);
  EXPECT_EQ(parsed, 3);
  EXPECT_EQ(after.at("a").role, before.at("a").role);
  EXPECT_EQ(after.at("b").role, nullptr);
  EXPECT_EQ(after.at("b").problem, "unknown key");
}

}  // namespace
}  // namespace lynxdb::auth
