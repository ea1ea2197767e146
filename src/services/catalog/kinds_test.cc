// Indexes, keys, pipelines, macros, event types and tags mean what they say or are refused with a
// line. One that a later version stored never makes this one delete or leak more.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/base/result_testing.h"
#include "platform/config/server_config.h"
#include "services/catalog/definition.h"
#include "services/catalog/kinds/index.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/kinds/pipeline.h"
#include "services/catalog/kinds/quota.h"
#include "services/catalog/splunk_conf.h"

namespace lynxdb::catalog {
namespace {

using base::testing::outcome_of;

// Stores each text under its first key and value, without checking it.
metadata::Records records_of(const std::vector<std::string>& texts) {
  std::vector<metadata::RecordChange> changes;
  for (const std::string& text : texts) {
    const Node name = parse_document(text)->children.front();
    changes.push_back({.record = {.kind = name.key, .name = name.text, .body = text}});
  }
  return metadata::Records().with(changes).value();
}

TEST(Kinds, RefuseMistakesWithTheirLine) {
  const std::pair<std::string, std::string> cases[] = {
      {"index: web", "1: an index definition needs"},
      {"index: web\nretention: soon", "2: "},
      {"index: web\nmax_size: big", "2: "},
      {"index: _audit\nretention: 1d", "1: the audit log's limits"},
      {"index: web\ngroup_by: off", "2: invalid group_by"},
      {"index: web\ngroup_by: a,b", "2: group_by must be"},
      {"index: web\ningest_rate: 20", "2: ingest_rate '20' needs a unit"},
      {"tracing: t", "1: a tracing tool needs"},
      {"tracing: t\nurl: ftp://a/{trace_id}", "2: the URL must begin"},
      {"tracing: t\nurl: https://a{trace_id}/", "2: the URL needs a fixed host"},
      {"tracing: t\nurl: https:///{trace_id}", "2: the URL needs a fixed host"},
      {"tracing: t\nurl: https://a/{id}", "2: the URL lacks"},
      {"key: a", "1: a key definition needs a limit"},
      {"key: a*b\nmax_queries: 1", "1: a '*' may only end"},
      {"key: a\nmax_queries: -1", "2: invalid max_queries"},
      {"key: a\nover_limit: wait", "2: invalid over_limit"},
      {"pipeline: p", "1: a pipeline needs a list"},
      {"pipeline: p\nsteps:\n- drop: ''", "3: the value is empty"},
      {"pipeline: p\nmatch: a | head 1\nsteps:\n- drop: a", "2: a condition is one search"},
      {"pipeline: p\nsteps:\n- drop: a\n  parse: b", "3: a step is one of"},
      {"pipeline: p\nsteps:\n- drop: a\n- run: stats count", "4: 'stats' does not turn"},
      {"pipeline: p\nsteps:\n- route: web", "3: a route needs an index"},
      {"pipeline: p\nsteps:\n- route: {index: _audit}", "3: cannot route"},
      {"pipeline: p\nsteps:\n- mask: {preset: email, with: [x]}", "3: `with` is read as a list"},
      {"pipeline: p\nsteps:\n- mask: {pattern: '('}", "3: "},
      {"macro: m", "1: 'definition' is missing"},
      {"macro: m(2)\nargs: a\ndefinition: $a$", "1: invalid macro name"},
      {"macro: m\nargs: a, a\ndefinition: $a$", "2: invalid or repeated arg"},
      {"eventtype: e\nsearch: a | stats count", "2: invalid search"},
      {"tag: t\nvalues: [web]", "2: invalid value"}};
  for (const auto& [text, expected] : cases)
    EXPECT_THAT(outcome_of(read_definition(builtin_kinds(), {text})),
                ::testing::StartsWith("invalid_argument: line " + expected))
        << text;
}

TEST(Kinds, ReadStoredSettingsAndFailSafeOnThoseOfALaterVersion) {
  using namespace std::chrono_literals;
  const metadata::Records records = records_of(
      {"index: web-*\nretention: 2d\ngroup_by: [service, host]", "index: web-1\ngroup_by: none",
       "index: later\nretention: 1d\nnew_key: 1",
       "key: team-*\ningest_rate: 2kb/s\nover_limit: drop", "pipeline: p\nsteps:\n- new_step: 1"});
  const retention::Rules rules = index_rules(records);
  EXPECT_EQ(rules.by_index.at("web-*"), 48h);
  EXPECT_EQ(rules.by_index.at("later"), 0s);  // For ever.
  EXPECT_THAT(index_group_by(records, "web-2").value(), ::testing::ElementsAre("service", "host"));
  EXPECT_THAT(index_group_by(records, "web-1").value(), ::testing::IsEmpty());
  EXPECT_FALSE(index_group_by(records, "main"));
  const usage::Limit limit = stored_limits(records).of({usage::Subject::Kind::kKey, "team-a"});
  EXPECT_EQ(limit.bytes_per_second, 2048U);
  EXPECT_TRUE(limit.drops);
  EXPECT_THAT(outcome_of(stored_pipelines(records)), ::testing::HasSubstr("pipeline 'p'"));
}

TEST(Kinds, APipelineWaitsUntilAllNodesCanRunIt) {
  metadata::State state;
  const config::ServerConfig config;
  for (const auto& [step, is_new] :
       {std::pair("route: {index: 'a-{{b}}'}", true),
        std::pair("run: eval a=base64decode(b)", true), std::pair("route: {index: a}", false),
        std::pair("run: eval a=urldecode(b)", false)}) {
    const metadata::Records after = records_of({std::string("pipeline: p\nsteps:\n- ") + step});
    state.feature_level = base::kFloorFeatureLevel;
    EXPECT_EQ(kPipelineKind.preview({state, after, config}).has_value(), !is_new) << step;
    state.feature_level = base::kNewestFeatureLevel;
    EXPECT_TRUE(kPipelineKind.preview({state, after, config}).has_value()) << step;
  }
}

TEST(Kinds, OnlyShorterRetentionIsDestructive) {
  metadata::State state;
  state.records = records_of({"index: web\nretention: 30d"});
  const config::ServerConfig config;
  for (const std::string period : {"29d", "31d"}) {
    const metadata::Records after = records_of({"index: web\nretention: " + period});
    EXPECT_EQ(kIndexKind.preview({state, after, config})->is_destructive, period == "29d");
  }
}

TEST(Kinds, AnIndexPreviewCountsUnflushedEventsByAgeButNotBySize) {
  const metadata::State state;
  const config::ServerConfig config;
  metadata::SegmentEntry unflushed;
  unflushed.index = "web";
  unflushed.rows = 12;
  unflushed.time_min_ns = unflushed.time_max_ns = 1;
  const auto last_note = [&](const std::string& limit) {
    const metadata::Records after = records_of({"index: web\n" + limit});
    const std::int64_t now_ns = std::chrono::nanoseconds(std::chrono::days(40)).count();
    return preview_index({state, after, config, now_ns}, {&unflushed, 1})->notes.back();
  };
  EXPECT_EQ(last_note("retention: 7d"),
            "12 events of the index web will then be deleted (retention)");
  EXPECT_EQ(last_note("max_size: 1gb"), "size limits count events only once they are flushed");
}

TEST(Kinds, SplunkStanzasWithCollidingNamesDoNotRefuseTheOthers) {
  std::vector<SourceFile> files{
      {"eventtypes.conf", "[x\xFE]\nsearch = a\n[x\xFF]\nsearch = b\n[y]\nsearch = c\n"},
      {"tags.conf", "[unused]\nold = disabled\n"}};
  const ConfReport report = convert_splunk_confs(files);
  EXPECT_THAT(report.warnings, ::testing::ElementsAre(::testing::StartsWith("eventtypes.conf:3:")));
  const CheckedFiles checked = check_files(builtin_kinds(), files);
  EXPECT_TRUE(checked.errors.empty());
  EXPECT_EQ(checked.definitions.size(), 2U);
}

TEST(Kinds, ImportSplunksConfFiles) {
  const std::pair<std::string, std::string> confs[] = {
      {"macros.conf",
       "\xEF\xBB\xBF# note\r\n[slow(1)]\r\nargs = ms\r\ndefinition = took>$ms$ \\\r\n| head 1\r\n"
       "[off]\ndisabled = 1\ndefinition = a\n[computed]\niseval = true\ndefinition = a\n[empty]\n"},
      {"eventtypes.conf", "[failed login]\nsearch = action=\"failure\"\ntags = auth\n"},
      {"tags.conf", "[host=web%2D1]\nauth = enabled\nold = disabled\n"}};
  std::vector<SourceFile> files;
  for (const auto& [path, text] : confs) {
    EXPECT_TRUE(is_splunk_conf("app/" + path));
    files.push_back({path, text});
  }
  const ConfReport report = convert_splunk_confs(files);
  EXPECT_THAT(
      report.warnings,
      ::testing::ElementsAre(
          ::testing::StartsWith("macros.conf:9: [computed] is skipped: iseval is not supported"),
          ::testing::StartsWith("macros.conf:12: [empty] is skipped: it has no definition")));
  EXPECT_EQ(report.invalid_stanzas, 0U);
  const CheckedFiles checked = check_files(builtin_kinds(), files);
  ASSERT_EQ(checked.definitions.size(), 3U);
  const QueryDefinitionsPtr all = query_definitions(checked.definitions, nullptr);
  EXPECT_EQ(all->macros.at("slow").at(0).text, "took>$ms$ \n| head 1");
  EXPECT_EQ(all->event_types.at("failed login"), "action=\"failure\"");
  std::vector<std::string> tagged;
  for (const spl2::TaggedValue& each : all->tags.at("auth"))
    tagged.push_back(each.field + "=" + each.value);
  EXPECT_THAT(tagged, ::testing::ElementsAre("eventtype=failed login", "host=web-1"));
}

}  // namespace
}  // namespace lynxdb::catalog
