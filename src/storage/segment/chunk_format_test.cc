// The page of the chunk format shows the bytes that the code writes.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "platform/io/testing.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/codec_testing.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/residuals.h"

namespace lynxdb::segment {
namespace {

using event::Column;
using event::ColumnBuilder;
using event::ColumnPtr;

// The bytes of the ```hex blocks of the page, in order; what follows `|` on a line is explanation.
std::vector<std::string> worked_bytes() {
  return io::testing::worked_blocks(LYNXDB_SOURCE_DIR "/docs/formats/segment-chunks.md");
}

ColumnPtr levels() {
  ColumnBuilder builder;
  for (const char* level : {"info", "info", "", "error", "info"}) {
    if (*level == '\0') {
      builder.append_null();
    } else {
      builder.append_string(level);
    }
  }
  return builder.finish();
}

ColumnPtr upper_case_ids() {
  ColumnBuilder builder;
  for (const char last : std::string_view("0123456789ABCDEF"))
    builder.append_string(std::string("C0FFEE0") + last);
  return builder.finish();
}

ColumnPtr lines() {
  ColumnBuilder builder;
  for (int i = 0; i < 16; ++i) {
    builder.append_string("took " + std::to_string(10 + i * i % 7) + " ms id=00ff00ff00ff00" +
                          (i < 10 ? "0" : "1") + std::to_string(i % 10));
  }
  return builder.finish();
}

void expect_read(const std::string& shown, const Column& column,
                 const event::EventBatch* siblings = nullptr) {
  const auto back = decode_chunk(shown, nullptr, siblings);
  ASSERT_TRUE(back.has_value()) << back.error().message;
  ASSERT_EQ((*back)->size(), column.size());
  for (std::size_t row = 0; row < column.size(); ++row) {
    EXPECT_EQ((*back)->value(row), column.value(row));
  }
}

void expect_worked(const std::string& shown, const Column& column,
                   const event::EventBatch* siblings = nullptr) {
  const std::string written =
      encode_chunk(column, {.compression = Compression::kNone, .siblings = siblings}).bytes;
  EXPECT_EQ(testing::PrintToString(written), testing::PrintToString(shown));
  expect_read(shown, column, siblings);
}

TEST(ChunkFormat, ReadsTheInlineTemplatesOfItsPage) {
  expect_read(worked_bytes().at(2), *lines());
  expect_read(worked_bytes().at(5), *upper_case_ids());
}

TEST(ChunkFormat, IsWrittenAsItsPageShows) {
  const std::vector<std::string> shown = worked_bytes();
  ASSERT_EQ(shown.size(), 11U);
  expect_worked(shown[0], *Column::ints({200, 404, 200, 503}));
  expect_worked(shown[1], *levels());
  expect_worked(shown[3], *Column::floats({0.01, 0.25, 0.123}, {}, {3, 3, 0}));
  expect_worked(shown[4], *Column::floats({3.9, 3.1, 3.1}, {}, {0, 2, 0}));
  expect_worked(shown[6],
                *Column::strings({"01KDT3W9V2Q5N7XB4M6RZJ8H10", "01KDT3W9V2Q5N7XB4M6RZJ8H0Z",
                                  "01KDT3W9V2Q5N7XB4M6RZJ8H0Y", "01KDT3W9V2Q5N7XB4M6RZJ8H0V"},
                                 {}));
}

TEST(ChunkFormat, HasTheRelativeClocksOfItsPage) {
  std::vector<std::int64_t> times;
  ColumnBuilder texts;
  for (int i = 0; i < 16; ++i) {
    times.push_back((std::int64_t{1'767'268'800} + i * i / 4) * 1'000'000'000);
    texts.append_string(fmt::format("13:00:{:02} port 80 is up", i * i / 4));
  }
  event::EventBatch siblings(times.size());
  siblings.set("_time", Column::timestamps(times));
  expect_worked(worked_bytes().at(7), *texts.finish(), &siblings);
}

TEST(ChunkFormat, HasTheOptionalPartsOfItsPage) {
  event::EventBatch siblings(2);
  siblings.set("n", Column::mixed({event::Value::integer(7), event::Value()}));
  const std::string shown = worked_bytes().at(8);
  const ColumnPtr back = decode_chunk(shown, nullptr, &siblings).value();
  EXPECT_EQ(back->view(0).as_string(), R"({"a":1,"n":7})");
  EXPECT_EQ(back->view(1).as_string(), R"({"a":1})");
}

TEST(ChunkFormat, HasTheResidualsOfItsPage) {
  const std::vector<std::string> shown = worked_bytes();
  const std::vector<std::uint64_t> residuals = {0, 1, 0, 299, 2};
  std::string classes;
  put_classes(residuals, plan_classes(residuals), classes);
  EXPECT_TRUE(shown.at(9).ends_with(classes));
  EXPECT_TRUE(shown.at(10).ends_with(byte_planes_of<std::uint64_t>(residuals)));
  for (const std::string& bytes : {shown[9], shown[10]}) {
    ChunkInput in(bytes);
    std::vector<std::int64_t> values(residuals.size());
    ASSERT_TRUE(Integers::parse(in, values.size()).value().decode(values));
    EXPECT_EQ(values, (std::vector<std::int64_t>{1000, 999, 999, 700, 698}));
    EXPECT_EQ(in.remaining(), 0U);
  }
}

}  // namespace
}  // namespace lynxdb::segment
