// A saved search is one thing, whether it is changed as a definition or through the shelf, and
// whether the feature level keeps it in the table or as a record.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/local_metadata.h"
#include "platform/base/clock.h"
#include "platform/config/server_config.h"
#include "platform/io/memory_file.h"
#include "services/catalog/kinds/search.h"
#include "services/catalog/search_shelf.h"
#include "services/catalog/search_table.h"
#include "services/catalog/versions.h"

namespace lynxdb::catalog {
namespace {

// Begins at level 10, with the search "old" from an earlier level. The parameter is the level that
// raise() leads to.
class SearchDefinitionsTest : public ::testing::TestWithParam<base::FeatureLevel> {
 protected:
  SearchDefinitionsTest() {
    store_->propose(metadata::CreateCluster{"test"}).value();
    store_->propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel10}).value();
    store_->propose(metadata::SaveSearch{old_}).value();
  }

  void raise() {
    if (store_->state()->feature_level < GetParam())
      store_->propose(metadata::RaiseFeatureLevel{GetParam()}).value();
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
    return shelf_.find(anyone_, name).value();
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
  metadata::SavedSearch old_{"sq_old", "", "old", "error", "-1h", "", "", 5, 6};
};

INSTANTIATE_TEST_SUITE_P(Levels, SearchDefinitionsTest,
                         ::testing::Values(base::FeatureLevel::kLevel10,
                                           base::FeatureLevel::kLevel11));

TEST_P(SearchDefinitionsTest, TheRiseChangesNothingThatCallersSeeAndOnlyThenAreRecordsStored) {
  ASSERT_TRUE(apply("# why\nsavedsearch: applied\nquery: a\ndialect: splunk\n"));
  ASSERT_TRUE(shelf_.share(shelf_.save({.name = "new", .query = "b"}, anyone_).value(), true));
  const std::vector<metadata::SavedSearch> searches = shelf_.list(anyone_).value();
  const auto records = stored_definitions(*store_->state(), kSearchKind.name);
  raise();
  EXPECT_EQ(shelf_.list(anyone_).value(), searches);
  for (const metadata::RecordPtr& record : records) EXPECT_EQ(*definition(record->name), *record);
  ASSERT_TRUE(shelf_.save({.name = "later", .query = "c"}, anyone_));
  const bool has_table = GetParam() == base::FeatureLevel::kLevel10;
  EXPECT_EQ(store_->state()->searches.size(), has_table ? 4U : 0U);
  EXPECT_EQ(store_->state()->records.list(kSearchKind.name).size(), has_table ? 0U : 4U);
}

TEST_P(SearchDefinitionsTest, AChangeThatTheRiseOvertakesIsPlannedAgain) {
  const auto rises_meanwhile = [this](const Plan&) {
    raise();
    return true;
  };
  ASSERT_TRUE(apply("savedsearch: old\nquery: b\n---\nsavedsearch: new\nquery: c",
                    {.precondition = rises_meanwhile}));
  EXPECT_EQ(search(old_.id).query + search("new").query, "bc");
}

TEST_P(SearchDefinitionsTest, TheShelfOverwritesNoOtherSearchAndRevivesNone) {
  raise();
  const std::string taken = "a search named 'old' already exists";
  EXPECT_EQ(shelf_.save({.name = "old", .query = "a"}, anyone_).error().message, taken);
  metadata::SavedSearch other = shelf_.save({.name = "other", .query = "a"}, anyone_).value();
  other.name = "old";
  EXPECT_EQ(shelf_.save(other, anyone_).error().message, taken);
  other.query = old_.query;
  other.from = old_.from;
  EXPECT_EQ(shelf_.save(other, anyone_).error().message, taken);
  EXPECT_EQ(search("old"), old_);
  ASSERT_TRUE(shelf_.remove(old_));
  EXPECT_EQ(shelf_.save(old_, anyone_).error().message, "this search was deleted");
}

TEST_P(SearchDefinitionsTest, SavingTheSameMembersKeepsTheWrittenText) {
  raise();
  const std::string applied = "# why\nsavedsearch: old\nquery: warn\n";
  ASSERT_TRUE(apply(applied));
  EXPECT_GT(shelf_.save(search("old"), anyone_).value().updated_ns, old_.updated_ns);
  EXPECT_EQ(definition("old")->body, applied);
  EXPECT_TRUE(definition("old")->from_apply);
}

TEST_P(SearchDefinitionsTest, AQueryWhoseEscapesExceedADocumentIsKept) {
  old_.query = std::string(16U << 10U, '\1');
  ASSERT_TRUE(shelf_.save(old_, anyone_));
  raise();
  EXPECT_EQ(search("old").query, old_.query);
}

TEST_P(SearchDefinitionsTest, AnOlderSearchKeepsItsIdAndVersionsThroughBothWaysOfChangingIt) {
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
  EXPECT_EQ(search(old_.id).name, "old/new");
  EXPECT_EQ(search(old_.id).created_ns, old_.created_ns);
  EXPECT_TRUE(auth::decode_ownership(search(old_.id).ownership).is_shared);
  ASSERT_TRUE(shelf_.remove(changed));
  EXPECT_THAT(versions("old"), ::testing::ElementsAre(applied, old_text_));
  EXPECT_THAT(versions("old/new"), ::testing::ElementsAre("savedsearch: old/new\nquery: warn\n"));
}

TEST_P(SearchDefinitionsTest, QueriesAreParsedWithTheRestOfTheApplyAndOnlyWarnedOf) {
  raise();
  const std::string calls = "savedsearch: a\nquery: '| savedsearch b'\n";
  const std::string rest = "---\nsavedsearch: b\nquery: '`m`'\n---\nmacro: m\ndefinition: x=1\n";
  EXPECT_THAT(apply(calls + rest, {.dry_run = true}).value().warnings, ::testing::IsEmpty());
  EXPECT_THAT(
      apply(calls).value().warnings,
      ::testing::ElementsAre(::testing::StartsWith("savedsearch 'a' has an invalid query")));
  EXPECT_EQ(search("a").query, "| savedsearch b");
}

TEST_P(SearchDefinitionsTest, PruningSparesSearchesThatWereLastSavedInAnotherWay) {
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

TEST_P(SearchDefinitionsTest, ApplyingAnExportLeavesUntouchedSearchesAlone) {
  raise();
  EXPECT_EQ(apply(old_text_)->changes.front().action, Change::Action::kUnchanged);
  EXPECT_EQ(search("old"), old_);
  EXPECT_FALSE(definition("old")->from_apply);
}

TEST_P(SearchDefinitionsTest, AForbiddenWriteOrAFullTableRefusesTheWholeApply) {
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
  for (std::size_t i = 0; i <= metadata::kRecordsPerKindMax / 10; ++i)
    many += "---\nquery: a\nsavedsearch: s" + std::to_string(i) + "\n";
  EXPECT_EQ(apply(many, {.audience = "web", .dry_run = true}).error().code, ErrorCode::kConflict);
}

TEST_P(SearchDefinitionsTest, ASaveBetweenPlanAndCommitIsNotOverwrittenUnseen) {
  raise();
  const auto saves_meanwhile = [this](const Plan& plan) {
    if (plan.changes.front().revision != 1) return false;
    old_.query = "meanwhile";
    return shelf_.save(old_, anyone_).has_value();
  };
  EXPECT_TRUE(apply("savedsearch: old\nquery: b", {.precondition = saves_meanwhile})->is_stale);
  EXPECT_EQ(search("old").query, "meanwhile");
}

metadata::SavedSearch read_back(const metadata::SavedSearch& search, const std::string& text) {
  const auto read = read_search({.body = text, .attributes = encode_search_attributes(search)});
  return read ? *read : metadata::SavedSearch();
}

TEST(SearchDocument, AnyNameAndQuerySurvive) {
  for (const std::string name : {"Fehler über 500", " a/b: #c ", "null", "'\"", "日本語", "~"})
    for (const std::string text : {"a\n---\n| b\n", " a\t\r\n\x01", "x=\"\\d\" # 'y'", "a\n  b"}) {
      const metadata::SavedSearch saved{.id = "sq_1",
                                        .name = name,
                                        .query = text,
                                        .to = "1767225600",
                                        .view = R"({"c":[]})",
                                        .dialect = "splunk"};
      const std::vector<SourceFile> files = {{"f", search_document(saved)}};
      const CheckedFiles checked = check_files(builtin_kinds(), files);
      ASSERT_EQ(checked.definitions.size(), 1U) << files[0].text;
      EXPECT_EQ(read_back(saved, checked.definitions[0].text), saved);
    }
}

TEST(SearchDocument, RandomTextsReadBack) {
  const std::vector<std::string> pieces = {
      "a", " ",      "\n",     "\r",     "\t",     ":",      "#",
      "-", "---",    "...",    "'",      "\"",     "\\",     "|",
      ">", "{",      "[",      ",",      "?",      "&",      "*",
      "!", "%",      "~",      "null",   "\x04",   "\x7f",   std::string(1, '\0'),
      "é", "\u0085", "\u0090", "\u00a0", "\u2028", "\ufeff", "\uffff",
      "😀"};
  for (unsigned seed = 0; seed < 20'000; ++seed) {
    std::mt19937 random(seed);
    metadata::SavedSearch saved{.id = "sq_1", .name = "n"};
    for (std::string* text : {&saved.query, &saved.view})
      for (unsigned left = 1 + (random() % 6); left > 0; --left)
        *text += pieces[random() % pieces.size()];
    ASSERT_EQ(read_back(saved, search_document(saved)), saved) << search_document(saved);
  }
}

TEST(SearchDocument, ADamagedRecordIsNamed) {
  EXPECT_EQ(read_search({.name = "n", .body = "savedsearch: n\nquery: a"}).error().message,
            "the saved search 'n' is unreadable: its id is missing or damaged");
}

TEST_P(SearchDefinitionsTest, ADocumentHasTheLimitsOfTheRoutes) {
  raise();
  for (const std::string& rest :
       std::vector<std::string>{"a", "sq_1\nquery: a", "a\nquery: a\nfrom: soon", "a\nq: a",
                                "a\nquery: a\ndialect: sql", std::string(129, 'n') + "\nquery: a"})
    EXPECT_THAT(apply("savedsearch: " + rest).error().message, ::testing::StartsWith("f:")) << rest;
}

}  // namespace
}  // namespace lynxdb::catalog
