// The stages that rewrite a line or its labels give Loki's texts and classes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "query/logql/stages/pipeline_testing.h"

namespace lynxdb::logql::testing {
namespace {

Labels app_and_pod() { return {{"app", "x"}, {"pod", "y", LabelClass::kMetadata}}; }

TEST(LineFormat, ReplacesTheLine) {
  EXPECT_EQ(after("| line_format `{{.app}}{{.none}}: {{__line__}}`", "hi", app_and_pod()).line,
            "x: hi");
  EXPECT_EQ(after("| decolorize", "\x1b[1;31mred\x1b[0m!").line, "red!");
  EXPECT_THAT(refusal_of("| line_format `{{nonsense .a}}`"), ::testing::HasSubstr("nonsense"));
}

TEST(Formatting, ChangesOnlyTheErrorLabelsIfATemplateFails) {
  const Outcome outcome = after("| line_format `a{{div 1 0}}`", "hi");
  EXPECT_EQ(outcome.line, "hi");
  EXPECT_EQ(outcome.labels, with_error("TemplateFormatErr"));
  EXPECT_EQ(labels_after("| label_format app=`{{div 1 0}}`, b=`1`", "", app_and_pod()),
            with_error("TemplateFormatErr", "s:app=x b=1 m:pod=y"));
}

TEST(Formatting, BoundsAllTemplatesOfALineTogether) {
  const std::string line(500'000, 'x');
  for (const char* text : {"{{__line__}}", "{{range 100000}}{{end}}"}) {
    std::string stages = "| label_format first=`1`";
    for (int i = 0; i < 100; ++i) stages += ", a" + std::to_string(i) + "=`" + text + "`";
    const auto pipeline = pipeline_of(stages).value();
    for (int run = 0; run < 2; ++run) {
      event::Arena arena;
      Entry entry{.line = line};
      ASSERT_TRUE(pipeline->run(entry, arena));
      EXPECT_NE(find_label(entry.labels, "a1"), nullptr) << text;
      EXPECT_EQ(find_label(entry.labels, "a99"), nullptr) << text;
      EXPECT_EQ(label_value(entry.labels, kErrorLabel), "TemplateFormatErr") << text;
      EXPECT_LT(arena.memory_bytes(), 25'000'000U) << text;
    }
  }
}

TEST(Formatting, BoundsTheCopiesThatParsersMakeOfALine) {
  const std::string value = R"("\t)" + std::string(500'000, 'x') + '"';
  for (const std::string parser : {"json", "logfmt"}) {
    const std::string line = parser == "json" ? R"({"v":)" + value + "}" : "v=" + value;
    std::string stages = "| " + parser + " first=`v`";
    for (int i = 0; i < 100; ++i) stages += ", a" + std::to_string(i) + "=`v`";
    const auto pipeline = pipeline_of(stages).value();
    event::Arena arena;
    Entry entry{.line = line};
    ASSERT_TRUE(pipeline->run(entry, arena));
    EXPECT_EQ(label_value(entry.labels, "a1").size(), 500'001U) << parser;
    EXPECT_NE(label_value(entry.labels, kErrorLabel), "") << parser;
    EXPECT_LT(arena.memory_bytes(), 25'000'000U) << parser;
  }
}

TEST(LabelFormat, MakesParsedLabels) {
  EXPECT_EQ(labels_after("| label_format app=`{{.pod}}!`, pod=``", "", app_and_pod()),
            "app=y! pod=");
  EXPECT_EQ(labels_after("| label_format name=app, pod=none", "", app_and_pod()), "name=x m:pod=y");
}

TEST(LabelFormat, ShowsAllTemplatesTheSameLabels) {
  EXPECT_EQ(labels_after("| label_format app=`{{.pod}}`, pod=`{{.app}}`", "", app_and_pod()),
            "app=y pod=x");
  EXPECT_EQ(labels_after("| label_format a=app, b=`{{.a}}{{.app}}`", "", app_and_pod()),
            "a=x b=x m:pod=y");
}

TEST(LabelFormat, RefusesRepeatedTargetsAndTheErrorLabel) {
  EXPECT_NE(refusal_of("| label_format a=b, a=c"), "");
  EXPECT_NE(refusal_of("| label_format __error__=b"), "");
}

TEST(LabelLists, SelectByNameOrByValue) {
  EXPECT_EQ(labels_after(R"(| logfmt | drop app, a="1", b=~"1.+")", "a=1 b=1", app_and_pod()),
            "b=1 m:pod=y");
  EXPECT_EQ(labels_after(R"(| logfmt | keep pod, a="1", b!="1")", "a=1 b=1", app_and_pod()),
            "a=1 m:pod=y");
}

TEST(LabelLists, RemoveErrorLabelsOnlyByName) {
  EXPECT_EQ(labels_after("| json | keep a", "text", app_and_pod()), with_error("JSONParserErr"));
  EXPECT_EQ(labels_after("| json | drop __error__", "text"), "__error_details__=*");
  EXPECT_EQ(labels_after("| json | drop __error__, __error_details__", "text"), "");
}

}  // namespace
}  // namespace lynxdb::logql::testing
