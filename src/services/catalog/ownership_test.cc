// Who belongs to which audience, who sees whose results, whose texts may write, and what edits
// keep.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/key_mode.h"
#include "consensus/metadata/local_metadata.h"
#include "platform/base/clock.h"
#include "platform/config/server_config.h"
#include "platform/io/memory_file.h"
#include "services/alerts/state.h"
#include "services/auth/access.h"
#include "services/auth/audience.h"
#include "services/auth/caller.h"
#include "services/auth/person.h"
#include "services/auth/reads.h"
#include "services/auth/tenant.h"
#include "services/catalog/edit.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/kinds/role.h"
#include "services/catalog/rule_authors.h"
#include "services/catalog/versions.h"

namespace lynxdb::catalog {
namespace {

class OwnershipTest : public ::testing::Test {
 protected:
  OwnershipTest() {
    store_->propose(metadata::CreateCluster{"test"}).value();
    store_->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).value();
    for (const char* role :
         {"role: lead\nteam: pay\ncan: [read, edit, alert]\nindexes: [web-*]",
          "role: junior\nteam: pay\ncan: [read, alert]\nindexes: [web-*]\nhide: [card]",
          "role: ops\nteam: ops\ngroups: [ops]\ncan: [read, edit, alert]\nindexes: [db]",
          "role: sre\nteam: sre\ncan: [read, edit]", "role: viewer\ncan: [read]",
          "role: pager\ncan: [alert]\nindexes: [web-1]", "role: boss\ncan: [admin]",
          "role: shipper\nteam: pay\ncan: [ingest]\nindexes: [web-*]"})
      save(nullptr, "", role).value();
  }

  static metadata::ApiKey key_of(std::vector<std::string> roles, std::string name = "") {
    if (name.empty()) name = roles.front();
    return {.id = name, .name = name, .scope = metadata::KeyScope::kNone, .roles = roles};
  }
  auth::RoleSet roles() const { return auth::read_roles(records(), read_role); }
  auth::Rights rights(const metadata::ApiKey& key) const {
    const auth::RoleSet all = roles();
    return {std::make_shared<const metadata::ApiKey>(key), &all};
  }
  auth::Access holder(std::vector<std::string> names) const {
    return auth::Access(rights(key_of(std::move(names))));
  }
  metadata::Records records() const { return store_->state()->records; }

  Result<Plan> save(const auth::Access* editor, const std::string& audience,
                    const std::string& text, Edit::Handover handover = Edit::Handover::kNone) {
    Edit request{.audience = audience, .editor = editor, .handover = handover};
    request.puts.push_back(read_definition(builtin_kinds(), {text}).value());
    return edit(*store_, [] { return Result<>(); }, request, config_, 1);
  }
  auth::Ownership owner_of_rules() const {
    return auth::decode_ownership(records().find("alerts", "g", pay_)->ownership);
  }
  std::string reads_of_rules() const {
    return auth::rule_reads(pay_, owner_of_rules(), roles()).value();
  }

  const std::string pay_ = auth::team_audience("pay");
  const std::string ops_ = auth::team_audience("ops");
  const std::string rules_ = "alerts: g\nnotify: [r]\nrules: [{alert: A, expr: 'FROM *'}]";
  io::MemoryFileSystem files_{base::real_clock()};
  config::ServerConfig config_;
  std::unique_ptr<metadata::LocalMetadata> store_ =
      metadata::LocalMetadata::open(files_, {.directory = "metadata"}).value();
};

TEST_F(OwnershipTest, ACallerBelongsToEachTeamAndChangesOnlyWhereItsRoleAllows) {
  using Audiences = std::vector<std::string>;
  constexpr auto kEdit = auth::Permission::kEdit;
  const auth::Access both = holder({"junior", "ops"});
  EXPECT_EQ(both.audiences, (Audiences{ops_, pay_}));
  EXPECT_TRUE(both.may_change(ops_, kEdit) && both.may_change(pay_, auth::Permission::kAlerts));
  EXPECT_FALSE(both.may_change(pay_, kEdit) || both.sees(""));

  const auth::Access sre = holder({"sre"});
  EXPECT_TRUE(sre.sees(pay_) && sre.belongs_to(""));
  EXPECT_FALSE(sre.may_change(pay_, kEdit) || sre.may_change("", kEdit));
  EXPECT_TRUE(holder({"boss"}).may_change(pay_, kEdit));
  EXPECT_EQ(holder({"viewer"}).audiences, Audiences{""});
  EXPECT_EQ(holder({"viewer", "pager"}).place_for(auth::Permission::kAlerts).value(),
            R"({"roles":["pager","viewer"]})");
  EXPECT_FALSE(holder({"gone"}).place_for(kEdit));

  const auth::Access person(
      rights({.scope = metadata::KeyScope::kQuery, .indexes = {"hr"}, .groups = {"ops"}}));
  EXPECT_EQ(person.audiences, (Audiences{R"({"indexes":["hr"],"sources":[]})", ops_}));
  for (const auth::Access& access : {both, sre, person}) {
    const auth::Visibility sent = auth::Visibility::decode(access.encode());
    for (const std::string& audience : {pay_, ops_, std::string()})
      EXPECT_EQ(sent.sees(audience), access.sees(audience));
    for (const std::string& reads : {holder({"lead"}).reads(), holder({"junior"}).reads()})
      EXPECT_EQ(sent.sees_results(reads), access.sees_results(reads));
  }
}

TEST_F(OwnershipTest, ShippersReadersAndRulesOfATeamAreOneTenant) {
  for (const char* role : {"shipper", "junior", "lead"}) {
    auth::Caller::Request request;
    request.key = std::make_shared<const metadata::ApiKey>(key_of({role}));
    request.roles = std::make_shared<const auth::RoleSet>(roles());
    const auth::Caller caller(std::move(request), nullptr);
    EXPECT_EQ(auth::tenant_of({.caller = &caller}), "pay");
    EXPECT_EQ(auth::index_owner_of(&caller)->is_bound_to("web-9"), role == std::string("shipper"));
  }
  EXPECT_EQ(auth::tenant_of({.rule_audience = pay_}), "pay");
}

TEST(Reads, AreIncludedOnlyByGrantsThatShowEveryRowAndField) {
  const auto includes = [](const auth::Role& wider, const auth::Role& grant) {
    return auth::includes_reads({&wider, 1}, auth::encode_reads({&grant, 1}));
  };
  EXPECT_TRUE(includes({}, {.indexes = {"a"}, .where = "x=1", .hide = {"card"}}));
  EXPECT_TRUE(includes({.indexes = {"web-*"}}, {.indexes = {"web-1", "web-e*"}}));
  EXPECT_TRUE(includes({.where = "x=1", .hide = {"a"}}, {.where = "x=1", .hide = {"a", "b"}}));
  EXPECT_TRUE(includes({.sources = {"a", "b"}}, {.sources = {"b", "a"}}));
  EXPECT_FALSE(includes({.indexes = {"web-1"}}, {.indexes = {"web-*"}}));
  EXPECT_FALSE(includes({.indexes = {"web-*"}}, {}));
  EXPECT_FALSE(includes({.where = "x=1"}, {.where = "x=2"}));
  EXPECT_FALSE(includes({.sources = {"a"}}, {}));
  EXPECT_FALSE(includes({.hide = {"a", "b"}}, {.hide = {"a"}}));
  // Which rows pass this filter tells something about the hidden field.
  EXPECT_FALSE(includes({.hide = {"card"}}, {.where = "card=4*", .hide = {"card"}}));
  const auth::Role everything;
  for (const char* reads : {"?", "{}", R"([{"later":1}])", R"([{"hide":"a"}])"})
    EXPECT_FALSE(auth::includes_reads({&everything, 1}, reads)) << reads;
}

TEST_F(OwnershipTest, ARuleReadsWithItsLastAuthorsRolesInThatTeam) {
  const auth::Access lead = holder({"lead", "ops"});
  const auth::Access junior = holder({"junior"});
  const auth::Access boss = holder({"boss"});
  ASSERT_TRUE(save(&boss, pay_, rules_));
  EXPECT_TRUE(lead.sees_results(reads_of_rules()));
  ASSERT_TRUE(save(&lead, pay_, rules_ + " # 1"));
  EXPECT_EQ(reads_of_rules(), R"([{"indexes":["web-*"]}])");
  EXPECT_FALSE(junior.sees_results(reads_of_rules()));
  EXPECT_THAT(save(&junior, pay_, rules_)->notes,
              ::testing::Contains(::testing::HasSubstr("will read with your roles")));
  ASSERT_TRUE(save(&boss, pay_, rules_ + " # 2"));
  EXPECT_EQ(reads_of_rules(), R"([{"indexes":["web-*"],"hide":["card"]}])");
  EXPECT_EQ(auth::rule_reads(pay_, {.roles = {"viewer", "pager"}}, roles()).value(),
            R"([{"indexes":["web-1"]}])");
  for (const char* role : {"viewer", "ops", "gone"})
    EXPECT_FALSE(auth::rule_reads(pay_, {.roles = {role}}, roles())) << role;
}

TEST_F(OwnershipTest, AnOutsideAdministratorRestoresRulesWithTheRolesThatTheyHad) {
  const auth::Access junior = holder({"junior"});
  const auth::Access boss = holder({"boss"});
  ASSERT_TRUE(save(&junior, pay_, rules_));
  const std::string reads = reads_of_rules();
  const Definition group = read_definition(builtin_kinds(), {rules_}).value();
  const auto commit = [&](const Edit& request) {
    return edit(*store_, [] { return Result<>(); }, request, config_, 1);
  };
  ASSERT_TRUE(commit({.audience = pay_, .deletes = {group}, .editor = &boss}));
  const EarlierVersion version = versions_of(records(), "alerts", "g", pay_).at(0);
  ASSERT_TRUE(commit({.audience = pay_,
                      .puts = {group},
                      .editor = &boss,
                      .restored_ownership = version.record->ownership}));
  EXPECT_FALSE(owner_of_rules().uses_team_roles);
  EXPECT_EQ(reads_of_rules(), reads);
}

TEST_F(OwnershipTest, ANewRuleThatCannotGetItsFirstStateGetsAWarning) {
  const auth::Access lead = holder({"lead"});
  const auto warnings_of = [&](const std::string& name, ReadLogEnd log_end) {
    Edit request{.audience = pay_, .log_end = std::move(log_end), .editor = &lead};
    const std::string text =
        "alerts: " + name + "\nnotify: [r]\nrules: [{alert: A, expr: FROM web-1}]";
    request.puts.push_back(read_definition(builtin_kinds(), {text}).value());
    return edit(*store_, [] { return Result<>(); }, request, config_, 1).value().warnings;
  };
  using Offsets = Result<std::vector<std::uint64_t>>;
  const auto reachable = []() -> Offsets { return std::vector<std::uint64_t>{7}; };
  const auto unreachable = []() -> Offsets { return Error{ErrorCode::kUnavailable, "no leader"}; };
  using ::testing::Contains;
  using ::testing::HasSubstr;
  EXPECT_THAT(warnings_of("a", reachable), ::testing::Not(Contains(HasSubstr("can miss events"))));
  EXPECT_THAT(warnings_of("b", unreachable), Contains(HasSubstr("no leader")));
  std::vector<metadata::RecordChange> leftovers;
  for (std::size_t i = 1; i < metadata::kRecordsPerKindMax / 10; ++i)
    leftovers.push_back({.record = {.kind = std::string(alerts::kStateKind),
                                    .name = fmt::format("gone/{}", i),
                                    .audience = pay_}});
  ASSERT_TRUE(metadata::change_records(*store_, std::move(leftovers)));
  EXPECT_THAT(warnings_of("c", reachable), Contains(HasSubstr("no room yet")));
}

TEST_F(OwnershipTest, NobodyChangesAWiderOrAnotherTeamsRuleThroughAMacro) {
  const auth::Access lead = holder({"lead"});
  const auth::Access junior = holder({"junior"});
  const auth::Access ops = holder({"ops"});
  const std::string macro = "macro: m\ndefinition: a=1";
  const std::string rules = "alerts: g\nrules: [{alert: A, expr: 'FROM * | `m`'}]";
  ASSERT_TRUE(save(&junior, pay_, macro));
  ASSERT_TRUE(save(&lead, pay_, rules));
  EXPECT_EQ(save(&junior, pay_, macro + " card=4*").error().code, ErrorCode::kForbidden);
  EXPECT_TRUE(save(&junior, pay_, "macro: other\ndefinition: a=1"));

  ASSERT_TRUE(save(&junior, pay_, macro, Edit::Handover::kShare));
  EXPECT_TRUE(visible_query_definitions(records(), ops)->macros.contains("m"));
  EXPECT_FALSE(query_definitions(records(), ops_)->macros.contains("m"));
  ASSERT_TRUE(save(nullptr, "", macro));
  ASSERT_TRUE(save(nullptr, "", macro, Edit::Handover::kShare));
  ASSERT_TRUE(save(&ops, ops_, rules));
  EXPECT_EQ(save(nullptr, "", macro, Edit::Handover::kUnshare).error().code, ErrorCode::kConflict);
  ASSERT_TRUE(save(&ops, ops_, macro));
  EXPECT_EQ(save(&ops, ops_, macro, Edit::Handover::kShare).error().code, ErrorCode::kConflict);
}

TEST_F(OwnershipTest, ATextIsTrustedOnlyFromEqualsAndAdministrators) {
  const auth::Access lead = holder({"lead"});
  const auto trust_in = [&](const auth::Access& author) {
    return lead.trust(auth::decode_ownership(encode_ownership(author.sign(pay_, {}, 1))));
  };
  EXPECT_EQ(trust_in(auth::Access(rights(key_of({"lead"}, "twin")))), auth::Trust::kTrusted);
  EXPECT_EQ(trust_in(holder({"boss"})), auth::Trust::kTrusted);
  EXPECT_EQ(trust_in(holder({"junior"})), auth::Trust::kOther);
  EXPECT_EQ(trust_in(auth::Access(nullptr)), auth::Trust::kUnknown);
  EXPECT_EQ(lead.trust(auth::decode_ownership("\x01")), auth::Trust::kOther);
}

TEST_F(OwnershipTest, RulesArePausedOrGoToAKeyThatMayChangeThem) {
  const auth::Access junior = holder({"junior"});
  ASSERT_TRUE(save(&junior, pay_, rules_));
  const std::string reads = reads_of_rules();
  ASSERT_TRUE(pause_rules(*store_, "key:junior"));
  EXPECT_TRUE(owner_of_rules().is_paused);
  EXPECT_FALSE(reassign_rules(*store_, "key:junior", rights(key_of({"ops"}))));
  ASSERT_TRUE(reassign_rules(*store_, "key:junior", rights(key_of({"lead"}))));
  EXPECT_FALSE(owner_of_rules().is_paused);
  EXPECT_EQ(reads_of_rules(), reads);
  ASSERT_TRUE(pause_rules(*store_, "key:lead"));
  EXPECT_EQ(save(&junior, pay_, rules_)->changes.at(0).action, Change::Action::kUpdate);
  EXPECT_FALSE(owner_of_rules().is_paused);
}

TEST_F(OwnershipTest, ApplyingAgainResumesWhatAPersonCanNoLongerRun) {
  using enum Change::Action;
  ASSERT_TRUE(metadata::raise_key_mode(*store_, metadata::KeyMode::kEnforce));
  config_.auth.sign_in.groups = {"oncall=admin"};
  const std::vector<config::GroupRule> rules = {*config::parse_group_rule("oncall=admin")};
  metadata::ApiKey session =
      auth::rights_of("bo", std::vector<std::string>{"oncall"}, rules).value();
  session.id = "ses_1";
  const auth::Access bo(rights(session));
  const auth::Access boss = holder({"boss"});
  const std::string scheduled =
      "savedsearch: hourly\nquery: FROM web | stats count | collect index=sums\nschedule: "
      "'@hourly'";
  const std::string plain = "savedsearch: plain\nquery: FROM web";
  const auto action = [&](const auth::Access& editor, const std::string& text) {
    return save(&editor, "", text).value().changes.at(0).action;
  };
  for (const std::string& text : {rules_, scheduled, plain}) {
    ASSERT_EQ(action(bo, text), kCreate) << text;
    EXPECT_EQ(action(boss, text), kUnchanged) << text;
  }
  config_.auth.sign_in.groups = {"oncall=query"};
  EXPECT_EQ(action(boss, plain), kUnchanged);
  for (const std::string& text : {rules_, scheduled}) {
    EXPECT_EQ(action(boss, text), kUpdate) << text;
    EXPECT_EQ(action(boss, text), kUnchanged) << text;
  }
  EXPECT_EQ(auth::decode_ownership(records().find("alerts", "g", "")->ownership).author, "boss");
}

TEST_F(OwnershipTest, AReceiverIsNotRedirectedWhileHiddenMessagesWaitForIt) {
  const auth::Access lead = holder({"lead"});
  const auth::Access junior = holder({"junior"});
  ASSERT_TRUE(save(nullptr, "", "allowlist: all\nhosts: ['*.example.com']"));
  auto redirects = [&, count = 0](const auth::Access& editor, const alerts::State& state) mutable {
    const metadata::RecordPtr before = records().find(alerts::kStateKind, "g/A", pay_);
    EXPECT_TRUE(
        metadata::change_records(*store_, {{.record = {.kind = std::string(alerts::kStateKind),
                                                       .name = "g/A",
                                                       .audience = pay_,
                                                       .body = encode_state(state)},
                                            .expected = before ? before->revision : 0}}));
    return save(&editor, pay_,
                "receiver: r\ntype: webhook\nurl: https://h" + std::to_string(++count) +
                    ".example.com")
        .has_value();
  };
  const alerts::State taken_over{
      .outbox = {{.receiver = "r"}}, .reads = junior.reads(), .earlier_reads = {lead.reads()}};
  EXPECT_TRUE(redirects(lead, taken_over));
  EXPECT_FALSE(redirects(junior, taken_over));
  EXPECT_FALSE(redirects(junior, {.receivers = {"r"}, .reads = lead.reads()}));
  EXPECT_TRUE(redirects(junior, {.receivers = {"r"}, .reads = junior.reads()}));
}

TEST_F(OwnershipTest, ARuleCannotNameAnotherTeamsReceiver) {
  config_.alerts.receivers = {{.name = "r", .teams = {"ops"}}};
  const auth::Access both = holder({"lead", "ops"});
  EXPECT_EQ(save(&both, pay_, rules_).error().code, ErrorCode::kForbidden);
  EXPECT_TRUE(save(&both, ops_, rules_));
  EXPECT_TRUE(save(nullptr, "", rules_));
}

TEST_F(OwnershipTest, ARuleOrScheduleThatCouldNeverReadIsRefused) {
  using ::testing::HasSubstr;
  config_.alerts.receivers = {{.name = "r", .type = config::ReceiverType::kWebhook}};
  const auth::Access lead = holder({"lead"});
  const auth::Access boss = holder({"boss"});
  const std::string bound = R"({"indexes":["web-*"],"sources":[]})";
  const std::pair<std::string, std::string> refused_index_of[] = {
      {"error", "main"},
      {"FROM db", "db"},
      {"FROM web-1, db", "db"},
      {"FROM web-1 | append [FROM db]", "db"},
      {"$x = FROM db; FROM $x", "db"},
      {"FROM web-1", ""},
      {"FROM *", ""},
      {"FROM d*", ""},
      {"FROM web-1 | append [search error]", ""},
      {"$x = FROM web-1; FROM $x", ""}};
  for (const auto& [query, index] : refused_index_of)
    for (const std::string& text :
         {"alerts: g\nrules: [{alert: A, window: 5m, expr: '" + query + " | stats count'}]",
          "savedsearch: s\nschedule: '@daily'\nnotify: [r]\nquery: '" + query + "'"}) {
      for (const auto& [editor, audience] :
           {std::pair(&lead, pay_), {&boss, pay_}, {&boss, bound}}) {
        const Result<Plan> plan = save(editor, audience, text);
        ASSERT_EQ(plan.has_value(), index.empty()) << audience << text;
        if (plan) continue;
        EXPECT_THAT(plan.error().message, HasSubstr("may not read the index '" + index + "'"));
        EXPECT_THAT(plan.error().suggestion, HasSubstr("FROM web-*"));
      }
      EXPECT_TRUE(save(&boss, "", text)) << text;
    }
  // Whoever runs it may be able to read more.
  EXPECT_TRUE(save(&lead, pay_, "savedsearch: unscheduled\nquery: error"));
}

TEST_F(OwnershipTest, ARuleThatHasLostItsIndexCanStillBeAdopted) {
  const std::string rules = "alerts: g\nrules: [{alert: A, expr: FROM web-1}]";
  const auth::Access lead = holder({"lead"});
  ASSERT_TRUE(save(&lead, pay_, rules));
  ASSERT_TRUE(save(nullptr, "", "role: narrow\nteam: pay\ncan: [read, alert]\nindexes: [web-2]"));
  const auth::Access narrow = holder({"narrow"});
  EXPECT_FALSE(save(&narrow, pay_, rules + " # 1"));
  EXPECT_TRUE(save(&narrow, pay_, rules, Edit::Handover::kAdopt));
}

TEST_F(OwnershipTest, DeletingAReceiverNamesWhatUsesIt) {
  const auth::Access lead = holder({"lead"});
  const auth::Access ops = holder({"ops"});
  const std::string receiver = "receiver: r\ntype: webhook\nurl: https://a.example.com";
  ASSERT_TRUE(save(nullptr, "", "allowlist: all\nhosts: ['*.example.com']"));
  ASSERT_TRUE(save(&lead, pay_, receiver));
  ASSERT_TRUE(save(&ops, ops_, receiver));
  ASSERT_TRUE(save(&ops, ops_, rules_));
  ASSERT_TRUE(save(&lead, pay_, rules_));
  ASSERT_TRUE(save(&lead, pay_, "alerts: other\nrules: [{alert: A, expr: FROM web-1}]"));
  ASSERT_TRUE(save(&lead, pay_, "savedsearch: s\nschedule: '@daily'\nnotify: r\nquery: FROM *"));
  const auto warnings_of = [&](const auth::Access* editor, const std::string& audience) {
    const Edit request{.audience = audience,
                       .deletes = {read_definition(builtin_kinds(), {receiver}).value()},
                       .dry_run = true,
                       .editor = editor};
    return edit(*store_, [] { return Result<>(); }, request, config_, 1).value().warnings;
  };
  EXPECT_THAT(warnings_of(&lead, pay_),
              ::testing::ElementsAre(
                  "alerts 'g' of the team pay uses receiver 'r', and its messages will not be sent",
                  "savedsearch 's' of the team pay uses receiver 'r', and its schedule will stop"));
  ASSERT_TRUE(save(nullptr, "", receiver));
  EXPECT_THAT(warnings_of(nullptr, ""), ::testing::IsEmpty());
  EXPECT_THAT(warnings_of(&ops, ops_),
              ::testing::ElementsAre(::testing::HasSubstr("will send to the server's receiver")));
}

TEST_F(OwnershipTest, VersionsStayWithinTheirRoomAndNeverBlockAChange) {
  const auto macro = [](int name, int text, std::size_t padding) {
    return fmt::format("macro: m{}\ndefinition: a={} # {}", name, text, std::string(padding, 'x'));
  };
  for (int text = 0; text < 15; ++text) ASSERT_TRUE(save(nullptr, ops_, macro(0, text, 0)));
  for (int text = 0; text < 40; ++text)
    ASSERT_TRUE(save(nullptr, pay_, macro(text % 4, text, 50'000)));
  const std::vector<EarlierVersion> kept = versions_of(records(), "macro", "m0", ops_);
  ASSERT_EQ(kept.size(), kVersionsPerDefinitionMax);
  EXPECT_EQ(kept.front().record->body, macro(0, 13, 0));
  EXPECT_EQ(kept.back().record->body, macro(0, 4, 0));
  EXPECT_EQ(versions_of(records(), "macro", "m3", pay_).at(0).record->body, macro(3, 35, 50'000));
  EXPECT_EQ(records().list(metadata::kDefinitionVersionKind).size(), 10U + 8U);
}

TEST(Ownership, SurvivesTheLog) {
  io::MemoryFileSystem files(base::real_clock());
  auto store = metadata::LocalMetadata::open(files, {.directory = "m"}).value();
  store->propose(metadata::CreateCluster{"test"}).value();
  store->propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel10}).value();
  const std::string bytes = auth::encode_ownership({.author = "a b", .is_shared = true});
  const metadata::Record record{.kind = "k", .name = "n", .ownership = bytes};
  const metadata::SavedSearch search{.id = "sq_1", .name = "s", .ownership = bytes};
  ASSERT_TRUE(metadata::change_records(*store, {{.record = record}}));
  ASSERT_TRUE(store->propose(metadata::SaveSearch{search, false}));
  store.reset();
  store = metadata::LocalMetadata::open(files, {.directory = "m"}).value();
  EXPECT_EQ(store->state()->records.find("k", "n")->ownership, bytes);
  EXPECT_EQ(*store->state()->searches.find("sq_1")->second, search);
}

}  // namespace
}  // namespace lynxdb::catalog
