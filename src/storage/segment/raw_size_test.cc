// A line of JSON is stored once: its `_raw` refers to the fields, however these are written in it.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <functional>
#include <random>

#include "storage/segment/segment_test_support.h"

namespace lynxdb::segment {
namespace {

std::string random_letters(std::mt19937& random, std::size_t size) {
  std::string letters(size, ' ');
  for (char& letter : letters) letter = static_cast<char>('g' + random() % 20);
  return letters;
}

// Of lines that have a long random text and what `member` gives.
double raw_bytes_per_line(const std::function<std::string(std::mt19937&)>& member) {
  constexpr std::size_t kLines = 3000;
  std::mt19937 random(3);
  std::string lines;
  for (std::size_t i = 0; i < kLines; ++i) {
    const std::string more = member(random);
    lines += fmt::format(R"({{"time":{},{},"text":"{}"}})"
                         "\n",
                         1'700'000'000 + i, more, random_letters(random, 80));
  }
  const event::EventBatch events = events_of(lines);
  const auto reader = open_bytes(segment_of({events}).bytes);
  expect_same_events(read_all(*reader), events);
  const Footer& footer = reader->footer();
  const ColumnChunk* raw = footer.row_groups[0].find(footer.column_named(event::kRaw).value_or(0));
  return static_cast<double>(raw->bytes.size) / kLines;
}

TEST(RawOfJson, RefersToTextsWithBackslashes) {
  for (const std::string start : {R"(C:\\Games\\)", R"(\\\\server\\)"}) {
    const auto path = [&](std::mt19937& random) {
      return R"("path":")" + start + random_letters(random, 6) + R"(\\save.pak")";
    };
    EXPECT_LT(raw_bytes_per_line(path), 0.5) << start;
  }
}

TEST(RawOfJson, KeepsNoMoreThanItsArrays) {
  for (const std::string space : {"", " "}) {
    const auto tags = [&](std::mt19937& random) {
      std::string array;
      for (auto left = random() % 4; left > 0; --left) {
        std::mt19937 of_tag(random() % 40);
        array +=
            (array.empty() ? "\"" : "," + space + "\"") + random_letters(of_tag, 5) + R"(]\"")";
      }
      return R"("tags":)" + space + "[" + array + "]";
    };
    EXPECT_LT(raw_bytes_per_line(tags), 10) << space;
  }
}

}  // namespace
}  // namespace lynxdb::segment
