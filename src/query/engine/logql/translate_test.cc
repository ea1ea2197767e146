// Translated LogQL gives the right rows in the engine, is pushed down and can be cached.
#include "query/engine/logql/translate.h"
#include "query/spl2/printer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "query/engine/cache/cacheable_shard.h"
#include "query/engine/engine.h"
#include "query/engine/logql/row_classes.h"
#include "query/engine/parse_query.h"
#include "query/execution/testing/batch_builder.h"
#include "query/execution/testing/batch_source.h"
#include "query/logql/series/evaluate.h"
#include "query/logql/series/testing/random_queries.h"
#include "query/logql/syntax/parser.h"
#include "query/logql/syntax/quantities.h"

namespace lynxdb::query {
namespace {

using logql::testing::kBaseNs;
using logql::testing::kSecondNs;
using logql::testing::NaiveEvent;
using Texts = std::vector<std::string>;

LogqlScope two_labels() { return {.options = {.labels = Texts{"app", "zone"}}}; }

// Its labels are fields of the event.
NaiveEvent line_at(std::int64_t second, std::string line, std::string app = "a") {
  return {kBaseNs + second * kSecondNs, {{"app", std::move(app)}}, 0, std::move(line)};
}

class LogqlEngine : public ::testing::Test {
 protected:
  LogqlEngine() {
    options_.spill_directory = ::testing::TempDir() + "/lynxdb-logql-test";
    options_.describes_shards = true;
    options_.newest_first = true;
    options_.now_ns = kBaseNs;
  }

  std::vector<event::EventBatch> batches() const {
    std::vector<event::EventBatch> all;
    Texts lines;
    for (const NaiveEvent& each : events_) {
      std::string line = fmt::format(R"({{"_time":{},"_raw":)", each.time_ns / kSecondNs);
      event::append_json_string(each.line, line);
      for (const auto& [name, value] : each.labels)
        line += fmt::format(R"(,"{}":"{}")", name, value);
      lines.push_back(line + "}");
      if (lines.size() == 25 || &each == &events_.back())
        all.push_back(testing::batch_of_json(std::exchange(lines, {})));
    }
    return all;
  }

  Result<std::vector<event::EventBatch>> run(const std::string& text) {
    auto parsed = parse_query(text, parsing_);
    if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
      return Error{ErrorCode::kParse, errors->front().message, "", errors->front().span};
    const OpenSource open = [&](const auto&, const ScanRequest& request,
                                Execution&) -> Result<SourcePtr> {
      request_ = request;
      return SourcePtr(std::make_shared<testing::BatchSource>(batches()));
    };
    const auto running = TRY(start(
        std::make_shared<spl2::Query>(std::get<spl2::Query>(std::move(parsed))), options_, open));
    std::vector<event::EventBatch> out;
    while (auto batch = TRY(running->next())) out.push_back(*std::move(batch));
    type_ = running->result_type();
    span_ = running->fitted_span();
    return out;
  }

  // A line for each row, with its values; times are seconds from kBaseNs. Or the error.
  Texts rows(const std::string& text) {
    const auto result = run(text);
    if (!result) return {result.error().message};
    Texts lines;
    for (const event::EventBatch& batch : *result)
      for (std::size_t row = 0; row < batch.rows(); ++row) {
        Texts cells;
        for (const std::size_t i : event::print_order(batch)) {
          const event::Field& field = batch.fields()[i];
          const event::ValueView value = field.column->view(row);
          if (value.is_null()) continue;
          if (field.name == event::kTime)
            cells.push_back(std::to_string((value.as_int() - kBaseNs) / kSecondNs));
          else if (field.name == kLogqlLabels)
            cells.push_back(logql::series_name(value.as_string()));
          else
            cells.push_back(field.name + ":" + event::text(value));
        }
        lines.push_back(fmt::format("{}", fmt::join(cells, " ")));
      }
    return lines;
  }

  std::string series_text(std::string_view query, const logql::Steps& steps) {
    const LogqlSeriesQuery made = *logql_series_query(**logql::parse(query), steps, scope_);
    options_.from_ns = made.from_ns;
    options_.to_ns = made.to_ns;
    return made.text;
  }

  Texts instant(std::string_view query) {
    return rows(series_text(query, {kBaseNs + 60 * kSecondNs, kBaseNs + 60 * kSecondNs}));
  }

  Result<std::vector<logql::Series>> series(std::string_view query, const logql::Steps& steps) {
    std::vector<logql::Series> all;
    const std::vector<event::EventBatch> result = TRY(run(series_text(query, steps)));
    for (const event::EventBatch& batch : result)
      for (std::size_t row = 0; row < batch.rows(); ++row) {
        const auto cell = [&](std::string_view name) { return (*batch.find(name))->view(row); };
        if (all.empty() || all.back().labels != cell(kLogqlLabels).as_string())
          all.push_back({std::string(cell(kLogqlLabels).as_string())});
        all.back().points.push_back(
            {cell(event::kTime).as_int(),
             logql::read_number(cell(kLogqlValue).as_string()).value_or(-1)});
      }
    return all;
  }

  std::string entries_text(std::string_view query) const {
    return *logql_entries_text(std::get<logql::LogQuery>((*logql::parse(query))->node), scope_);
  }

  void use_dialect() {
    parsing_.dialect = spl2::Dialect::kLogql;
    parsing_.logql = scope_.options;
  }
  bool reads(std::string_view field) const {
    return request_.all_fields || std::ranges::count(request_.fields, field) > 0;
  }

  std::vector<NaiveEvent> events_;
  LogqlScope scope_ = two_labels();
  spl2::ParseOptions parsing_;
  QueryOptions options_;
  ScanRequest request_;
  ResultType type_ = ResultType::kEvents;
  std::string span_;
};

TEST_F(LogqlEngine, AgreesWithTheNaiveEvaluator) {
  std::size_t points = 0;
  for (std::uint64_t seed = 0; seed < 300 && !HasFailure(); ++seed) {
    logql::testing::RandomQueries random(seed);
    events_ = random.events();
    const logql::Steps steps = random.steps();
    const std::string text = random.query();
    SCOPED_TRACE(std::to_string(seed) + ": " + text);
    options_.threads = 1 + seed % 2;
    points += logql::testing::expect_naive_result(**logql::parse(text), events_, steps,
                                                  series(text, steps));
  }
  EXPECT_GT(points, 1000U);
}

TEST(RowClasses, NeverJoinRowsThatDiffer) {
  std::mt19937 random(1);
  const event::ColumnPtr words = event::Column::strings({"a", "b", "c", "d", "e"}, {});
  for (const std::uint32_t rows : {40U, 400U, 4000U}) {
    std::vector<std::uint32_t> codes;
    std::vector<std::uint32_t> shuffled;
    event::ColumnBuilder numbers;
    for (std::uint32_t row = 0; row < rows; ++row) {
      codes.push_back(random() % 2 * 4);
      shuffled.push_back(row % 7 == 0 ? event::kNoRow : random() % rows);
      numbers.append_int(row * 8 < rows ? 1 : 2);
    }
    const event::ColumnPtr plain = event::Column::dictionary(codes, words);
    const event::ColumnPtr sparse = event::take(plain, shuffled);
    const event::ColumnPtr texts = event::flatten(sparse);
    const event::ColumnPtr ints = numbers.finish();
    const std::vector columns{plain.get(), sparse.get(), texts.get(), ints.get()};
    const std::vector<std::uint32_t> classes = row_classes(columns, rows);
    ASSERT_EQ(classes.size(), rows);
    std::vector<std::string> of_class(rows);
    for (std::uint32_t row = 0; row < rows; ++row) {
      std::string values;
      for (const event::Column* column : columns) values += event::text(column->view(row)) + ",";
      const std::string before = std::exchange(of_class.at(classes[row]), values);
      EXPECT_TRUE(before.empty() || before == values) << before << " " << values;
    }
  }
}

TEST_F(LogqlEngine, GivesTheFinalLinesAndLabelsOfEntries) {
  events_ = {line_at(3, "n=3 Err"), line_at(2, "n=2 err", "A"), line_at(1, "n=1 err")};
  EXPECT_EQ(rows(entries_text(R"({app="a"} |= "err" | logfmt | line_format "<{{.n}}>" | keep n)")),
            Texts{R"(1 _raw:<1> {n="1"})"});
}

TEST_F(LogqlEngine, LetsTheScanFilterAndLimitEntries) {
  const std::string text = entries_text(R"({app="a"} | logfmt | n > 1)");
  for (const std::string end : {" | head 5", " | sort _time | head 5"}) {
    ASSERT_TRUE(run(text + end));
    ASSERT_TRUE(request_.limit) << end;
    EXPECT_EQ(request_.limit->rows, 5U);
    EXPECT_TRUE(request_.filters.back().text.starts_with("logql_filter"));
    EXPECT_NE(request_.filter_text.find("logql_filter"), std::string::npos);
    EXPECT_FALSE(request_.all_fields);
  }
}

TEST_F(LogqlEngine, LetsTheScanAnswerParsersAndLineFiltersWithoutLines) {
  const auto texts = [&] {
    Texts all;
    for (const ScanFilter& filter : request_.filters) all.push_back(filter.text.substr(0, 12));
    return all;
  };
  instant(R"(sum by (app) (count_over_time({app="a"} |= "err" | json | n > 1 [1m])))");
  EXPECT_EQ(texts(), (Texts{"`_attached#a", "logql_filter", "logql | n > "}));
  EXPECT_NE(request_.filters[1].condition, nullptr);
  EXPECT_EQ(request_.instead_of_raw.size(), 1U);
  instant(R"(sum by (app) (count_over_time({app="a"} != "err" [1m])))");
  EXPECT_EQ(std::ranges::count(request_.only_filtered_by, event::kRaw), 1);
  instant(R"(sum by (app) (bytes_over_time({app="a"} | json | n > 1 [1m])))");
  EXPECT_EQ(request_.instead_of_raw, Texts());
}

TEST_F(LogqlEngine, CachesAMovingRangeAndCountsWithoutTheLine) {
  const auto key_at = [&](std::string_view query, std::int64_t minute) {
    const std::int64_t start_ns = kBaseNs + minute * 60 * kSecondNs;
    EXPECT_TRUE(series(query, {start_ns, start_ns + 3600 * kSecondNs, 60 * kSecondNs}));
    EXPECT_NE(request_.shard_text, "") << query;
    return cacheable_shard(request_, 0).value_or(CacheableShard{}).text;
  };
  for (const std::string_view query :
       {R"(last_over_time({app="a"} | unwrap v [5m]))",
        R"(quantile_over_time(0.5, {app="a"} | unwrap v [5m]))",
        R"(sum(rate({app="a"}[1h])) / sum by (zone) (count_over_time({app="a"}[1m]))  )"}) {
    EXPECT_NE(key_at(query, 0), "");
    EXPECT_EQ(key_at(query, 0), key_at(query, 7));
  }
  EXPECT_FALSE(reads(event::kRaw));
  EXPECT_EQ(key_at(R"(rate({app="a"} | label_format t="{{ now }}" [1m]))", 0), "");
}

TEST_F(LogqlEngine, FailsForAnErrorLabelThatReachesTheAggregation) {
  events_ = {line_at(50, R"({"n":1})"), line_at(10, "plain")};
  EXPECT_TRUE(instant(R"(sum by (n) (count_over_time({app="a"} | json [1m])))")
                  .front()
                  .starts_with(R"(pipeline error: a line with __error__="JSONParserErr")"));
  const Texts one{"{} 60 _value:1"};
  EXPECT_EQ(instant(R"(sum by (m) (count_over_time({app="a"} | json [20s])))"), one);
  EXPECT_EQ(instant(R"(sum(count_over_time({app="a"} | json | __error__="" [1m])))"), one);
  EXPECT_EQ(instant(R"(sum(count_over_time({app="a"} | json [1m])))"), Texts{"{} 60 _value:2"});
  // Only the other aggregation reaches that far back.
  EXPECT_EQ(instant(R"(sum by (m) (count_over_time({app="a"} | json [20s]))
                       and sum(rate({app="a"}[100y])))"),
            one);
}

TEST_F(LogqlEngine, RefusesTooManySeriesOnlyInTheResult) {
  for (int n = 1; n <= 60; ++n) events_.push_back(line_at(n, fmt::format("n={}", n)));
  scope_.options.series_max = 10;
  const std::string each = R"(count_over_time({app="a"} | logfmt [1m]))";
  const Texts refused{"the query has more than 10 series (loki.max_series)"};
  EXPECT_EQ(instant(each), refused);
  EXPECT_EQ(instant(each + " > 0"), refused);
  EXPECT_EQ(instant("count(" + each + ")"), Texts{"{} 60 _value:60"});
  // Before any group is made.
  const std::string text = series_text(each, {kBaseNs + 60 * kSecondNs, kBaseNs + 60 * kSecondNs});
  EXPECT_EQ(rows(text.substr(0, text.find("| stats"))), refused);
}

TEST_F(LogqlEngine, SumsValuesBeyondTheRangeOfFloats) {
  events_ = {line_at(1, "v=-1e308"), line_at(2, "v=-1e308"), line_at(3, "v=1")};
  EXPECT_EQ(instant(R"(sum(sum_over_time({app="a"} | logfmt | unwrap v [1m])))"),
            Texts{"{} 60 _value:-Inf"});
}

TEST_F(LogqlEngine, CountsStreamsInStepsThatExcludeTheirEnd) {
  events_ = {line_at(0, "12"), line_at(59, "345"), line_at(60, "6"), line_at(61, "", "b")};
  EXPECT_EQ(rows(*logql_streams_text({}, {Texts{"app"}, true, 60 * kSecondNs}, scope_)),
            (Texts{R"({app="a"} 60 entries:2 bytes:5)", R"({app="a"} 120 entries:1 bytes:1)",
                   R"({app="b"} 120 entries:1 bytes:0)"}));
}

TEST_F(LogqlEngine, ReadsOnlyTheEventsOfItsTenants) {
  for (const std::string tenant : {"7", "07", "a.b", "A.B", "axb", ""}) {
    events_.push_back(line_at(1, tenant));
    if (!tenant.empty()) events_.back().labels["tenant"] = tenant;
  }
  const auto lines_of = [&](Texts tenants) {
    scope_.tenants = std::move(tenants);
    return rows(entries_text(R"({app="a"})") + " | table _raw");
  };
  EXPECT_EQ(lines_of({"7", "a.b"}), (Texts{"_raw:7", "_raw:a.b"}));
  EXPECT_EQ(lines_of({""}), Texts{"_raw:"});
  EXPECT_EQ(lines_of({}), Texts());
}

TEST_F(LogqlEngine, GivesEventsForALogQueryInTheDialect) {
  use_dialect();
  events_ = {line_at(1, "n=1 _raw=x"), line_at(2, "m=2")};
  EXPECT_EQ(rows(R"({app="a"} | logfmt | keep n, m, _raw)"),
            (Texts{"1 _raw:n=1 _raw=x _raw_extracted:x n:1", "2 _raw:m=2 m:2"}));
  EXPECT_EQ(type_, ResultType::kEvents);
}

TEST_F(LogqlEngine, GivesATimechartWithCompleteFirstWindows) {
  use_dialect();
  events_ = {line_at(5, ""), line_at(60, ""), line_at(61, "", "b"), line_at(190, "")};
  const std::string query = R"(sum by (app) (count_over_time({app=~".+"}[1m])))";
  const Texts all{R"(60 {app="a"}:2)", R"(120 {app="b"}:1)", "180", R"(240 {app="a"}:1)"};
  EXPECT_EQ(rows(query), all);
  EXPECT_EQ(type_, ResultType::kTimechart);
  EXPECT_EQ(span_, "1m");
  options_.from_ns = kBaseNs + 30 * kSecondNs;
  options_.to_ns = kBaseNs + 180 * kSecondNs;
  EXPECT_EQ(rows(query), Texts(all.begin(), all.end() - 1));
}

TEST_F(LogqlEngine, WidensTheStepOfALongTimechart) {
  use_dialect();
  events_ = {line_at(1, ""), line_at(10, ""), line_at(9000, "")};
  const std::string query = R"(sum(count_over_time({app="a"}[1s])))";
  const Texts by_events = rows(query);
  EXPECT_EQ(span_, "10s");
  ASSERT_EQ(by_events.size(), 900U);
  EXPECT_EQ(by_events.front(), "10 {}:1");
  options_.from_ns = kBaseNs + 1;
  options_.to_ns = kBaseNs + 9000 * kSecondNs + 1;
  EXPECT_EQ(rows(query), by_events);
  EXPECT_NE(request_.shard_text.find("step=10000000000 "), std::string::npos);
}

TEST_F(LogqlEngine, KeepsThePlaceOfAMistakeInTheDialect) {
  use_dialect();
  const std::string text = R"({app="a"} | json | line_format "{{ nope }}")";
  EXPECT_GE(run(text).error().span.value_or(base::TextSpan()).offset, text.find("| line_format"));
  EXPECT_FALSE(run("level=error | stats count"));
  EXPECT_FALSE(run(R"(rate({app="a"}[1m] offset -1m))"));
  EXPECT_FALSE(std::holds_alternative<spl2::Query>(spl2::parse("error", parsing_)));
}

// Nodes of 0.11.0 read a command without the option by older rules, and know no higher value.
TEST(LogqlCommands, AlwaysPrintLevel10) {
  for (const std::string word : {"logql_filter", "logql_entries", "logql_samples"}) {
    const std::string command = word + R"( "{}" "")";
    for (const char* option : {"", " level=9", " level=10", " level=11"}) {
      const auto query = std::get<spl2::Query>(spl2::parse("| " + command + option));
      EXPECT_EQ(spl2::to_text(query.main->commands.back()), command + " level=10");
      EXPECT_EQ(query.needs, base::kFloorFeatureLevel);
    }
  }
}

TEST_F(LogqlEngine, RefusesCommandsThatWereTypedWrongly) {
  events_ = {line_at(1, "")};
  for (const std::string text :
       {R"(| logql_filter "{")", R"(| logql_filter "{" "")", R"(| logql_entries "{}" "json")",
        R"(| logql_filter "{}" "" labels=a)", R"(| logql_samples "{}" "" step=-1)",
        R"(| logql_samples "{}" "" step=1 range=0)", R"(| logql_samples "{}" "" summary=x)",
        R"(| logql_samples "{}" "" unwrap=v then="| json")", R"(| logql_samples "{}" "" step=1s)",
        R"(| logql_series "{a=`b`}")", R"q(| logql_series "vector(1)" end=99999 step=1)q",
        R"q(| logql_chart "vector(1)" step=0)q", R"q(| logql_series "rate({a=`b`}[1m])")q",
        R"q(| eval _labels = "x", _count = 1 | logql_chart "rate({a=`b`}[1m])")q"})
    EXPECT_FALSE(run(text)) << text;
}

}  // namespace
}  // namespace lynxdb::query
