#include "storage/segment/encoding/template_memory.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>

#include "storage/segment/chunk_codec.h"
#include "storage/segment/segment_test_support.h"

namespace lynxdb::segment {
namespace {

event::EventBatch batch_of_columns(
    std::initializer_list<std::pair<const char*, event::Value>> columns) {
  event::EventBatch batch(1);
  for (const auto& [name, value] : columns) batch.set(name, event::Column::constant(value, 1));
  return batch;
}

TEST(TemplateMemory, FollowsColumnsThatMoveAndForgetsWhenTheyChange) {
  const event::Value text = event::Value::string("a");
  const event::Value number = event::Value::integer(1);
  const event::EventBatch first = batch_of_columns({{"n", number}, {"s", text}});
  TemplateMemory memory;
  const auto learn = [&] {
    TemplateRules rules;
    rules.texts = {1};
    rules.of_context["n="].sibling = 0;
    memory.set_siblings(&first);
    memory.keep({.rules = rules, .values = 100, .text_bytes = 1000, .encoded_bytes = 100});
  };
  learn();
  const event::EventBatch moved = batch_of_columns({{"s", text}, {"n", number}});
  memory.set_siblings(&moved);
  const TemplateMemory::Lesson* lesson = memory.recall({}, 100, 1000);
  ASSERT_NE(lesson, nullptr);
  const TemplateRules rules = lesson->rules.value_or(TemplateRules());
  EXPECT_EQ(rules.texts, std::vector<std::uint32_t>{0});
  EXPECT_EQ(rules.of_context.at("n=").sibling, 1U);
  EXPECT_EQ(memory.recall({}, 100, 2000), nullptr);
  EXPECT_EQ(memory.recall({}, 300, 3000), nullptr);

  for (const event::EventBatch& changed :
       {batch_of_columns({{"n", number}}), batch_of_columns({{"n", number}, {"s", number}}),
        batch_of_columns({{"n", number}, {"t", text}})}) {
    learn();
    memory.set_siblings(&changed);
    EXPECT_EQ(memory.recall({}, 100, 1000), nullptr);
  }
}

// Texts of about one length and of three kinds, each of which needs rules of its own.
event::ColumnPtr drifting_texts(int kind, std::mt19937_64& random) {
  const auto word = [&](std::size_t size) {
    std::string letters(size, ' ');
    for (char& letter : letters) letter = static_cast<char>('g' + random() % 20);
    return letters;
  };
  event::ColumnBuilder builder;
  for (std::size_t row = 0; row < 2000; ++row) {
    const std::uint64_t number = random() % 1'000'000;
    builder.append_string(kind == 0   ? fmt::format("order {:06} has been paid in full", number)
                          : kind == 1 ? fmt::format("guest {} came in by gate {}", word(6), number)
                                      : word(34));
  }
  return builder.finish();
}

TEST(TemplateMemory, CostsLittleRoomWhenTextsChange) {
  std::mt19937_64 random(1);
  TemplateMemory memory;
  for (const int kind : {0, 0, 1, 1, 0, 2, 2, 0}) {
    const event::ColumnPtr texts = drifting_texts(kind, random);
    const std::size_t afresh = encode_chunk(*texts, {}).bytes.size();
    EXPECT_LE(encode_chunk(*texts, {.memory = &memory}).bytes.size(), afresh * 11 / 10) << kind;
  }
}

TEST(TemplateMemory, NoticesThatTextsHaveBegunToRepeatAnotherColumn) {
  std::mt19937_64 random(2);
  TemplateMemory memory;
  for (const bool repeats : {false, true}) {
    event::ColumnBuilder ids;
    event::ColumnBuilder messages;
    for (std::size_t row = 0; row < 2000; ++row) {
      const std::uint64_t id = random();
      ids.append_string(fmt::format("{:016x}", id));
      messages.append_string(fmt::format("handled request {:016x}", repeats ? id : random()));
    }
    event::EventBatch siblings(2000);
    siblings.set("id", ids.finish());
    const EncodedChunk chunk =
        encode_chunk(*messages.finish(), {.siblings = &siblings, .memory = &memory});
    EXPECT_EQ(chunk.needs.size(), repeats ? 1U : 0U);
  }
}

TEST(TemplateMemory, LosesNothingOfRowGroupsWhoseFieldsDrift) {
  std::string lines;
  for (std::size_t i = 0; i < 1200; ++i) {
    const std::size_t group = i / 100;
    // Which of the two is longer, and so is encoded later, changes.
    const std::string a = fmt::format("a{:0{}}", i * 7919, group % 2 == 0 ? 8 : 12);
    const std::string b = fmt::format("b{:0{}}", i * 104729, group % 2 == 0 ? 12 : 9);
    const std::string n = group % 5 == 4 ? fmt::format("\"n{}\"", i) : std::to_string(i * 31);
    lines += fmt::format(R"({{"time":{},"a":"{}","b":"{}","n":{},"message":"from {} to {} in {}"}})"
                         "\n",
                         1'700'000'000 + i, a, b, n, a, b, i * 31);
  }
  const event::EventBatch events = events_of(lines);
  WriterOptions options;
  options.row_group_rows = 100;
  expect_same_events(read_all(*open_bytes(segment_of({events}, options).bytes)), events);
}

}  // namespace
}  // namespace lynxdb::segment
