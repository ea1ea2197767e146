// Redaction removes every text that the remaining events cannot supply, and loses no message.
#include "services/alerts/redact.h"

#include <gmock/gmock.h>

#include <string>
#include <utility>
#include <vector>

namespace lynxdb::alerts {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class RedactTest : public ::testing::Test {
 protected:
  static constexpr std::int64_t kTickNs = 29'000'000 * kMinuteNs;

  // One alert for ann and one for zed, both with a queued message.
  void fire(std::string_view query) {
    rule_.query = analyze_query(query, {"user"}).value();
    rule_.labels = {{"severity", parse_template("page").value()},
                    {"owner", parse_template("{{ $labels.user }}").value()}};
    rule_.annotations = {{"line", parse_template("said {{ $row.message }}").value()}};
    state_ = initial_state(rule_, kTickNs, {0});
    Rows rows;
    for (const std::string user : {"ann", "zed"})
      rows.rows.push_back({.keys = {{"user", user}},
                           .columns = {{"message", user + " secret"}},
                           .value = "3",
                           .count = 3});
    apply_tick({rule_, state_, history_, kTickNs}, kTickNs, std::move(rows));
  }

  Survivors only_ann(const Labels& columns) const {
    const Alert& ann = state_.alerts.front();
    return {{{ann.from_ns, ann.to_ns, ann.keys}, columns}};
  }

  void run(Redaction redaction, const Survivors& survivors) {
    const auto fingerprint = [](const Alert& alert) {
      return std::to_string(hash_of(alert.labels));
    };
    redact(rule_, redaction, survivors, fingerprint, state_);
  }

  std::string all_text() const {
    std::string text = state_.error + ::testing::PrintToString(state_.delivery_errors);
    std::vector<Alert> all = state_.alerts;
    for (const Notice& notice : state_.outbox)
      all.insert(all.end(), notice.alerts.begin(), notice.alerts.end());
    for (const Alert& alert : all)
      for (const Labels& labels : {alert.keys, alert.labels, alert.annotations})
        text += ::testing::PrintToString(labels);
    return text;
  }

  Rule rule_{.name = "R", .offset_ns = 0, .window_ns = kMinuteNs, .notify = {"ops"}};
  State state_;
  std::vector<HistoryEntry> history_;
};

TEST_F(RedactTest, OnlyTheAlertWithoutRemainingEventsChanges) {
  for (const char* query : {"refused", "refused | stats count by user"}) {
    fire(query);
    const Notice before = state_.outbox.at(0);
    run(Redaction::kEverything, only_ann({{"message", "ann secret"}}));
    EXPECT_THAT(all_text(), Not(HasSubstr("zed")));
    const Notice& after = state_.outbox.at(0);
    EXPECT_EQ(after.id, before.id);
    EXPECT_EQ(after.alerts.at(0), before.alerts.at(0));
    const Alert& zed = after.alerts.at(1);
    EXPECT_EQ(zed.labels,
              (Labels{{"_fingerprint", std::to_string(hash_of(before.alerts.at(1).labels))},
                      {"alertname", "R"},
                      {"owner", "[deleted]"},
                      {"severity", "page"},
                      {"user", "[deleted]"}}));
    EXPECT_EQ(zed.annotations.at("line"), "said [deleted]");
    EXPECT_EQ(zed.count, before.alerts.at(1).count);
    EXPECT_EQ(zed.value, "3");
  }
}

TEST_F(RedactTest, LabelsStayWhileTheDeleteCanBeUndone) {
  fire("refused");
  const Labels labels = state_.alerts.at(1).labels;
  run(Redaction::kAnnotations, only_ann({{"message", "another line"}}));
  EXPECT_THAT(all_text(), Not(HasSubstr("secret")));
  EXPECT_EQ(state_.outbox.at(0).alerts.at(0).annotations.at("line"), "said another line");
  EXPECT_EQ(state_.outbox.at(0).alerts.at(1).labels, labels);
}

TEST_F(RedactTest, ALabelKeepsTheValueThatItsAlertBeganWith) {
  for (const char* text : {"{{ $value }}", "{{ with . }}{{ .Value }}{{ end }}"}) {
    fire("refused");
    rule_.labels.emplace("first", parse_template(text).value());
    state_.alerts.at(0).labels["first"] = "1";
    run(Redaction::kEverything, only_ann({{"message", "another line"}}));
    EXPECT_EQ(state_.alerts.at(0).labels.at("first"), "1") << text;
  }
}

TEST_F(RedactTest, ARecoveryKeepsTheFingerprintThroughFurtherDeletes) {
  fire("refused | stats count by user");
  const std::string original = std::to_string(hash_of(state_.alerts.at(1).labels));
  run(Redaction::kEverything, {});
  run(Redaction::kEverything, {});
  apply_tick({rule_, state_, history_, kTickNs + kMinuteNs}, kTickNs + kMinuteNs, {});
  const std::vector<Alert>& ended = state_.outbox.at(1).alerts;
  ASSERT_EQ(ended.size(), 2U);
  EXPECT_NE(ended.at(1).ended_ns, 0);
  EXPECT_EQ(ended.at(1).labels.at("_fingerprint"), original);
}

TEST_F(RedactTest, ARuleThatIsGoneKeepsNoTextOfUnknownOrigin) {
  fire("refused");
  rule_ = {.name = "R"};
  EXPECT_THAT(quoted_evidence(rule_, state_, Redaction::kEverything), IsEmpty());
  run(Redaction::kEverything, {});
  EXPECT_THAT(all_text(), Not(HasSubstr("zed")));
  EXPECT_THAT(all_text(), Not(HasSubstr("secret")));
  EXPECT_EQ(state_.outbox.at(0).alerts.size(), 2U);
}

TEST_F(RedactTest, ErrorsLoseWhatTheyQuote) {
  fire("refused");
  for (int i = 0; i < 3; ++i) apply_failure({rule_, state_, history_, kTickNs}, "bad value secret");
  state_.delivery_errors = {{"ops", "gave up retrying: HTTP 503: cannot take secret"}};
  run(Redaction::kEverything, {});
  EXPECT_THAT(all_text(), Not(HasSubstr("secret")));
  EXPECT_EQ(state_.delivery_errors.at("ops"), "a delivery failed; a delete removed the details");
  EXPECT_EQ(state_.outbox.at(1).kind, Notice::Kind::kBroken);
}

TEST_F(RedactTest, AFailedOrLateQueryLeavesNoSurvivors) {
  fire("refused");
  const std::set<Evidence> wanted = quoted_evidence(rule_, state_, Redaction::kEverything);
  EXPECT_EQ(wanted.size(), 2U);
  Runner runner;
  runner.open = [](const auto&, const auto&, auto&) -> Result<query::SourcePtr> {
    return Error{ErrorCode::kUnavailable, "no leader"};
  };
  Survivors found;
  EXPECT_EQ(read_survivors(
                runner, rule_, wanted, [] { return false; }, found)
                .error()
                .code,
            ErrorCode::kUnavailable);
  EXPECT_EQ(read_survivors(
                runner, rule_, wanted, [] { return true; }, found)
                .error()
                .code,
            ErrorCode::kTimeout);
  EXPECT_TRUE(found.empty());
}

TEST_F(RedactTest, AKeyThatALabelHidesKeepsAlertsApartUntilItsEventsAreDeleted) {
  rule_.query = analyze_query("| stats count by user", {}).value();
  rule_.labels = {{"user", parse_template("all").value()}};
  state_ = initial_state(rule_, kTickNs, {0});
  apply_tick({rule_, state_, history_, kTickNs}, kTickNs,
             {.rows = {{.keys = {{"user", "ann"}}}, {.keys = {{"user", "zed"}}}}});
  const Labels ann = {{"alertname", "R"}, {"exported_user", "ann"}, {"user", "all"}};
  EXPECT_EQ(state_.alerts.at(0).labels, ann);
  EXPECT_EQ(state_.alerts.at(1).labels.at("exported_user"), "zed");
  run(Redaction::kEverything, only_ann({}));
  EXPECT_EQ(state_.alerts.at(0).labels, ann);
  EXPECT_THAT(all_text(), Not(HasSubstr("zed")));
}

}  // namespace
}  // namespace lynxdb::alerts
