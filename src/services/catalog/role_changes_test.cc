// Deleting a role says who loses what, pruning spares the teams' own roles, and refusals say why.
#include "services/catalog/role_changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/local_metadata.h"
#include "platform/base/clock.h"
#include "platform/config/server_config.h"
#include "platform/io/memory_file.h"
#include "services/auth/access.h"
#include "services/auth/audience.h"
#include "services/catalog/edit.h"
#include "services/catalog/kinds/role.h"

namespace lynxdb::catalog {
namespace {

class RoleChangesTest : public ::testing::Test {
 protected:
  RoleChangesTest() {
    store_->propose(metadata::CreateCluster{"test"}).value();
    store_->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).value();
    apply_as("", {kLead, "role: old\ncan: [read]"}).value();
  }

  // `role`: the only role of the editor's key. Empty: the key has the scope admin.
  Result<Plan> edit_as(const std::string& role, Edit request) {
    metadata::ApiKey key{.id = "key_" + role, .name = role, .scope = metadata::KeyScope::kAdmin};
    if (!role.empty()) {
      key.scope = metadata::KeyScope::kNone;
      key.roles = {role};
    }
    const auth::RoleSet roles = auth::read_roles(store_->state()->records, read_role);
    const auth::Rights rights(std::make_shared<const metadata::ApiKey>(key), &roles);
    const auth::Access editor(rights);
    request.rights = &rights;
    request.editor = &editor;
    return edit(*store_, [] { return Result<>(); }, request, config::ServerConfig(), 1);
  }
  Result<Plan> apply_as(const std::string& role, const std::vector<std::string>& texts,
                        Edit request = {}) {
    request.from_apply = true;
    for (const std::string& text : texts)
      request.puts.push_back(read_definition(builtin_kinds(), {text}).value());
    return edit_as(role, std::move(request));
  }
  bool has_role(const std::string& name) const {
    return store_->state()->records.find("role", name) != nullptr;
  }

  static constexpr const char* kLead = "role: lead\nteam: pay\ncan: [admin]\nindexes: [web-*]";
  static constexpr const char* kIntern =
      "role: pay.intern\nteam: pay\ncan: [read, alert]\nindexes: [web-1]";
  const Kind* const roles_ = find_kind(builtin_kinds(), "role").value();
  io::MemoryFileSystem files_{base::real_clock()};
  std::unique_ptr<metadata::LocalMetadata> store_ =
      metadata::LocalMetadata::open(files_, {.directory = "metadata"}).value();
};

TEST_F(RoleChangesTest, AnAdministratorsPruneSparesWhatATeamApplied) {
  ASSERT_TRUE(apply_as("lead", {kIntern}));
  const Plan plan = apply_as("", {kLead}, {.pruned = {roles_}}).value();
  EXPECT_THAT(plan.notes,
              ::testing::Contains(::testing::HasSubstr("role 'pay.intern'; to delete")));
  EXPECT_TRUE(has_role("pay.intern"));
  EXPECT_FALSE(has_role("old"));
  ASSERT_TRUE(apply_as("lead", {}, {.pruned = {roles_}}));
  EXPECT_FALSE(has_role("pay.intern"));
  EXPECT_TRUE(has_role("lead"));
}

TEST_F(RoleChangesTest, ADeletionNamesWhoLosesWhatAndTheRulesThatStop) {
  ASSERT_TRUE(apply_as("", {std::string(kIntern) + "\ngroups: [interns]"}));
  ASSERT_TRUE(apply_as("pay.intern", {"alerts: g\nrules: [{alert: A, expr: FROM web-1}]"},
                       {.audience = auth::team_audience("pay")}));
  EXPECT_THAT(edit_as("lead", {.deletes = {{roles_, "pay.intern"}}}).value().notes,
              ::testing::ElementsAre("the people in interns will lose the role 'pay.intern', which "
                                     "grants read, alert in web-1",
                                     ::testing::EndsWith("lets them read: 'g' of pay")));
  EXPECT_THAT(edit_as("", {.deletes = {{roles_, "old"}}}).value().notes,
              ::testing::ElementsAre("no key or group has the role 'old'"));
}

TEST_F(RoleChangesTest, ARefusalNamesTheLimitButNothingOfAHiddenRole) {
  ASSERT_TRUE(apply_as("", {"role: pay.audit\nteam: pay\ncan: [read]\nindexes: [secret]"}));
  const std::pair<std::string, std::string> cases[] = {
      {"role: pay.a\nteam: ops\nindexes: [web-1]", "only roles with `team: pay`"},
      {"role: a\nteam: pay\nindexes: [web-1]", "`role: pay.a`"},
      {"role: pay.a\nteam: pay\nindexes: [web-1, db]", "'db' is not yours"},
      {"role: pay.a\nteam: pay", "it would cover all indexes"},
      {"role: pay.audit\nteam: pay\nindexes: [web-1]", "you do not manage it"}};
  for (const auto& [text, remedy] : cases) {
    const Result<Plan> plan = apply_as("lead", {text + "\ncan: [read]"});
    ASSERT_FALSE(plan) << text;
    EXPECT_THAT(plan.error().suggestion, ::testing::HasSubstr(remedy));
  }
  const Result<Plan> adopted =
      edit_as("lead", {.puts = {{roles_, "pay.audit"}}, .handover = Edit::Handover::kAdopt});
  ASSERT_FALSE(adopted);
  EXPECT_EQ(adopted.error().suggestion, roles_->limits);
}

}  // namespace
}  // namespace lynxdb::catalog
