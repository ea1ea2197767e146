// What arrays become: a line for each element, the same however the text arrives, and no element
// lost to a mistake in another one. Text that is no array stays as it is.
#include "data/event/parse/array_lines.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::event {
namespace {

std::string lines_of(std::string_view text, std::size_t piece_bytes) {
  ArrayLines array;
  std::string lines;
  for (std::size_t at = 0; at < text.size(); at += piece_bytes)
    array.take(text.substr(at, piece_bytes), lines);
  array.end(lines);
  return lines;
}

std::string lines_of(std::string_view text) {
  const std::string lines = lines_of(text, text.size() + 1);
  for (const std::size_t piece_bytes : {1U, 2U, 3U, 7U})
    EXPECT_EQ(lines_of(text, piece_bytes), lines) << "in pieces of " << piece_bytes;
  return lines;
}

TEST(ArrayLines, GiveEachElementALine) {
  EXPECT_EQ(lines_of(R"([{"a":1},{"a":[{"b":2},3]}])"), "{\"a\":1}\n{\"a\":[{\"b\":2},3]}\n");
  EXPECT_EQ(lines_of("\xef\xbb\xbf\n[\n  {\n    \"a\": \"x  y\"\r\n  }\n, {}\n]\n"),
            "{\"a\":\"x  y\"}\n{}\n");
  EXPECT_EQ(lines_of(R"([{"a":"],}\"[{","b\\":1},{}])"), "{\"a\":\"],}\\\"[{\",\"b\\\\\":1}\n{}\n");
  EXPECT_EQ(lines_of(" [ ] "), "");
  EXPECT_EQ(lines_of("[{}]\n[{\"a\":1}]\n{\"b\":1}\n[{}]"), "{}\n{\"a\":1}\n{\"b\":1}\n[{}]");
}

TEST(ArrayLines, LeaveOtherTextAsItIs) {
  for (const std::string_view text :
       {"[INFO] x\n{\"a\":1}\n", "{\"a\": 1}\n[{}]\n", "[\n1,\n{ }\n]\n", "\xef\xbc\x81 x", "["})
    EXPECT_EQ(lines_of(text), text == "[" ? "[\n" : text);
}

TEST(ArrayLines, LoseNoElementToAMistakeInAnother) {
  EXPECT_EQ(lines_of("[{\"a\":\"x},\n{\"b\":1}]"), "{\"a\":\"x},\n{\"b\":1}\n");
  EXPECT_EQ(lines_of(R"([{"a":1}},{"b":1}, 3 4, {"c":1 2}])"),
            "{\"a\":1}\n}\n{\"b\":1}\n3 4\n{\"c\":1 2}\n");
}

TEST(ArrayLines, ShowThatAnArrayHasNoEnd) {
  EXPECT_EQ(lines_of("[{\"a\":1},"), "{\"a\":1}\n[\n");
  EXPECT_EQ(lines_of("[{\"a\":1},{\"b\":"), "{\"a\":1}\n{\"b\":\n");
  EXPECT_EQ(lines_of("[{\"a\":1},{\"b\":\"x"), "{\"a\":1}\n{\"b\":\"x\n");
}

}  // namespace
}  // namespace lynxdb::event
