// The writer stores row groups column by column, and tells its sections about each of them.
#include "storage/segment/segment_writer.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/base/hash.h"
#include "storage/segment/band.h"
#include "storage/segment/section_writer.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/segment_test_support.h"

namespace lynxdb::segment {
namespace {

WriterOptions paged_options() {
  WriterOptions options;
  options.row_group_rows = 100;
  return options;
}

Result<std::string> copy_of_segment(const std::string& bytes, WriterOptions options) {
  StringSink sink;
  SegmentWriter writer(sink, std::move(options));
  const auto input = open_bytes(bytes);
  for (std::size_t i = 0; i < input->footer().row_groups.size(); ++i)
    TRY(writer.copy_row_group(input, i));
  TRY(writer.seal());
  (void)TRY(writer.finish({}));
  return sink.take();
}

// For a column of every `step`th row group.
std::size_t reads_for_column(const std::string& bytes, std::string_view column,
                             std::size_t step = 1) {
  const Footer footer = open_bytes(bytes)->footer();
  const std::optional<std::uint32_t> number = footer.column_named(column);
  std::vector<ByteRange> ranges;
  for (std::size_t i = 0; i < footer.row_groups.size(); i += step) {
    const RowGroup& group = footer.row_groups[i];
    ranges.push_back(group.find(*number)->bytes);
  }
  CountingByteSource source(bytes);
  EXPECT_TRUE(source.read_many(ranges));
  return source.reads.size();
}

TEST(PagedSegment, KeepsEachColumnTogetherInABand) {
  const event::EventBatch events = events_of(json_lines(1200, 1));
  WriterOptions options = paged_options();
  const std::string one = segment_of({events}, options).bytes;
  options.band_bytes = one.size() * 3 / 10;
  const std::string three = segment_of({events}, options).bytes;
  for (const std::string_view column : {"_time", "_raw"}) {
    EXPECT_EQ(reads_for_column(one, column), 1U);
    EXPECT_EQ(reads_for_column(three, column), 3U);
  }
  expect_same_events(read_all(*open_bytes(three)), events);
}

TEST(PagedSegment, TellsWhichRowGroupsShareABand) {
  const event::EventBatch events = events_of(json_lines(400, 1));
  WriterOptions options = paged_options();
  options.band_bytes = segment_of({events}, options).bytes.size() * 3 / 8;
  const auto groups = open_bytes(segment_of({events}, options).bytes)->footer().row_groups;
  for (std::size_t a = 0; a < 4; ++a)
    for (std::size_t b = 0; b < 4; ++b)
      EXPECT_EQ(share_a_band(groups[a], groups[b]), a / 2 == b / 2);
}

TEST(PagedSegment, KnowsTheBandOfRowGroupsWhoseHeadsLieApart) {
  const event::EventBatch events = events_of(json_lines(4000, 2));
  std::vector<event::EventBatch> batches = {events.slice(0, 2000), events.slice(2000, 2000)};
  batches[1].set("seen", event::ColumnPtr(*batches[1].find(event::kTime)));
  WriterOptions options;
  options.row_group_rows = 2000;
  const auto groups = open_bytes(segment_of(batches, options).bytes)->footer().row_groups;
  EXPECT_TRUE(share_a_band(groups[0], groups[1]));
}

TEST(PagedSegment, PutsRowGroupsWithTheSameColumnsSideBySide) {
  const event::EventBatch events = events_of(json_lines(600, 2));
  std::vector<event::EventBatch> batches;
  for (std::size_t i = 0; i < 6; ++i) {
    event::EventBatch& batch = batches.emplace_back(events.slice(i * 100, 100));
    if (i % 2 == 1) batch.set("seen", event::ColumnPtr(*batch.find(event::kTime)));
  }
  EXPECT_EQ(reads_for_column(segment_of(batches, paged_options()).bytes, "_raw", 2), 1U);
}

TEST(PagedSegment, CopiesRowGroupsAsTheyAre) {
  const event::EventBatch events = events_of(json_lines(600, 3));
  const Segment input = segment_of({events}, paged_options());
  WriterOptions options = paged_options();
  options.raw_bytes = input.info.raw_bytes;
  EXPECT_TRUE(*copy_of_segment(input.bytes, options) == input.bytes);
}

TEST(PagedSegment, StaysTinyWithFewEvents) {
  const event::EventBatch one = events_of(json_lines(1, 4));
  EXPECT_LE(segment_of({one}, paged_options()).bytes.size(), 1500U);
  EXPECT_EQ(open_bytes(segment_of({}, paged_options()).bytes)->footer().rows, 0U);
}

// Writes down its calls. It can copy only the first row group.
struct DiarySection final : SectionWriter {
  Result<> add(std::size_t row_group, const event::EventBatch& batch) override {
    return note(fmt::format("add {}: {} rows;", row_group, batch.rows()));
  }
  Result<bool> copy(std::size_t row_group, const std::shared_ptr<const SegmentReader>& /*input*/,
                    std::size_t input_row_group) override {
    TRY(note(fmt::format("copy {};", row_group)));
    return input_row_group == 0;
  }
  Result<std::string> finish(ByteSink& sink, const Footer& footer,
                             std::uint64_t /*data_bytes*/) override {
    TRY(note("finish"));
    TRY(sink.append(diary));
    return std::to_string(footer.rows);
  }
  Result<> note(const std::string& call) {
    if (call.starts_with(failing)) return Error{ErrorCode::kIo, failing};
    diary += call;
    return {};
  }

  std::string diary;
  std::string failing = "nothing";
};

TEST(PagedSegment, TellsItsSectionsAboutEncodedAndCopiedRowGroups) {
  WriterOptions options = paged_options();
  options.summary = std::make_shared<DiarySection>();
  const Segment flushed = segment_of({events_of(json_lines(130, 5))}, options);
  EXPECT_EQ(flushed.info.crc32c, base::crc32c(flushed.bytes));
  auto head = open_bytes(flushed.bytes)->head();
  const auto content = [&](const Section& section) {
    return std::string(head->source()->read(section.bytes.offset, section.bytes.size)->view);
  };
  EXPECT_FALSE(head->footer().key_index.exists());
  const Section summary = head->footer().summary;
  EXPECT_EQ(summary.directory, "130");
  EXPECT_EQ(content(summary), "add 0: 100 rows;add 1: 30 rows;finish");

  options.summary = std::make_shared<DiarySection>();
  options.key_index = std::make_shared<DiarySection>();
  head = open_bytes(*copy_of_segment(flushed.bytes, options))->head();
  for (const Section& section : {head->footer().key_index, head->footer().summary})
    EXPECT_EQ(content(section), "copy 0;copy 1;add 1: 30 rows;finish");
}

TEST(PagedSegment, FailsIfASectionDoes) {
  const auto failing_at = [](const std::string& call) {
    const auto section = std::make_shared<DiarySection>();
    section->failing = call;
    WriterOptions options = paged_options();
    options.key_index = section;
    return options;
  };
  const event::EventBatch events = events_of(json_lines(130, 6));
  const std::string input = segment_of({events}, paged_options()).bytes;
  for (const char* call : {"add", "copy", "finish"})
    EXPECT_EQ(copy_of_segment(input, failing_at(call)).error().message, call);
  StringSink sink;
  EXPECT_FALSE(SegmentWriter(sink, failing_at("add")).add(events));
}

}  // namespace
}  // namespace lynxdb::segment
