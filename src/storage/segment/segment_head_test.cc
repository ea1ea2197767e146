// A head opens in one read, and a reader loads exactly the row groups that it is asked for.
#include "storage/segment/segment_head.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "platform/base/hash.h"
#include "storage/segment/segment_reader.h"

namespace lynxdb::segment {
namespace {

constexpr std::uint64_t kDescribedChunkBytes = 9000;
constexpr std::uint32_t kDescribedColumns = 20;

Footer described_footer(std::int64_t row_groups) {
  constexpr std::int64_t kStripeNs = 60'000'000'000;
  Footer footer;
  footer.time_max_ns = 1'700'000'000'000'000'000;
  for (std::uint32_t i = 0; i < kDescribedColumns; ++i) footer.columns.push_back(std::to_string(i));
  std::uint64_t offset = kSegmentMagic.size();
  for (std::int64_t i = 0; i < row_groups; ++i) {
    RowGroup& group = footer.row_groups.emplace_back();
    group.rows = 20'000 + static_cast<std::uint64_t>(i);
    group.continues_stripe = i % 10 != 0;
    group.time_max_ns = footer.time_max_ns - (i / 10 * kStripeNs);
    group.time_min_ns = footer.time_min_ns = group.time_max_ns - kStripeNs;
    footer.rows += group.rows;
    for (std::uint32_t column = 0; column < kDescribedColumns; ++column) {
      ColumnChunk& chunk = group.columns.all().emplace_back();
      chunk.column = column;
      chunk.bytes = {offset, kDescribedChunkBytes};
      chunk.type = event::Type::kTimestamp;
      chunk.min = event::Value::timestamp(INT64_MIN + base::crc32c(std::to_string(offset)));
      chunk.max = event::Value::timestamp(group.time_max_ns + column);
      offset += kDescribedChunkBytes;
    }
  }
  return footer;
}

// A file of which only the footer exists.
struct FooterOnlySource final : ByteSource {
  explicit FooterOnlySource(const Footer& footer)
      : begin(kSegmentMagic.size() +
              (footer.row_groups.size() * kDescribedColumns * kDescribedChunkBytes)),
        tail(encode_paged_footer(footer, begin)) {}

  std::uint64_t size() const override { return begin + tail.size(); }
  std::uint64_t gap_bytes() const override { return 0; }
  Result<SharedBytes> read(std::uint64_t offset, std::uint64_t bytes) override {
    reads.push_back({offset, bytes});
    if (is_broken) return Error{ErrorCode::kIo, "broken"};
    const std::uint64_t zeros = begin - std::min(begin, offset);
    return SharedBytes::of(std::string(zeros, '\0') +
                           tail.substr(offset + zeros - begin, bytes - zeros));
  }

  std::uint64_t begin;
  std::string tail;
  std::vector<ByteRange> reads;
  bool is_broken = false;
};

TEST(SegmentHead, OpensThousandsOfRowGroupsInOneReadAndLoadsOnlyTheChosenOnes) {
  const Footer footer = described_footer(3000);
  const auto source = std::make_shared<FooterOnlySource>(footer);
  const auto head = *SegmentHead::open(source);
  ASSERT_EQ(source->reads.size(), 1U);
  EXPECT_LT(source->reads[0].size, source->size() / 3000);
  EXPECT_LT(head->memory_bytes(), 300'000U);

  const std::vector<std::size_t> chosen = {0, 1, 1500, 2999};
  source->reads.clear();
  const auto some = *SegmentReader::open(head, chosen);
  EXPECT_EQ(source->reads.size(), 3U);
  EXPECT_EQ(source->reads, head->description_ranges(chosen));
  EXPECT_EQ(std::ranges::count_if(some->footer().row_groups, &RowGroup::is_loaded), 4);
  EXPECT_EQ(some->footer().row_groups[1500].columns[7].bytes,
            footer.row_groups[1500].columns[7].bytes);
  EXPECT_LT(some->memory_bytes(), 400'000U);

  source->reads.clear();
  const auto all = *SegmentReader::open(head);
  EXPECT_EQ(source->reads.size(), 1U);
  EXPECT_TRUE(encode_paged_footer(all->footer(), source->begin) == source->tail);
  EXPECT_GT(all->memory_bytes(), sizeof(ColumnChunk) * 3000 * kDescribedColumns);

  source->is_broken = true;
  EXPECT_EQ(SegmentReader::open(head, chosen).error().code, ErrorCode::kIo);
}

TEST(SegmentHead, NeedsNoSecondReadForASmallSegment) {
  const auto source = std::make_shared<FooterOnlySource>(described_footer(30));
  const auto reader = *SegmentReader::open(source);
  EXPECT_EQ(source->reads.size(), 1U);
  EXPECT_EQ(reader->footer().pages.size(), 2U);
  EXPECT_EQ(encode_paged_footer(reader->footer(), source->begin), source->tail);
}

TEST(SegmentHead, ReadsOnIfItIsLongerThanTheFirstRead) {
  Footer footer = described_footer(1);
  footer.summary.directory = std::string(100'000, 'd');
  const auto reader = *SegmentReader::open(std::make_shared<FooterOnlySource>(footer));
  EXPECT_EQ(reader->footer().summary.directory, footer.summary.directory);
  EXPECT_EQ(encode_paged_footer(reader->footer(), 0), encode_paged_footer(footer, 0));
}

TEST(SegmentHead, ReadsDescriptionsThatCompressExtremelyWell) {
  Footer footer = described_footer(1);
  footer.row_groups[0].columns[1].needs.resize(100'000);
  EXPECT_TRUE(SegmentReader::open(std::make_shared<FooterOnlySource>(footer)));
}

TEST(SegmentHeadDeathTest, ARowGroupThatIsNotLoadedDoesNotPassForEmpty) {
  const auto head = *SegmentHead::open(std::make_shared<FooterOnlySource>(described_footer(2)));
  const auto reader = *SegmentReader::open(head, std::vector<std::size_t>{0});
  EXPECT_DEATH((void)reader->field_names(1), "is_loaded");
  EXPECT_DEATH((void)head->footer().row_groups[0].find(0), "is_loaded");
}

TEST(SegmentHead, NoticesEveryFlippedBitOfHeadAndPages) {
  const auto source = std::make_shared<FooterOnlySource>(described_footer(2));
  const std::string intact = source->tail;
  for (std::size_t bit = 0; bit < intact.size() * 8; ++bit) {
    source->tail = intact;
    source->tail[bit / 8] = static_cast<char>(intact[bit / 8] ^ (1 << (bit % 8)));
    if (source->tail.ends_with("LYNXSEG5")) continue;  // Which allows all that version 4 does.
    const auto reader = SegmentReader::open(source);
    ASSERT_FALSE(reader) << bit;
    ASSERT_EQ(reader.error().code, ErrorCode::kCorruption);
  }
}

TEST(SegmentHead, ADamagedPageAffectsOnlyItsRowGroups) {
  const auto source = std::make_shared<FooterOnlySource>(described_footer(30));
  source->tail[10] ^= 1;
  const auto head = *SegmentHead::open(source);
  EXPECT_TRUE(SegmentReader::open(head, std::vector<std::size_t>{29}));
  EXPECT_EQ(SegmentReader::open(head).error().message,
            "footer: page of row groups 0 to 25: bad checksum");
}

TEST(SegmentHead, RefusesImpossibleContentWithRightChecksums) {
  const auto refusal = [](void (*change)(Footer&)) {
    Footer footer = described_footer(2);
    change(footer);
    const auto reader = SegmentReader::open(std::make_shared<FooterOnlySource>(footer));
    return reader ? "" : reader.error().message;
  };
  using testing::HasSubstr;
  EXPECT_THAT(refusal([](Footer& f) { f.key_index.bytes = {8, 360'001}; }), HasSubstr("outside"));
  EXPECT_THAT(refusal([](Footer& f) { ++f.row_groups[1].columns[19].bytes.size; }),
              HasSubstr("outside"));
  EXPECT_THAT(refusal([](Footer& f) { ++f.rows; }), HasSubstr("add up"));
  EXPECT_THAT(refusal([](Footer& f) { f.row_groups[1].continues_stripe = false; }),
              HasSubstr("overlap"));
  const auto moved = std::make_shared<FooterOnlySource>(described_footer(2));
  ++moved->begin;
  EXPECT_THAT(SegmentHead::open(moved).error().message, HasSubstr("list of pages"));
}

}  // namespace
}  // namespace lynxdb::segment
