// A stand-in has the template and the root exception of the text that it stands for, whatever is
// around its values, and ordinary logs need few stand-ins.
#include "storage/segment/row_group_stand_ins.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>
#include <set>

#include "data/patterns/exceptions.h"
#include "data/patterns/message.h"
#include "data/patterns/template.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "storage/segment/codec_testing.h"

namespace lynxdb::segment {
namespace {

const std::string kStandInField = "_raw";

class StandInGroup {
 public:
  explicit StandInGroup(event::EventBatch batch)
      : batch_(std::move(batch)), encoded_(encode_row_group(batch_, Compression::kLz4)) {
    for (std::size_t i = 0; i < encoded_.size(); ++i)
      chunks_.push_back({batch_.fields()[i].name, encoded_[i].bytes});
  }

  // Gives the number of different stand-ins, or 0 if the texts themselves are to be read.
  std::size_t expect_same_patterns() const {
    const event::ColumnPtr stand_ins = decode_stand_ins(chunks_, kStandInField, nullptr).value();
    if (stand_ins == nullptr) return 0;
    const event::Column& texts = **batch_.find(kStandInField);
    std::set<std::string_view> distinct;
    for (std::size_t row = 0; row < texts.size() && !::testing::Test::HasFailure(); ++row) {
      EXPECT_EQ(stand_ins->is_null(row), texts.is_null(row));
      if (texts.is_null(row)) continue;
      const std::string_view text = texts.view(row).as_string();
      const std::string_view stand_in = stand_ins->view(row).as_string();
      distinct.insert(stand_in);
      EXPECT_EQ(pattern_of(stand_in), pattern_of(text)) << stand_in << "\n" << text;
    }
    return distinct.size();
  }

  // With a right checksum. Gives how many of the damaged chunks were refused.
  std::size_t read_damaged() const {
    const std::size_t place = *batch_.index_of(kStandInField);
    const std::string_view intact = encoded_[place].bytes;
    std::vector<NamedChunk> chunks = chunks_;
    std::size_t refused = 0;
    for (std::size_t at = 0; at + 4 < intact.size(); at += at / 40 + 1) {
      std::string damaged(intact.substr(0, intact.size() - 4));
      damaged[at] = static_cast<char>(damaged[at] ^ 0x05);
      base::put_fixed(base::crc32c(damaged), damaged);
      chunks[place].bytes = damaged;
      refused += decode_stand_ins(chunks, kStandInField, nullptr) ? 0 : 1;
    }
    return refused;
  }

 private:
  static std::string pattern_of(std::string_view text) {
    return patterns::with_exception(patterns::template_of(patterns::head_of_message(text)),
                                    patterns::hidden_root_exception(text));
  }

  event::EventBatch batch_;
  std::vector<EncodedChunk> encoded_;
  std::vector<NamedChunk> chunks_;
};

class TrickyLines {
 public:
  explicit TrickyLines(std::uint64_t seed) : random_(seed) {}

  // A few sentences. The first value of each is also a field, except in every third group.
  event::EventBatch batch(std::size_t rows) {
    struct Part {
      std::string literal;
      std::uint64_t kind = 0;
    };
    std::vector<std::vector<Part>> sentences(4);
    const std::uint64_t kind_of_field = below(kKinds);
    for (std::vector<Part>& parts : sentences) {
      parts.push_back(
          {below(4) == 0 ? "" : "some words that do not change" + glue(), kind_of_field});
      for (std::uint64_t n = below(4); n > 0; --n) parts.push_back({glue(), below(kKinds)});
      parts.push_back({below(4) == 0 ? "" : glue() + "and more of such words at the end", kKinds});
    }
    event::ColumnBuilder lines;
    event::ColumnBuilder field;
    for (std::size_t row = 0; row < rows; ++row) {
      std::string line;
      for (const Part& part : sentences[below(sentences.size())]) {
        const std::string text = value(part.kind);
        if (field.size() == row)
          part.kind < 2 ? field.append_int(std::stoll(text)) : field.append_string(text);
        line += part.literal + text;
      }
      below(50) == 0 ? lines.append_null() : lines.append_string(line);
    }
    event::EventBatch batch(rows);
    if (below(3) != 0) batch.set("field", field.finish());
    batch.set(kStandInField, lines.finish());
    return batch;
  }

 private:
  static constexpr std::uint64_t kKinds = 13;

  std::uint64_t below(std::uint64_t limit) { return random_() % limit; }
  std::string any_of(std::initializer_list<const char*> texts) {
    return texts.begin()[below(texts.size())];
  }
  std::string number() {
    const std::array<std::uint64_t, 6> limits = {10, 100, 1000, 10'000, 10'000'000, 200};
    const std::uint64_t size = below(limits.size());
    return std::to_string(below(limits.at(size)) + (size == 5 ? 1900 : 0));
  }
  std::string glue() {
    std::string text;
    for (std::uint64_t n = 1 + below(2); n > 0; --n)
      text += any_of({" ",     " ",     " ",      " ",    "=",    " k=",        "\"",  "\":",
                      ",",     ", ",    ":",      ".",    "-",    "/",          "(",   ")",
                      ";",     "ms ",   "d ",     "x",    "B ",   "%",          "_",   " ssh",
                      " Jan ", " Mon,", " UTC ",  " +",   " in ", " 10:20:30 ", "?q=", " Jan 2020 ",
                      "\t",    "@a.io", " /a/b?", ".com", "\n",   "Error: ",    "7",   ""});
    return text;
  }
  std::string value(std::uint64_t kind) {
    switch (kind) {
      case 0:
        return number();
      case 1:
        return std::to_string(std::stoll(number()) * (below(2) == 0 ? -1 : 1));
      case 2:
        return fmt::format("{}.{:02}", number(), below(100));
      case 3:
        return fmt::format("{:04}", below(2200));
      case 4:
        return fmt::format("{:02}", below(60));
      case 5:
        return fmt::format("{:08x}", below(1ULL << 32U) | (below(8) == 0 ? 0xccccccc0 : 0));
      case 6:
        return fmt::format("{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", below(1ULL << 32U), below(65536),
                           below(65536), below(65536), below(1ULL << 48U));
      case 7:
        return fmt::format("{}.{}.{}.{}", below(256), below(12), below(256), below(120));
      case 8:
        return fmt::format("{:02}:{:02}:{:02}.{:03}", below(24), below(60), below(60), below(1000));
      case 9:
        return any_of({"/a/b", "/x", "http://h/p", "a.com", "eth", "a/b/c", "1a%", "job_"}) +
               any_of({"", "?d=", "/", "-", "?m=Jan"}) + number();
      case 10:
        return any_of(
            {"Jan", "amy", "UTC", "5 Jan", "", " ", "a\nb.FooError: c", "2026T10", "-01"});
      case 11:
        return fmt::format("0x{:x}", below(1ULL << (4 + below(36))));
      case 12:
        return std::string(below(40) == 0 ? 990 : 3, 'w') + number();
      default:
        return "";
    }
  }

  std::mt19937_64 random_;
};

TEST(StandInsTest, ValuesInAnySurroundingsKeepTheirPatterns) {
  std::size_t with_stand_ins = 0;
  for (std::uint64_t seed = 0; seed < 400 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    with_stand_ins += StandInGroup(TrickyLines(seed).batch(600)).expect_same_patterns() > 0 ? 1 : 0;
  }
  EXPECT_GT(with_stand_ins, 50U);
}

event::EventBatch ordinary_lines() {
  constexpr std::size_t kRows = 4000;
  event::ColumnBuilder lines;
  event::ColumnBuilder paths;
  for (std::uint64_t row = 0; row < kRows; ++row) {
    const std::uint64_t n = base::mix64(row + 1);
    const std::string path = fmt::format("/api/{}/{}", n % 3 == 0 ? "users" : "carts", n % 99'991);
    paths.append_string(path);
    lines.append_string(fmt::format(
        "10:{:02}:{:02} served \"{}\" to 10.1.{}.{} in {}ms, bytes={} trace={:016x}", row / 60 % 60,
        row % 60, path, n >> 8U & 255U, n >> 16U & 255U, n % 3000, n % 70'001, base::mix64(n)));
  }
  event::EventBatch batch(kRows);
  batch.set("path", paths.finish());
  batch.set(kStandInField, lines.finish());
  return batch;
}

TEST(StandInsTest, OrdinaryLinesNeedFew) {
  const std::size_t stand_ins = StandInGroup(ordinary_lines()).expect_same_patterns();
  EXPECT_GT(stand_ins, 0U);
  EXPECT_LT(stand_ins, 10U);
}

TEST(StandInsTest, DamageIsRefusedOrHarmless) {
  EXPECT_GT(StandInGroup(ordinary_lines()).read_damaged(), 0U);
}

}  // namespace
}  // namespace lynxdb::segment
