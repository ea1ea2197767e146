// Segments of versions 1 to 3, with chunks of versions 1 to 4, are read, searched and merged like
// new ones, and their damage is reported. Nothing writes them any more: the stored files hold
// the rows of recorded_events(), as docs/formats/segment.md describes.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <map>

#include "platform/base/hash.h"
#include "platform/base/text_search.h"
#include "storage/segment/band.h"
#include "storage/segment/encoding/column_body.h"
#include "storage/segment/encoding/text_hits.h"
#include "storage/segment/search_testing.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/segment_test_support.h"

namespace lynxdb::segment {
namespace {

// The stored files depend on every value of these three functions.
std::uint64_t recorded_number(std::uint64_t row, std::uint64_t salt) {
  std::uint64_t n = (row * 31 + salt + 1) * 0x9e37'79b9'7f4a'7c15U;
  n = (n ^ n >> 29U) * 0xd6e8'feb8'6659'fd93U;
  return n ^ n >> 32U;
}

// Repeats are adjacent, so that the writer makes a dictionary. Each id has a letter, because a
// dictionary is searched only if all its entries fit one template.
std::uint64_t recorded_id(std::uint64_t row) { return recorded_number(row / 2, 1) | 0xa000U; }

event::EventBatch recorded_events(std::size_t rows) {
  std::map<std::string, event::ColumnBuilder> columns;
  for (std::size_t row = 0; row < rows; ++row) {
    const auto n = [row](std::uint64_t salt) { return recorded_number(row, salt); };
    const std::string host = fmt::format("web-{:02}", n(0) % 7);
    const std::string id = fmt::format("{:016X}", recorded_id(row));
    const auto status = static_cast<std::int64_t>(n(2) % 9 == 0 ? 500 : 200);
    const std::uint64_t took = n(3) % 3000;
    const std::string messages[] = {
        fmt::format("GET /item/{} in {}.{} ms from 10.0.{}.{}", n(4) % 5000, took / 10, took % 10,
                    n(5) % 4, n(6) % 256),
        fmt::format("refused by port {:05} for \"u{}\" trace={:08x}", n(4) % 900, n(5) % 50,
                    n(6) >> 32U),
        fmt::format("job {} is due at 2024-05-01T10:{:02}:{:02}Z", id, n(4) % 60, n(5) % 60)};
    const std::string message = row % 97 == 5 ? "\xff an odd line" : messages[n(7) % 3];
    columns["_time"].append_timestamp(1'714'521'600'000'000'000 -
                                      static_cast<std::int64_t>(row / 2) * 36'000'000);
    columns["host"].append_string(host);
    columns["id"].append_string(id);
    columns["serial"].append_string(fmt::format("01KDT3W9V2Q5N7XB4M6RZJ8{}{}{}", 9 - row / 100 % 10,
                                                9 - row / 10 % 10, 9 - row % 10));
    columns["status"].append(event::Value::integer(status));
    columns["took"].append(
        event::Value::floating(static_cast<double>(took) / 10, took % 10 == 0 ? 1 : 0));
    columns["tags"].append(event::Value::list(std::vector(n(8) % 3, event::Value::string(host))));
    columns["message"].append(row % 11 == 3 ? event::Value() : event::Value::string(message));
    columns["_raw"].append_string(fmt::format("{} status={} msg={}", host, status, message));
  }
  event::EventBatch batch(rows);
  for (auto& [name, column] : columns) batch.set(name, column.finish());
  return batch;
}

struct RecordedFile {
  const char* name;
  const char* magic;
  std::size_t rows;
  std::size_t row_groups;
  int chunk_version;  // The highest.
};

void PrintTo(const RecordedFile& file, std::ostream* out) { *out << file.name; }

class OlderSegment : public testing::TestWithParam<RecordedFile> {
 protected:
  // The rows of `field` in one row group, as they were written.
  event::ColumnPtr written(std::size_t row_group, const std::string& field) const {
    const std::size_t rows = GetParam().rows / GetParam().row_groups;
    return event::slice(*events_.find(field), row_group * rows, rows);
  }
  static RowIds rows_with_literal(const event::Column& texts, const std::string& literal) {
    const base::SubstringFinder finder(literal, base::LetterCase::kIgnoreAscii);
    RowIds rows;
    for (std::uint32_t row = 0; row < texts.size(); ++row)
      if (!texts.is_null(row) && finder.contains(texts.view(row).as_string())) rows.push_back(row);
    return rows;
  }
  std::string_view bytes_of(const ColumnChunk& chunk) const {
    return std::string_view(bytes_).substr(chunk.bytes.offset, chunk.bytes.size);
  }

  const event::EventBatch events_ = recorded_events(GetParam().rows);
  const std::string bytes_ = stored_segment(GetParam().name);
  const std::shared_ptr<const SegmentReader> reader_ = open_bytes(bytes_);
};

// The row groups of the last one form stripes of two.
INSTANTIATE_TEST_SUITE_P(Files, OlderSegment,
                         testing::Values(RecordedFile{"level5.lsg", "LYNXSEG1", 300, 3, 2},
                                         RecordedFile{"level7.lsg", "LYNXSEG2", 2400, 1, 3},
                                         RecordedFile{"level8.lsg", "LYNXSEG3", 400, 4, 4}));

TEST_P(OlderSegment, HasTheFormsThatItStandsFor) {
  EXPECT_TRUE(bytes_.ends_with(GetParam().magic));
  const std::vector<RowGroup>& groups = reader_->footer().row_groups;
  ASSERT_EQ(groups.size(), GetParam().row_groups);
  int version = 0;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    EXPECT_EQ(groups[i].continues_stripe, bytes_.ends_with('3') && i % 2 == 1);
    EXPECT_EQ(share_a_band(groups[0], groups[i]), i == 0);
    for (const ColumnChunk& chunk : groups[i].columns)
      version = std::max<int>(version, bytes_of(chunk)[0]);
    for (const char* field : {"message", "_raw"}) {
      const std::string_view chunk =
          bytes_of(*groups[i].find(*reader_->footer().column_named(field)));
      EXPECT_NE(ChunkReader::open(chunk, nullptr)->stored_texts()->texts->template_layout(),
                nullptr)
          << field;
    }
  }
  EXPECT_EQ(version, GetParam().chunk_version);
}

TEST_P(OlderSegment, OpensInOneReadAndSharesItsFooter) {
  const auto source = std::make_shared<CountingByteSource>(bytes_);
  const auto head = SegmentHead::open(source).value();
  EXPECT_TRUE(head->is_complete());
  EXPECT_EQ(&SegmentReader::open(head, std::vector<std::size_t>{0}).value()->footer(),
            &head->footer());
  EXPECT_EQ(source->reads.size(), 1U);
}

TEST_P(OlderSegment, GivesBackAllRowsOrSome) {
  expect_same_events(read_all(*reader_), events_);
  const RowIds rows = {0, 5, 63, 64, 99};
  expect_same_events(reader_->read_rows(0, reader_->field_names(0), rows).value(),
                     events_.take(rows));
  const event::ColumnPtr took = *read_all(*reader_).find("took");
  for (std::size_t row = 0; row < took->size(); ++row)
    ASSERT_EQ(event::text(took->view(row)), event::text((*events_.find("took"))->view(row)));
}

TEST_P(OlderSegment, FindsExactlyTheRowsOfAText) {
  const std::size_t group = GetParam().row_groups - 1;
  const event::ColumnPtr raw = written(group, "_raw");
  const event::ColumnPtr messages = written(group, "message");
  for (std::size_t i = 0; i < 150; ++i) {
    const std::string_view text = raw->view(recorded_number(i, 20) % raw->size()).as_string();
    const std::string literal(text.substr(recorded_number(i, 21) % text.size(), 1 + i % 25));
    SCOPED_TRACE(literal);
    ASSERT_EQ(rows_containing(*reader_, group, literal).value(), rows_with_literal(*raw, literal));
    const std::size_t begin = i % 2 * 40;
    auto hits = reader_->literal_hits(group, "message", {&literal, 1}, begin, raw->size()).value();
    hits.resize(raw->size() - begin);
    const RowIds holding = rows_with_literal(*messages, literal);
    for (std::size_t row = begin; row < raw->size(); ++row)
      ASSERT_NE(hits[row - begin], std::ranges::binary_search(holding, row) ? 0 : kHolds) << row;
  }
}

TEST_P(OlderSegment, TellsTheLengthsOfItsTexts) {
  const event::ColumnPtr blanks = reader_->read_windows(0, "_raw", nullptr).value();
  ASSERT_NE(blanks, nullptr);
  const event::ColumnPtr raw = written(0, "_raw");
  for (std::size_t row = 0; row < raw->size(); ++row)
    ASSERT_EQ(blanks->view(row).as_string().size(), raw->view(row).as_string().size());
}

TEST_P(OlderSegment, IsCopiedIntoTheLayoutOfEitherLevel) {
  for (const auto level : {base::FeatureLevel::kLevel10, base::FeatureLevel::kLevel11}) {
    StringSink sink;
    WriterOptions options;
    options.feature_level = level;
    SegmentWriter writer(sink, options);
    for (std::size_t i = 0; i < GetParam().row_groups; ++i)
      ASSERT_TRUE(writer.copy_row_group(reader_, i));
    ASSERT_TRUE(writer.finish({}));
    if (level == base::FeatureLevel::kLevel10) EXPECT_TRUE(sink.bytes().ends_with("LYNXSEG4"));
    // The row group of 2,400 rows has chunks that are worth splitting.
    if (level == base::FeatureLevel::kLevel11 && GetParam().row_groups == 1)
      EXPECT_TRUE(sink.bytes().ends_with("LYNXSEG5"));
    EXPECT_LT(sink.bytes().size(), bytes_.size());
    expect_same_events(read_all(*open_bytes(sink.bytes())), events_);
  }
}

TEST_P(OlderSegment, RefusesEveryFlippedBitAndEveryCutOfItsFooter) {
  const std::uint64_t size =
      footer_bytes(bytes_.substr(bytes_.size() - kTrailerBytes), bytes_.size()).value();
  const std::string intact = bytes_.substr(bytes_.size() - size);
  ASSERT_TRUE(decode_footer(intact, bytes_.size()));
  // The checksum leaves out the magic, whose last byte can flip into another version.
  for (std::size_t bit = 0; bit < (intact.size() - 1) * 8; ++bit) {
    std::string broken = intact;
    broken[bit / 8] = static_cast<char>(broken[bit / 8] ^ (1U << (bit % 8)));
    ASSERT_FALSE(decode_footer(broken, bytes_.size())) << bit;
  }
  for (std::size_t kept = 0; kept < intact.size(); ++kept) {
    ASSERT_FALSE(decode_footer(intact.substr(0, kept), bytes_.size()));
    ASSERT_FALSE(decode_footer(intact.substr(intact.size() - kept), bytes_.size()));
  }
}

TEST_P(OlderSegment, RefusesAnImpossibleFooterWithARightChecksum) {
  const std::uint64_t size =
      footer_bytes(bytes_.substr(bytes_.size() - kTrailerBytes), bytes_.size()).value();
  const std::size_t body = size - kTrailerBytes;
  std::vector<std::string> refusals;
  for (std::size_t at = 0; at < body; ++at) {
    for (const int flip : {0x01, 0x02, 0x08, 0x40, 0x80, 0xff}) {
      std::string hostile = bytes_.substr(bytes_.size() - size);
      hostile[at] = static_cast<char>(hostile[at] ^ flip);
      const std::uint32_t crc = base::crc32c(std::string_view(hostile).substr(0, body));
      std::memcpy(hostile.data() + body + 4, &crc, sizeof crc);
      const Result<Footer> decoded = decode_footer(hostile, bytes_.size());
      if (decoded) continue;
      ASSERT_EQ(decoded.error().code, ErrorCode::kCorruption);
      refusals.push_back(decoded.error().message);
    }
  }
  std::vector<std::string> reasons = {"outside of the file", "row counts",   "segment's time",
                                      "needs one",           "out of order", "bad row group"};
  if (bytes_.ends_with('3')) reasons.insert(reasons.end(), {"flags", "stripes overlap"});
  for (const std::string& reason : reasons)
    EXPECT_THAT(refusals, testing::Contains(testing::HasSubstr(reason)));
}

TEST_P(OlderSegment, NeverReadsOutsideADamagedChunkWithARightChecksum) {
  const std::string literal = "port 00";
  std::size_t refused = 0;
  for (const std::string field : {"id", "serial", "message", "_raw"}) {
    const ByteRange range =
        reader_->footer().row_groups[0].find(*reader_->footer().column_named(field))->bytes;
    const std::size_t content = range.size - 4;
    for (std::size_t at = 0; at < content; at += at < 60 ? 1 : content / 60 + 1) {
      std::string damaged = bytes_;
      damaged[range.offset + at] =
          static_cast<char>(damaged[range.offset + at] ^ (at % 2 == 0 ? 0x01 : 0x84));
      const std::uint32_t crc =
          base::crc32c(std::string_view(damaged).substr(range.offset, content));
      std::memcpy(damaged.data() + range.offset + content, &crc, sizeof crc);
      const auto reader = open_bytes(std::move(damaged));
      refused += reader->read(0, {&field, 1}) ? 0 : 1;
      (void)reader->literal_hits(0, field, {&literal, 1}, 1, 100).has_value();
      (void)reader->read_windows(0, field, nullptr).has_value();
    }
  }
  EXPECT_GT(refused, 50U);
}

TEST(OlderIds, AreFoundInTheDictionary) {
  const auto reader = open_bytes(stored_segment("level7.lsg"));
  for (std::uint32_t row = 0; row < 2400; row += 74) {
    const std::string id = fmt::format("{:016x}", recorded_id(row));
    EXPECT_EQ(reader->rows_with_texts(0, "id", {&id, 1}).value(), (RowIds{row, row + 1}));
  }
}

}  // namespace
}  // namespace lynxdb::segment
