// Only a whole container document gives up its line.
#include "data/event/line_envelope.h"

#include <gtest/gtest.h>

namespace lynxdb::event {
namespace {

TEST(Envelope, GivesTheUnescapedLine) {
  Arena arena;
  EXPECT_EQ(line_in_envelope(R"({"log":"a=\"\u00e9\"\n","stream":"stdout"})", arena), "a=\"é\"");
  EXPECT_EQ(line_in_envelope(R"({"kubernetes": {"log": 1}, "log": "\n" })", arena), "");
}

TEST(Envelope, LeavesOtherTextAlone) {
  Arena arena;
  for (const char* text : {R"({"log":"a"})", R"({"log":{"level":1},"stream":"s"})",
                           R"({"a":{"log":"a"},"stream":"s"})", R"({"log":"a","stream":"s"} x)"})
    EXPECT_EQ(line_in_envelope(text, arena), std::nullopt) << text;
  const std::string_view whole = R"({"log":"a\n","stream":"stdout"})";
  for (std::size_t size = 0; size < whole.size(); ++size)
    EXPECT_EQ(line_in_envelope(whole.substr(0, size), arena), std::nullopt) << size;
}

}  // namespace
}  // namespace lynxdb::event
