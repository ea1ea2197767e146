// Split chunks give the values of whole ones, from few pages, and never from damaged ones.
#include "storage/segment/chunk_body.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <set>

#include "platform/base/ascii.h"
#include "platform/base/hash.h"
#include "storage/segment/encoding/column_body.h"
#include "storage/segment/log_positions.h"
#include "storage/segment/segment_test_support.h"

namespace lynxdb::segment {
namespace {

constexpr std::size_t kSplitRows = 20'000;

// A column for each form that has bulk data, beside those of parsed lines.
const event::EventBatch& bulky_events() {
  static const event::EventBatch events = [] {
    using event::Value;
    std::mt19937_64 random(1);
    event::EventBatch batch = events_of(json_lines(kSplitRows, 1));
    const auto add = [&](const char* name, const auto& value_of) {
      event::ColumnBuilder column;
      for (std::int64_t row = 0; std::cmp_less(row, kSplitRows); ++row)
        column.append(value_of(row));
      batch.set(name, column.finish());
    };
    const auto below = [&](std::uint64_t end) { return static_cast<std::int64_t>(random() % end); };
    const auto word = [&](std::int64_t size) {
      std::string text;
      while (std::ssize(text) < size) text += static_cast<char>('g' + below(10));
      return Value::string(text);
    };
    add("patched", [&](auto) { return Value::integer(below(below(50) == 0 ? 1U << 30U : 999)); });
    add("rising", [&](auto row) { return Value::integer((row * 5000) + below(999)); });
    add("bursts", [&](auto) { return Value::integer(below(std::uint64_t{1} << below(40))); });
    add("few", [&](auto) { return Value::integer(std::int64_t{1} << below(60)); });
    add("cycles",
        [&](auto row) { return Value::integer(row % 900 * (row % 900) * 7919 % 99'991); });
    add("floats",
        [&](auto) { return Value::floating(1 / static_cast<double>(1 + below(99'999))); });
    add("words", [&](auto) { return below(3) == 0 ? Value() : word(below(30)); });
    add("lists", [&](auto) { return Value::list({word(9), Value::integer(below(9999))}); });
    add("mixed", [&](auto) { return below(2) == 0 ? word(9) : Value::integer(below(9999)); });
    add("hex",
        [&](auto) { return Value::string(fmt::format("{:016x}{:016x}", random(), random())); });
    add("pod", [&](auto) { return Value::string(fmt::format("pod-{}", below(200))); });
    batch.set("same_pod", event::ColumnPtr(*batch.find("pod")));
    return batch;
  }();
  return events;
}

const std::string& bulky_segment() {
  static const std::string bytes = segment_of({bulky_events()}).bytes;
  return bytes;
}

const ColumnChunk& chunk_named(const SegmentReader& reader, std::string_view name) {
  return *reader.footer().row_groups[0].find(*reader.footer().column_named(name));
}

// Has the bytes that it was asked for before the last call of fetch(), and notes others.
class NotingSource final : public ByteSource {
 public:
  std::uint64_t size() const override { return memory_.size(); }
  std::uint64_t gap_bytes() const override { return 0; }
  Result<SharedBytes> read(std::uint64_t offset, std::uint64_t size) override {
    return memory_.read(offset, size);
  }
  Result<std::vector<SharedBytes>> read_many(std::span<const ByteRange> ranges) override {
    bool has_all = true;
    for (const ByteRange& range : ranges) {
      if (!notes || fetched_.contains({range.offset, range.size})) continue;
      noted_.insert({range.offset, range.size});
      has_all = false;
    }
    if (has_all) return ByteSource::read_many(ranges);
    return Error{ErrorCode::kUnavailable, "noted"}.caused_by(base::ErrorCause::kNotFetched);
  }
  void fetch() { fetched_.merge(noted_); }

  bool notes = false;

 private:
  MemoryByteSource memory_{bulky_segment()};
  std::set<std::pair<std::uint64_t, std::uint64_t>> noted_;
  std::set<std::pair<std::uint64_t, std::uint64_t>> fetched_;
};

TEST(SplitChunks, GiveBackAllRowsOrSome) {
  const auto reader = open_bytes(bulky_segment());
  EXPECT_TRUE(bulky_segment().ends_with("LYNXSEG5"));
  for (const char* name : {"patched", "rising", "bursts", "few", "cycles", "floats", "words",
                           "lists", "mixed", "hex", "pod"})
    EXPECT_GT(chunk_named(*reader, name).body.size, 2 * chunk_named(*reader, name).bytes.size)
        << name;
  expect_same_events(read_all(*reader), bulky_events());
  std::mt19937_64 random(2);
  ParsedChunks parsed;
  for (const std::uint64_t step : {9000, 3000, 300, 30, 3}) {
    RowIds rows;
    for (std::uint64_t row = random() % step; row < kSplitRows; row += 1 + random() % step)
      rows.push_back(static_cast<std::uint32_t>(row));
    const std::string literal = "ghi";
    ASSERT_TRUE(reader->literal_hits(0, "words", {&literal, 1}, 0, 100, &parsed));
    for (ParsedChunks* kept : {&parsed, static_cast<ParsedChunks*>(nullptr)}) {
      expect_same_events(reader->read_rows(0, reader->field_names(0), rows, kept).value(),
                         bulky_events().take(rows));
    }
  }
}

TEST(SplitChunks, CostOneRowAFewPagesOfEachColumn) {
  const auto source = std::make_shared<CountingByteSource>(bulky_segment());
  const auto reader = SegmentReader::open(source).value();
  for (const std::string name : {"patched", "rising", "bursts", "few", "pod"}) {
    source->reads.clear();
    ASSERT_TRUE(reader->read_rows(0, {&name, 1}, {12'345}));
    EXPECT_EQ(source->reads.size(), 2U) << name;
    EXPECT_LE(source->bytes_read(), chunk_named(*reader, name).bytes.size + (2 * kBodyPageBytes))
        << name;
  }
}

TEST(SplitChunks, FindAPartOfAnIdFromHalfOfItsDigits) {
  const auto source = std::make_shared<CountingByteSource>(bulky_segment());
  const auto reader = SegmentReader::open(source).value();
  const event::Column& ids = **bulky_events().find("hex");
  for (std::size_t i = 0; i < 48; ++i) {
    const std::string literal(ids.view(i * 400).as_string().substr(i % 24, 6 + i % 13));
    const std::size_t begin = i % 2 * 100;
    source->reads.clear();
    auto hits = reader->literal_hits(0, "hex", {&literal, 1}, begin, kSplitRows).value();
    hits.resize(kSplitRows - begin);
    for (std::size_t row = begin; row < kSplitRows; ++row)
      ASSERT_EQ(hits[row - begin] != 0,
                ids.view(row).as_string().find(literal) != std::string::npos)
          << literal;
    if (literal.size() >= 12)
      EXPECT_LT(source->bytes_read(), chunk_named(*reader, "hex").body.size * 6 / 10);
  }
}

// Lines of JSON that repeat a message, whose slots each have an alphabet of their own.
event::EventBatch events_with_unlike_slots(std::size_t rows, std::mt19937_64& random) {
  const auto some = [&](std::string_view letters, std::size_t size) {
    std::string text;
    while (text.size() < size) text += letters[random() % letters.size()];
    return text;
  };
  event::ColumnBuilder messages;
  event::ColumnBuilder others;
  event::ColumnBuilder lines;
  for (std::size_t row = 0; row < rows; ++row) {
    const std::string id = some("0123456789abcdef", 32);
    const std::string word = "x1y2" + some("XYxy12", 6);
    const std::string message =
        std::array{fmt::format("Ошибка {}:{} of \"{}\"", id, random() % 999, word),
                   fmt::format("took {}ms\n\tat {}/k3m4{}", random() % 99, word, some("km34", 6)),
                   fmt::format("{} done", id)}[random() % 3];
    const std::string other = some("ab\xd0\xb0 ", 3 + random() % 9);
    std::string line = "{\"msg\":";
    event::append_json_string(message, line);
    messages.append_string(message);
    others.append_string(other);
    lines.append_string(line + ",\"other\":\"" + other + "\"}");
  }
  event::EventBatch events(rows);
  events.set(event::kTime, event::Column::timestamps(std::vector<std::int64_t>(rows, 5)));
  events.set("msg", messages.finish());
  events.set("other", others.finish());
  events.set(event::kRaw, lines.finish());
  return events;
}

TEST(SplitChunks, NeitherMissNorInventAPartOfAText) {
  constexpr std::size_t kRows = 1500;
  std::mt19937_64 random(6);
  const event::EventBatch events = events_with_unlike_slots(kRows, random);
  const auto reader = open_bytes(segment_of({events}).bytes);
  ASSERT_GT(chunk_named(*reader, "msg").body.size, 0U);
  ASSERT_FALSE(chunk_named(*reader, event::kRaw).needs.empty());
  std::size_t ruled_out = 0;
  for (std::size_t i = 0; i < 400; ++i) {
    const std::string name(i % 2 == 0 ? event::kRaw : "msg");
    const event::Column& texts = **events.find(name);
    const std::string_view from = texts.view(random() % kRows).as_string();
    std::string literal(from.substr(random() % from.size(), 1 + random() % 24));
    if (i % 3 == 0) std::ranges::transform(literal, literal.begin(), base::to_upper);
    const auto letter_case = i % 5 == 0 ? base::LetterCase::kExact : base::LetterCase::kIgnoreAscii;
    const base::SubstringFinder finder(literal, letter_case);
    const std::size_t begin = i % 7 == 0 ? random() % kRows : 0;
    auto hits = reader->literal_hits(0, name, {&literal, 1}, begin, kRows, nullptr, {}, letter_case)
                    .value();
    hits.resize(kRows - begin);
    for (std::size_t row = begin; row < kRows; ++row) {
      const std::uint8_t hit = hits[row - begin];
      ruled_out += hit == 0 ? 1 : 0;
      if (hit == kMayHold) continue;
      ASSERT_EQ(hit == kHolds, finder.contains(texts.view(row).as_string()))
          << literal << " in " << texts.view(row).as_string();
    }
  }
  EXPECT_GT(ruled_out, 100 * kRows);
}

TEST(SplitChunks, HaveTheFirstValueOfEachBlockOfStepsInTheHead) {
  const auto source = std::make_shared<CountingByteSource>(bulky_segment());
  const auto reader = SegmentReader::open(source).value();
  const std::string name = "rising";
  source->reads.clear();
  ASSERT_TRUE(reader->read_rows(0, {&name, 1}, {0, 1024, 8192}));
  EXPECT_EQ(source->reads, reader->head_ranges(0, {&name, 1}));
}

TEST(SplitChunks, TellASourceThatDoesNotWaitWhatTheyLackInFewRounds) {
  const auto source = std::make_shared<NotingSource>();
  const auto reader = SegmentReader::open(source).value();
  source->notes = true;
  const RowIds rows = {7, 9000, 19'999};
  // Heads, then codes and numbers, then what codes point at; lists and mixed values nest deeper.
  const std::vector<std::string> fields = {"_raw", "hex", "pod", "words", "bursts"};
  for (int round = 0; round < 3; ++round) {
    const auto tried = reader->read_rows(0, fields, rows);
    if (!tried) EXPECT_EQ(tried.error().cause, base::ErrorCause::kNotFetched);
    source->fetch();
  }
  const event::EventBatch got = reader->read_rows(0, fields, rows).value();
  event::EventBatch wanted(rows.size());
  for (const std::string& name : fields)
    wanted.set(name, event::take(*bulky_events().find(name), rows));
  expect_same_events(got, wanted);
}

TEST(SplitChunks, RecordTheAlphabetOfTheirTexts) {
  const SplitChunk split =
      split_chunk(encode_chunk(**bulky_events().find("words"), {}).bytes).value();
  ChunkBody body(nullptr, {0, split.body.size()}, {split.head, nullptr});
  const ChunkReader reader = ChunkReader::open(split.head, nullptr, false, nullptr, &body).value();
  EXPECT_EQ(reader.stored_texts().value().texts->alphabet(), alphabet_of("ghijklmnop"));
  EXPECT_FALSE(ChunkReader::open(split.head, nullptr));
}

TEST(SplitChunks, ShareABodyThatTwoColumnsHave) {
  const auto reader = open_bytes(bulky_segment());
  EXPECT_EQ(chunk_named(*reader, "pod").body, chunk_named(*reader, "same_pod").body);
}

TEST(SplitChunks, AreNeitherReadNorCopiedFromADamagedPage) {
  std::string bytes = bulky_segment();
  const std::string name = "hex";
  const ByteRange body = chunk_named(*open_bytes(bytes), name).body;
  bytes[body.offset + body.size - 1] ^= 1;
  const auto reader = open_bytes(bytes);
  EXPECT_TRUE(reader->read_rows(0, {&name, 1}, {0}));
  EXPECT_EQ(reader->read_rows(0, {&name, 1}, {kSplitRows - 1}).error().code,
            ErrorCode::kCorruption);
  EXPECT_EQ(reader->read(0, {&name, 1}).error().code, ErrorCode::kCorruption);
  StringSink sink;
  EXPECT_EQ(SegmentWriter(sink, {}).copy_row_group(reader, 0).error().code, ErrorCode::kCorruption);
}

TEST(SplitChunks, NeverLeadOutsideTheBodyFromADamagedHeadWithARightChecksum) {
  std::size_t refused = 0;
  for (const char* name : {"patched", "bursts", "cycles", "words", "hex", "pod"}) {
    const SplitChunk split =
        split_chunk(encode_chunk(**bulky_events().find(name), {}).bytes).value();
    const auto source = std::make_shared<MemoryByteSource>(split.body);
    for (std::size_t at = 1; at < std::min<std::size_t>(split.head.size() - 4, 120); ++at) {
      std::string head = split.head.substr(0, split.head.size() - 4);
      head[at] = static_cast<char>(head[at] ^ (at % 2 == 0 ? 0x01 : 0x84));
      base::put_fixed(base::crc32c(head), head);
      ChunkBody body(source, {0, split.body.size()}, {head, nullptr});
      const auto reader = ChunkReader::open(head, nullptr, false, nullptr, &body);
      refused += reader && reader->column() ? 0 : 1;
    }
  }
  EXPECT_GT(refused, 100U);
}

TEST(SplitChunks, AreWrittenFromLevel11AndMadeByACopy) {
  WriterOptions options;
  options.feature_level = base::FeatureLevel::kLevel10;
  const Segment whole = segment_of({bulky_events()}, options);
  EXPECT_TRUE(whole.bytes.ends_with("LYNXSEG4"));
  for (const std::string& input : {whole.bytes, bulky_segment()}) {
    options = {};
    options.raw_bytes = whole.info.raw_bytes;
    StringSink sink;
    SegmentWriter writer(sink, options);
    ASSERT_TRUE(writer.copy_row_group(open_bytes(input), 0));
    ASSERT_TRUE(writer.finish({}));
    EXPECT_EQ(sink.bytes().size(), bulky_segment().size());
    expect_same_events(read_all(*open_bytes(sink.take())), bulky_events());
  }
}

TEST(SerialIds, AreFoundByAnyPart) {
  event::ColumnBuilder ids;
  for (std::size_t row = 0; row < 3000; ++row)
    ids.append_string(
        fmt::format("01KDT3W9V2Q5N7X{}Z{:03}", (row / 400) + (row % 2), 999 - (row % 400)));
  const event::ColumnPtr column = ids.finish();
  const std::string bytes = encode_chunk(*column, {}).bytes;
  const NamedChunk chunk{"id", bytes};
  for (std::size_t i = 0; i < 100; ++i) {
    const std::string literal(column->view(i * 29).as_string().substr(i % 20, 1 + i % 23));
    auto hits = literal_hits({&chunk, 1}, "id", {&literal, 1}, 5, 3000).value();
    hits.resize(2995);
    for (std::size_t row = 5; row < 3000; ++row)
      ASSERT_EQ(hits[row - 5] != 0,
                column->view(row).as_string().find(literal) != std::string::npos)
          << literal;
  }
}

TEST(LogOffsets, CostNextToNothingWhereTheIdsHaveTheSameGaps) {
  constexpr std::string_view kDigits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
  constexpr std::size_t kRequestRows = 1000;
  std::mt19937_64 random(3);
  event::ColumnBuilder ids;
  event::ColumnBuilder partitions;
  event::ColumnBuilder offsets;
  for (std::size_t row = 0; row < kSplitRows; ++row) {
    const std::size_t request = row / kRequestRows;
    const std::size_t place = random() % 1024;
    ids.append_string(fmt::format("R{}0{}{}", request, kDigits[place / 32], kDigits[place % 32]));
    partitions.append_int(static_cast<std::int64_t>(request % 3));
    if (row == 77)
      offsets.append_null();
    else
      offsets.append_int(static_cast<std::int64_t>((request * 5000) + place));
  }
  event::EventBatch events(kSplitRows);
  events.set(event::kTime, event::Column::timestamps(std::vector<std::int64_t>(kSplitRows, 5)));
  events.set(event::kId, ids.finish());
  events.set(kLogPartition, partitions.finish());
  events.set(kLogOffset, offsets.finish());
  const std::string name(kLogOffset);
  const RowIds rows = {3, 77, 15'000};
  for (const auto level : {base::FeatureLevel::kLevel10, base::FeatureLevel::kLevel11}) {
    WriterOptions options;
    options.feature_level = level;
    const auto reader = open_bytes(segment_of({events}, options).bytes);
    const ColumnChunk& chunk = chunk_named(*reader, name);
    EXPECT_EQ(chunk.bytes.size + chunk.body.size < 3000, level == base::FeatureLevel::kLevel11);
    expect_same_events(read_all(*reader), events);
    event::EventBatch wanted(rows.size());
    wanted.set(name, event::take(*events.find(name), rows));
    expect_same_events(reader->read_rows(0, {&name, 1}, rows).value(), wanted);
  }
}

}  // namespace
}  // namespace lynxdb::segment
