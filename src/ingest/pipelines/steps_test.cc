// Each step changes only the events that it selects, pipelines run in the order of their names, and
// steps that could lose or multiply events are refused.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "data/event/stream_marks.h"
#include "ingest/pipelines/preview.h"
#include "ingest/pipelines/program.h"
#include "platform/base/result_testing.h"

namespace lynxdb::pipelines {
namespace {

using enum StepSpec::Kind;
using ::testing::UnorderedElementsAre;

// For each event its outcome and the new values of the fields that changed.
std::vector<std::string> changes_by(std::vector<Spec> specs, std::string lines) {
  const ProgramPtr program = Program::compile(std::move(specs), {}).value();
  std::vector<std::string> changes;
  Counts counts;
  preview(*program, parse_as_ingest(std::move(lines), {}, {})->front(), counts,
          [&](const EventPreview& event) {
            std::string& text = changes.emplace_back(event.outcome());
            if (event.is_dropped) return;
            for (const std::string_view name : event.changed_fields())
              text += " " + std::string(name) + "=" +
                      event::text(field_value(event.after, name, event.row));
          });
  return changes;
}

TEST(PipelineSteps, ChangeOnlyTheEventsThatTheySelect) {
  const std::string lines =
      R"({"app":"shop","body":"{\n \"ms\": 7,\n \"time\":\"2020-01-02T03:04:05Z\"}"})"
      "\n"
      R"({"app":"shop","body":"user=amy\n  at line=2"})"
      "\n"
      R"({"app":"shop","body":5})"
      "\n"
      R"({"app":"mail","body":"user=bob"})";
  const std::pair<StepSpec, std::vector<std::string>> cases[] = {
      {{.kind = kParse, .text = "body"},
       {"changed _time=2020-01-02T03:04:05Z ms=7 time=2020-01-02T03:04:05Z",
        "changed line=2 user=amy", "unchanged"}},
      {{.kind = kRun, .text = "rename app AS service | eval _time=60", .when = "body=5"},
       {"unchanged", "unchanged", "changed _time=1970-01-01T00:01:00Z app= service=shop"}},
      {{.kind = kRoute, .text = "users", .when = "user"},
       {"unchanged", "changed _index=users", "unchanged"}},
      {{.kind = kDrop, .when = "NOT user"}, {"dropped", "unchanged", "dropped"}}};
  for (auto [step, expected] : cases) {
    expected.emplace_back("unchanged");
    EXPECT_EQ(changes_by({{.name = "p", .match = "app=shop", .steps = {step}}}, lines), expected);
  }
}

// The values that begin with "v-" after the steps. Events have the mark of a Loki push if asked.
std::vector<std::string> values_after(const std::vector<StepSpec>& steps, std::string lines,
                                      bool is_pushed = false) {
  ingest::IngestBatch batch;
  batch.batch = parse_as_ingest(std::move(lines), {}, {})->front();
  if (is_pushed) {
    std::string names(batch.batch.column(event::kAttachedNames)->view(0).as_string());
    event::append_mark(event::Mark::kClasses, "", names);
    batch.batch.set(event::kAttachedNames, event::Column::constant(event::Value::string(names), 1));
  }
  Program::compile({{.name = "p", .steps = steps}}, {}).value()->run(batch);
  std::vector<std::string> values;
  for (std::size_t row = 0; row < batch.batch.rows(); ++row)
    for (const event::Field& field : batch.batch.fields())
      if (const std::string text = event::text(field.column->view(row)); text.starts_with("v-"))
        values.push_back(field.name + "=" + text);
  return values;
}

std::vector<StepSpec> run_of(const char* commands) { return {{.kind = kRun, .text = commands}}; }

TEST(PipelineSteps, LeaveNoCopyOfAFieldThatTheyRemoveReplaceOrMask) {
  const std::string lines =
      R"({"event":"a pin=v-7","fields":{"pin":"v-1","otel.resource.pin":"v-2","ddtags.pin":"v-3",)"
      R"("otel.scope.attributes.pin":"v-4","pin_extracted":"v-5","pin_extracted_extracted":"v-6",)"
      R"("env":"v-8","otel.resource.env":"v-9"}})";
  EXPECT_THAT(values_after(run_of("eval n=1"), lines), ::testing::Contains("line.pin=v-7"));
  const StepSpec rename{.kind = kRun, .text = "rename pin AS code"};
  const std::vector<StepSpec> cases[] = {run_of("fields - pin"),
                                         run_of("eval pin=md5(pin)"),
                                         run_of("eval pin=null()"),
                                         run_of(R"(eval pin="x")"),
                                         {rename, {.kind = kRun, .text = "fields - code"}},
                                         {{.kind = kMask, .mask = {.fields = {"pin"}}}}};
  for (const std::vector<StepSpec>& steps : cases)
    EXPECT_THAT(values_after(steps, lines, /*is_pushed=*/true),
                UnorderedElementsAre("env=v-8", "otel.resource.env=v-9"))
        << steps.back().text;
  const std::string tenants = R"({"event":"a","fields":{"pin":null,"ddtags.pin":"v-1",)"
                              R"("tenant":"v-2","label.tenant":"v-3"}})";
  EXPECT_THAT(values_after(run_of("fields - pin, tenant"), tenants, true), ::testing::IsEmpty());
  EXPECT_THAT(values_after(run_of("rename tenant AS org"), tenants, true),
              UnorderedElementsAre("ddtags.pin=v-1", "org=v-2", "org_extracted=v-3"));
}

TEST(PipelineSteps, ConvertCopiesWithTheirFieldAndKeepThoseThatAreListed) {
  const std::string lines = R"({"event":"x","fields":{"a":"v-A","ddtags.a":"v-B","b":"v-C"}})";
  EXPECT_THAT(values_after(run_of("eval a=lower(a)"), lines),
              UnorderedElementsAre("a=v-a", "ddtags.a=v-b", "b=v-C"));
  EXPECT_THAT(values_after(run_of(R"(eval a=replace(a, "B", "x"))"), lines),
              UnorderedElementsAre("a=v-A", "ddtags.a=v-x", "b=v-C"));
  EXPECT_THAT(values_after(run_of("rename a AS b, b AS a"), lines),
              UnorderedElementsAre("b=v-A", "ddtags.b=v-B", "a=v-C"));
  EXPECT_THAT(values_after(run_of("fields b, `ddtags.a`"), lines),
              UnorderedElementsAre("ddtags.a=v-B", "b=v-C"));
}

TEST(PipelineSteps, KeepAnApplicationsFieldsThatAreNamedLikeCopies) {
  for (const char* line : {R"({"a":"1","a_extracted":"v-1","line.a":"v-2"})",
                           R"({"event":{"a":"1","a_extracted":"v-1","line.a":"v-2"},)"
                           R"("fields":{"app":"x"}})",
                           R"({"event":"x","fields":{"a":"1","a_extracted":"v-1","line.a":"v-2"}})",
                           R"({"event":"x","fields":{"a_extracted":"v-1","line.a":"v-2"}})"})
    for (const char* commands : {"fields - a", "eval a=2", "rename a AS b"})
      EXPECT_THAT(values_after(run_of(commands), line),
                  UnorderedElementsAre("a_extracted=v-1", "line.a=v-2"))
          << commands << line;
}

TEST(PipelineSteps, KeepTheCopiesOfOtherEventsAndRenameThemWithTheirField) {
  const std::string lines = R"({"event":"n=1","fields":{"a":"v-1","ddtags.a":"v-2"}})"
                            "\n"
                            R"({"event":"n=2","fields":{"a":"v-3","ddtags.a":"v-4"}})";
  for (const StepSpec& step : {StepSpec{.kind = kRun, .text = "fields - a", .when = "n=2"},
                               StepSpec{.kind = kRun, .text = "eval a=if(n=2, null(), a)"}})
    EXPECT_THAT(values_after({step}, lines), UnorderedElementsAre("a=v-1", "ddtags.a=v-2"))
        << step.text;
  EXPECT_THAT(values_after({{.kind = kRun, .text = "rename a AS b", .when = "n=2"}}, lines),
              UnorderedElementsAre("a=v-1", "ddtags.a=v-2", "b=v-3", "ddtags.b=v-4"));
}

TEST(PipelineSteps, LaterPipelinesSeeWhatEarlierOnesDid) {
  const std::vector<Spec> specs = {
      {.name = "2-tag", .match = "index=slow", .steps = {{.kind = kRun, .text = "eval seen=true"}}},
      {.name = "1-route",
       .match = "index=main",
       .steps = {{.kind = kDrop, .when = "ms=0"},
                 {.kind = kRoute, .text = "slow", .when = "NOT ms=1"}}}};
  const std::string lines = "ms=0\nms=1\nms=9\n";
  EXPECT_THAT(changes_by(specs, lines),
              ::testing::ElementsAre("dropped", "unchanged", "changed _index=slow seen=true"));

  const ProgramPtr program = Program::compile(specs, {}).value();
  for (const bool only_removes : {false, true}) {
    ingest::IngestBatch batch;
    batch.batch = parse_as_ingest(lines, {}, {})->front();
    std::string counted;
    for (const StepCounts& step : program->run(batch, only_removes))
      counted += std::to_string(step.matched) + "/" + std::to_string(step.events) + " ";
    EXPECT_EQ(counted, only_removes ? "1/3 0/0 0/0 " : "1/3 1/2 1/1 ");
  }
}

TEST(PipelineSteps, RefuseWhatCouldLoseMultiplyOrMisplaceEvents) {
  const std::pair<StepSpec, const char*> cases[] = {
      {{.kind = kRun, .text = "where ms > 1"}, "removes events"},
      {{.kind = kRun, .text = "mvexpand tags"}, "exactly one event"},
      {{.kind = kRun, .text = "sort ms"}, "exactly one event"},
      {{.kind = kRun, .text = "outputlookup t"}, "exactly one event"},
      {{.kind = kRun, .text = "eval _index=\"a\""}, "cannot assign _index"},
      {{.kind = kRoute, .text = "_audit"}, "cannot route"},
      {{.kind = kRoute, .text = "web-*"}, "cannot route"},
      {{.kind = kParse, .text = "*"}, "one field"}};
  for (const auto& [step, expected] : cases)
    EXPECT_THAT(base::testing::outcome_of(make_step(step, {})), ::testing::HasSubstr(expected))
        << step.text;
  for (const char* when : {"a | head 1", "[FROM b | fields host]", "(a"})
    EXPECT_THAT(base::testing::outcome_of(Program::compile(
                    {{.name = "p", .steps = {{.kind = kDrop, .when = when}}}}, {})),
                ::testing::StartsWith("invalid_argument: pipeline 'p': "));
}

TEST(PipelineSteps, ParseTakesOnlyATimeThatTheTextStatesAsItsOwn) {
  const ProgramPtr program =
      Program::compile({{.name = "p", .steps = {{.kind = kParse, .text = "body"}}}}, {}).value();
  const auto time_after = [&](const std::string& body) {
    std::string line = R"({"@timestamp":"2026-01-15T10:00:00Z","body":)";
    event::append_json_string(body, line);
    ingest::IngestBatch batch;
    batch.batch = parse_as_ingest(line + "}", {}, {})->front();
    program->run(batch);
    return event::text((*batch.batch.find(event::kTime))->view(0));
  };
  for (const char* stated :
       {"2026-01-12 08:00:00 INFO due 2020-01-01 00:00:00", "WARN [main] 2026-01-12 08:00:00 slow",
        "level=info ts=2026-01-12T08:00:00Z", R"({"event_time":"2026-01-12T08:00:00Z"})",
        R"(::1 - - [12/Jan/2026:08:00:00 +0000] "GET / HTTP/1.1" 200 1)"})
    EXPECT_EQ(time_after(stated), "2026-01-12T08:00:00Z") << stated;
  for (const char* mentioned :
       {"key expired on 2020-01-01 00:00:00", "ERROR last run 2026-01-12 08:00:00",
        "next try at 2026-01-15 10:05:00", "order 1768204800 shipped", "saved time=1768204800",
        "user=amy expires=2026-01-12T08:00:00Z", "user=amy date=2026-01-12",
        "created_at=2026-01-12T08:00:00Z", R"({"created_at":"2026-01-12T08:00:00Z"})",
        R"({"received_at":150000000})"})
    EXPECT_EQ(time_after(mentioned), "2026-01-15T10:00:00Z") << mentioned;
}

}  // namespace
}  // namespace lynxdb::pipelines
