// Saved searches are part of the state from level 5 on, bounded, and outlive their cluster.
#include <gtest/gtest.h>

#include "consensus/metadata/search_changes.h"
#include "consensus/metadata/testing.h"

namespace lynxdb::metadata {
namespace {

// By way of its bytes, as a command reaches other nodes.
Result<State> sent_to(const State& state, const Command& command) {
  std::string bytes;
  encode(command, bytes);
  EXPECT_FALSE(decode_command(bytes.substr(0, bytes.size() - 1)));
  return apply_command(state, decode_command(bytes).value());
}

SavedSearch worked_search() { return {"i", "", "n", "q", "-1h", "", "v", 1, 2}; }

State with_search() {
  const State raised = *sent_to(created(), RaiseFeatureLevel{base::FeatureLevel::kSavedSearches});
  return *sent_to(raised, SaveSearch{worked_search()});
}

// How many more of that size it takes.
std::size_t room_for_searches(const std::string& audience, std::size_t query_bytes) {
  State state = with_search();
  for (std::size_t count = 0;; ++count) {
    const std::string name = std::to_string(count);
    auto next =
        apply_command(state, SaveSearch{{name, audience, name, std::string(query_bytes, 'q')}});
    if (!next) return count;
    state = *std::move(next);
  }
}

TEST(SavedSearch, HasTheBytesThatTheFormatSays) {
  using namespace std::string_literals;
  std::string bytes;
  encode(SaveSearch{worked_search(), true}, bytes);
  encode(DeleteSearch{"i"}, bytes);
  EXPECT_EQ(bytes, "\25\1i\0\1n\1q\3-1h\0\1v\1\0\0\0\0\0\0\0\2\0\0\0\0\0\0\0\1\26\1i"s);
}

TEST(SavedSearch, IsInSnapshotsWhichAreAsBeforeWithoutOne) {
  std::string bytes;
  encode(with_search(), bytes);
  EXPECT_EQ(bytes.substr(0, 4), "LXM\7");
  EXPECT_EQ(*decode_state(bytes).value().searches.at("i"), worked_search());
  bytes.clear();
  encode(*sent_to(with_search(), DeleteSearch{"i"}), bytes);
  EXPECT_EQ(bytes.substr(0, 4), "LXM\5");
}

TEST(SavedSearch, NeedsItsLevelAFreeNameAndWhatItReplaces) {
  EXPECT_FALSE(sent_to(created(), SaveSearch{worked_search()}));
  EXPECT_FALSE(sent_to(with_search(), SaveSearch{{"j", "", "n"}}));
  EXPECT_TRUE(sent_to(with_search(), SaveSearch{{"j", "web", "n"}}));
  EXPECT_FALSE(sent_to(with_search(), SaveSearch{{"j", "", "m"}, true}));
  EXPECT_TRUE(sent_to(with_search(), SaveSearch{worked_search(), true}));
}

TEST(SavedSearch, NoBoundAudienceTakesAllTheRoom) {
  EXPECT_EQ(room_for_searches("", 1), kSavedSearchesMax - 1);
  EXPECT_EQ(room_for_searches("web", 1), kSavedSearchesMax / 10);
  EXPECT_EQ(room_for_searches("", 10'000), 104U);
  EXPECT_EQ(room_for_searches("web", 10'000), 10U);
}

TEST(SavedSearch, ChangesTogetherWithRecordsOrNotAtAllFromLevel10On) {
  const RecordChange text{.record = {.kind = std::string(kSearchTextKind), .name = "j"}};
  const auto with_text = [&](const Command& command) {
    return ChangeRecords{{text, carried_search_command("j", command)}};
  };
  const SaveSearch save{{"j", "", "m"}};
  const State old = *sent_to(with_search(), RaiseFeatureLevel{base::FeatureLevel::kLevel9});
  EXPECT_FALSE(sent_to(old, with_text(save))->searches.contains("j"));

  const State state = *sent_to(old, RaiseFeatureLevel{base::FeatureLevel::kLevel10});
  EXPECT_FALSE(sent_to(state, with_text(SaveSearch{{"j", "", "n"}})));
  EXPECT_FALSE(sent_to(state, with_text(WantRebalance{})));
  const State saved = *sent_to(state, with_text(save));
  EXPECT_EQ(*saved.searches.at("j"), save.search);
  EXPECT_NE(saved.records.find(kSearchTextKind, "j"), nullptr);
  EXPECT_FALSE(sent_to(saved, with_text(DeleteSearch{"j"}))->searches.contains("j"));
  for (const Command& alone : {Command(SaveSearch{save.search, true}), Command(DeleteSearch{"j"})})
    EXPECT_EQ(sent_to(saved, alone)->records.find(kSearchTextKind, "j"), nullptr);
}

TEST(SavedSearch, IsCarriedAsTheFormatSays) {
  std::string bytes;
  encode(ChangeRecords{{carried_search_command("i", DeleteSearch{"i"})}}, bytes);
  EXPECT_EQ(bytes, std::string("\x18\x01\x02\x0f_search_command\x01i\0\x03\x16\x01i\0\0", 28));
}

TEST(SavedSearch, IsTakenOverByARebuiltCluster) {
  RestoreCluster restore{.cluster_id = "next", .with_searches = true};
  encode(with_search(), restore.left);
  const State next = *sent_to({}, restore);
  EXPECT_EQ(*next.searches.at("i"), worked_search());
  EXPECT_EQ(next.feature_level, base::FeatureLevel::kSavedSearches);
}

// Level 10: "n" as an earlier release saved it, and the shared "m" of "web" as it was applied.
State at_level_10() {
  const State state = *sent_to(with_search(), RaiseFeatureLevel{base::FeatureLevel::kLevel10});
  const SavedSearch applied{"j", "web", "m", "a", "", "", "", 3, 4, "splunk", "owner"};
  const Record text{std::string(kSearchTextKind), "j", "web", "# as written", true};
  return *sent_to(
      state, ChangeRecords{{{.record = text}, carried_search_command("j", SaveSearch{applied})}});
}

State at_level_11(const State& state = at_level_10()) {
  return *sent_to(state, RaiseFeatureLevel{base::FeatureLevel::kLevel11});
}

State restored_from(const State& state) {
  RestoreCluster restore{.cluster_id = "next", .with_searches = !state.searches.empty()};
  encode(state, restore.left);
  return *sent_to({}, restore);
}

TEST(SearchMigration, MakesARecordOfEachSearchWithTheRiseToLevel11) {
  using namespace std::string_literals;
  const State before = at_level_10();
  EXPECT_TRUE(before.records.list(kSavedSearchKind).empty());
  std::string bytes;
  encode(at_level_11(before), bytes);
  const State state = decode_state(bytes).value();
  EXPECT_TRUE(state.searches.empty());
  EXPECT_TRUE(state.records.list(kSearchTextKind).empty());
  ASSERT_EQ(state.records.list(kSavedSearchKind).size(), 2U);
  EXPECT_EQ(*state.records.find(kSavedSearchKind, "n"),
            (Record{.kind = "savedsearch",
                    .name = "n",
                    .body = "savedsearch: n\nquery: q\nfrom: '-1h'\ndisplay: v\n",
                    .revision = 1,
                    .attributes = "\x0a\x01i\x11\1\0\0\0\0\0\0\0\x19\2\0\0\0\0\0\0\0"s}));
  const RecordPtr applied = state.records.find(kSavedSearchKind, "m", "web");
  EXPECT_EQ(*applied, *search_as_record(before.records, *before.searches.at("j")));
  EXPECT_EQ(applied->body + applied->ownership, "# as writtenowner");
  EXPECT_TRUE(applied->from_apply);
  EXPECT_EQ(decode_search_attributes(applied->attributes).value(),
            (SavedSearch{.id = "j", .created_ns = 3, .updated_ns = 4}));
  EXPECT_GT(state.records.durable_revision(), before.records.durable_revision());
}

// Nodes of different releases must come to the same state when they replay the rise.
TEST(SearchMigration, WritesTheDocumentsOfLevel10) {
  EXPECT_EQ(
      search_document(
          {.name = "null", .query = "a\n| b", .to = "\t", .view = "{'a'}", .dialect = "logql"}),
      "savedsearch: 'null'\nquery: |-\n  a\n  | b\nto: \"\\x09\"\ndisplay: '{''a''}'\n"
      "dialect: logql\n");
}

TEST(SearchMigration, FollowsARestoreFromAnyLevel) {
  const RecordPtr expected = at_level_11().records.find(kSavedSearchKind, "n");
  for (const State& state :
       {at_level_11(restored_from(with_search())), at_level_11(restored_from(at_level_10())),
        restored_from(at_level_11())}) {
    EXPECT_TRUE(state.searches.empty());
    const RecordPtr record = state.records.find(kSavedSearchKind, "n");
    ASSERT_NE(record, nullptr);
    EXPECT_EQ(*record, *expected);
  }
}

TEST(SearchMigration, EachLevelRefusesTheFormOfTheOther) {
  for (const Command& late : {Command(SaveSearch{{"k", "", "k"}}), Command(DeleteSearch{"i"})}) {
    EXPECT_EQ(sent_to(at_level_11(), late).error().code, ErrorCode::kConflict);
    EXPECT_FALSE(sent_to(at_level_11(), ChangeRecords{{carried_search_command("k", late)}}));
  }
  const ChangeRecords early{{{.record = {.kind = "savedsearch", .name = "k", .attributes = "a"}}}};
  EXPECT_FALSE(sent_to(at_level_10(), early));
  EXPECT_EQ(sent_to(at_level_11(), early)->records.find("savedsearch", "k")->attributes, "a");
}

TEST(SearchMigration, ExceedsTheQuotaRatherThanLoseASearch) {
  State state = at_level_10();
  for (const char* name : {"a", "b"})  // Escapes make each document four times as long.
    state = *sent_to(state, SaveSearch{{name, "full", name, std::string(52'419, '\1')}});
  state = *sent_to(state, SaveSearch{{"c", "full", "c", "\1"}});
  state = at_level_11(state);
  ASSERT_EQ(state.records.list(kSavedSearchKind).size(), 5U);
  const Record small = *state.records.find(kSavedSearchKind, "c", "full");
  EXPECT_FALSE(sent_to(state, ChangeRecords{{{.record = small}}}));
  EXPECT_TRUE(sent_to(state, ChangeRecords{{{RecordChange::Action::kDelete, small}}}));
}

TEST(SearchAttributes, SkipUnknownFieldsAndRefuseDamage) {
  const std::string bytes = encode_search_attributes(worked_search());
  EXPECT_EQ(decode_search_attributes(bytes + "\x20\x01").value().updated_ns, 2);
  EXPECT_FALSE(decode_search_attributes(""));
  EXPECT_FALSE(decode_search_attributes(bytes.substr(0, bytes.size() - 1)));
}

}  // namespace
}  // namespace lynxdb::metadata
