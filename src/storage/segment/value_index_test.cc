// What the index of a column of ids promises: the block of every value is found, in any case of its
// letters, few others are, and damage is told.
#include "storage/segment/value_index.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <bit>

#include "storage/segment/keys/key_index.h"
#include "storage/segment/segment_reader.h"
#include "storage/segment/segment_writer.h"

namespace lynxdb::segment {
namespace {

constexpr std::size_t kIdRows = 3000;

template <typename Text>
event::ColumnPtr column_of_texts(const Text& text_of) {
  event::ColumnBuilder builder;
  for (std::size_t row = 0; row < kIdRows; ++row)
    row % 9 == 4 ? builder.append_null() : builder.append_string(text_of(row));
  return builder.finish();
}

std::string id_of_row(std::size_t row) {
  return fmt::format("id-{:x}", value_hash(std::int64_t(row)));
}

Result<std::uint32_t> blocks_of(const std::string& index, std::uint64_t hash) {
  MemoryByteSource source(index);
  return find_in_value_index(source, {0, index.size()}, {&hash, 1});
}

TEST(ValueIndex, FindsTheBlockOfEachValueAndFewOthers) {
  const std::string index = build_value_index(*column_of_texts(id_of_row), 8 * kIdRows);
  std::size_t in_vain = 0;
  for (std::size_t row = 0; row < kIdRows; row += 7) {
    std::string id = id_of_row(row);
    std::ranges::transform(id, id.begin(), ::toupper);
    const std::uint32_t blocks = *blocks_of(index, value_hash(id));
    if (row % 9 != 4) ASSERT_NE(blocks & 1U << (row / value_block_rows(kIdRows)), 0U) << row;
    in_vain += static_cast<std::size_t>(std::popcount(*blocks_of(index, value_hash(id + "x"))));
  }
  EXPECT_LT(in_vain, kIdRows / 7 * kValueBlocks / 50);
}

TEST(ValueIndex, IsForIdsAlone) {
  const auto has_index = [](const event::ColumnPtr& column, std::size_t bytes_each) {
    return !build_value_index(*column, bytes_each * kIdRows).empty();
  };
  EXPECT_FALSE(has_index(column_of_texts([](auto row) { return id_of_row(row % 20); }), 1));
  EXPECT_FALSE(has_index(column_of_texts([](auto row) { return "a " + id_of_row(row); }), 8));
  EXPECT_FALSE(has_index(event::slice(column_of_texts(id_of_row), 0, 100), 8));
  const event::ColumnPtr ints = event::Column::ints(std::vector<std::int64_t>(kIdRows));
  EXPECT_FALSE(has_index(ints, 2));
  EXPECT_TRUE(has_index(ints, 4));
}

// docs/formats/segment.md has these numbers.
TEST(ValueIndex, HasTheHashesOfTheFormat) {
  EXPECT_EQ(value_hash("Abc"), 0x3bbb1894a6164038U);
  EXPECT_EQ(value_hash("order-12345"), 0x3750cac1618ce365U);
  EXPECT_EQ(value_hash(std::int64_t{-2}), 0x570201cf108da9eU);
}

TEST(ValueIndex, TellsDamage) {
  std::string index = build_value_index(*column_of_texts(id_of_row), kIdRows);
  ASSERT_EQ(index.size(), 4100U);
  EXPECT_TRUE(check_value_index(index));
  EXPECT_FALSE(blocks_of(index.substr(1), 1));
  index[77] ^= 1;
  EXPECT_FALSE(check_value_index(index));
  EXPECT_THAT(blocks_of(index, 1).error().message, testing::HasSubstr("bad checksum"));
}

TEST(ValueIndex, IsWrittenOnlyBesideAKeyIndexAndCopiedWithItsRowGroup) {
  event::EventBatch batch(kIdRows);
  batch.set(event::kTime, event::Column::timestamps(std::vector<std::int64_t>(kIdRows, 1)));
  batch.set("id", column_of_texts(id_of_row));
  const auto written = [](bool has_key_index, const auto& fill) {
    StringSink sink;
    WriterOptions options;
    if (has_key_index) options.key_index = make_key_index_writer();
    SegmentWriter writer(sink, options);
    EXPECT_TRUE(fill(writer) && writer.finish({}));
    return sink.take();
  };
  const auto add = [&](SegmentWriter& writer) { return writer.add(batch); };
  const auto plain = *SegmentReader::open(std::make_shared<MemoryByteSource>(written(false, add)));
  for (const ColumnChunk& chunk : plain->footer().row_groups[0].columns)
    EXPECT_EQ(chunk.value_index.size, 0U);
  const auto source = std::make_shared<MemoryByteSource>(written(true, add));
  const std::string copy = written(true, [&](SegmentWriter& writer) {
    return writer.copy_row_group(*SegmentReader::open(source), 0);
  });
  const auto reader = *SegmentReader::open(std::make_shared<MemoryByteSource>(copy));
  const ColumnChunk& chunk =
      *reader->footer().row_groups[0].find(*reader->footer().column_named("id"));
  const std::uint64_t hash = value_hash(id_of_row(kIdRows - 1));
  EXPECT_NE(*reader->blocks_with_values(0, chunk, {&hash, 1}) >> 31U, 0U);
}

}  // namespace
}  // namespace lynxdb::segment
