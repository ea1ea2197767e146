// Misspelled fields of a role get a warning, but only for callers who can read them.
#include "services/queries/role_fields.h"

#include <gmock/gmock.h>

#include <memory>
#include <string>
#include <vector>

#include "services/queries/testing/service_fixture.h"

namespace lynxdb::queries {
namespace {

class RoleFieldsTest : public testing::ServiceTest {
 protected:
  RoleFieldsTest() {
    add_events(R"({"namespace":"a","card":"c","user":{"email":"e"},"items":[{"pin":1}]})",
               {.index = "web"});
    add_events(R"({"salary":1})", {.index = "staff"});
  }

  std::vector<std::string> warnings(const auth::Role& role, const auth::Rights* caller = nullptr) {
    return RoleFieldCheck(service_, caller).warnings(role);
  }

  QueryService service_{{events_, activities_, clock_, log_}, {}, std::size_t{1} << 30U};
};

TEST_F(RoleFieldsTest, AMisspelledFieldGetsTheNearestNameOfTheRolesOwnIndexes) {
  using ::testing::EndsWith;
  EXPECT_THAT(
      warnings(
          {.indexes = {"w*"}, .where = "NOT namspace=a", .hide = {"Card", "user.emial", "salary"}}),
      ::testing::ElementsAre(EndsWith("did you mean 'card'?"),
                             EndsWith("did you mean 'user.email'?"),
                             EndsWith("'salary', which no event in the role's indexes has"),
                             EndsWith("did you mean 'namespace'?")));
}

TEST_F(RoleFieldsTest, PathsPatternsAndEmptyIndexesGetNoWarning) {
  EXPECT_THAT(warnings({.where = "namespace=a OR items.pin=1",
                        .hide = {"user", "ca*", "items{}.pin", "salary"}}),
              ::testing::IsEmpty());
  EXPECT_THAT(warnings({.indexes = {"later"}, .hide = {"card"}}), ::testing::IsEmpty());
}

TEST_F(RoleFieldsTest, ACallerWhoCannotReadTheWholeIndexLearnsNothing) {
  const auth::Role role{.indexes = {"web"}, .hide = {"crad"}};
  const auto warned = [&](const metadata::ApiKey& key) {
    const auth::Rights caller(std::make_shared<const metadata::ApiKey>(key), nullptr);
    return warnings(role, &caller).size();
  };
  EXPECT_EQ(warned({.indexes = {"web"}}), 1U);
  EXPECT_EQ(warned({.indexes = {"staff"}}), 0U);
  EXPECT_EQ(warned({.sources = {"shop"}}), 0U);
}

}  // namespace
}  // namespace lynxdb::queries
