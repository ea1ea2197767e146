// A saved search is one thing, whether it is changed as a definition or through the shelf.
#include "services/catalog/search_definitions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/local_metadata.h"
#include "platform/base/clock.h"
#include "platform/config/server_config.h"
#include "platform/io/memory_file.h"
#include "services/catalog/kinds/search.h"
#include "services/catalog/search_shelf.h"
#include "services/catalog/versions.h"

namespace lynxdb::catalog {
namespace {

// Begins at level 9, with the search "old".
class SearchDefinitionsTest : public ::testing::Test {
 protected:
  SearchDefinitionsTest() {
    store_->propose(metadata::CreateCluster{"test"}).value();
    store_->propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel9}).value();
    old_ = shelf_.save({.name = "old", .query = "error", .from = "-1h"}, anyone_).value();
  }

  void raise() {
    store_->propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel10}).value();
  }
  Result<Plan> apply(const std::string& text, Edit request = {.from_apply = true}) {
    const std::vector<SourceFile> files = {{"f", text}};
    CheckedFiles checked = check_files(builtin_kinds(), files);
    if (!checked.errors.empty()) return checked.errors.front();
    request.puts = std::move(checked.definitions);
    return edit(*store_, [] { return Result<>(); }, request, config_, 1);
  }
  metadata::RecordPtr definition(std::string_view name) const {
    return find_definition(*store_->state(), kSearchKind.name, name, "");
  }
  metadata::SavedSearch search(std::string_view name) const {
    return *shelf_.find(anyone_, name).value();
  }
  std::vector<std::string> versions(std::string_view name) const {
    std::vector<std::string> texts;
    for (const EarlierVersion& version :
         versions_of(store_->state()->records, kSearchKind.name, name, ""))
      texts.push_back(version.record->body);
    return texts;
  }

  const std::string old_text_ = "savedsearch: old\nquery: error\nfrom: '-1h'\n";
  const auth::Access anyone_{nullptr};
  config::ServerConfig config_;
  io::MemoryFileSystem files_{base::real_clock()};
  std::unique_ptr<metadata::LocalMetadata> store_ =
      metadata::LocalMetadata::open(files_, {.directory = "metadata"}).value();
  SearchShelf shelf_{*store_, base::real_clock(), {}};
  metadata::SavedSearch old_;
};

TEST_F(SearchDefinitionsTest, BelowLevel10NothingIsShownOrWrittenThatOlderNodesLack) {
  const std::uint64_t revision = store_->state()->records.revision();
  EXPECT_TRUE(stored_definitions(*store_->state(), kSearchKind.name).empty());
  EXPECT_EQ(apply("savedsearch: a\nquery: b").error().code, ErrorCode::kUnavailable);
  ASSERT_TRUE(shelf_.remove(old_));
  EXPECT_EQ(store_->state()->records.revision(), revision);
  EXPECT_EQ(store_->state()->records.revision(metadata::kDefinitionVersionKind), 0U);
}

TEST_F(SearchDefinitionsTest, AnOlderSearchKeepsItsIdAndVersionsThroughBothWaysOfChangingIt) {
  raise();
  EXPECT_EQ(definition("old")->body, old_text_);
  const std::string applied = "# why\nsavedsearch: old\nquery: warn\n";
  const std::uint64_t revision = apply(applied).value().changes.front().revision;
  EXPECT_GT(revision, 1U);
  EXPECT_EQ(apply(applied)->changes.front().action, Change::Action::kUnchanged);
  metadata::SavedSearch changed = search(old_.id);
  EXPECT_EQ(changed.query + changed.from, "warn");
  EXPECT_EQ(changed.created_ns, old_.created_ns);

  changed = shelf_.share(changed, true).value();
  EXPECT_EQ(definition("old")->body, applied);
  EXPECT_TRUE(definition("old")->from_apply);
  EXPECT_GT(definition("old")->revision, revision);
  changed.name = "old/new";
  ASSERT_TRUE(shelf_.save(changed, anyone_));
  EXPECT_EQ(definition("old"), nullptr);
  EXPECT_FALSE(definition("old/new")->from_apply);
  ASSERT_TRUE(shelf_.remove(changed));
  EXPECT_THAT(versions("old"), ::testing::ElementsAre(applied, old_text_));
  EXPECT_THAT(versions("old/new"), ::testing::ElementsAre("savedsearch: old/new\nquery: warn\n"));
}

TEST_F(SearchDefinitionsTest, QueriesAreParsedWithTheRestOfTheApplyAndOnlyWarnedOf) {
  raise();
  const std::string calls = "savedsearch: a\nquery: '| savedsearch b'\n";
  const std::string rest = "---\nsavedsearch: b\nquery: '`m`'\n---\nmacro: m\ndefinition: x=1\n";
  EXPECT_THAT(apply(calls + rest, {.dry_run = true}).value().warnings, ::testing::IsEmpty());
  EXPECT_THAT(
      apply(calls).value().warnings,
      ::testing::ElementsAre(::testing::StartsWith("savedsearch 'a' has an invalid query")));
  EXPECT_EQ(search("a").query, "| savedsearch b");
}

TEST_F(SearchDefinitionsTest, PruningSparesSearchesThatWereLastSavedInAnotherWay) {
  raise();
  ASSERT_TRUE(shelf_.save({.name = "new", .query = "a"}, anyone_));
  ASSERT_TRUE(apply("savedsearch: applied\nquery: a\n---\nsavedsearch: edited\nquery: a\n"));
  metadata::SavedSearch edited = search("edited");
  edited.query = "b";
  ASSERT_TRUE(shelf_.save(edited, anyone_));
  const Kind* const searches = find_kind(builtin_kinds(), kSearchKind.name).value();
  ASSERT_TRUE(apply("macro: m\ndefinition: x=1\n", {.pruned = {searches}, .from_apply = true}));
  EXPECT_EQ(definition("applied"), nullptr);
  for (const char* name : {"old", "new", "edited"}) EXPECT_NE(definition(name), nullptr) << name;
}

TEST_F(SearchDefinitionsTest, ApplyingAnExportLeavesUntouchedSearchesAlone) {
  raise();
  EXPECT_EQ(apply(old_text_)->changes.front().action, Change::Action::kUnchanged);
  EXPECT_EQ(search("old"), old_);
  EXPECT_FALSE(definition("old")->from_apply);
}

TEST_F(SearchDefinitionsTest, AForbiddenWriteOrAFullTableRefusesTheWholeApply) {
  raise();
  const auto refuse = [](const spl2::Command&) -> Result<> {
    return Error{ErrorCode::kForbidden, "no"};
  };
  const std::string writes =
      "savedsearch: w\nquery: a | `keep`\n---\nmacro: keep\ndefinition: collect index=x\n";
  const Result<Plan> refused = apply(writes, {.check_write = refuse});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kForbidden);
  EXPECT_EQ(refused.error().message, "savedsearch 'w': no");
  EXPECT_TRUE(store_->state()->records.list("macro").empty());
  std::string many;
  for (std::size_t i = 0; i <= metadata::kSavedSearchesMax / 10; ++i)
    many += "---\nquery: a\nsavedsearch: s" + std::to_string(i) + "\n";
  EXPECT_EQ(apply(many, {.audience = "web", .dry_run = true}).error().code, ErrorCode::kConflict);
}

TEST_F(SearchDefinitionsTest, ASaveBetweenPlanAndCommitIsNotOverwrittenUnseen) {
  raise();
  const auto saves_meanwhile = [this](const Plan& plan) {
    if (plan.changes.front().revision != 1) return false;
    old_.query = "meanwhile";
    return shelf_.save(old_, anyone_).has_value();
  };
  EXPECT_TRUE(apply("savedsearch: old\nquery: b", {.precondition = saves_meanwhile})->is_stale);
  EXPECT_EQ(search("old").query, "meanwhile");
}

TEST_F(SearchDefinitionsTest, AnyNameAndQuerySurviveTheirDocument) {
  for (const std::string name : {"Fehler über 500", " a/b: #c ", "null", "'\"", "日本語", "~"})
    for (const std::string text : {"a\n---\n| b\n", " a\t\r\n\x01", "x=\"\\d\" # 'y'", "a\n  b"}) {
      const metadata::SavedSearch saved{.name = name,
                                        .query = text,
                                        .to = "1767225600",
                                        .view = R"({"c":[]})",
                                        .dialect = "splunk"};
      const std::vector<SourceFile> files = {{"f", search_document(saved)}};
      const CheckedFiles checked = check_files(builtin_kinds(), files);
      ASSERT_EQ(checked.definitions.size(), 1U) << files[0].text;
      EXPECT_EQ(read_search(parse_document(checked.definitions[0].text).value()).value(), saved);
    }
}

TEST_F(SearchDefinitionsTest, ADocumentHasTheLimitsOfTheRoutes) {
  raise();
  for (const std::string& rest :
       std::vector<std::string>{"a", "sq_1\nquery: a", "a\nquery: a\nfrom: soon", "a\nq: a",
                                "a\nquery: a\ndialect: sql", std::string(129, 'n') + "\nquery: a"})
    EXPECT_THAT(apply("savedsearch: " + rest).error().message, ::testing::StartsWith("f:")) << rest;
}

}  // namespace
}  // namespace lynxdb::catalog
