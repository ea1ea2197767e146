// The line after a run of NULs is a line of its own, however the input is cut. NULs that belong to
// a text stay.
#include "data/input/nul_runs.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "data/input/shape_testing.h"

namespace lynxdb::input {
namespace {

std::string nuls(std::size_t count) { return std::string(count, '\0'); }

TEST(NulRuns, EndALineOnlyWhereOneWasLost) {
  const std::string event = "2026-01-15 10:00:00 up\n";
  const std::pair<std::string, std::string> cases[] = {
      {"a\n" + nuls(1) + "b\n", "a\nb\n"},
      {nuls(3000) + "b\n" + nuls(3000), "b\n"},
      {"half" + nuls(3000) + "b\n", "half\nb\n"},
      {"half" + nuls(8) + event, "half\n" + event},
      {"half" + nuls(8) + "{\"a\":1}\n", "half\n{\"a\":1}\n"},
      {"padded" + nuls(8) + "\r\n", "padded\r\n"},
      {"user=amy" + nuls(8) + " left\n", "user=amy" + nuls(8) + " left\n"},
      {"arg" + nuls(1) + event, "arg" + nuls(1) + event}};
  for (const auto& [text, expected] : cases) {
    EXPECT_EQ(without_nul_runs(text).value_or(text), expected);
    EXPECT_EQ(without_nul_runs(text).has_value(), text != expected);
    for (const std::size_t piece_bytes : {1U, 7U, 100U}) {
      NulRunConverter converter;
      EXPECT_EQ(converted(converter, text, piece_bytes), expected) << piece_bytes;
    }
  }
}

TEST(NulRuns, AreFoundAtEveryPlaceOfAChunk) {
  const std::string lines(1100, '\n');
  EXPECT_FALSE(repaired_lines(lines));
  for (std::size_t at = 0; at <= lines.size(); ++at) {
    EXPECT_EQ(repaired_lines(std::string(lines).insert(at, nuls(1))), lines) << at;
    EXPECT_EQ(repaired_lines(std::string(lines).insert(at, "\xfc")),
              std::string(lines).insert(at, "ü"));
  }
  EXPECT_EQ(repaired_lines("\xfc\n" + nuls(2) + "b"), "ü\nb");
}

TEST(NulRuns, DoNotHideWhatAnInputIs) {
  const std::string table = "user,ms\namy,5\n" + nuls(24) + "bo,7\n";
  EXPECT_EQ(lines_of(table), "{\"user\":\"amy\",\"ms\":5}\n{\"user\":\"bo\",\"ms\":7}\n");
  const std::string text = "a\n" + nuls(24) + "b\n";
  EXPECT_FALSE(look_at({.text = text, .is_all = true})->is_plain());
}

}  // namespace
}  // namespace lynxdb::input
