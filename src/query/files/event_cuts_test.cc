// Wherever a file is cut, its pieces have the events and the times of the whole.
#include "query/files/event_cuts.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "query/files/file_source.h"
#include "query/files/temporary_file.h"

namespace lynxdb::query {
namespace {

using Events = std::vector<std::string>;

// `_raw` and `_time` of each event of a range.
void add_events(const InputFile& file, FileRange range, const EventCuts& cuts,
                std::optional<std::int64_t> time_before_ns, Events& events) {
  ChunkBufferPool pool(64, 2);
  const event::ParserOptions options;
  const Result<TextChunk> chunk =
      read_lines(file, range, ReadMethod::kCopied, options.line_bytes_max, pool);
  ASSERT_TRUE(chunk);
  const event::ParsedChunk parsed = event::EventParser(options).parse(
      chunk->lines, chunk->owner,
      {.is_rest = true, .traits = cuts.traits().get(), .time_before_ns = time_before_ns});
  for (std::size_t row = 0; row < parsed.batch.rows(); ++row) {
    events.push_back(event::text((*parsed.batch.find(event::kRaw))->view(row)) + " @ " +
                     event::text((*parsed.batch.find(event::kTime))->view(row)));
  }
}

Events cut_at(const std::string& path, std::vector<std::uint64_t> places) {
  const auto file = InputFile::open(path);
  EXPECT_TRUE(file);
  EventCuts cuts({});
  EXPECT_TRUE(cuts.begin(*file));
  Events events;
  std::uint64_t begin = 0;
  places.push_back((*file)->size_bytes());
  for (const std::uint64_t place : places) {
    if (place <= begin) continue;
    const auto time_before = cuts.time_before();
    const auto end = cuts.cut(**file, begin, place);
    EXPECT_TRUE(end);
    add_events(**file, {.begin = begin, .end = *end}, cuts, time_before, events);
    begin = *end;
  }
  return events;
}

class EventCutsOf : public ::testing::TestWithParam<std::string> {};

TEST_P(EventCutsOf, AFileAnywhereKeepItsEvents) {
  const TemporaryFile file(GetParam());
  const Events whole = cut_at(file.path(), {});
  for (std::uint64_t first = 1; first < GetParam().size(); ++first) {
    for (std::uint64_t second = first; second < GetParam().size(); second += 7)
      ASSERT_EQ(cut_at(file.path(), {first, second}), whole) << first << " " << second;
  }
}

INSTANTIATE_TEST_SUITE_P(
    Texts, EventCutsOf,
    ::testing::Values("2025-01-14 10:00:00 a\n  b\n\n  c\n2025-01-14 10:00:01 d\r\ne\n",
                      "tail\n2025-01-14 10:00:00 a\nb\n2025-01-14 10:00:01 d\n{\"e\":1}\nf\ng",
                      "{\"a\":1}\n{\"time\":\"2025-01-14T10:00:01Z\"}\nstray\nstray\n{\"b\":2}\n"
                      "{\"time\":\"2025-01-14T10:00:03Z\"}\n{\"a\":2}\n",
                      "a\nb\nc",
                      "up\n23:59:58 a since 2020-01-01 00:00:00\n  b\n{\"e\":1}\n00:00:01 c\nd\n"
                      "21:00:00 e\n03:00:00 f\n",
                      "x\n# Time: 2025-01-14T10:00:00Z\n# User@Host: a\nSET timestamp=1736848799;\n"
                      "SELECT 1;\n# User@Host: b\nSET timestamp=1736848801;\nSELECT 2;\n",
                      "12/11/10 10:00:00 a\n  b\n13/11/10 10:00:00 c\n",
                      "2025-01-14T10:00:01,404,a\n2025-01-14T10:00:02,200,b\n"));

}  // namespace
}  // namespace lynxdb::query
