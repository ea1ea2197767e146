// Texts come back from their templates, whichever way the largest value of a slot has them written.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

#include "segment/encoding/slot_text.h"
#include "segment/encoding/templates.h"

namespace lynxdb::segment {
namespace {

std::string encoded_templates(const std::vector<std::string>& texts) {
  const std::vector<std::string_view> views(texts.begin(), texts.end());
  return encode_templates(views, {}, false, Compression::kNone).value().bytes;
}

Result<TextValues> rendered(std::string_view bytes, std::size_t rows) {
  base::ByteReader in(bytes);
  return TRY(Templates::parse(in, rows, false, 0)).all({});
}

std::vector<std::string> texts_with_numbers_up_to(std::uint64_t largest, std::size_t rows) {
  std::mt19937_64 random(largest);
  std::vector<std::string> texts;
  for (std::size_t row = 0; row < rows; ++row) {
    const std::uint64_t n = row < 2 ? largest : random() % largest >> random() % 40;
    texts.push_back(row % 2 == 0
                        ? fmt::format("moved {} crates, worth {}.{:02}", n, n / 100, n % 100)
                        : fmt::format("a literal of more than 32 bytes and berth {}", n));
  }
  return texts;
}

TEST(TemplateRenderer, WritesNumbersOnBothSidesOfEachLimit) {
  for (std::size_t digits = 3; digits < kNumberDigitsMax; ++digits) {
    const std::uint64_t power = slot_text::kPowersOfTen[digits];
    for (const std::uint64_t largest : {power - 1, power}) {
      const std::vector<std::string> texts = texts_with_numbers_up_to(largest, 300);
      const TextValues back = rendered(encoded_templates(texts), texts.size()).value();
      ASSERT_EQ(std::vector<std::string>(back.values.begin(), back.values.end()), texts);
    }
  }
}

TEST(TemplateRenderer, RefusesOneByteMoreThanAnnouncedOverSeveralBlocks) {
  const std::vector<std::string> texts = texts_with_numbers_up_to(999'999, 16'000);
  const std::string bytes = encoded_templates(texts);
  base::ByteReader in(bytes);
  std::string less;
  base::put_varint(in.varint() - 1, less);
  less += in.take(in.remaining());
  EXPECT_EQ(rendered(bytes, texts.size()).value().values.back(), texts.back());
  EXPECT_FALSE(rendered(less, texts.size()));
}

}  // namespace
}  // namespace lynxdb::segment
