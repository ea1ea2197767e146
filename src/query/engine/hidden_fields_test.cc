// Which columns a name hides, and what is left of a row.
#include "query/engine/hidden_fields.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "query/execution/testing/batch_builder.h"

namespace lynxdb::query {
namespace {

TEST(HiddenColumns, AreThoseOfTheNameBelowItAndJsonTextAboveIt) {
  using enum HiddenFields::Effect;
  const HiddenFields hidden(std::vector<std::string>{"user", "items[0].pin", "tok*"});
  for (const char* field : {"user", "user.email", "items.pin", "token", "_raw"})
    EXPECT_EQ(hidden.effect_on(field), kAll) << field;
  for (const char* field : {"User", "username", "items.name", "item", "_time"})
    EXPECT_EQ(hidden.effect_on(field), kNone) << field;
  EXPECT_EQ(hidden.effect_on("items"), kJsonOnly);
  EXPECT_EQ(HiddenFields(std::vector<std::string>()).effect_on("_raw"), kNone);
}

TEST(HiddenColumns, LeaveARowItsOwnLineOnlyIfSomePartHidesNothingInIt) {
  const HiddenFields card(std::vector<std::string>{"card"});
  const HiddenFields nothing(std::vector<std::string>{});
  RowMask second(2, false);
  second.set(1);
  const std::vector<VisibleRows> parts = {{RowMask(2, true), &card}, {second, &nothing}};
  const event::EventBatch shown =
      hide_fields(testing::batch_of_json({R"({"_raw":"paid c1","n":1,"card":"c1"})",
                                          R"({"_raw":"paid c2","n":2,"card":"c2"})"}),
                  parts, true);
  EXPECT_TRUE((*shown.find("card"))->is_null(0));
  EXPECT_EQ((*shown.find("card"))->view(1).as_string(), "c2");
  EXPECT_EQ((*shown.find("_raw"))->view(0).as_string(), R"({"n":1})");
  EXPECT_EQ((*shown.find("_raw"))->view(1).as_string(), "paid c2");
}

}  // namespace
}  // namespace lynxdb::query
