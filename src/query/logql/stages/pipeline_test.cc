// A pipeline reads only what its output needs, and that never changes the output.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <array>
#include <string>

#include "platform/base/random.h"
#include "query/logql/stages/pipeline_testing.h"

namespace lynxdb::logql::testing {
namespace {

using Names = WantedLabels::value_type;

std::string reads_of(std::string_view text, WantedLabels wanted) {
  const auto pipeline = pipeline_of(text, {std::move(wanted), false}).value();
  const WantedLabels& read = pipeline->labels_read();
  return (read ? fmt::format("{}", fmt::join(*read, ",")) : "all") +
         (pipeline->reads_line() ? " line" : "") + (pipeline->reads_clock() ? " clock" : "");
}

TEST(Pipelines, ReadOnlyWhatTheOutputNeeds) {
  EXPECT_EQ(reads_of("| json | logfmt | unpack | decolorize | line_format `{{.a}}`", Names{}), "");
  EXPECT_EQ(reads_of("| json | logfmt | drop __error__", Names{"__error__"}), "");
  EXPECT_EQ(reads_of("| pattern `<a> <b>` |= ``", Names{"c"}), "c");
  EXPECT_EQ(reads_of("| json", Names{"__error__"}), "__error__ line");
  EXPECT_EQ(reads_of("| logfmt | b=`1`", Names{"a_extracted"}), "a,a_extracted,b line");
  EXPECT_EQ(reads_of("| label_format a=b, c=`{{.d}}`, e=`{{.f}}`", Names{"a", "c"}), "a,b,c,d");
  EXPECT_EQ(reads_of("| keep a, b=`1`", std::nullopt), "__error__,__error_details__,a,b");
  EXPECT_EQ(reads_of("| keep a | json", std::nullopt), "all line");
  EXPECT_EQ(reads_of("| label_format a=`{{now}}`", Names{"a"}), "a clock");
}

TEST(Pipelines, SayWhichStageIsWrong) {
  const std::string text = "| json | pattern `<a><b>` | logfmt";
  const auto pipeline = pipeline_of(text);
  ASSERT_FALSE(pipeline);
  EXPECT_EQ(pipeline.error().code, ErrorCode::kParse);
  ASSERT_TRUE(pipeline.error().span);
  EXPECT_TRUE(text.substr(pipeline.error().span->offset, pipeline.error().span->length)
                  .ends_with("pattern `<a><b>`"));
}

// Few names and values, so that they often meet.
class RandomCases {
 public:
  // `@` stands for a label name.
  std::string stages() {
    constexpr std::array kStages = {"| json",
                                    "| json",
                                    "| logfmt",
                                    "| logfmt",
                                    "| logfmt --strict",
                                    "| logfmt --keep-empty",
                                    "| logfmt @, @=`b`",
                                    "| logfmt --strict @",
                                    "| json @, @=`a.b`",
                                    "| unpack",
                                    "| decolorize",
                                    "| pattern `<@>=<_> <z>`",
                                    "| regexp `(?P<@>\\d)`",
                                    "|= `1`",
                                    "!~ `x.*x`",
                                    "| @!=`1`",
                                    "| @=~`1|2|`",
                                    "| @>1 or @=``",
                                    "| @<2 and @>0 or @!=`x`",
                                    "| @!=ip(`::1`) or @!=`1`",
                                    "| __error__=``",
                                    "| line_format `a={{.@}} b={{.@}}`",
                                    "| line_format `{{div 2 .@}}`",
                                    "| label_format z=@",
                                    "| label_format a=@, b=`{{.@}}`, a_b=@, z=`{{div 2 .@}}`",
                                    "| label_format a_extracted=`{{__line__}}`",
                                    "| drop @",
                                    "| drop @=`1`, __error__",
                                    "| drop __error_details__",
                                    "| keep @, @, @=`1`"};
    std::string text;
    for (std::uint64_t n = random_.between(1, 5); n > 0; --n) {
      for (const char c : std::string_view(pick(kStages)))
        text += c == '@' ? std::string(pick(kNames)) : std::string(1, c);
      text += ' ';
    }
    return text;
  }

  std::string line() {
    constexpr std::array kKeys = {"a",           "b",  "a_b",    "a-b",
                                  "a_extracted", "ba", "_entry", "__error__"};
    constexpr std::array kJsonValues = {"1",    "2",          R"("x")",       R"("")",
                                        "null", R"({"b":2})", R"("a=2 b=1")", R"({"b":?})"};
    constexpr std::array kLogfmtTails = {
        "=1", "=2", "=x", "=", "", "=\"x a=2 b=1\"", "=\"", "=1=2", "\"", "=\"1\"b=2", "=\"\\q\""};
    const bool is_json = random_.chance(50);
    std::string text = is_json ? "{" : "";
    for (std::uint64_t n = random_.below(6); n > 0; --n) {
      const char* const key = pick(kKeys);
      text += is_json ? fmt::format(R"("{}":{},)", key, pick(kJsonValues))
                      : fmt::format("{}{} ", key, pick(kLogfmtTails));
    }
    return is_json && random_.chance(90) ? text + "}" : text;
  }

  Labels labels() {
    Labels labels;
    for (const char* name : kNames)
      if (random_.chance(25))
        labels.push_back({name, random_.chance(50) ? "1" : "x",
                          random_.chance(60) ? LabelClass::kStream : LabelClass::kMetadata});
    return labels;
  }

  Pipeline::Output output() {
    Pipeline::Output output{Names{}, random_.chance(30)};
    for (const char* name : kNames)
      if (random_.chance(25)) output.labels->emplace(name);
    for (const std::string_view name : {kErrorLabel, kErrorDetailsLabel})
      if (random_.chance(25)) output.labels->emplace(name);
    return output;
  }

 private:
  static constexpr std::array kNames = {"a", "b", "a_b", "a_extracted", "b_extracted"};

  template <std::size_t N>
  const char* pick(const std::array<const char*, N>& choices) {
    return choices[random_.below(N)];
  }

  base::Random random_{70};
};

Labels only_wanted(Labels labels, const WantedLabels& wanted) {
  std::erase_if(labels,
                [&](const Label& label) { return wanted && !wanted->contains(label.name); });
  return labels;
}

std::string visible_result(const Pipeline& pipeline, Entry entry, const Pipeline::Output& output) {
  event::Arena arena;
  if (!pipeline.run(entry, arena)) return "dropped";
  return fmt::format("{} | {}", shown_labels(only_wanted(entry.labels, output.labels)),
                     output.reads_line ? entry.line : "");
}

TEST(Pipelines, GiveTheSameOutputWhenNarrowed) {
  RandomCases cases;
  int passed = 0;
  for (int round = 0; round < 1500; ++round) {
    const std::string text = cases.stages();
    const Pipeline::Output output = cases.output();
    const auto full = pipeline_of(text);
    ASSERT_TRUE(full) << text << full.error().message;
    const auto narrowed = pipeline_of(text, output).value();
    for (int i = 0; i < 20; ++i) {
      const std::string line = cases.line();
      const Entry whole{.line = line, .labels = cases.labels()};
      const Entry least{.line = narrowed->reads_line() ? whole.line : "",
                        .labels = only_wanted(whole.labels, narrowed->labels_read())};
      const std::string expected = visible_result(**full, whole, output);
      passed += expected == "dropped" ? 0 : 1;
      for (const Entry& entry : {whole, least})
        ASSERT_EQ(visible_result(*narrowed, entry, output), expected)
            << text << "\non " << line << "\nwith " << shown_labels(whole.labels) << "\nfor "
            << fmt::format("{}", fmt::join(*output.labels, ","));
    }
  }
  EXPECT_GT(passed, 15'000);
}

}  // namespace
}  // namespace lynxdb::logql::testing
