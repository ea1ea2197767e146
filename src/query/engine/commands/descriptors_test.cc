// What every registered command declares is true, and a descriptor that declares nothing still gets
// correct results. tests/query/traits_test.cc checks the traits.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "query/engine/engine.h"
#include "query/engine/explain.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/run/shard_text.h"
#include "query/execution/testing/batch_builder.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/command_table.h"
#include "query/spl2/parser.h"
#include "query/spl2/printer.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/context.h"
#include "query/spl2/test_parsing.h"

namespace lynxdb::query {
namespace {

using SampleRows = std::vector<std::string>;
using FieldOutput = spl2::FieldUse::Output;

constexpr std::size_t kSampleEvents = 12;

// They also have fields that some commands set, such as `c` and `depth`.
event::EventBatch sample_events() {
  std::vector<std::string> lines;
  for (std::size_t n = 0; n < kSampleEvents; ++n)
    lines.push_back(fmt::format(
        R"({{"_time":{4},"_raw":"k=v{1} m={0}","n":{0},"a":{1},"b":{2},)"
        R"("c":"old","depth":"old","j":"{{\"x\":{0},\"b\":7}}","l":[{0},{1}],"trace_id":"t{2}",)"
        R"("span_id":"s{0}","parent_span_id":"s{3}"}})",
        n, (n * 7) % 5, n % 2, (n + 2) % 8, 1'768'471'200 + (60 * n)));
  return testing::batch_of_json(lines);
}

// As the store does, it delivers only the fields that the plan asks for.
class PrunedSample final : public Source {
 public:
  explicit PrunedSample(const ScanRequest& request) : events_(kSampleEvents) {
    const event::EventBatch all = sample_events();
    for (const event::Field& field : all.fields())
      if (request.all_fields || std::ranges::count(request.fields, field.name) > 0)
        events_.set(field.name, field.column);
  }
  Result<std::optional<event::EventBatch>> next() override {
    if (is_read_.exchange(true)) return std::optional<event::EventBatch>();
    return std::optional(events_);
  }
  Progress progress() const override { return {}; }

 private:
  event::EventBatch events_;
  std::atomic<bool> is_read_{false};
};

struct SampleResult {
  SampleRows rows;
  std::vector<std::string> columns;  // As the batches have them, in print order.
};

SampleResult run_on_sample(const spl2::Query& query, bool prunes = true) {
  const OpenSource open = [&](const auto& /*names*/, const ScanRequest& request,
                              Execution& /*execution*/) -> Result<SourcePtr> {
    return SourcePtr(std::make_shared<PrunedSample>(prunes ? request : ScanRequest()));
  };
  QueryOptions options;
  options.spill_directory = ::testing::TempDir() + "/lynxdb-descriptors-test";
  SampleResult result;
  auto running = start(std::make_shared<spl2::Query>(query), std::move(options), open);
  EXPECT_TRUE(running) << running.error().message;
  while (running) {
    const auto batch = (*running)->next();
    EXPECT_TRUE(batch) << batch.error().message;
    if (!batch || !batch->has_value()) break;
    const event::EventBatch& rows = **batch;
    for (std::string& row : testing::rows_as_json(rows)) result.rows.push_back(std::move(row));
    for (const std::size_t i : event::print_order(rows))
      if (std::ranges::count(result.columns, rows.fields()[i].name) == 0)
        result.columns.push_back(rows.fields()[i].name);
  }
  return result;
}

SampleResult run_on_sample(const std::string& text, bool prunes = true) {
  return run_on_sample(spl2::query_of(text), prunes);
}

// The example of every registered word, and forms that the examples leave out.
std::vector<std::string> descriptor_examples() {
  std::vector<std::string> examples = {"| explode l, b",
                                       "| describe b, n, missing",
                                       "| pack_json into c",
                                       "| pack_json n, s* into c",
                                       "| sessionize maxpause=3m maxspan=5m by b, trace_id",
                                       "| trace trace_id=b span_id=n parent_id=a",
                                       "| trendline wma3(n) AS a",
                                       "| spath input=j",
                                       "| unpack_json field=j",
                                       "| unpack_json field=j fields=x prefix=p. tz=Europe/Berlin",
                                       "| unpack_json field=j keep_original",
                                       R"(| unpack_kv delim=" " assign="=")",
                                       "| logfmt(_raw)"};
  for (const spl2::RegisteredWords& words : spl2::registered_words())
    for (const spl2::CommandEntry& entry : words.entries)
      if (words.entries.front().word != "materialize")  // They need a server: see tests/views.
        examples.push_back(fmt::format("| {} {}", entry.word, entry.example));
  return examples;
}

// Nullopt for the words that expand to other commands.
std::optional<spl2::FieldUse> declared_fields(const std::string& example) {
  const spl2::Query query = spl2::query_of(example);
  const CommandDescriptor* descriptor = find_descriptor(query.main->commands.back());
  return descriptor == nullptr ? std::nullopt : std::optional(descriptor->fields());
}

TEST(Descriptors, HaveWordsThatNoOtherCommandHas) {
  std::set<std::string_view> words;
  for (const spl2::CommandEntry& entry : spl2::command_entries())
    EXPECT_TRUE(words.insert(entry.word).second) << entry.word;
  for (const spl2::RegisteredWords& registered : spl2::registered_words())
    for (const spl2::CommandEntry& entry : registered.entries) {
      EXPECT_EQ(spl2::find_command(entry.word), entry.parse) << entry.word;
      EXPECT_FALSE(entry.summary.empty()) << entry.word;
    }
}

TEST(Descriptors, PrintTextThatParsesToTheSameCommand) {
  for (const std::string& example : descriptor_examples()) {
    SCOPED_TRACE(example);
    const spl2::Query query = spl2::query_of(example);
    const std::string printed = spl2::to_text(query);
    const spl2::Query again = spl2::query_of(printed);
    EXPECT_EQ(spl2::to_text(again), printed);
    EXPECT_EQ(again.needs, query.needs);
    EXPECT_EQ(run_on_sample(again).rows, run_on_sample(query).rows);
  }
}

// As 0.9.0 prints them, which its nodes must be able to read.
TEST(Descriptors, KeepTheirReleasedText) {
  constexpr std::pair<std::string_view, std::string_view> kReleased[] = {
      {"| trace", "trace trace_id=trace_id span_id=span_id"},
      {"| sessionize by a, b maxspan=2h", "sessionize maxpause=30m maxspan=2h by a, b"},
      {"| fieldsummary a, a, b", "describe a, b"},
      {"| explode a, b", "explode a, b"},
      {"| pack a, b* into c", "pack_json a, b* into c"},
      {"| pack into c", "pack_json into c"},
      {"| json(m) as p if_missing", R"(unpack_json field=m prefix="p." keep_original=true)"},
      {R"(| kv pairdelim=";")", R"(unpack_kv pairdelim=";")"}};
  for (const auto& [written, printed] : kReleased) {
    const spl2::Query query = spl2::query_of(written);
    EXPECT_EQ(spl2::to_text(query.main->commands.back()), printed);
    EXPECT_EQ(query.needs, base::kFloorFeatureLevel) << written;
  }
}

// As 0.10.0 prints them. Their parsers are in query/spl2.
TEST(CoreDescriptors, KeepTheirReleasedText) {
  for (const std::string_view text :
       {"fillnull value=0", R"(fillnull value="-" a, b)", "format", "format maxresults=2",
        "return 2 a, $b, c=d", R"(rename "a*" AS "b*")", "iplocation a", "makeresults count=2",
        "eval {a}_n = 1", R"(transaction a, b maxspan=5m mvlist="c", "d" endswith=eval(a))",
        "unroll a", "xyseries a b c"}) {
    const spl2::Query query = spl2::query_of(fmt::format("| {}", text));
    ASSERT_EQ(query.main->commands.size(), 1U) << text;
    EXPECT_NE(find_descriptor(query.main->commands.front()), nullptr) << text;
    EXPECT_EQ(spl2::to_text(query.main->commands.front()), text);
  }
}

TEST(CoreDescriptors, GiveTheirArgumentsOnlyAsTheirOwnType) {
  const spl2::Query query = spl2::query_of("| unroll l | head 3 | describe");
  const std::vector<spl2::Command>& commands = query.main->commands;
  const auto* unroll = spl2::arguments_of<spl2::UnrollCommand>(commands.at(0));
  ASSERT_NE(unroll, nullptr);
  EXPECT_EQ(unroll->field, "l");
  EXPECT_EQ(spl2::arguments_of<spl2::XyseriesCommand>(commands.at(0)), nullptr);
  EXPECT_EQ(spl2::arguments_of<spl2::HeadCommand>(commands.at(0)), nullptr);
  EXPECT_NE(spl2::arguments_of<spl2::HeadCommand>(commands.at(1)), nullptr);
  EXPECT_EQ(spl2::arguments_of<spl2::UnrollCommand>(commands.at(1)), nullptr);
  EXPECT_EQ(spl2::arguments_of<spl2::UnrollCommand>(commands.at(2)), nullptr);
}

TEST(FieldUse, DecidesWhichFieldsACommandMustGet) {
  using Names = std::set<std::string>;
  const auto before = [](std::string_view text) {
    FieldSet needed;
    needed.add("duration");
    needed.add("z");
    return fields_before(spl2::query_of(text).main->commands.back(), needed).names();
  };
  EXPECT_EQ(before(R"re(| rex field=a "(?<z>.)")re"), Names({"a", "duration", "z"}));
  EXPECT_EQ(before("| transaction a"), Names({"_time", "a", "z"}));
  EXPECT_EQ(before("| xyseries a b c"), Names({"a", "b", "c"}));
  EXPECT_EQ(before("| top a"), Names({"a"}));
  EXPECT_EQ(before(R"(| rename "a*" AS "z*")"), Names({"a", "duration", "z"}));
}

TEST(Descriptors, ProduceTheColumnsThatTheyDeclare) {
  const std::vector<std::string> input = run_on_sample("| search *").columns;
  for (const std::string& example : descriptor_examples()) {
    SCOPED_TRACE(example);
    const std::optional<spl2::FieldUse> use = declared_fields(example);
    if (!use || use->output == FieldOutput::kUnknown) continue;
    const std::vector<std::string> real = run_on_sample(example).columns;
    if (use->output == FieldOutput::kFixed) {
      EXPECT_EQ(real, use->writes);
      continue;
    }
    std::set<std::string> declared(input.begin(), input.end());
    declared.insert(use->writes.begin(), use->writes.end());
    EXPECT_EQ(std::set<std::string>(real.begin(), real.end()), declared);
  }
}

// One column at a time, so that the planner prunes and narrows as much as it can. The reference
// is a CTE, which stores the command's whole result.
TEST(Descriptors, GiveTheSameResultFromTheFieldsThatTheyDeclare) {
  for (const std::string& example : descriptor_examples()) {
    const SampleResult whole = run_on_sample(example);
    ASSERT_FALSE(whole.rows.empty()) << example;
    for (const std::string& column : whole.columns) {
      const std::string table = " | table " + spl2::list_name(column);
      EXPECT_EQ(run_on_sample(example + table).rows,
                run_on_sample(fmt::format("$all = {}; FROM $all{}", example, table), false).rows)
          << example << table;
    }
  }
}

TEST(Descriptors, LetOnlyFiltersPassThatTheyDoNotAffect) {
  for (const std::string& example : descriptor_examples())
    for (const std::string_view condition : {"b = 1", "c = \"old\"", "x > 3", "a > 2"})
      EXPECT_EQ(
          run_on_sample(fmt::format("{} | where {}", example, condition)).rows,
          run_on_sample(fmt::format("$all = {}; FROM $all | where {}", example, condition)).rows)
          << example << " | where " << condition;
}

TEST(Descriptors, UnpackExtractsOnlyWhatIsRead) {
  const auto plan_of = [](std::string_view text) {
    return describe(spl2::query_of(text), {}).back();
  };
  EXPECT_EQ(plan_of("| unpack_json field=j | table x").steps.front().text,
            "unpack_json field=j fields=x");
  EXPECT_EQ(plan_of("| unpack_json prefix=p. | table x").steps.size(), 1U);
}

// Row by row, it copies `a` to `n`, or keeps the rows that have an `a`. It declares no fields.
class UndeclaredCommand final : public CommandDescriptor {
 public:
  explicit UndeclaredCommand(spl2::Traits traits) : traits_(traits) {}

  std::string text() const override { return "undeclared"; }
  base::FeatureLevel level() const override { return base::kNewestFeatureLevel; }
  spl2::Traits traits() const override { return traits_; }
  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    return TransformPtr(std::make_shared<Rows>(traits_.filters()));
  }
  Result<OperatorPtr> build_operator(OperatorPtr /*input*/, const CompileContext& /*context*/,
                                     Execution& /*execution*/) const override {
    return Error{ErrorCode::kInvalidArgument, "it cannot run"};
  }
  Result<StagePtr> build_stage(const CompileContext& /*context*/) const override {
    return Error{ErrorCode::kInvalidArgument, "it cannot run"};
  }

 private:
  class Rows final : public Transform {
   public:
    explicit Rows(bool filters) : filters_(filters) {}
    Result<event::EventBatch> apply(event::EventBatch batch) const override {
      const event::ColumnPtr a = resolve_field(batch, "a");
      if (filters_) return a->null_count() == 0 ? batch : batch.slice(0, 0);
      batch.set("n", a);
      return batch;
    }

   private:
    const bool filters_;
  };

  const spl2::Traits traits_;
};

// `text`, with the undeclared command in the place of each `reverse`.
spl2::Query with_undeclared(std::string_view text, spl2::Traits traits) {
  spl2::Query query = spl2::query_of(text);
  spl2::Pipeline pipeline = *query.main;
  for (spl2::Command& command : pipeline.commands)
    if (command.name == "reverse")
      command.node = spl2::DescriptorCommand{std::make_shared<UndeclaredCommand>(traits)};
  query.main = std::make_shared<const spl2::Pipeline>(std::move(pipeline));
  return query;
}

TEST(Descriptors, RaiseTheLevelThatAQueryNeeds) {
  const spl2::ParseOptions options;
  spl2::Context context("", options);
  std::vector<spl2::Command> commands;
  EXPECT_EQ(context.needs, base::kFloorFeatureLevel);
  spl2::append_descriptor(context, commands, "undeclared",
                          std::make_shared<UndeclaredCommand>(spl2::UsualTraits::kSetsFields));
  EXPECT_EQ(context.needs, base::kNewestFeatureLevel);
}

TEST(Descriptors, AreNotSentToNodesBelowTheLevelThatTheyNeed) {
  const auto sent = [](const spl2::Query& query) {
    QueryOptions options;
    options.describes_shards = true;
    return make_plan(*query.main, options, {.level = base::kNewestFeatureLevel})->scan.shard_text;
  };
  EXPECT_EQ(sent(spl2::query_of("| explode a, b | stats count by a")),
            "| explode a, b | stats count by a");
  const spl2::Query beyond = spl2::query_of("| iplocation a | stats count by City");
  EXPECT_GT(beyond.needs, base::kNewestFeatureLevel);
  EXPECT_EQ(sent(beyond), "");
}

TEST(DescriptorDefaults, PruneNoFieldsAndMoveNoFilters) {
  const spl2::Traits traits = spl2::UsualTraits::kSetsFields;
  EXPECT_EQ(run_on_sample(with_undeclared("| reverse | where n = 4 | table n", traits)).rows,
            SampleRows(2, R"({"n":4})"));
  EXPECT_EQ(run_on_sample(with_undeclared("| eval a = 9 | reverse | table n", traits)).rows,
            SampleRows(kSampleEvents, R"({"n":9})"));
  EXPECT_FALSE(describe(with_undeclared("| table a | reverse", traits), {}).back().columns);
}

TEST(DescriptorDefaults, KeepAFilterBehindTheCommandsThatChangeFields) {
  const spl2::Traits traits = spl2::UsualTraits::kFilter;
  EXPECT_EQ(run_on_sample(with_undeclared("| reverse | table n", traits)).rows.size(),
            kSampleEvents);
  EXPECT_EQ(run_on_sample(with_undeclared("| fields n | reverse", traits)).rows, SampleRows());
  EXPECT_EQ(run_on_sample(with_undeclared("| eval a = null() | reverse", traits)).rows,
            SampleRows());
}

TEST(DescriptorDefaults, KeepTheOrderOfAStagesRows) {
  const spl2::Query query = with_undeclared("| reverse", spl2::UsualTraits::kAggregates);
  EXPECT_FALSE(describe(query, {}).back().scan.any_order);
  EXPECT_EQ(describe(query, {}).back().result_type, ResultType::kAggregate);
  EXPECT_TRUE(describe(spl2::query_of("| describe"), {}).back().scan.any_order);
}

TEST(DescriptorDefaults, ReportAnOperatorsMistakeBeforeTheQueryRuns) {
  const spl2::Query query = with_undeclared("| reverse", spl2::UsualTraits::kReorders);
  const Result<> checked = check(std::make_shared<spl2::Query>(query), {});
  ASSERT_FALSE(checked);
  EXPECT_EQ(checked.error().message, "it cannot run");
}

}  // namespace
}  // namespace lynxdb::query
