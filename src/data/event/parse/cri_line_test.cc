#include "data/event/parse/cri_line.h"

#include <gtest/gtest.h>

namespace lynxdb::event {
namespace {

TEST(CriLine, IsTakenApart) {
  const auto line = read_cri_line("2026-01-05T10:00:00.123456789+01:00 stdout F {\"a\":1}");
  ASSERT_TRUE(line);
  EXPECT_EQ(line->time, "2026-01-05T10:00:00.123456789+01:00");
  EXPECT_EQ(line->stream, "stdout");
  EXPECT_EQ(line->text, "{\"a\":1}");
  EXPECT_FALSE(line->is_partial);
}

bool is_partial_piece(std::string_view line) {
  const std::optional<CriLine> read = read_cri_line(line);
  return read && read->is_partial;
}

TEST(CriLine, TellsPiecesFromWholeLines) {
  EXPECT_TRUE(is_partial_piece("2026-01-05T10:00:00.1Z stderr P the first half"));
  EXPECT_TRUE(is_partial_piece("2026-01-05T10:00:00.1Z stderr P:tag the first half"));
  EXPECT_TRUE(is_partial_piece("2026-01-05T10:00:00.1Z stderr P "));
  EXPECT_FALSE(is_partial_piece("2026-01-05T10:00:00.1Z stderr F the second half"));
  EXPECT_FALSE(is_partial_piece("2026-01-05T10:00:00.1Z stderr Please wait"));
  EXPECT_FALSE(is_partial_piece("2026-01-05T10:00:00.1Z stdout"));
  EXPECT_FALSE(is_partial_piece("2026-01-05T10:00:00.1Z web-1 stderr P x"));
  EXPECT_FALSE(is_partial_piece("P"));
  EXPECT_FALSE(is_partial_piece(""));
}

TEST(CriLine, MayBeEmpty) {
  for (const char* text : {"2026-01-05T10:00:00Z stdout F", "2026-01-05T10:00:00Z stdout F "}) {
    const auto line = read_cri_line(text);
    ASSERT_TRUE(line) << text;
    EXPECT_TRUE(line->text.empty());
  }
}

}  // namespace
}  // namespace lynxdb::event
