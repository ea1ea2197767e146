#include "data/event/json_writer.h"

#include <gtest/gtest.h>

namespace lynxdb::event {
namespace {

TEST(JsonObject, IsOpenFromTheStartUntilItIsFinished) {
  EXPECT_EQ(JsonObject().finish(), "{}");
  JsonObject out;
  out.member("a", 1).name("b").begin_object().member("c", "\"").end_object().member("d", true);
  EXPECT_EQ(out.finish(), R"({"a":1,"b":{"c":"\""},"d":true})");
}

}  // namespace
}  // namespace lynxdb::event
