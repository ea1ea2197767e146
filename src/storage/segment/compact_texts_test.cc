// Texts in the forms of chunk version 5 come back byte for byte, and are searched and measured like
// any other: times relative to `_time`, thousands of templates, and JSON with optional members.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <random>

#include "platform/base/ascii.h"
#include "platform/base/hash.h"
#include "platform/base/text_search.h"
#include "storage/segment/encoding/column_body.h"
#include "storage/segment/encoding/dictionary_search.h"
#include "storage/segment/encoding/template_layout.h"
#include "storage/segment/row_group_codec.h"
#include "storage/segment/row_group_encoder.h"
#include "storage/segment/row_group_lengths.h"
#include "storage/segment/segment_test_support.h"

namespace lynxdb::segment {
namespace {

// A row group, and checks of its column `_raw` against the texts that it was made of.
class CompactGroup {
 public:
  explicit CompactGroup(event::EventBatch batch)
      : batch_(std::move(batch)),
        fields_(encode_fields(batch_, {.compression = Compression::kLz4}, [] {})) {
    for (std::size_t i = 0; i < fields_.size(); ++i)
      chunks_.push_back({batch_.fields()[i].name, fields_[i].bytes});
  }

  const EncodedChunk& field(std::string_view name) const { return fields_[*batch_.index_of(name)]; }
  const EncodedChunk& raw() const { return field(raw_); }
  std::string_view text(std::size_t row) const {
    return (*batch_.find(raw_))->view(row).as_string();
  }

  // Gives what `look` makes of its templates.
  template <typename Look>
  auto with_layout(const Look& look) const {
    const StoredTexts stored = ChunkReader::open(raw().bytes, nullptr)->stored_texts().value();
    LYNXDB_CHECK(stored.texts->template_layout() != nullptr);
    return look(*stored.texts->template_layout());
  }
  std::size_t templates() const {
    return with_layout([](const TemplateLayout& layout) { return layout.templates.size(); });
  }

  void expect_texts() const {
    const auto all = decode_row_group(chunks_, {&raw_, 1}, nullptr);
    ASSERT_TRUE(all) << all.error().message;
    const event::ColumnPtr blanks = decode_blanks(chunks_, raw_, nullptr).value();
    std::vector<std::uint32_t> few;
    for (std::uint32_t row = 0; row < batch_.rows(); ++row) {
      ASSERT_EQ((*all->find(raw_))->view(row).as_string(), text(row));
      if (blanks != nullptr) ASSERT_EQ(blanks->view(row).as_string().size(), text(row).size());
      if (row % 397 == 5) few.push_back(row);
    }
    const event::EventBatch some = decode_row_group(chunks_, {&raw_, 1}, nullptr, few).value();
    for (std::size_t i = 0; i < few.size(); ++i)
      ASSERT_EQ((*some.find(raw_))->view(i).as_string(), text(few[i]));
  }

  // Gives how many rows were left in doubt.
  std::size_t expect_hits(const std::string& literal, std::size_t begin, std::size_t end,
                          std::span<const std::uint32_t> only = {}) const {
    return expect_hits_in(chunks_, literal, begin, end, only);
  }

  // Of random pieces of the texts: in all rows, in some neighbours, and in a few of those.
  void expect_any_hits(int times) const {
    std::mt19937_64 random(1);
    const std::size_t rows = batch_.rows();
    for (int i = 0; i < times; ++i) {
      const auto row = static_cast<std::uint32_t>(random() % rows);
      const std::string literal(text(row).substr(random() % text(row).size(), 1 + random() % 24));
      const std::size_t begin = i % 3 == 0 ? 0 : row / 2;
      const std::size_t end = i % 3 == 0 ? rows : (row + rows) / 2 + 1;
      expect_hits(literal, begin, end, std::span(&row, i % 3 == 2 ? 1 : 0));
    }
  }

  // Short ranges in any order, searched and then read, with what was parsed for the ones before.
  void expect_ranges(int times) const {
    std::mt19937_64 random(2);
    std::vector<ParsedChunk> parsed(chunks_.size());
    std::vector<NamedChunk> chunks = chunks_;
    for (std::size_t i = 0; i < chunks.size(); ++i) chunks[i].parsed = &parsed[i];
    for (int i = 0; i < times; ++i) {
      if (i % 4 == 0) std::ranges::fill(parsed, ParsedChunk());
      const std::size_t begin = random() % batch_.rows();
      const std::size_t end = std::min<std::size_t>(begin + 1 + random() % 300, batch_.rows());
      const std::string literal(text(begin).substr(random() % text(begin).size(), 5));
      expect_hits_in(chunks, literal, begin, end, {});
      const auto row = static_cast<std::uint32_t>(random() % batch_.rows());
      const auto one = decode_row_group(chunks, {&raw_, 1}, nullptr, std::span(&row, 1)).value();
      ASSERT_EQ((*one.find(raw_))->view(0).as_string(), text(row));
    }
  }

  // With a right checksum. Gives how many of the damaged chunks were refused.
  std::size_t read_damaged() const {
    const std::string_view intact = raw().bytes;
    std::vector<NamedChunk> chunks = chunks_;
    const std::string literal = "e";
    std::size_t refused = 0;
    for (std::size_t at = 0; at + 4 < intact.size(); at += intact.size() / 600 + 1) {
      for (const int flip : {0x01, 0x84}) {
        std::string damaged(intact.substr(0, intact.size() - 4));
        damaged[at] = static_cast<char>(damaged[at] ^ flip);
        base::put_fixed(base::crc32c(damaged), damaged);
        chunks[*batch_.index_of(raw_)].bytes = damaged;
        refused += decode_row_group(chunks, {&raw_, 1}, nullptr) ? 0 : 1;
        (void)literal_hits(chunks, raw_, {&literal, 1}, 1, batch_.rows()).has_value();
        (void)decode_blanks(chunks, raw_, nullptr).has_value();
      }
    }
    return refused;
  }

 private:
  std::size_t expect_hits_in(std::span<const NamedChunk> chunks, const std::string& literal,
                             std::size_t begin, std::size_t end,
                             std::span<const std::uint32_t> only) const {
    std::vector<std::uint8_t> hits =
        literal_hits(chunks, raw_, {&literal, 1}, begin, end, nullptr, only).value();
    hits.resize(end - begin);
    const base::SubstringFinder finder(literal, base::LetterCase::kIgnoreAscii);
    for (std::size_t row = begin; row < end; ++row) {
      if (!only.empty() && !std::ranges::binary_search(only, row)) continue;
      if (hits[row - begin] != (finder.contains(text(row)) ? 0 : kHolds)) continue;
      ADD_FAILURE() << literal << " in " << text(row);
      break;
    }
    return static_cast<std::size_t>(std::ranges::count(hits, kMayHold));
  }

  const std::string raw_{event::kRaw};
  const event::EventBatch batch_;
  const std::vector<EncodedChunk> fields_;
  std::vector<NamedChunk> chunks_;
};

using LineAt = std::function<std::string(std::int64_t time_ns, std::mt19937_64& random)>;

// Their times fall across a midnight.
event::EventBatch timed_lines(std::size_t rows, const LineAt& line_at) {
  std::mt19937_64 random(rows);
  std::vector<std::int64_t> times;
  event::ColumnBuilder lines;
  std::int64_t time = 20'454 * kDayNs + static_cast<std::int64_t>(rows) * 1'000'000'000;
  while (times.size() < rows) {
    times.push_back(time -= static_cast<std::int64_t>(random() % 4'000'000'000));
    lines.append_string(line_at(time, random));
  }
  event::EventBatch batch(rows);
  batch.set(event::kTime, event::Column::timestamps(std::move(times)));
  batch.set(event::kRaw, lines.finish());
  return batch;
}

std::string clock_text(std::int64_t ns, char separator, std::size_t digits) {
  const std::int64_t seconds = ns / 1'000'000'000;
  std::string text =
      fmt::format("{:02}:{:02}:{:02}", seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
  if (digits > 0) text += separator + fmt::format("{:09}", ns % 1'000'000'000).substr(0, digits);
  return text;
}

TEST(CompactTexts, StoreAClockAsItsDistanceFromTheTime) {
  constexpr std::int64_t kHourNs = kDayNs / 24;
  constexpr std::size_t kRows = 3000;
  for (const auto& [separator, digits] :
       {std::pair('.', 0U), std::pair('.', 6U), std::pair('.', 9U), std::pair(',', 3U)}) {
    for (const std::int64_t zone_ns : {0 * kHourNs, 12 * kHourNs, -7 * kHourNs}) {
      const CompactGroup group(timed_lines(kRows, [&](std::int64_t time, std::mt19937_64& random) {
        return fmt::format("I {} worker {} is ready", clock_text(time + zone_ns, separator, digits),
                           random() % 16);
      }));
      group.expect_texts();
      group.expect_any_hits(12);
      EXPECT_THAT(group.raw().needs, testing::ElementsAre("_time"));
      EXPECT_LT(group.raw().bytes.size(), kRows / 2 + 200);  // Four bits for the worker.
    }
  }
}

TEST(CompactTexts, StoreADateAndTimeThatLagsAsItsLag) {
  const CompactGroup group(timed_lines(3000, [](std::int64_t time, std::mt19937_64& random) {
    const std::int64_t own = time - static_cast<std::int64_t>(random() % 100'000);
    return fmt::format("time=\"{}T{}Z\" done", own >= 20'454 * kDayNs ? "2026-01-01" : "2025-12-31",
                       clock_text(own, '.', 6));
  }));
  group.expect_texts();
  EXPECT_LT(group.raw().bytes.size(), 3000U);
}

TEST(CompactTexts, GiveBackWhatIsNearlyAClockAndClocksOfTheirOwn) {
  const std::vector<std::string> odd = {
      "24:00:00",   "23:60:00",    "23:59:60",          "1:02:03",        "10:20:301",
      "10:20:30.",  "10:20:30,12", "10:20:30,1234",     "00:11:22:33:44", "10:20:30.1234567890",
      "T00:00:00Z", "10:20",       "23:59:59.999999999"};
  const CompactGroup group(timed_lines(3000, [&](std::int64_t, std::mt19937_64& random) {
    const auto ns = static_cast<std::int64_t>(random() % kDayNs);
    return "the job is due to start at " +
           (random() % 8 == 0 ? odd[random() % odd.size()] : clock_text(ns, '.', 3));
  }));
  group.expect_texts();
  group.expect_any_hits(30);
}

std::string marks_of(std::uint64_t number) {
  std::string marks;  // Never a slot.
  for (; number > 0; number /= 6) marks += "!?;|~^"[number % 6];
  return marks;
}

event::EventBatch lines_of_many_templates(std::size_t rows, std::size_t templates) {
  return timed_lines(rows, [&](std::int64_t time, std::mt19937_64& random) {
    const std::uint64_t kind = random() % 2 == 0 ? random() % 5 : random() % templates;
    return fmt::format("{} sync.go:{}] moved\t{} crates to 10.0.0.{} {} id={:016x}\n",
                       clock_text(time, '.', 6), kind % 700, random() % 500, kind % 200,
                       marks_of(kind), kind * 0x9e37'79b9'7f4a'7c15U);
  });
}

TEST(CompactTexts, FoldValuesThatNeverChangeIntoTheirTemplates) {
  const CompactGroup group(lines_of_many_templates(2000, 5));
  group.expect_texts();
  const auto kinds = group.with_layout([](const TemplateLayout& layout) {
    std::vector<SlotKind> all;
    for (const SlotSpec& spec : layout.specs) all.push_back(spec.kind);
    return all;
  });
  EXPECT_THAT(kinds, testing::ElementsAre(SlotKind::kClock, SlotKind::kInteger));
  EXPECT_EQ(group.expect_hits("10.0.0.3", 0, 2000), 0U);
}

TEST(CompactTexts, HaveMoreTemplatesThanAnInlineTableCan) {
  const CompactGroup group(lines_of_many_templates(24'000, 40'000));
  EXPECT_GT(group.templates(), kInlineTemplatesMax);
  group.expect_texts();
  group.expect_any_hits(24);
  EXPECT_EQ(group.expect_hits("CRATES", 0, 24'000), 0U);
}

TEST(CompactTexts, AreSearchedAndReadInShortRanges) {
  const auto lines = [](std::size_t templates, std::size_t names) {
    return timed_lines(4000, [=](std::int64_t, std::mt19937_64& random) {
      const std::uint64_t name = (1 + random() % names) * 0x9e37'79b9'7f4a'7c15U;
      return fmt::format("the worker {} has finished the request {:016x} of u{}x{}y",
                         marks_of(random() % templates), name, name % 997, name % 89);
    });
  };
  for (const std::size_t templates : {1, 20, 400}) {
    const CompactGroup group(lines(templates, 100'000));
    EXPECT_GE(group.templates(), templates * 3 / 4);
    group.expect_ranges(60);
  }
  const CompactGroup dictionary(lines(3, 10));
  EXPECT_EQ(dictionary.raw().stats.distinct, 30U);
  dictionary.expect_ranges(60);
}

TEST(CompactTexts, AreNotSearchedWithAnotherNumberOfValuesThanTheyUse) {
  constexpr std::size_t kRows = 8;
  const auto is_searched = [](std::size_t values, std::size_t rows) {
    std::string bytes;
    base::put_varint(1000, bytes);  // Of text.
    base::put_varint(1, bytes);     // One slot,
    base::put_fixed(static_cast<std::uint8_t>(SlotKind::kText), bytes);
    base::put_fixed(std::uint8_t{0}, bytes);
    put_template_table({.literals = {}, .parts = {{0, 1}, {0, 0}}, .sizes = {2}},
                       Compression::kNone, bytes);
    put_codes(std::vector<std::uint32_t>(kRows), bytes);
    SlotData data;
    data.texts.values.assign(values, "word");
    put_slot({}, data, false, Compression::kNone, nullptr, bytes);
    ChunkInput in(bytes);
    const Templates templates = Templates::parse(in, kRows, false, 0, TableForm::kSplit).value();
    return templates.hits(LiteralQuery("word"), {0, rows}, {}, {}).has_value();
  };
  EXPECT_TRUE(is_searched(kRows, kRows));
  EXPECT_FALSE(is_searched(kRows - 1, kRows));
  EXPECT_FALSE(is_searched(kRows + 1, kRows));
  EXPECT_FALSE(is_searched(3, 4));
}

TEST(CompactTexts, KeepARowWholeWhoseLastUuidIsOnePartTooMany) {
  std::size_t row = 0;
  const CompactGroup group(timed_lines(2000, [&](std::int64_t, std::mt19937_64& random) {
    std::string line = "the numbers are";
    for (std::size_t i = row < 4 ? kTemplatePartsMax - 3 : 1; i > 0; --i)
      line += fmt::format(" {}", 100 + random() % 900);
    const std::uint64_t id = random();
    if (row++ >= 4) return line + fmt::format(" for {:016x}", id);
    return line + fmt::format(" {0:08x}-{1:04x}-{1:04x}-{1:04x}-{2:012x}", id >> 32U, id >> 48U,
                              id >> 16U);
  }));
  EXPECT_LT(group.templates(), 5U);
  group.expect_texts();
}

// `odd_every`: one line in so many has its members in another order.
event::EventBatch optional_members(std::size_t rows, std::size_t odd_every) {
  std::mt19937_64 random(1);
  std::string lines;
  for (std::size_t row = 0; row < rows; ++row) {
    std::vector<std::string> members;
    for (int i = 0; i < 4; ++i) {
      const auto maybe = [&](std::string member) {
        if (random() % 2 == 0) members.push_back(std::move(member));
      };
      members.push_back(fmt::format(R"("flag{}":{})", i, random() % 2 == 0));
      maybe(fmt::format(R"("ref{}":"{}")", i, random() % 3 == 0 ? "on" : marks_of(random() % 999)));
      maybe(fmt::format(R"("count{}":{})", i, static_cast<int>(random() % 900) - 100));
      maybe(fmt::format(R"("ms{}":{}.{})", i, random() % 90, random() % 10));
    }
    members.push_back(fmt::format(R"("http":{{"note":"say \"{}\""}})", marks_of(random() % 99)));
    if (random() % 2 == 0) members.push_back(fmt::format(R"("tags":["a",{}])", random() % 9));
    if (random() % 2 == 0) members.emplace_back(R"("gone":null)");
    if (row % odd_every == 7) std::ranges::reverse(members);
    lines +=
        fmt::format(R"({{"time":{},{},"end":1}})", 1'700'000'000 + row, fmt::join(members, ","));
    lines += '\n';
  }
  return events_of(lines);
}

TEST(CompactTexts, HaveOneTemplateForJsonWithOptionalMembers) {
  const CompactGroup group(optional_members(1500, 500));
  EXPECT_EQ(group.templates(), 2U);  // And one for the odd lines.
  EXPECT_LT(group.raw().bytes.size(), 1500U * 2);
  group.expect_texts();
  group.expect_any_hits(150);
  EXPECT_EQ(group.expect_hits("nowhere", 0, 1500), 0U);
}

TEST(CompactTexts, GiveBackJsonWhoseMembersKeepNoOrder) {
  const CompactGroup group(optional_members(600, 8));
  group.expect_texts();
  group.expect_any_hits(30);
}

TEST(CompactTexts, AreNeverReadOutsideTheirBytes) {
  EXPECT_GT(CompactGroup(lines_of_many_templates(200, 9)).read_damaged(), 100U);
  EXPECT_GT(CompactGroup(optional_members(64, 500)).read_damaged(), 100U);
}

TEST(CompactTexts, RefuseATableWithTooManyPartsBeforeMakingRoomForThem) {
  const auto refusal = [](std::size_t parts, std::string_view shapes) {
    std::string bytes;
    for (const std::size_t number : {std::size_t{1}, parts, std::size_t{0}})
      base::put_varint(number, bytes);  // One template, its parts, and no literals.
    bytes += shapes;
    ChunkInput in(bytes);
    const Result<TemplateTable> table = take_template_table(in, TableForm::kSplit, {});
    return table ? std::string() : table.error().message;
  };
  std::string huge(1, static_cast<char>(Compression::kZstd));
  base::put_varint(kTemplateBytesMax, huge);
  base::put_string("never decompressed", huge);
  EXPECT_THAT(refusal(kTemplateBytesMax / 2, huge), testing::HasSubstr("of impossible size"));

  std::string two_parts;
  put_compressed(std::string_view("\2\0\0\0\0", 5), Compression::kNone, two_parts);
  EXPECT_EQ(refusal(2, two_parts), "");
  EXPECT_THAT(refusal(1, two_parts), testing::HasSubstr("than announced"));
}

TEST(StringBounds, HoldATextIfTheyHoldAnySpellingOfIt) {
  std::mt19937_64 random(1);
  const auto some = [&] {
    std::string text(random() % 4, ' ');
    for (char& c : text) c = "0AB_ab\xff"[random() % 7];
    return text;
  };
  for (int i = 0; i < 20'000; ++i) {
    const std::string text = some();
    const std::string least = some();
    const std::string most = some();
    bool expected = false;
    for (unsigned upper = 0; upper < 8; ++upper) {
      std::string spelling = text;
      for (std::size_t at = 0; at < text.size(); ++at)
        spelling[at] =
            (upper >> at & 1U) != 0 ? base::to_upper(text[at]) : base::to_lower(text[at]);
      expected = expected || (least <= spelling && spelling <= most);
    }
    ASSERT_EQ(has_spelling_within(text, least, most), expected)
        << text << ' ' << least << ' ' << most;
  }
}

}  // namespace
}  // namespace lynxdb::segment
