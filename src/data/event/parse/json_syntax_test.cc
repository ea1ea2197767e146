// The shared readers of JSON escapes and containers agree with simdjson.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <simdjson.h>

#include <optional>
#include <string>
#include <vector>

#include "data/event/parse/json_containers.h"
#include "data/event/parse/json_escapes.h"
#include "platform/base/random.h"

namespace lynxdb::event {
namespace {

std::string with_escapes_read(std::string_view text) {
  std::string out;
  while (text.starts_with('\\')) text.remove_prefix(append_json_escape(text, out));
  return out.append(text);
}

TEST(JsonEscapes, MeanWhatSimdjsonReads) {
  std::vector<std::string> escapes = {R"(\"\\\/\b\f\n\r\t)", R"(\ud800\udc00)", R"(\uDBFF\uDFFF)"};
  for (unsigned unit = 0; unit <= 0xffff; unit += 17)
    if (unit < 0xd800 || unit > 0xdfff) escapes.push_back(fmt::format("\\u{:04x}", unit));
  simdjson::dom::parser parser;
  for (const std::string& escape : escapes) {
    std::string_view expected;
    ASSERT_EQ(parser.parse(simdjson::padded_string('"' + escape + '"')).get(expected),
              simdjson::SUCCESS);
    ASSERT_EQ(with_escapes_read(escape), expected) << escape;
  }
}

TEST(JsonEscapes, ReplaceLoneSurrogatesAndKeepInvalidEscapes) {
  EXPECT_EQ(with_escapes_read(R"(\ud83d)"), "\ufffd");
  EXPECT_EQ(with_escapes_read(R"(\ude00\ud83d\u0041)"), "\ufffd\ufffdA");
  EXPECT_EQ(with_escapes_read(R"(\ud83d\ude0)"), "\ufffd\\ude0");
  for (const char* text : {R"(\)", R"(\x41)", R"(\u12)", R"(\u12g4)"})
    EXPECT_EQ(with_escapes_read(text), text);
}

// The number of members or elements, if `text` is a valid container.
std::optional<std::size_t> count_json_items(std::string_view text) {
  JsonReader in(text);
  std::size_t count = 0;
  const auto skip = [&](const auto&...) {
    ++count;
    return in.skip_value();
  };
  const bool is_valid =
      in.peek() == '{' ? read_json_members(in, skip) : read_json_elements(in, skip);
  return is_valid && in.at_end() ? std::optional(count) : std::nullopt;
}

TEST(JsonContainers, AcceptWhatSimdjsonAccepts) {
  const std::vector<std::string> tokens = {"1", "[]", ",", " ", R"("a":)", R"("b":{})", "}", "]"};
  base::Random random(1);
  simdjson::dom::parser parser;
  int with_several_items = 0;
  for (int round = 0; round < 20'000; ++round) {
    const bool is_object = random.chance(50);
    std::string text = is_object ? "{" : "[";
    for (auto left = random.below(6); left > 0; --left) text += tokens[random.below(tokens.size())];
    text += is_object ? '}' : ']';
    std::optional<std::size_t> expected;
    simdjson::dom::element root;
    if (parser.parse(simdjson::padded_string(text)).get(root) == simdjson::SUCCESS)
      expected = is_object ? root.get_object().size() : root.get_array().size();
    ASSERT_EQ(count_json_items(text), expected) << text;
    with_several_items += expected > 1U ? 1 : 0;
  }
  EXPECT_GT(with_several_items, 10);
}

}  // namespace
}  // namespace lynxdb::event
