// Whatever a message holds, each payload is valid, within its service's limits, and only text.
#include <absl/strings/str_split.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <simdjson.h>

#include <array>
#include <memory>

#include "platform/base/random.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/normalize.h"

namespace lynxdb::notify {
namespace {

constexpr std::int64_t kEncodedAtNs = 1'700'000'000'000'000'000;

std::string awkward_text(base::Random& random) {
  constexpr auto kPieces =
      std::to_array<std::string_view>({"\"", "\\", "\r\nBcc: x\r\n.\r\n", "😀", "\xff", "`",
                                       "<!channel>", "&", "{{DATE(", "=?", " ", "\x1b", "a"});
  const std::uint64_t length = random.below(std::uint64_t{1} << random.below(12));
  const std::string_view favourite = kPieces.at(random.below(kPieces.size()));
  std::string text;
  while (text.size() < length)
    text += random.chance(90) ? favourite : kPieces.at(random.below(kPieces.size()));
  return text;
}

Message awkward_message(std::uint64_t seed) {
  base::Random random(seed);
  Message message{awkward_text(random), awkward_text(random), "",
                  static_cast<Kind>(random.below(6))};
  message.link = "https://logs.example.com/?q=" + awkward_text(random);
  message.alerts.resize(random.between(1, 14));
  for (Alert& alert : message.alerts) {
    for (const char* name : {"host", "k8s.pod"}) alert.labels[name] = awkward_text(random);
    for (const char* name : {"summary", "runbook"}) alert.annotations[name] = awkward_text(random);
    for (std::uint64_t n = random.below(12); n > 0; --n)
      alert.samples.push_back(awkward_text(random));
    alert.is_resolved = random.chance(20);
  }
  return message;
}

class EncodersTest : public testing::Test {
 protected:
  using Type = config::ReceiverType;

  static Bodies bodies(Type type, const Message& message) {
    const config::ReceiverConfig receiver{.name = "ops",
                                          .type = type,
                                          .token = "key",
                                          .chat_id = "1",
                                          .from = "Lüchs <a@example.com>",
                                          .to = {"b@example.com"}};
    return encode({receiver, normalized(message, kEncodedAtNs), "", kEncodedAtNs});
  }
  // Throws unless it is valid JSON in UTF-8.
  simdjson::dom::element parsed(const std::string& body) { return parser_.parse(body); }
  simdjson::dom::element json(Type type, const Message& message) {
    return parsed(bodies(type, message).at(0));
  }
  static std::string text(simdjson::dom::element element, const char* pointer) {
    return std::string(element.at_pointer(pointer).get_string().value());
  }

  void check_slack(const Message& message) {
    const std::string body = bodies(Type::kSlack, message).at(0);
    EXPECT_LE(body.size(), 13'000U);
    const simdjson::dom::element root = parsed(body);
    EXPECT_EQ(text(root, "/text").find('<'), std::string::npos);
    EXPECT_LE(text(root, "/blocks/0/text/text").size(), 150U);
    for (const simdjson::dom::element block : root["blocks"].get_array()) {
      if (text(block, "/type") == "context") continue;
      EXPECT_EQ(text(block, "/text/type"), "plain_text");
      EXPECT_THAT(text(block, "/text/text").size(),
                  testing::AllOf(testing::Gt(0U), testing::Le(3000U)));
    }
  }

  void check_discord(const Message& message) {
    const simdjson::dom::element root = json(Type::kDiscord, message);
    const std::string description = text(root, "/embeds/0/description");
    EXPECT_LE(description.size(), 4096U);
    EXPECT_EQ(description.find("```", 1), description.size() - 3);
    EXPECT_LE(text(root, "/embeds/0/title").size(), 256U);
  }

  static void check_mail(const Message& message) {
    const std::vector<std::string> lines =
        absl::StrSplit(bodies(Type::kEmail, message).at(0), "\r\n");
    std::size_t headers = 0;
    for (const std::string& line : lines) {
      if (line.empty()) break;
      headers += line.starts_with(' ') ? 0 : 1;
      EXPECT_LE(line.size(), line.find("=?") == std::string::npos ? 998U : 76U) << line;
      EXPECT_TRUE(std::ranges::all_of(line, [](char c) { return c >= ' ' && c <= '~'; })) << line;
    }
    EXPECT_EQ(headers, 9U);
  }

  simdjson::dom::parser parser_;
  Message simple_{.id = "m1", .rule = "Errors", .alerts = {{.labels = {{"host", "a"}}}}};
};

TEST_F(EncodersTest, KeepAnyTextWithinTheLimits) {
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    SCOPED_TRACE(seed);
    const Message message = awkward_message(seed);
    check_slack(message);
    check_discord(message);
    check_mail(message);
    EXPECT_LE(text(json(Type::kTelegram, message), "/text").size(), 4096U);
    const std::string card = bodies(Type::kTeams, message).at(0);
    EXPECT_LE(card.size(), 14'000U);
    EXPECT_EQ(text(parsed(card), "/type"), "message");
    EXPECT_EQ(card.find("{{DATE("), std::string::npos);
    EXPECT_EQ(json(Type::kWebhook, message)["alerts"].get_array().size(), message.alerts.size());
    EXPECT_EQ(json(Type::kAlertmanager, message).get_array().size(), message.alerts.size());
    for (const std::string& body : bodies(Type::kPagerDuty, message))
      if (text(parsed(body), "/event_action") == "trigger")
        EXPECT_LE(text(parsed(body), "/payload/summary").size(), 1024U);
  }
}

TEST_F(EncodersTest, SayHowManyAlertsAreLeftOutAndShowFiringOnesFirst) {
  simple_.alerts.assign(24, {.is_resolved = true});
  simple_.alerts.push_back({.labels = {{"host", "last"}}, .value = 73.5});
  const std::string shown = text(json(Type::kTelegram, simple_), "/text");
  EXPECT_THAT(shown, testing::StartsWith("[FIRING:1, RESOLVED:24] Errors\nErrors: host=last\n"));
  EXPECT_THAT(shown, testing::HasSubstr("value 73.5, since 2023-11-14T22:13:20Z"));
  EXPECT_THAT(shown, testing::HasSubstr("15 more alerts not shown"));
}

TEST_F(EncodersTest, AReportShowsTheWholeRowsThatFitAndSaysHowMany) {
  const auto report = std::make_shared<Report>();
  report->summary = "500 rows";
  report->rows = 500;
  report->table = "host\n----\n";
  for (int row = 0; row < 100; ++row)
    report->table += "<!channel> ``` " + std::string(84, 'x') + "\n";
  report->json = R"({"rows":[[1]]})";
  const Message message{.id = "r1", .rule = "a\"\r\nb", .kind = Kind::kReport, .report = report};
  check_discord(message);
  const simdjson::dom::element slack = json(Type::kSlack, message);
  const std::string table = text(slack, "/blocks/2/elements/0/elements/0/text");
  const auto shown = std::ranges::count(table, '\n') - 1;
  EXPECT_EQ(table, report->table.substr(0, 9 + (100 * static_cast<std::size_t>(shown))));
  EXPECT_THAT(text(slack, "/blocks/1/text/text"),
              testing::EndsWith("shows " + std::to_string(shown) + " of them"));
  EXPECT_LE(text(json(Type::kTelegram, message), "/text").size(), 4096U);
  EXPECT_EQ(json(Type::kWebhook, message).at_pointer("/report/result/rows/0/0").get_int64().value(),
            1);
  EXPECT_THAT(bodies(Type::kEmail, message).at(0), testing::HasSubstr("filename=a---b-.csv\r\n"));
}

TEST_F(EncodersTest, LinkToTheSearchOfALoneAlert) {
  simple_.link = "https://logs.example.com/rule";
  simple_.alerts[0].link = "https://logs.example.com/a b";
  EXPECT_EQ(text(json(Type::kDiscord, simple_), "/embeds/0/url"), "https://logs.example.com/a%20b");
  simple_.alerts.emplace_back();
  EXPECT_EQ(text(json(Type::kDiscord, simple_), "/embeds/0/url"), simple_.link);
}

TEST_F(EncodersTest, DiscordGetsALinkAsTextIfItWouldRefuseItsHost) {
  for (const char* host : {"lynxdb:3100", "localhost", "[::1]:3100", "my_logs.lan", "logs.k8s"}) {
    simple_.link = std::string("http://") + host + "/#q=a.bc";
    const simdjson::dom::element root = json(Type::kDiscord, simple_);
    EXPECT_EQ(root.at_pointer("/embeds/0/url").error(), simdjson::NO_SUCH_FIELD) << host;
    EXPECT_EQ(text(root, "/content"), "Open the search: <" + simple_.link + ">");
  }
  simple_.link = "http://10.0.0.1:3100/#q=a";
  EXPECT_EQ(text(json(Type::kDiscord, simple_), "/embeds/0/url"), simple_.link);
}

TEST_F(EncodersTest, AlertmanagerGetsValidNamesAndAnEnd) {
  simple_.alerts[0].labels = {{"k8s.pod", "x"}, {"k8s_pod", "y"}, {"5xx", "z"}};
  simple_.alerts[0].starts_ns = 2 * kEncodedAtNs;
  const simdjson::dom::element alerts = json(Type::kAlertmanager, simple_);
  EXPECT_EQ(simdjson::minify(alerts.at_pointer("/0/labels").value()),
            R"({"_5xx":"z","alertname":"Errors","k8s_pod":"y","k8s_pod_":"x"})");
  EXPECT_EQ(text(alerts, "/0/startsAt"), "2023-11-14T22:13:20Z");
  EXPECT_EQ(text(alerts, "/0/endsAt"), "2023-11-14T22:18:20Z");
  simple_.alerts.resize(257);
  EXPECT_EQ(bodies(Type::kAlertmanager, simple_).size(), 2U);
}

TEST_F(EncodersTest, PagerDutyResolvesOnlyTheIncidentThatTheAlertOpened) {
  const auto key = [&](Kind kind, const std::string& host) {
    simple_.kind = kind;
    simple_.alerts[0].labels["host"] = host;
    return text(json(Type::kPagerDuty, simple_), "/dedup_key");
  };
  EXPECT_EQ(key(Kind::kFiring, "a"), key(Kind::kResolved, "a"));
  EXPECT_NE(key(Kind::kFiring, "a"), key(Kind::kLate, "a"));
  EXPECT_NE(key(Kind::kFiring, "\xfe"), key(Kind::kFiring, "\xff"));
  const std::string huge(1U << 20U, 'x');
  EXPECT_NE(key(Kind::kFiring, huge + "a"), key(Kind::kFiring, huge + "b"));
}

}  // namespace
}  // namespace lynxdb::notify
