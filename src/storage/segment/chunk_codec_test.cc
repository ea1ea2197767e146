// A chunk promises to give back every value and null of any column, all rows or some; to refuse
// damaged bytes; and bounds that hold for every value.
#include "storage/segment/chunk_codec.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <limits>
#include <random>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "storage/segment/codec_testing.h"
#include "storage/segment/encoding/text_hits.h"

namespace lynxdb::segment {
namespace {

using event::Column;
using event::ColumnBuilder;
using event::ColumnPtr;
using event::NullBitmap;
using event::Value;
using Random = std::mt19937_64;

// --- Columns -------------------------------------------------------------------------------------

using ValueAt = Value (*)(Random& random, std::size_t row);

Value word(Random& random, std::size_t kinds) {
  return Value::string("w" + std::to_string(random() % kinds));
}

std::string random_text(Random& random, std::size_t size) {
  std::string text;
  for (std::size_t i = 0; i < size; ++i) text.push_back(static_cast<char>(random()));
  return text;
}

Value log_line(Random& random, std::size_t row) {
  std::string line = "GET /item/" + std::to_string(random() % 5000) + " in " +
                     std::to_string(random() % 100) + "." + std::to_string(random() % 10) +
                     " ms from 10." + std::to_string(random() % 256) + ".0." +
                     std::to_string(random() % 256) + " u" +
                     std::to_string(100'000 + random() % 900'000) + " trace=";
  for (int i = 0; i < 32; ++i) line += "0123456789abcdef"[random() % 16];
  if (row % 1000 == 7) line = "\xff\xfe \"odd\" line 007 " + random_text(random, 20);
  return Value::string(line);
}

// One of `kinds`: `shape` with a hexadecimal digit for each x, in upper case for X.
Value id(Random& random, std::size_t kinds, std::string shape) {
  Random of_id(random() % kinds);
  for (char& c : shape) {
    if (c == 'x') c = "0123456789abcdef"[of_id() % 16];
    if (c == 'X') c = "0123456789ABCDEF"[of_id() % 16];
  }
  return Value::string(std::move(shape));
}

Value uuid(Random& random, std::size_t kinds) {
  return id(random, kinds, "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx");
}

Value guid(Random& random, std::size_t) {
  return id(random, SIZE_MAX, "{XXXXXXXX-XXXX-XXXX-XXXX-XXXXXXXXXXXX}");
}

// The id of an event in a request, as a server makes it.
Value serial_id(std::size_t request, std::size_t event) {
  Random of_request(request);
  const std::uint64_t high = of_request();
  std::uint64_t low = of_request() / 2 + event;
  std::string text(26, '0');
  for (std::size_t i = text.size(); i-- > 0; low = i == 13 ? high : low / 32)
    text[i] = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"[low % 32];
  return Value::string(std::move(text));
}

Value any_scalar(Random& random, std::size_t row) {
  switch (random() % 6) {
    case 0:
      return Value::boolean(random() % 2 == 0);
    case 1:
      return Value::integer(static_cast<std::int64_t>(random()));
    case 2:
      return Value::floating(static_cast<double>(random() % 1000) / 10, random() % 3);
    case 3:
      return Value::timestamp(static_cast<std::int64_t>(row));
    case 4:
      return word(random, 9);
    default:
      return {};
  }
}

Value any_list(Random& random, std::size_t row) {
  std::vector<Value> values;
  for (std::size_t i = random() % 4; i > 0; --i) values.push_back(any_scalar(random, row));
  return Value::list(std::move(values));
}

struct Shape {
  const char* name;
  ValueAt value_at;
};

void PrintTo(const Shape& shape, std::ostream* out) { *out << shape.name; }

const Shape kShapes[] = {
    {"nulls", [](Random&, std::size_t) { return Value(); }},
    {"bools", [](Random& r, std::size_t) { return Value::boolean(r() % 7 == 0); }},
    {"ints", [](Random& r, std::size_t) { return Value::integer(static_cast<int>(r() % 900)); }},
    {"any ints", [](Random& r, std::size_t) { return Value::integer(static_cast<int>(r())); }},
    {"one int", [](Random&, std::size_t) { return Value::integer(5); }},
    {"times",
     [](Random& r, std::size_t row) {
       return Value::timestamp(static_cast<std::int64_t>(row * 1000 + r() % 900) * 1'000'000);
     }},
    {"decimals",
     [](Random& r, std::size_t) {
       return Value::floating(static_cast<double>(r() % 99'999) / 1000);
     }},
    {"decimals as printed",
     [](Random& r, std::size_t) {
       const auto integer = static_cast<double>(r() % 99'999);
       return Value::floating(integer / 1000, std::fmod(integer, 10) == 0 ? 3 : 0);
     }},
    {"versions",
     [](Random& r, std::size_t) {
       const auto minor = r() % 30;
       if (minor < 10) return Value::floating(3 + static_cast<double>(minor) / 10);
       return Value::floating(3 + static_cast<double>(minor) / 100, minor % 10 == 0 ? 2 : 0);
     }},
    {"floats of any digits",
     [](Random& r, std::size_t) {
       return Value::floating(std::bit_cast<double>(r()), r() % (event::kFractionDigitsMax + 1));
     }},
    {"any floats",
     [](Random& r, std::size_t) { return Value::floating(std::bit_cast<double>(r())); }},
    {"floats of few bits",
     [](Random& r, std::size_t) {
       return Value::floating(std::sqrt(static_cast<double>(r() % 5)));
     }},
    {"levels", [](Random& r, std::size_t) { return word(r, 4); }},
    {"users", [](Random& r, std::size_t) { return word(r, 40'000); }},
    {"one string", [](Random&, std::size_t) { return Value::string("same"); }},
    {"empty strings", [](Random&, std::size_t) { return Value::string(""); }},
    {"random strings",
     [](Random& r, std::size_t) { return Value::string(random_text(r, r() % 30)); }},
    {"long strings",
     [](Random& r, std::size_t row) {
       return Value::string(row % 500 == 0 ? std::string(100'000, 'x') : random_text(r, 3));
     }},
    {"log lines", log_line},
    {"uuids", [](Random& r, std::size_t) { return uuid(r, SIZE_MAX); }},
    {"guids", guid},
    {"ids in either case",
     [](Random& r, std::size_t row) {
       const char* const shapes[] = {"XXXXXXXX-XXXX-XXXX-XXXX-XXXXXXXXXXXX",
                                     "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx", "id XXXXXXXX",
                                     "id xxxxxxxx", "by XXXXXXXXXXXXXXXXXXXX"};
       return id(r, SIZE_MAX,
                 row % 97 == 96 ? "XXXXXXXX-xxxx-XXxx-XXXX-XXXXXXXXXXXX" : shapes[r() % 5]);
     }},
    {"ids between words",
     [](Random& r, std::size_t) {
       return id(r, SIZE_MAX,
                 "parent of the span: " + std::string(38, 'x') + "/" + std::string(16, 'x') + "!");
     }},
    {"serial ids", [](Random&, std::size_t row) { return serial_id(row / 500, 500 - row % 500); }},
    {"serial ids of interleaved requests",
     [](Random& r, std::size_t row) { return serial_id(row / 100 + r() % 5, r() % 40'000); }},
    {"serial ids among others",
     [](Random& r, std::size_t row) { return row == 2000 ? word(r, 9) : serial_id(1, row); }},
    {"lists of ints",
     [](Random& r, std::size_t) {
       return Value::list(std::vector<Value>(r() % 4, Value::integer(static_cast<int>(r() % 9))));
     }},
    {"lists", any_list},
    {"mixed", any_scalar},
    {"mixed with lists",
     [](Random& r, std::size_t row) {
       return r() % 3 == 0 ? any_list(r, row) : any_scalar(r, row);
     }},
};

// `null_share`: of 100.
ColumnPtr make(const Shape& shape, std::size_t rows, unsigned null_share) {
  Random random(rows * 31 + null_share);
  std::vector<Value> values;
  for (std::size_t row = 0; row < rows; ++row) {
    Value value = shape.value_at(random, row);
    values.push_back(random() % 100 < null_share ? Value() : std::move(value));
  }
  return Column::mixed(std::move(values));
}

std::string encoded(const Column& column, Compression compression = Compression::kZstd) {
  return encode_chunk(column, {.compression = compression}).bytes;
}

// Values by their bits: -0.0 is not 0.0.
bool same(const Value& a, const Value& b) {
  if (a.type() == event::Type::kFloat && b.type() == event::Type::kFloat) {
    return std::bit_cast<std::uint64_t>(a.as_float()) ==
               std::bit_cast<std::uint64_t>(b.as_float()) &&
           a.fraction_digits() == b.fraction_digits();
  }
  return a == b;
}

void expect_same(const Column& actual, const Column& expected,
                 std::span<const std::uint32_t> rows) {
  ASSERT_EQ(actual.size(), rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    ASSERT_TRUE(same(actual.value(i), expected.value(rows[i])))
        << "row " << rows[i] << ": " << testing::PrintToString(actual.value(i)) << " for "
        << testing::PrintToString(expected.value(rows[i]));
  }
}

std::vector<std::uint32_t> every(std::size_t step, std::size_t rows) {
  std::vector<std::uint32_t> result;
  for (std::size_t row = 0; row < rows; row += step) {
    result.push_back(static_cast<std::uint32_t>(row));
  }
  return result;
}

// --- Round trips ---------------------------------------------------------------------------------

class Chunk : public testing::TestWithParam<Shape> {};
INSTANTIATE_TEST_SUITE_P(Shapes, Chunk, testing::ValuesIn(kShapes));

TEST_P(Chunk, GivesBackEveryValueAndNull) {
  for (const std::size_t rows : {0, 1, 2, 63, 1023, 1024, 3000}) {
    for (const unsigned null_share : {0U, 3U, 97U}) {
      SCOPED_TRACE(testing::Message() << rows << " rows, nulls " << null_share);
      const ColumnPtr column = make(GetParam(), rows, null_share);
      for (const Compression compression :
           {Compression::kNone, Compression::kLz4, Compression::kZstd}) {
        const std::string bytes = encoded(*column, compression);
        const auto back = decode_chunk(bytes, nullptr);
        ASSERT_TRUE(back.has_value()) << back.error().message;
        expect_same(**back, *column, every(1, rows));
      }
    }
  }
}

TEST_P(Chunk, GivesBackAFullRowGroup) {
  const ColumnPtr column = make(GetParam(), 65'536, 1);
  const auto back = decode_chunk(encoded(*column), nullptr);
  ASSERT_TRUE(back.has_value()) << back.error().message;
  expect_same(**back, *column, every(1, column->size()));
}

// What is alike in each row is compressed to almost nothing.
TEST(Chunk, GivesBackMillionsOfValuesThatAreAlike) {
  constexpr std::size_t kRows = 65'536;
  constexpr int kEach = 20;
  std::string words;
  std::vector<Value> numbers;
  for (int i = 0; i < kEach; ++i) {
    words += " a1b2c3d4";
    numbers.push_back(Value::floating(std::sqrt(2.0 + i)));
  }
  ColumnBuilder texts;
  ColumnBuilder lists;
  for (std::size_t row = 0; row < kRows; ++row) {
    texts.append_string("id=" + std::to_string(row * 7919 % 100'003) + words);
    lists.append(Value::list(numbers));
  }
  for (const ColumnPtr& column : {texts.finish(), lists.finish()}) {
    const std::string bytes = encoded(*column);
    const auto reader = ChunkReader::open(bytes, nullptr);
    ASSERT_TRUE(reader.has_value());
    const std::vector<std::uint32_t> some = every(997, kRows);
    const auto back = reader->rows_at(some);
    ASSERT_TRUE(back.has_value()) << back.error().message;
    expect_same(**back, *column, some);
  }
}

TEST_P(Chunk, GivesBackTheRowsAskedFor) {
  for (const unsigned null_share : {0U, 30U}) {
    const ColumnPtr column = make(GetParam(), 5000, null_share);
    const std::string bytes = encoded(*column);
    const auto reader = ChunkReader::open(bytes, nullptr);
    ASSERT_TRUE(reader.has_value());
    for (const auto& rows :
         {std::vector<std::uint32_t>{}, std::vector<std::uint32_t>{0},
          std::vector<std::uint32_t>{4999}, every(1, 5000), every(7, 5000), every(1000, 5000)}) {
      SCOPED_TRACE(testing::Message() << rows.size() << " rows, nulls " << null_share);
      const auto back = reader->rows_at(rows);
      ASSERT_TRUE(back.has_value()) << back.error().message;
      expect_same(**back, *column, rows);
    }
  }
}

TEST(Chunk, GivesBackDictionaryColumns) {
  ColumnBuilder entries;
  for (const char* entry : {"error", "info", "unused", "info"}) entries.append_string(entry);
  NullBitmap nulls;
  nulls.set(2);
  const ColumnPtr column = Column::dictionary({1, 0, 0, 3, 1, 1}, entries.finish(), nulls);
  const auto back = decode_chunk(encoded(*column), nullptr);
  ASSERT_TRUE(back.has_value());
  expect_same(**back, *column, every(1, 6));
  ASSERT_EQ((*back)->kind(), event::Kind::kDictionary);
  EXPECT_THAT((*back)->dictionary()->string_values(), testing::ElementsAre("error", "info"));
}

TEST(Chunk, GivesBackFloatsBitByBit) {
  const std::vector<double> odd = {-0.0, 0.0,    0.1,  -0.1,  1e308,    5e-324,
                                   1e-7, 123.45, 1e17, -1e15, 0.1 + 0.2};
  std::vector<double> values;
  for (std::size_t i = 0; i < 2000; ++i) {
    values.push_back(i % 100 == 0 ? odd[i / 100 % odd.size()] : static_cast<double>(i) / 4);
  }
  const ColumnPtr column = Column::floats(values);
  const auto back = decode_chunk(encoded(*column), nullptr);
  ASSERT_TRUE(back.has_value());
  expect_same(**back, *column, every(1, values.size()));
}

// Most programs print all numbers of a kind with as many digits: that costs no bytes.
TEST(Chunk, StoresDigitsThatAllValuesWerePrintedWithForNothing) {
  std::vector<double> values;
  std::vector<std::uint8_t> digits;
  for (int i = 0; i < 2000; ++i) {
    values.push_back(i * 7919 % 5000 / 1000.0);
    digits.push_back(i * 7919 % 10 == 0 ? 3 : 0);
  }
  const std::string plain = encoded(*Column::floats(values));
  const std::string printed = encoded(*Column::floats(values, {}, digits));
  EXPECT_EQ(plain[0], 1);
  EXPECT_EQ(printed[0], 2);
  EXPECT_LE(printed.size(), plain.size());
}

// The text of a row refers to its other columns, whose numbers say how they were written.
TEST(Chunk, GivesBackTextBesideDecimalsAsItWasWritten) {
  const std::vector<std::string> written = {"0.010", "1.0",  "-0.0", "100.00", "5",
                                            "0.123", "3.10", "3.1",  "5.0",    "0.000"};
  for (const bool keeps_digits : {true, false}) {
    SCOPED_TRACE(keeps_digits);
    ColumnBuilder numbers;
    ColumnBuilder lines;
    for (std::size_t row = 0; row < 1000; ++row) {
      const std::string& text = written[row * 7 % written.size()];
      const event::ValueView number =
          event::ValueView::floating(event::parse_number(text)->type() == event::Type::kInt
                                         ? static_cast<double>(event::parse_number(text)->as_int())
                                         : event::parse_number(text)->as_float());
      numbers.append(keeps_digits ? event::as_written(number, text) : number);
      lines.append_string("id=" + std::to_string(row) + " took=" + text + " s");
    }
    event::EventBatch siblings(1000);
    siblings.set("took", numbers.finish());
    const ColumnPtr column = lines.finish();
    const EncodedChunk chunk = encode_chunk(*column, {Compression::kZstd, &siblings});
    const auto took = decode_chunk(encoded(**siblings.find("took")), nullptr);
    ASSERT_TRUE(took.has_value()) << took.error().message;
    event::EventBatch read(1000);
    read.set("took", *took);
    const auto back = decode_chunk(chunk.bytes, nullptr, &read);
    ASSERT_TRUE(back.has_value()) << back.error().message;
    expect_same(**back, *column, every(1, column->size()));
  }
}

TEST(Chunk, TellsItsDistinctStringsWithoutItsRows) {
  const ColumnPtr column = make({"", [](Random& r, std::size_t) { return word(r, 3); }}, 500, 10);
  const EncodedChunk chunk = encode_chunk(*column, {});
  const auto reader = ChunkReader::open(chunk.bytes, nullptr);
  const auto dictionary = reader->dictionary();
  ASSERT_TRUE(dictionary.has_value());
  EXPECT_THAT((*dictionary)->string_values(), testing::ElementsAre("w0", "w1", "w2"));
  EXPECT_EQ(chunk.stats.distinct, 3U);
  const std::string ints = encoded(*make(kShapes[2], 500, 0));
  EXPECT_EQ(*ChunkReader::open(ints, nullptr)->dictionary(), nullptr);
}

TEST(Chunk, HasADictionaryOfMostlyDistinctStringsUnlessItIsClearlyLarger) {
  const auto has_dictionary = [](ValueAt value_at) {
    const std::string bytes = encoded(*make({"", value_at}, 2000, 0));
    return *ChunkReader::open(bytes, nullptr)->dictionary() != nullptr;
  };
  // 63 % of the values are distinct.
  EXPECT_TRUE(has_dictionary([](Random& r, std::size_t) { return uuid(r, 2000); }));
  EXPECT_TRUE(has_dictionary([](Random& r, std::size_t) { return id(r, 2000, "/item/xxxxxx"); }));
  EXPECT_FALSE(has_dictionary([](Random& r, std::size_t) { return word(r, 2000); }));
}

TEST(Chunk, SearchesTheTemplatesOfADictionaryExactly) {
  const ValueAt line = [](Random& r, std::size_t) {
    const std::size_t n = r() % 2000;
    return Value::string((n % 10 == 0 ? "refused by port " : "accepted the user ") +
                         std::to_string(n * 7919) + " again");
  };
  const ColumnPtr column = make({"", line}, 6000, 0);
  const std::string bytes = encoded(*column, Compression::kLz4);
  const auto reader = ChunkReader::open(bytes, nullptr);
  ASSERT_GT((*reader->dictionary())->size(), 1000U);
  for (const char* literal : {"refused", "port 7", "79", "user", "0 again", "absent"}) {
    const auto hits = reader->text_hits(LiteralQuery(literal), {0, column->size()}, {});
    ASSERT_TRUE(hits.has_value());
    for (std::size_t row = 0; row < column->size(); ++row) {
      const bool holds = column->view(row).as_string().find(literal) != std::string_view::npos;
      ASSERT_EQ(hits->text.empty() ? 0 : hits->text[row], holds ? kHolds : 0) << literal;
    }
  }
}

// --- Size ----------------------------------------------------------------------------------------

TEST(Chunk, StoresLogLinesInFewMoreBytesThanTheirRandomParts) {
  const ColumnPtr column = make({"", log_line}, 20'000, 0);
  const double bytes_per_row = static_cast<double>(encoded(*column).size()) / 20'000;
  // 16 of the trace, 13 bits of the item, 10 of the time, 16 of the address, 20 of the user.
  EXPECT_LT(bytes_per_row, 16 + 59.0 / 8 + 1.5);
}

TEST(Chunk, StoresIdsInUpperCaseAsBytes) {
  const ValueAt few = [](Random& r, std::size_t) { return id(r, 300, std::string(32, 'X')); };
  const ValueAt listed = [](Random& r, std::size_t) {
    return Value::list({guid(r, 0), guid(r, 0)});
  };
  // Each with the bytes of its different ids.
  for (const auto& [value_at, id_bytes] :
       {std::pair<ValueAt, std::size_t>(guid, 2000 * 16), {few, 300 * 16}, {listed, 4000 * 16}}) {
    const ColumnPtr column = make({"", value_at}, 2000, 0);
    EXPECT_LT(encoded(*column, Compression::kLz4).size(), id_bytes + 3000);
  }
}

TEST(Chunk, StoresAFewIdsThatManyLinesShareOnce) {
  const ValueAt line = [](Random& r, std::size_t) {
    return id(r, 500, "session " + std::string(64, 'X') + " took " + std::to_string(r() % 999));
  };
  EXPECT_LT(encoded(*make({"", line}, 20'000, 0), Compression::kLz4).size(), 20'000U * 5);
}

TEST(Chunk, RefersToTheIdInAUrlRatherThanKeepADictionaryOfRareUrls) {
  const ColumnPtr ids = make({"", [](Random& r, std::size_t) { return uuid(r, 2000); }}, 2000, 0);
  ColumnBuilder urls;
  for (std::size_t row = 0; row < ids->size(); ++row)
    urls.append_string("/orders/" + std::string(ids->view(row).as_string()));
  event::EventBatch siblings(ids->size());
  siblings.set("id", ids);
  const EncodedChunk chunk = encode_chunk(*urls.finish(), {.siblings = &siblings});
  EXPECT_THAT(chunk.needs, testing::ElementsAre("id"));
  EXPECT_LT(chunk.bytes.size(), 100U);
}

// --- Damage --------------------------------------------------------------------------------------

// Every read of a damaged chunk, with the checksum set right: chance never does that.
void read_with_right_checksum(std::string bytes) {
  bytes.resize(bytes.size() - 4);
  base::put_fixed(base::crc32c(bytes), bytes);
  const auto reader = ChunkReader::open(bytes, nullptr);
  if (!reader) return;
  const auto column = reader->column();
  if (column) {
    std::string text;
    for (std::size_t row = 0; row < (*column)->size() && row < 100; ++row) {
      event::append_json((*column)->view(row), text);
    }
  }
  if (reader->rows() > 3) {
    (void)reader->rows_at(std::vector<std::uint32_t>{0, 3}).has_value();
  }
  (void)reader->dictionary().has_value();
}

TEST_P(Chunk, IsRefusedWithAnyByteChanged) {
  const std::string intact = encoded(*make(GetParam(), 300, 10));
  for (std::size_t at = 0; at < intact.size(); at += intact.size() / 2000 + 1) {
    std::string damaged = intact;
    damaged[at] = static_cast<char>(damaged[at] ^ 0x41);
    EXPECT_FALSE(decode_chunk(damaged, nullptr).has_value()) << at;
  }
  for (std::size_t cut = 0; cut < intact.size(); cut += intact.size() / 500 + 1) {
    EXPECT_FALSE(decode_chunk(intact.substr(0, cut), nullptr).has_value()) << cut;
  }
}

TEST_P(Chunk, IsNeverReadOutsideItsBytes) {
  for (const std::size_t rows : {5, 300}) {
    const std::string intact = encoded(*make(GetParam(), rows, 10));
    for (std::size_t at = 0; at + 4 < intact.size(); at += intact.size() / 400 + 1) {
      for (const int flip : {0x01, 0x80, 0xff}) {
        std::string damaged = intact;
        damaged[at] = static_cast<char>(damaged[at] ^ flip);
        read_with_right_checksum(damaged);
      }
    }
  }
}

TEST(Chunk, StoresSerialIdsInLessThanAByte) {
  constexpr std::size_t kRows = 20'000;
  const Shape ids{"", [](Random&, std::size_t row) { return serial_id(row / 500, kRows - row); }};
  const ColumnPtr column = make(ids, kRows, 0);
  EXPECT_GE(encoded(*column)[0], 4);
  EXPECT_LT(encoded(*column).size(), kRows / 4);
}

TEST(Chunk, NamesAnUnknownVersion) {
  std::string bytes = encoded(*Column::ints({1}));
  bytes[0] = 7;
  bytes.resize(bytes.size() - 4);
  base::put_fixed(base::crc32c(bytes), bytes);
  const auto back = decode_chunk(bytes, nullptr);
  ASSERT_FALSE(back.has_value());
  EXPECT_THAT(back.error().message, testing::HasSubstr("unknown version 7"));
}

// --- Statistics ----------------------------------------------------------------------------------

TEST_P(Chunk, HasBoundsThatHoldForEveryValue) {
  const ColumnPtr column = make(GetParam(), 2000, 20);
  const ChunkStats stats = encode_chunk(*column, {}).stats;
  EXPECT_EQ(stats.rows, column->size());
  EXPECT_EQ(stats.null_count, column->null_count());
  if (stats.min.is_null()) return;
  for (std::size_t row = 0; row < column->size(); ++row) {
    const Value value = column->value(row);
    if (value.is_null()) continue;
    ASSERT_EQ(value.type(), stats.type);
    if (value.type() == event::Type::kString) {
      ASSERT_LE(stats.min.as_string(), value.as_string());
      if (!stats.max.is_null()) ASSERT_GE(stats.max.as_string(), value.as_string());
    } else {
      ASSERT_LE(event::sort_compare(stats.min, value), 0);
      ASSERT_GE(event::sort_compare(stats.max, value), 0);
    }
  }
}

TEST(ChunkStats, CutsLongStringsToBoundsThatStillHold) {
  const std::string a(129, 'a');
  const std::string b = std::string(31, 'b') + std::string(100, '\xff');
  ColumnBuilder builder;
  builder.append_string(a);
  builder.append_string(b);
  const ChunkStats stats = encode_chunk(*builder.finish(), {}).stats;
  EXPECT_EQ(stats.min, Value::string(std::string(32, 'a')));
  EXPECT_EQ(stats.max, Value::string(std::string(30, 'b') + "c"));
}

TEST(ChunkStats, KeepsStringsOfUpTo128BytesWhole) {
  const std::string stem(127, 'a');
  ColumnBuilder builder;
  for (std::size_t i = 0; i < 3000; ++i)
    builder.append_string(stem.substr(4) + std::to_string(5999 - i));
  builder.append_string(stem + "z");
  const ChunkStats stats = encode_chunk(*builder.finish(), {}).stats;
  EXPECT_EQ(stats.min, Value::string(stem.substr(4) + "3000"));
  EXPECT_EQ(stats.max, Value::string(stem + "z"));
}

TEST(ChunkStats, HasNoUpperBoundWhereNoneIsShortEnough) {
  ColumnBuilder builder;
  builder.append_string(std::string(140, '\xff'));
  const ChunkStats stats = encode_chunk(*builder.finish(), {}).stats;
  EXPECT_EQ(stats.min, Value::string(std::string(32, '\xff')));
  EXPECT_TRUE(stats.max.is_null());
}

TEST(ChunkStats, SaysThatTypesAreMixed) {
  const ChunkStats stats =
      encode_chunk(*Column::mixed({Value::integer(1), Value::string("x")}), {}).stats;
  EXPECT_TRUE(stats.mixed);
  EXPECT_EQ(stats.type, event::Type::kNull);
  EXPECT_TRUE(stats.min.is_null());
}

}  // namespace
}  // namespace lynxdb::segment
