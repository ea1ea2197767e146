// Any choice of strings comes back from its blocks, although only the front of each is
// decompressed.
#include "storage/segment/encoding/text_blocks.h"

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

namespace lynxdb::segment {
namespace {

// Some are empty, and a few are longer than a block.
std::vector<std::string> strings_for_blocks(std::size_t count, std::mt19937_64& random) {
  std::vector<std::string> strings(count);
  for (std::string& text : strings) {
    const std::size_t words = random() % 1500 == 0 ? 20'000 : random() % 6;
    for (std::size_t i = 0; i < words; ++i) text += "word" + std::to_string(random() % 300);
  }
  return strings;
}

TEST(TextBlocks, GiveBackAnyChoiceOfStrings) {
  std::mt19937_64 random(1);
  const std::vector<std::string> strings = strings_for_blocks(5000, random);
  for (const Compression method : {Compression::kNone, Compression::kLz4, Compression::kZstd}) {
    std::string bytes;
    put_text_blocks(std::vector<std::string_view>(strings.begin(), strings.end()), method, bytes);
    ChunkInput in(bytes);
    const TextBlocks blocks = TextBlocks::parse(in, strings.size()).value();
    std::vector<std::vector<std::uint32_t>> choices = {{}, {0}, {4999}, {1023, 1024}};
    for (const std::size_t one_in : {3, 40, 700, 700, 700, 3000}) {
      std::vector<std::uint32_t>& rows = choices.emplace_back();
      for (std::uint32_t row = 0; row < strings.size(); ++row)
        if (random() % one_in == 0) rows.push_back(row);
    }
    for (const std::vector<std::uint32_t>& rows : choices) {
      const TextValues found = blocks.at(rows).value();
      ASSERT_EQ(found.values.size(), rows.size());
      for (std::size_t i = 0; i < rows.size(); ++i) ASSERT_EQ(found.values[i], strings[rows[i]]);
    }
  }
}

TEST(TextBlocks, RefuseStringsThatEndOutsideTheirBlock) {
  for (const std::int64_t length : {-1, 5}) {
    std::string bytes;
    put_integers(std::vector<std::int64_t>{2, length, 1, 1}, bytes);
    base::put_varint(1, bytes);
    put_integers(std::vector<std::int64_t>{4}, bytes);
    put_compressed("abcdef", Compression::kNone, bytes);
    ChunkInput in(bytes);
    const TextBlocks blocks = TextBlocks::parse(in, 4).value();
    for (const std::uint32_t row : {1U, 2U}) EXPECT_FALSE(blocks.at({&row, 1}).has_value());
  }
}

TEST(CompressedBlock, GivesAFrontOfAnyLengthUnlessItIsCutShort) {
  std::mt19937_64 random(1);
  std::string text;
  while (text.size() < 700) text += "word" + std::to_string(random() % 30);
  std::string bytes;
  put_compressed(text, Compression::kLz4, bytes);
  ChunkInput in(bytes);
  const CompressedBlock block = take_compressed(in, text.size()).value();
  ASSERT_EQ(block.method, Compression::kLz4);
  for (std::size_t size = 0; size <= text.size(); ++size) {
    std::vector<char> room(text.size());
    ASSERT_TRUE(decompress_front(block, size, room.data()).has_value());
    ASSERT_EQ(std::string_view(room.data(), size), text.substr(0, size));
  }
  std::vector<char> room(text.size());
  for (std::size_t stored = 0; stored < block.stored.size() / 2; ++stored) {
    const CompressedBlock cut_short{block.method, block.size, block.stored.part(0, stored)};
    ASSERT_FALSE(decompress_front(cut_short, text.size() - 1, room.data()).has_value());
  }
}

}  // namespace
}  // namespace lynxdb::segment
