// One node evaluates the rules, and its successor goes on without losing or repeating a match.
#include "services/alerting/evaluator.h"

#include "services/alerting/alert_report.h"
#include "services/alerting/receivers.h"
#include "services/alerting/rule_lists.h"
#include "services/auth/audience.h"
#include "services/auth/ownership.h"
#include "services/notify/mail_testing.h"
#include "services/notify/remote_write.h"
#include "services/notify/testing.h"
#include "services/queries/testing/service_fixture.h"

namespace lynxdb::alerting {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class EvaluatorTest : public queries::testing::ServiceTest {
 protected:
  struct Node {
    Node(EvaluatorTest& test, const std::string& name)
        : entry(test.register_node(name)),
          messenger(test.network_.add(name)),
          receivers({messenger, test.clock_, test.log_, name,
                     [this] { return evaluator.may_send(); }, *test.metadata_},
                    {}),
          evaluator({*test.metadata_,
                     test.queries_,
                     receivers.dispatcher(),
                     test.events_,
                     test.audit_,
                     test.clock_,
                     name,
                     [this] { return has_quorum; },
                     test.log_,
                     {},
                     [&test] { return test.group_rules_; }}),
          lists(evaluator, messenger, {}) {}

    bool has_quorum = true;
    metadata::NodeEntry entry;
    messages::Messenger& messenger;
    Receivers receivers;
    Evaluator evaluator;
    RuleLists lists;
  };

  EvaluatorTest() {
    config_.alerts.receivers = {{.name = "ops", .urls = {webhook_.url()}}};
    webhook_.answer({"200 OK"});
    a_.receivers.reload(config_);
    b_.receivers.reload(config_);
  }

  void define_rule(const std::string& rule) {
    define("alerts", "g",
           "alerts: g\nnotify: [ops]\nquery_offset: 0s\nrules:\n- alert: A\n" + rule);
  }
  // Enough steps to evaluate, commit, deliver and record the delivery.
  static void settle(Node& node, bool awaits_delivery = true) {
    for (int step = 0; step < 5; ++step) {
      node.evaluator.step();
      ASSERT_TRUE(notify::eventually([&] {
        return node.evaluator.is_idle() &&
               (!awaits_delivery || node.receivers.dispatcher().status().at(0).queued == 0);
      }));
    }
  }
  void pass_minutes(int minutes, Node& node) {
    for (int i = 0; i < minutes; ++i) {
      clock_.advance(std::chrono::minutes(1));
      settle(node);
    }
  }
  alerts::State committed() const {
    return alerts::decode_state(metadata_->state()->records.list(alerts::kStateKind).front()->body)
        .value();
  }
  // The receiver's thread reports a delivery a moment after its queue is empty.
  void await_empty_outbox(Node& node) {
    ASSERT_TRUE(notify::eventually([&] {
      node.evaluator.step();
      return committed().outbox.empty();
    }));
  }

  const std::string errors_ = "  expr: refused | stats count | where count >= 2\n  window: 3m\n";
  auth::GroupRulesPtr group_rules_;
  notify::ScriptedServer webhook_;
  queries::QueryService queries_{{events_, activities_, clock_, log_}, {}, std::size_t{1} << 30U};
  Node a_{*this, "a"};
  Node b_{*this, "b"};
};

TEST_F(EvaluatorTest, AWindowRuleFiresAfterItsDelayAndResolves) {
  define_rule(errors_ + "  for: 1m\n");
  settle(a_);
  add_events("refused 1\nrefused 2\naccepted");
  pass_minutes(1, a_);
  EXPECT_EQ(committed().alerts.at(0).value, "2");
  EXPECT_TRUE(webhook_.requests().empty());
  pass_minutes(1, a_);
  ASSERT_EQ(webhook_.requests().size(), 1U);
  EXPECT_THAT(webhook_.requests()[0].body, HasSubstr("firing"));
  await_empty_outbox(a_);
  pass_minutes(8, a_);
  ASSERT_EQ(webhook_.requests().size(), 2U);
  EXPECT_THAT(webhook_.requests()[1].body, HasSubstr("resolved"));
}

class DeferredMailTest : public EvaluatorTest {
 protected:
  // Leaves Ann with both mails of an alert, and Bo with neither.
  void fire_and_resolve() {
    mail_.answer("RCPT TO:<bo@", "450 greylisted");
    config_.alerts.receivers = {{.name = "ops",
                                 .type = config::ReceiverType::kEmail,
                                 .urls = {mail_.url()},
                                 .from = "lynxdb@example.com",
                                 .to = {"ann@example.com", "bo@example.com"},
                                 .requires_tls = false}};
    a_.receivers.reload(config_);
    b_.receivers.reload(config_);
    const auto await_mails = [&](const std::string& address, std::size_t count) {
      return notify::eventually([&] {
        a_.evaluator.step();
        return mail_.inbox(address).size() == count;
      });
    };
    define_rule(errors_);
    settle(a_);
    add_events("refused 1\nrefused 2");
    clock_.advance(std::chrono::minutes(1));
    ASSERT_TRUE(await_mails("ann@example.com", 1));
    settle(a_, false);
    EXPECT_EQ(committed().outbox.size(), 1U);
    clock_.advance(std::chrono::minutes(4));
    ASSERT_TRUE(await_mails("ann@example.com", 2));
  }

  notify::ScriptedMailServer mail_;
};

TEST_F(DeferredMailTest, ADeferredRecipientEndsUpWithTheSameMailsAsTheOthers) {
  ASSERT_NO_FATAL_FAILURE(fire_and_resolve());
  mail_.answer("RCPT TO:<bo@", "");
  await_empty_outbox(a_);
  EXPECT_THAT(mail_.inbox("bo@example.com"),
              ElementsAre(HasSubstr("FIRING"), HasSubstr("RESOLVED")));
  EXPECT_EQ(mail_.inbox("ann@example.com"), mail_.inbox("bo@example.com"));
}

TEST_F(DeferredMailTest, TheSuccessorSendsMailOnlyToTheRecipientsThatWereDeferred) {
  ASSERT_NO_FATAL_FAILURE(fire_and_resolve());
  const alerts::State stored = committed();
  ASSERT_EQ(stored.outbox.size(), 2U);
  EXPECT_THAT(stored.deferred,
              ElementsAre(::testing::Pair(stored.outbox[0].id, ElementsAre("bo@example.com"))));

  ASSERT_TRUE(metadata_->propose(metadata::FenceNode{a_.entry.id, a_.entry.epoch}));
  a_.evaluator.stop();
  mail_.answer("RCPT TO:<bo@", "");
  await_empty_outbox(b_);
  EXPECT_TRUE(committed().deferred.empty());
  EXPECT_THAT(mail_.inbox("bo@example.com"),
              ElementsAre(HasSubstr("FIRING"), HasSubstr("RESOLVED")));
  // The newest message was not reported yet, and so is repeated.
  EXPECT_THAT(mail_.inbox("ann@example.com"),
              ElementsAre(HasSubstr("FIRING"), HasSubstr("RESOLVED"), HasSubstr("RESOLVED")));
}

TEST_F(EvaluatorTest, TheSuccessorDoesNotRepeatADeliveredMessage) {
  define_rule(errors_);
  settle(a_);
  add_events("refused 1\nrefused 2");
  pass_minutes(1, b_);
  EXPECT_TRUE(webhook_.requests().empty());
  settle(a_);
  await_empty_outbox(a_);
  EXPECT_EQ(webhook_.requests().size(), 1U);
  EXPECT_EQ(b_.lists.list("").evaluator, "a");

  ASSERT_TRUE(metadata_->propose(metadata::FenceNode{a_.entry.id, a_.entry.epoch}));
  pass_minutes(1, b_);
  settle(a_);
  EXPECT_EQ(webhook_.requests().size(), 1U);
  const RuleList list = a_.lists.list("");
  EXPECT_EQ(list.evaluator, "b");
  EXPECT_EQ(list.rules, b_.lists.list("").rules);
  EXPECT_THAT(list.rules, HasSubstr("firing"));
}

TEST_F(EvaluatorTest, TheSuccessorSendsAMessageThatWasCommittedButNotDelivered) {
  define_rule(errors_);
  settle(a_);
  add_events("refused 1\nrefused 2");
  webhook_.answer({notify::ScriptedServer::kHang, "200 OK"});
  clock_.advance(std::chrono::minutes(1));
  settle(a_, false);
  ASSERT_TRUE(webhook_.await_requests(1));
  const std::string id = committed().outbox.at(0).id;

  ASSERT_TRUE(metadata_->propose(metadata::FenceNode{a_.entry.id, a_.entry.epoch}));
  settle(a_, false);
  await_empty_outbox(b_);
  ASSERT_EQ(webhook_.requests().size(), 2U);
  EXPECT_THAT(webhook_.requests()[1].head + webhook_.requests()[1].body, HasSubstr(id));
}

TEST_F(EvaluatorTest, TheSuccessorWritesTheQueuedTicksInOrderAndPassesARefusedCopy) {
  config_.alerts.receivers.front().type = config::ReceiverType::kPrometheus;
  a_.receivers.reload(config_);
  b_.receivers.reload(config_);
  define("alerts", "g", "alerts: g\nwrite_to: ops\nrules: [{record: m, expr: x | stats count}]");
  settle(a_);
  const std::int64_t first_ns = committed().tick_ns;
  webhook_.answer({"503 Busy", "503 Busy", "400 Duplicate", "200 OK"});
  pass_minutes(2, a_);
  EXPECT_THAT(committed().error, HasSubstr("503"));

  ASSERT_TRUE(metadata_->propose(metadata::FenceNode{a_.entry.id, a_.entry.epoch}));
  pass_minutes(1, b_);
  settle(a_);
  std::size_t at = 0;
  for (const int minute : {0, 1, 1, 1, 2, 3})
    EXPECT_EQ(webhook_.requests().at(at++).body,
              notify::encode_remote_write({{{{"__name__", "m"}}, 0}}, {},
                                          first_ns + (minute * alerts::kMinuteNs))
                  .body);
  EXPECT_EQ(webhook_.requests().size(), at);
  EXPECT_THAT(a_.lists.list("").problems, ElementsAre(HasSubstr("ticks lost so far: 1")));
  pass_minutes(10, b_);
  EXPECT_TRUE(a_.lists.list("").problems.empty());
}

TEST_F(EvaluatorTest, AReceiverThatHangsDelaysNeitherAnotherTeamsSamplesNorAStop) {
  notify::ScriptedServer hanging;
  hanging.answer({notify::ScriptedServer::kHang});
  config_.alerts.receivers = {
      {.name = "a", .type = config::ReceiverType::kPrometheus, .urls = {hanging.url()}},
      {.name = "b", .type = config::ReceiverType::kPrometheus, .urls = {webhook_.url()}}};
  a_.receivers.reload(config_);
  for (const std::string team : {"a", "b"}) {
    std::string body = "alerts: g\ndialect: logql\nwrite_to: " + team + "\nrules:\n";
    for (int i = 0; i < 40; ++i) body += "- {record: m, expr: vector(1)}\n";
    const std::string audience = R"({"indexes":[")" + team + R"("],"sources":[]})";
    ASSERT_TRUE(metadata::change_records(
        *metadata_,
        {{.record = {.kind = "alerts", .name = "g", .audience = audience, .body = body}}}));
  }
  a_.evaluator.step();
  EXPECT_TRUE(webhook_.await_requests(40));
  a_.evaluator.stop();
  EXPECT_LT(hanging.requests().size(), 40U);
}

TEST_F(EvaluatorTest, ANodeThatIsCutOffStopsSendingAndThenEvaluating) {
  define_rule(errors_);
  settle(a_);
  EXPECT_TRUE(a_.evaluator.may_send());
  a_.has_quorum = false;
  clock_.advance(std::chrono::seconds(4));
  settle(a_);
  EXPECT_FALSE(a_.evaluator.may_send());
  add_events("refused 1\nrefused 2");
  pass_minutes(1, a_);
  EXPECT_TRUE(committed().alerts.empty());
  EXPECT_THAT(a_.lists.list("").problems, ::testing::Contains(HasSubstr("unreachable")));
  a_.has_quorum = true;
  settle(a_);
  EXPECT_EQ(webhook_.requests().size(), 1U);
}

TEST_F(EvaluatorTest, AGroupThatCannotBeReadIsAProblemAndNoObstacleToOthers) {
  define("alerts", "bad", "alerts: bad\nsetting_of_a_later_version: 1\n");
  define_rule(errors_);
  settle(a_);
  add_events("refused 1\nrefused 2");
  pass_minutes(1, a_);
  EXPECT_EQ(webhook_.requests().size(), 1U);
  EXPECT_THAT(b_.lists.list("").problems, ElementsAre(HasSubstr("bad")));
}

TEST_F(EvaluatorTest, EveryNodeReportsAReceiverThatFailsOnTheEvaluator) {
  define_rule(errors_);
  settle(a_);
  add_events("refused 1\nrefused 2");
  webhook_.answer({"400 Bad Request"});
  pass_minutes(1, a_);
  await_empty_outbox(a_);
  EXPECT_TRUE(committed().delivery_errors.contains("ops"));
  EXPECT_TRUE(b_.receivers.overview().problems.empty());
  b_.receivers.ask_other_nodes();
  EXPECT_THAT(b_.receivers.overview().problems, ElementsAre(HasSubstr("400")));
}

TEST_F(EvaluatorTest, ARuleStopsWithItsAuthorsKeyEvenBeforeItsRecordSaysSo) {
  const metadata::ApiKey key{.hash = "h", .id = "key_1", .name = "ana"};
  ASSERT_TRUE(metadata_->propose(metadata::CreateKey{key}));
  const std::string rules = "notify: [ops]\nrules: [{alert: A, expr: refused, repeat: 0s}]";
  ASSERT_TRUE(metadata::change_records(
      *metadata_, {{.record = {.kind = "alerts", .name = "old", .body = "alerts: old\n" + rules}},
                   {.record = {.kind = "alerts",
                               .name = "g",
                               .body = "alerts: g\n" + rules,
                               .ownership = auth::encode_ownership({"key:key_1", "ana"})}}}));
  settle(a_);
  ASSERT_TRUE(metadata_->propose(metadata::RevokeKey{.hash = "h", .time_ns = 2}));
  add_events("refused 1");
  pass_minutes(3, a_);
  EXPECT_EQ(webhook_.requests().size(), 1U);  // From the rule without an author.
  EXPECT_THAT(b_.lists.list("").problems, ElementsAre(HasSubstr("rule group g is paused")));
}

TEST_F(EvaluatorTest, APersonsRuleStopsWhenTheirGroupLosesItsScope) {
  const auto grant = [this](const char* entry) {
    group_rules_ = std::make_shared<std::vector<config::GroupRule>>(
        std::vector{config::parse_group_rule(entry).value()});
  };
  grant("ops=alerts");
  const auth::Ownership owner{
      .author_id = "person:ana",
      .author = "ana",
      .person = auth::rights_of("ana", std::vector<std::string>{"ops"}, *group_rules_).value()};
  ASSERT_TRUE(metadata::change_records(
      *metadata_,
      {{.record = {
            .kind = "alerts",
            .name = "g",
            .body = "alerts: g\nnotify: [ops]\nrules: [{alert: A, expr: refused, repeat: 0s}]",
            .ownership = auth::encode_ownership(owner)}}}));
  settle(a_);
  add_events("refused 1");
  pass_minutes(1, a_);
  await_empty_outbox(a_);
  grant("ops=query");
  add_events("refused 2");
  pass_minutes(2, a_);
  EXPECT_EQ(webhook_.requests().size(), 1U);
  EXPECT_THAT(b_.lists.list("").problems,
              ElementsAre(HasSubstr("'ana' was signed out or has lost")));
}

TEST_F(EvaluatorTest, ARuleThatComesToReadLessRemembersWhatItsWaitingMessagesRead) {
  RuleSlot slot = undefined_slot({"g/A", auth::team_audience("pay")});
  slot.is_deleted = false;
  slot.reads = R"([{"where":"region=eu"}])";
  slot.state = alerts::State{.outbox = {{.id = "1", .receiver = "ops"}}, .reads = "[{}]"};
  const RuleTable table;
  table.follow_roles(slot, 1);
  EXPECT_THAT(alerts::decode_state(encode_state(*slot.state)).value().earlier_reads,
              ElementsAre("[{}]"));
  slot.state->outbox.clear();
  table.follow_roles(slot, 2);
  EXPECT_TRUE(slot.state->earlier_reads.empty());
}

TEST_F(EvaluatorTest, OneTenantsSlowRulesDelayOnlyItsOwnAndItIsTold) {
  const std::string slow_team = R"({"indexes":["a"],"sources":[]})";
  const std::string other_team = R"({"indexes":["main"],"sources":[]})";
  std::string slow = "alerts: g\nrules:\n";
  for (int i = 0; i < 40; ++i)
    slow += "- {alert: A" + std::to_string(i) +
            ", expr: 'FROM a | append [| makeresults count=100000000000 | eval x=random() | stats "
            "max(x)] | stats count'}\n";
  const std::string quick =
      "alerts: g\nnotify: [ops]\nquery_offset: 0s\nrules:\n- alert: B\n" + errors_;
  add_events("x", {.index = "a"});
  add_events("refused 1\nrefused 2");
  clock_.advance(std::chrono::minutes(1));
  ASSERT_TRUE(metadata::change_records(
      *metadata_,
      {{.record = {.kind = "alerts", .name = "g", .audience = slow_team, .body = slow}},
       {.record = {.kind = "alerts", .name = "g", .audience = other_team, .body = quick}}}));
  ASSERT_TRUE(notify::eventually([&] {
    a_.evaluator.step();
    return webhook_.requests().size() == 1;
  }));
  clock_.advance(std::chrono::minutes(2));
  a_.evaluator.inspect(false, [&](const EvaluatorStatus& status) {
    const auto names_limit = ::testing::Contains(HasSubstr("rule_threads"));
    EXPECT_THAT(alert_problems(status, slow_team), names_limit);
    EXPECT_THAT(alert_problems(status, ""), names_limit);
    EXPECT_THAT(alert_problems(status, other_team), ::testing::Not(names_limit));
  });
}

}  // namespace
}  // namespace lynxdb::alerting
