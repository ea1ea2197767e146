// Texts come back from their templates, whichever way the largest value of a slot has them written.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "storage/segment/encoding/slot_text.h"
#include "storage/segment/encoding/template_layout.h"
#include "storage/segment/encoding/templates.h"

namespace lynxdb::segment {
namespace {

std::string encoded_templates(const std::vector<std::string>& texts) {
  const std::vector<std::string_view> views(texts.begin(), texts.end());
  return encode_templates(views, {}, false, Compression::kNone).value().bytes;
}

Result<TextValues> rendered(std::string_view bytes, std::size_t rows) {
  ChunkInput in(bytes);
  return TRY(Templates::parse(in, rows, false, 0, TableForm::kSplit)).all({});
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

TEST(TemplateRenderer, WritesColumnsOfOneTemplate) {
  for (const char* form : {"u{0:06}", "shard {0} is up", "ORD-{1}", "n={2}", "10.0.{3}.{4}",
                           "{5:016x}", "{6:08x}-{7:04x}-{7:04x}-{7:04x}-{6:08x}{7:04x}"}) {
    std::mt19937_64 random(1);
    std::vector<std::string> texts;
    for (int row = 0; row < 1500; ++row) {
      const std::uint64_t n = random();
      texts.push_back(fmt::format(fmt::runtime(form), n % 99'999, n % 99'999'999,
                                  n % 999'999'999'999, n % 256, n / 256 % 256, n, n >> 32U,
                                  n % 65'536));
    }
    const TextValues back = rendered(encoded_templates(texts), texts.size()).value();
    ASSERT_EQ(std::vector<std::string>(back.values.begin(), back.values.end()), texts) << form;
  }
}

TEST(TemplateRenderer, WritesRowsOfRareTemplates) {
  std::mt19937_64 random(2);
  std::vector<std::string> texts = texts_with_numbers_up_to(999'999, 20'000);
  for (std::size_t row = 3; row < texts.size(); row += 3) {
    const std::uint64_t n = random();
    std::string marks;  // Never a slot: they give a row a template of its own, or two rows one.
    for (std::size_t rest = row / 20; rest > 0; rest /= 6) marks += "!?;|~^"[rest % 6];
    texts[row] = fmt::format("id {:016x} moved {} crates to 10.0.0.{}", n, n % 5000, n % 256);
    if (row % 5 == 0) texts[row] += marks;
  }
  const std::string bytes = encoded_templates(texts);
  ChunkInput in(bytes);
  const Templates templates =
      Templates::parse(in, texts.size(), false, 0, TableForm::kSplit).value();
  EXPECT_GT(templates.layout().templates.size(), 500U);
  const TextValues back = templates.all({}).value();
  EXPECT_EQ(std::vector<std::string>(back.values.begin(), back.values.end()), texts);
}

TEST(TemplateRenderer, WritesWordsOfADictionaryOnBothSidesOfACell) {
  std::mt19937_64 random(3);
  std::vector<std::string> words;
  for (int i = 0; i < 600; ++i) {
    std::string& word = words.emplace_back();
    while (std::ssize(word) < 3 + i % 40) word += static_cast<char>('g' + random() % 20);
  }
  std::vector<std::string> texts;
  const auto word = [&] { return words[random() % words.size()]; };
  for (int row = 0; row < 20'000; ++row)
    texts.push_back(fmt::format("the shelf {} of the hall {} is empty", word(), word()));
  const std::vector<std::string_view> views(texts.begin(), texts.end());
  const std::string bytes = encode_templates(views, {}, true, Compression::kNone).value().bytes;
  ChunkInput in(bytes);
  const Templates templates =
      Templates::parse(in, texts.size(), true, 0, TableForm::kSplit).value();
  ASSERT_TRUE(std::ranges::any_of(templates.layout().values, [](const auto& slot) {
    return !slot->all().value().codes.empty();
  }));
  EXPECT_EQ(templates.all({}).value().values, views);
  const std::vector<std::uint32_t> few = {0, 63, 64, 4000, 19'999};
  const TextValues some = templates.at(few, {}).value();
  for (std::size_t i = 0; i < few.size(); ++i) EXPECT_EQ(some.values[i], texts[few[i]]);
}

TEST(TemplateRenderer, RefusesOneByteMoreThanAnnouncedOverSeveralBlocks) {
  const std::vector<std::string> texts = texts_with_numbers_up_to(999'999, 16'000);
  const std::string bytes = encoded_templates(texts);
  ChunkInput in(bytes);
  std::string less;
  base::put_varint(in.varint() - 1, less);
  less += in.take(in.remaining());
  EXPECT_EQ(rendered(bytes, texts.size()).value().values.back(), texts.back());
  EXPECT_FALSE(rendered(less, texts.size()));
}

}  // namespace
}  // namespace lynxdb::segment
