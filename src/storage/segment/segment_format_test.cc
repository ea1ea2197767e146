// docs/formats/segment.md shows the bytes that the code writes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "platform/io/testing.h"
#include "storage/segment/footer.h"
#include "storage/segment/segment_reader.h"

namespace lynxdb::segment {
namespace {

std::vector<std::string> worked_bytes() {
  return io::testing::worked_blocks(LYNXDB_SOURCE_DIR "/docs/formats/segment.md");
}

Footer footer_of_the_page() {
  Footer footer;
  footer.segment_id = "s1";
  footer.index = "main";
  footer.rows = 2;
  footer.time_min_ns = 1'700'000'000'000'000'000;
  footer.time_max_ns = 1'700'000'001'000'000'000;
  footer.raw_bytes = 11;
  footer.sources = {{0, 40, 42, 2}};
  footer.columns = {"_time", "_raw"};
  ColumnChunk time;
  time.bytes = {8, 32};
  time.type = event::Type::kTimestamp;
  time.min = event::Value::timestamp(footer.time_min_ns);
  time.max = event::Value::timestamp(footer.time_max_ns);
  ColumnChunk raw;
  raw.column = 1;
  raw.bytes = {40, 50};
  raw.type = event::Type::kString;
  raw.distinct = 2;
  raw.min = event::Value::string("alpha");
  raw.max = event::Value::string("omega!");
  raw.needs = {0};
  footer.row_groups.push_back({2, footer.time_min_ns, footer.time_max_ns, {time, raw}});
  return footer;
}

// Compares everything but the sections.
void expect_footer_of_the_page(Footer footer) {
  footer.key_index = footer.summary = {};
  EXPECT_EQ(encode_paged_footer(footer, 400), encode_paged_footer(footer_of_the_page(), 400));
}

TEST(SegmentFormat, ReadsTheFooterOfVersionOneThatItsPageShows) {
  const std::string bytes = worked_bytes().at(0);
  expect_footer_of_the_page(decode_footer(bytes, 390 + bytes.size()).value());
}

TEST(SegmentFormat, ReadsTheHeadAndDescriptionsThatItsPageShows) {
  const auto reader = SegmentReader::open(
      std::make_shared<MemoryByteSource>(std::string(400, '\0') + worked_bytes().at(1)));
  ASSERT_TRUE(reader) << reader.error().message;
  const Footer& footer = (*reader)->footer();
  expect_footer_of_the_page(footer);
  EXPECT_EQ(footer.key_index.bytes, (ByteRange{390, 10}));
  EXPECT_EQ(footer.key_index.directory, "k");
  EXPECT_FALSE(footer.summary.exists());
}

}  // namespace
}  // namespace lynxdb::segment
