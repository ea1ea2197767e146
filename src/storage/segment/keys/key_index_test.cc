// The key index never misses a match, finds ids of many shapes in few reads, and keeps nothing of
// rows that a rewrite drops.
#include "storage/segment/keys/key_index.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>

#include "data/event/attached_fields.h"
#include "platform/base/ascii.h"
#include "platform/base/hash.h"
#include "storage/segment/keys/key_lookup.h"
#include "storage/segment/keys/row_group_keys.h"
#include "storage/segment/keys/text_keys.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/segment_test_support.h"
#include "storage/segment/summary/summary.h"

namespace lynxdb::segment::keys {
namespace {

using Texts = std::vector<std::string>;
using Groups = std::vector<std::size_t>;
using ReaderPtr = std::shared_ptr<const SegmentReader>;

constexpr std::int64_t kRowTimeNs = 1'767'229'200'000'000'000;

event::EventBatch rows_with(const Texts& texts, std::string_view field = event::kRaw) {
  event::ColumnBuilder column;
  for (const std::string& text : texts) column.append_string(text);
  event::EventBatch batch(texts.size());
  batch.set(event::kTime, event::Column::timestamps(std::vector(texts.size(), kRowTimeNs)));
  batch.set(field, column.finish());
  return batch;
}

// Only a writer with a summary makes line notes.
std::string written_by(const auto& fill, const KeyIndexOptions& index = {.data_bytes_min = 0},
                       bool has_summary = false) {
  WriterOptions options;
  if (has_summary) options.summary = make_summary_writer();
  options.segment_id = "seventeen";
  options.key_index = make_key_index_writer(index);
  StringSink sink;
  SegmentWriter writer(sink, std::move(options));
  fill(writer);
  const Result<SegmentInfo> info = writer.finish({});
  return info ? sink.take() : info.error().message;
}

ReaderPtr indexed(const std::vector<Texts>& groups, std::string_view field = event::kRaw,
                  const KeyIndexOptions& index = {.data_bytes_min = 0}) {
  const auto fill = [&](SegmentWriter& writer) {
    for (const Texts& texts : groups)
      EXPECT_TRUE(writer.add(rows_with(texts, field)) && writer.cut());
  };
  return open_bytes(written_by(fill, index));
}

std::string index_bytes(const ReaderPtr& reader) {
  const Section& index = reader->footer().key_index;
  return index.directory +
         std::string(reader->source()->read(index.bytes.offset, index.bytes.size)->view);
}

Groups admitted(const ReaderPtr& reader, const KeyQuery& query, std::size_t pages_max = 256) {
  const KeyTable table = *KeyTable::of(reader->footer());
  EXPECT_LE(lookup_ranges(table, query).size(), pages_max);
  const std::vector<bool> found = *look_up(table, query, *reader->head()->source());
  Groups groups;
  for (std::size_t i = 0; i < found.size(); ++i)
    if (found[i]) groups.push_back(i);
  return groups;
}

// Replaces the placeholders of `shape` with random characters; % is a number below 256.
std::string shaped(std::string_view shape, std::mt19937_64& random) {
  static const std::map<char, std::string_view> kAlphabets = {
      {'#', "0123456789"},
      {'x', "0123456789abcdef"},
      {'X', "0123456789ABCDEFGHJKMNPQRSTVWXYZ"},
      {'*', "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"},
      {'?', std::string_view("0129.:-_/+@\\ux \"aZ\xd0\xb0\0", 21)}};
  std::string text;
  for (const char c : shape) {
    if (const auto found = kAlphabets.find(c); found != kAlphabets.end())
      text += found->second[random() % found->second.size()];
    else
      text += c == '%' ? std::to_string(random() % 256) : std::string(1, c);
  }
  return text;
}

Texts many(std::size_t count, std::string_view shape, std::mt19937_64& random) {
  Texts texts(count);
  for (std::string& text : texts) text = shaped(shape, random);
  return texts;
}

const Texts kIdShapes = {"xxxxxxxxxxxxxxxx",
                         "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx",
                         "xxxxxxxx-xxxx-4xxx-xxxx-xxxxxxxxxxxx",
                         "xxxxxxxx-7f3a-11ee-b962-0242ac120002",
                         "01HGW2N7EHXXXXXXXXXXXXXXXX",
                         "cus_**************",
                         "*******+**********/***==",
                         "%.%.%.%",
                         "2001:db8:85a3::xxxx:xxxx:xxxx",
                         "02:42:xx:xx:xx:xx",
                         "4#########",
                         "4###########",
                         "4##################",
                         "ORD-########",
                         "ORD-2027-#######",
                         "114-#######-#######",
                         "inv_#######",
                         "anna.*****@mail.test"};

std::string odd_text(std::mt19937_64& random) {
  static const Texts kOthers = {"?",
                                "????????",
                                "#",
                                "###.#.##.###",
                                "#.#.#.#.#",
                                " ",
                                "Connection refused",
                                " 17672##### ",
                                " 17672######## ",
                                "17672###########",
                                "17672##############"};
  std::string text;
  for (int i = 0; i < 12; ++i) {
    const Texts& shapes = random() % 3 == 0 ? kIdShapes : kOthers;
    text += shaped(shapes[random() % shapes.size()], random);
  }
  return text;
}

TEST(KeyIndex, NeverMissesASubstringInAnyCase) {
  std::mt19937_64 random(1);
  std::vector<Texts> groups(40);
  for (std::size_t i = 0; i < groups.size(); ++i)
    while (groups[i].size() < (i == 0 ? 300 : 4)) groups[i].push_back(odd_text(random));
  groups[1] = many(8000, std::string(30, '*'), random);   // Without grams.
  groups[2] = many(1, std::string(50'000, 'x'), random);  // Without ids.
  const ReaderPtr reader = indexed(groups);
  for (const Key marker : {kWithoutGrams, kWithoutIds, kHasClocks})
    ASSERT_NE(KeyTable::of(reader->footer())->find_marker(marker), nullptr);
  for (std::size_t i = 0; i < 20'000; ++i) {
    const std::size_t group = i % groups.size();
    const std::string& text = groups[group][random() % groups[group].size()];
    std::string part = text.substr(random() % text.size());
    part.resize(std::min<std::size_t>(part.size(), random() % (i % 3 == 0 ? 80 : 20)));
    for (char& c : part) c = random() % 2 == 0 ? base::to_upper(c) : base::to_lower(c);
    ASSERT_EQ(std::ranges::count(admitted(reader, text_contains(part)), group), 1)
        << part << " in " << text;
  }
}

TEST(KeyIndex, FindsTheRowGroupOfAnIdInTextAndAsAValue) {
  std::mt19937_64 random(2);
  for (const std::string& shape : kIdShapes) {
    const std::vector<Texts> ids = {many(1500, shape, random), many(1500, shape, random),
                                    many(1500, shape, random)};
    std::vector<Texts> lines = ids;
    for (Texts& group : lines)
      for (std::string& line : group) line = "request " + line + " failed";
    const ReaderPtr in_text = indexed(lines);
    const ReaderPtr as_value = indexed(ids, "request");
    const std::size_t pages_max = shape.find_first_of("*@") == std::string::npos ? 2 : 9;
    for (std::size_t i = 0; i < 12; ++i) {
      const std::string& id = ids[i % 3][i];
      EXPECT_EQ(admitted(in_text, text_contains(id), pages_max), Groups{i % 3}) << id;
      EXPECT_EQ(admitted(as_value, field_equals("request", id), 2), Groups{i % 3}) << id;
    }
  }
}

TEST(KeyIndex, TheRuleForSevenDigitsAddsNoKeysToTimesOrUuids) {
  EXPECT_TRUE(literal_keys("2027-01-03T03:35:22.1234567-05:00").ids.empty());
  for (const char* uuid :
       {"abcdef12-7f3a-11ee-b962-0242120ac002", "abcdef12-7f3a-11ee-b962-024212ac0002"}) {
    const std::vector<LiteralKey> in_text = literal_keys(uuid).ids;
    ASSERT_EQ(in_text.size(), 2U) << uuid;
    EXPECT_EQ(keys_of_hex_id(uuid)->second, in_text[1].key) << uuid;
  }
}

TEST(KeyIndex, AnAddressIsFoundInLongerOnesUnlessItsEndsAreKnown) {
  const ReaderPtr reader =
      indexed({{"(10.1.2.3)"}, {"110.1.2.34"}, {"9910.1.2.3999"}, {"10.1.2.4"}, {"11.1.2.3"}});
  EXPECT_EQ(admitted(reader, text_contains("10.1.2.3")), (Groups{0, 1, 2}));
  EXPECT_EQ(admitted(reader, text_contains("(10.1.2.3)")), Groups{0});
}

TEST(KeyIndex, RandomIdsDoNotHideThatAWordIsAbsent) {
  std::mt19937_64 random(3);
  std::vector<Texts> groups(2, many(30'000, std::string(40, '*'), random));
  groups[1][7] += "SegFaulted";
  const ReaderPtr reader = indexed(groups);
  EXPECT_EQ(admitted(reader, text_contains("segfaulted"), 8), Groups{1});
  for (const char* word : {"timeout", "denied", "deadlock", "exception", "out of memory"})
    EXPECT_EQ(admitted(reader, text_contains(word), 8), Groups{}) << word;
}

TEST(KeyIndex, EpochTimesTakeFewKeysAndDoNotHideOtherNumbers) {
  std::mt19937_64 random(4);
  const Texts lines = many(5000, "at 1767229######", random);
  const ReaderPtr reader = indexed({lines, {"order 493817265540"}});
  EXPECT_LT(index_bytes(reader).size(), 200U);
  EXPECT_EQ(admitted(reader, text_contains(lines[9].substr(5))), Groups{0});
  EXPECT_EQ(admitted(reader, text_contains("493817265540")), Groups{1});
}

TEST(KeyIndex, AMergeEqualsAnIndexOfTheRowGroupsThatItKeeps) {
  std::mt19937_64 random(5);
  std::vector<Texts> groups(7);
  for (Texts& texts : groups) texts = {odd_text(random), odd_text(random)};
  const ReaderPtr first = indexed({groups[0], groups[1], groups[2]});
  const ReaderPtr second = indexed({groups[3], groups[4]});
  const ReaderPtr too_small = indexed({groups[5]}, event::kRaw, {});
  ASSERT_FALSE(too_small->footer().key_index.exists());
  const ReaderPtr merged = open_bytes(written_by([&](SegmentWriter& writer) {
    EXPECT_TRUE(writer.copy_row_group(first, 2) && writer.copy_row_group(second, 1) &&
                writer.add(rows_with(groups[6])) && writer.copy_row_group(first, 0) &&
                writer.copy_row_group(too_small, 0));
  }));
  const std::vector<Texts> kept = {groups[2], groups[4], groups[6], groups[0], groups[5]};
  EXPECT_EQ(index_bytes(merged), index_bytes(indexed(kept)));
  EXPECT_EQ(index_bytes(merged),
            index_bytes(indexed(kept, event::kRaw, {.data_bytes_min = 0, .loose_keys_max = 200})));
  EXPECT_TRUE(check_key_index(*merged->head()).has_value());
}

TEST(KeyIndex, KnowsTheRowGroupsWhoseLinesAreInDoubtAlsoAmongCopiedOnes) {
  const ReaderPtr without_notes = indexed({{R"({"a":"x"})"}});
  const auto pushed = [](const std::string& line) {
    event::EventBatch batch = rows_with({line});
    batch.set("a", event::Column::strings({"x"}, {}));
    batch.set(event::kAttachedNames, event::Column::strings({"app\xff"}, {}));
    return batch;
  };
  const auto fill = [&](SegmentWriter& writer) {
    for (const char* line : {R"({"a":"x"})", R"({"a":"y"})", R"({"a":"x","b":1})"})
      EXPECT_TRUE(writer.add(pushed(line)) && writer.cut());
    EXPECT_TRUE(writer.copy_row_group(without_notes, 0));
  };
  ReaderPtr reader = open_bytes(written_by(fill, {.data_bytes_min = 0}, /*has_summary=*/true));
  for (int merges = 0; merges < 2; ++merges) {
    EXPECT_EQ(admitted(reader, line_has_doubt("jDa")), (Groups{1, 3}));
    EXPECT_EQ(admitted(reader, line_has_doubt("jDb")), (Groups{2, 3}));
    reader = open_bytes(written_by([&](SegmentWriter& writer) {
      for (std::size_t group = 0; group < 4; ++group)
        EXPECT_TRUE(writer.copy_row_group(reader, group));
    }));
  }
}

TEST(KeyIndex, UnusedDictionaryEntriesLeaveNoKeys) {
  event::EventBatch batch = rows_with({"kept"}, "user");
  KeyExtractor extractor;
  const std::vector<Key> plain = extractor.extract(batch, 100);
  batch.set("user", event::Column::dictionary({1}, event::Column::strings({"erased", "kept"}, {})));
  EXPECT_EQ(extractor.extract(batch, 100), plain);
}

TEST(KeyIndex, RowGroupsBeyondTheMemoryLimitAreAlwaysCandidatesForIds) {
  std::mt19937_64 random(6);
  const std::vector<Texts> ids = {many(6000, kIdShapes[0], random),
                                  many(6000, kIdShapes[0], random)};
  const KeyIndexOptions tight{.data_bytes_min = 0, .loose_keys_max = 1, .memory_bytes_max = 1};
  const std::string absent = shaped(kIdShapes[0], random);
  EXPECT_EQ(admitted(indexed(ids, event::kRaw, tight), text_contains(absent)), Groups{1});
  EXPECT_EQ(admitted(indexed(ids, "span", tight), field_equals("span", ids[1].back())), Groups{1});
}

TEST(KeyIndex, AMergeNamesTheInputWhoseIndexIsDamaged) {
  std::string bytes =
      written_by([](SegmentWriter& writer) { EXPECT_TRUE(writer.add(rows_with({"some words"}))); });
  const std::uint64_t offset = open_bytes(bytes)->footer().key_index.bytes.offset;
  bytes[offset] ^= 1;
  const ReaderPtr input = open_bytes(bytes);
  EXPECT_EQ(check_key_index(*input->head()).error().code, ErrorCode::kCorruption);
  const std::string error =
      written_by([&](SegmentWriter& writer) { EXPECT_TRUE(writer.copy_row_group(input, 0)); });
  EXPECT_NE(error.find("segment seventeen: key index: bad checksum"), std::string::npos) << error;
}

// With other keys, searches would silently miss events in stored segments.
TEST(KeyIndex, TheKeysAndBytesOfVersionOneStayTheSame) {
  std::mt19937_64 random(7);
  std::vector<Texts> groups = {many(8000, std::string(30, '*'), random), {"12.5"}};
  for (std::string& line : groups[0]) line += " sent";
  for (const std::string& shape : kIdShapes)
    groups.push_back({shaped(shape, random), odd_text(random)});
  EXPECT_EQ(base::fnv32a(index_bytes(indexed(groups, "k8s.note"))), 2866837193U);
}

}  // namespace
}  // namespace lynxdb::segment::keys
