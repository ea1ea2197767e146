// Every copy of a pushed entry in a segment is either marked or at an unchecked time, however the
// segment was made, and a segment without copies says so.
#include "storage/segment/summary/copy_finder.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <map>
#include <random>
#include <tuple>

#include "data/event/stream_marks.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/segment_reader.h"
#include "storage/segment/segment_writer.h"
#include "storage/segment/summary/summary.h"
#include "storage/segment/summary/table_codec.h"

namespace lynxdb::segment::summary {
namespace {

using ::testing::IsEmpty;

struct PushedEntry {
  std::int64_t time_ns = 0;
  std::string pod = "a";
  std::string line = "line";
  std::string sender = "x";  // Added by ingest, so it does not identify the entry.
  bool is_pushed = true;
  bool claims_to_be_copy = false;
};
using PushedEntries = std::vector<PushedEntry>;

event::EventBatch pushed_batch(PushedEntries entries) {
  std::ranges::sort(entries, std::greater<>(), &PushedEntry::time_ns);
  std::string marks = "sender\xff";
  event::append_mark(event::Mark::kClasses, "", marks);
  event::append_mark(event::Mark::kLabel, "pod", marks);
  event::append_mark(event::Mark::kAdded, "sender", marks);
  std::map<std::string_view, event::ColumnBuilder> columns;
  for (const PushedEntry& entry : entries) {
    columns[event::kId].append_string(std::to_string(columns[event::kTime].size()));
    columns[event::kTime].append_timestamp(entry.time_ns);
    columns[event::kRaw].append_string(entry.line);
    columns["pod"].append_string(entry.pod);
    columns["sender"].append_string(entry.sender);
    columns[event::kAttachedNames].append_string(
        (entry.is_pushed ? marks : "pod\xff") +
        std::string(entry.claims_to_be_copy ? event::kCopyMark : ""));
  }
  event::EventBatch batch(entries.size());
  for (auto& [name, column] : columns) batch.set(name, column.finish());
  return batch;
}

struct PushedSegment {
  explicit PushedSegment(SummaryParts parts = {})
      : writer(sink, {.segment_id = "s", .index = "main", .summary = make_summary_writer(parts)}) {}

  void add(const PushedEntries& entries) {
    EXPECT_TRUE(writer.add(pushed_batch(entries)).has_value() && writer.cut().has_value());
  }
  void copy(const PushedSegment& input, std::size_t row_group) {
    EXPECT_TRUE(writer.copy_row_group(input.reader, row_group).has_value());
  }
  void begin_stripe() { EXPECT_TRUE(writer.begin_stripe().has_value()); }
  Directory finish() {
    EXPECT_TRUE(writer.finish({}).has_value());
    reader = *SegmentReader::open(std::make_shared<MemoryByteSource>(sink.bytes()));
    EXPECT_TRUE(check_summary(*reader->head()).has_value());
    return *decode_directory(reader->footer());
  }

  StringSink sink;
  SegmentWriter writer;
  std::shared_ptr<const SegmentReader> reader;
};

CopyTimes copy_times_of(PushedSegment& segment) {
  return segment.finish().copies.value_or(CopyTimes{.unchecked = {{-1, -2}}});
}

bool covers_time(const event::StreamTimes& times, std::int64_t ns) {
  return std::ranges::any_of(times,
                             [&](auto& of) { return of.first_ns <= ns && ns <= of.last_ns; });
}

TEST(CopyFinder, EqualTimesAloneAreNoCopies) {
  PushedSegment segment;
  segment.begin_stripe();
  segment.add(
      {{9}, {9, "b"}, {5, "a", "one"}, {5, "a", "two"}, {.time_ns = 9, .is_pushed = false}});
  segment.add({{9, "a", "other"}, {5, "a", "three"}, {.time_ns = 9, .is_pushed = false}});
  segment.begin_stripe();
  segment.add({{5, "a", "four"}, {1}});
  const CopyTimes found = copy_times_of(segment);
  EXPECT_THAT(found.marked, IsEmpty());
  EXPECT_THAT(found.unchecked, IsEmpty());
}

TEST(CopyFinder, MarksOnlyCopiesThatNoRoleOrErasureCanSeparateFromTheFirst) {
  PushedSegment segment;
  segment.add({{9}, {9}, {9}, {7}, {.time_ns = 7, .sender = "y"}, {5}});
  segment.add({{5}, {1}});
  const CopyTimes found = copy_times_of(segment);
  EXPECT_EQ(found.marked, (event::StreamTimes{{9, 9}}));
  EXPECT_EQ(found.unchecked, (event::StreamTimes{{5, 5}, {7, 7}}));
}

TEST(CopyFinder, AMergeSuspectsOnlyTheTimesThatOneStreamHasInSeveralInputs) {
  PushedSegment newer;
  newer.add({{90}, {60}, {60}, {80, "b"}, {30, "b"}});
  newer.finish();
  PushedSegment older;
  older.add({{50}, {10}, {40, "b"}, {20, "b"}});
  older.finish();
  PushedSegment merged({.tables = false});  // Otherwise inputs this small are decoded.
  merged.begin_stripe();
  merged.copy(newer, 0);
  merged.copy(older, 0);
  const CopyTimes found = copy_times_of(merged);
  EXPECT_EQ(found.marked, (event::StreamTimes{{60, 60}}));
  EXPECT_EQ(found.unchecked, (event::StreamTimes{{30, 40}}));
}

TEST(CopyFinder, NoCopyEscapesRandomMergesOfOldAndNewSegments) {
  for (std::uint32_t seed = 0; seed < 100; ++seed) {
    std::mt19937 random(seed);
    std::map<std::tuple<std::int64_t, std::string, std::string>, std::vector<int>> row_groups;
    int row_group = 0;
    const auto draw = [&] {
      PushedEntries entries(1 + (random() % 8));
      for (PushedEntry& entry : entries) {
        entry = {static_cast<std::int64_t>(random() % 12), std::to_string(random() % 3),
                 std::to_string(random() % 2)};
        row_groups[{entry.time_ns, entry.pod, entry.line}].push_back(row_group);
      }
      ++row_group;
      return entries;
    };
    PushedSegment merged({.tables = seed % 4 == 0});
    merged.begin_stripe();
    for (int i = 0; i < 3; ++i) {
      if (random() % 2 == 0) merged.add(draw());
      PushedSegment input({.copies = random() % 3 != 0});
      input.begin_stripe();
      input.add(draw());
      input.add(draw());
      input.finish();
      merged.copy(input, 0);
      merged.copy(input, 1);
    }
    const CopyTimes found = copy_times_of(merged);
    for (const auto& [entry, places] : row_groups) {
      if (places.size() == 1) continue;
      EXPECT_TRUE(covers_time(places.front() == places.back() ? found.marked : found.unchecked,
                              std::get<0>(entry)))
          << seed;
    }
  }
}

TEST(CopyFinder, TheSummaryCountsMarkedCopiesApartAlsoAfterAMerge) {
  PushedEntries entries;
  std::mt19937_64 random(1);
  for (std::int64_t i = 0; i < 20'000; ++i) {
    entries.push_back({i, fmt::format("p{}", i % 5), fmt::format("{:x}", random())});
    entries.back().claims_to_be_copy = i % 7 == 0;
    if (i % 100 == 0) entries.push_back(entries.back());
  }
  PushedSegment input;
  input.add(entries);
  input.finish();
  PushedSegment merged;
  merged.copy(input, 0);
  const Directory directory = merged.finish();
  ByteSource& source = *merged.reader->source();
  const Table table = *TableReader::fetch(directory.tables.at(0), source)->read_table();
  const Label& names = *table.find(event::kAttachedNames);
  std::uint32_t copies = 0;
  for (const Cell& cell : table.cells)
    if (names.values[names.codes[cell.set]].ends_with(event::kCopyMark)) copies += cell.events;
  EXPECT_EQ(copies, 200U);
  EXPECT_EQ(read_stream_times(directory.streams, merged.reader->footer(), source)->size(), 5U);
}

}  // namespace
}  // namespace lynxdb::segment::summary
