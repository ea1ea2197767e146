// A receiver's secrets stay out of its text and with their destination, and it sends only where an
// allowlist lets it.
#include "services/catalog/kinds/receiver.h"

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
#include "services/auth/audience.h"
#include "services/catalog/edit.h"
#include "services/notify/receiver_names.h"

namespace lynxdb::catalog {
namespace {

class DefinedReceivers : public ::testing::Test {
 protected:
  DefinedReceivers() {
    store_->propose(metadata::CreateCluster{"test"}).value();
    store_->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).value();
    put("", "allowlist: all\nhosts: ['*.example.com', 'example.org:8443', 10.0.0.1]").value();
  }

  Result<Change> put(const std::string& audience, const std::string& text) {
    const Edit request{.audience = audience,
                       .puts = {TRY(read_definition(builtin_kinds(), {text}))}};
    return TRY(edit(*store_, [] { return Result<>(); }, request, config_, 1)).changes.front();
  }
  // Empty if it is stored.
  std::string refusal(const std::string& text) {
    const Result<Change> change = put(pay_, text);
    return change ? "" : change.error().message + "; " + change.error().suggestion;
  }
  Result<config::ReceiverConfig> named(const std::string& audience, const std::string& name) const {
    const auto all = all_receivers(store_->state()->records, config_.alerts);
    return *TRY(notify::find_receiver(all, audience, name));
  }
  static std::string webhook_at(const std::string& url) {
    return "receiver: r\ntype: webhook\nurl: '" + url + "'\n";
  }

  io::MemoryFileSystem files_{base::real_clock()};
  std::unique_ptr<metadata::LocalMetadata> store_ =
      metadata::LocalMetadata::open(files_, {.directory = "metadata"}).value();
  config::ServerConfig config_;
  const std::string pay_ = auth::team_audience("pay");
  const std::string ops_ = auth::team_audience("ops");
};

TEST_F(DefinedReceivers, ShowNoSecretAndKeepThemWhenTheShownTextIsStoredAgain) {
  for (const std::string settings :
       {"type: webhook\nurl: https://a.example.com/HIDDEN # HIDDEN\ntoken: HIDDEN\nheaders: "
        "{X-Key: HIDDEN}\n"
        "body: |\n  {\n    \"a\": {{ .rule }}\n  }\n",
        "type: webhook\nurl: https://a.example.com?k=HIDDEN\nusername: 'null'\npassword: ' HIDDEN: "
        "#'\n"
        "content_type: text/plain\nbody: \" a\\n\\tb\\n\\n\"",
        "type: alertmanager\nurls: ['https://a.example.com', 'https://b.example.com/HIDDEN']",
        "type: pagerduty\nurl: https://a.example.com\nrouting_key: HIDDEN",
        "type: telegram\nurl: https://a.example.com\nchat_id: -1\nbot_token: HIDDEN"}) {
    const std::string text = "receiver: r\n" + settings;
    const std::string shown = put(pay_, text).value().text;
    EXPECT_THAT(shown, ::testing::Not(::testing::HasSubstr("HIDDEN")));
    const config::ReceiverConfig before = named(pay_, "r").value();
    if (const Node written = parse_document(text).value(); written.find("body") != nullptr) {
      EXPECT_EQ(before.body, written.find("body")->text);
    }
    EXPECT_EQ(put(pay_, shown).value().action, Change::Action::kUnchanged) << shown;
    EXPECT_EQ(put(pay_, text).value().action, Change::Action::kUnchanged);
    EXPECT_TRUE(named(pay_, "r").value() == before);
    EXPECT_FALSE(put(ops_, shown));
  }
}

TEST_F(DefinedReceivers, ASecretStaysWithItsDestination) {
  const std::string kept = webhook_at("https://a.example.com/<secret>");
  put(pay_, webhook_at("https://a.example.com/one") + "token: first\nheaders: {A: b}").value();
  for (const std::string& text :
       {webhook_at("https://b.example.com/<secret>"), webhook_at("http://a.example.com/<secret>"),
        webhook_at("https://b.example.com/one") + "token: <secret>",
        webhook_at("https://a.example.com/one") + "token: <secret>",
        webhook_at("https://a.example.com/two") + "headers: {A: <secret>}",
        kept + "headers: {B: <secret>}", kept + "username: u\npassword: <secret>",
        std::string("receiver: r\ntype: prometheus\nurl: https://a.example.com/<secret>")})
    EXPECT_THAT(refusal(text), ::testing::HasSubstr("<secret>")) << text;
  EXPECT_EQ(put(pay_, kept + "token: second\nheaders: {A: <secret>}").value().reason,
            "its secrets are replaced");
  const config::ReceiverConfig receiver = named(pay_, "r").value();
  EXPECT_EQ(receiver.urls.at(0) + " " + receiver.token + " " + receiver.headers.at("a"),
            "https://a.example.com/one second b");
}

TEST_F(DefinedReceivers, AreToldOfAnUnreadableAllowlist) {
  ASSERT_TRUE(metadata::change_records(
      *store_,
      {{.record = {.kind = "allowlist", .name = "new", .body = "allowlist: new\nlater: 1"}}}));
  EXPECT_EQ(refusal(webhook_at("https://a.example.com")), "");
  EXPECT_THAT(refusal(webhook_at("https://a.test")),
              ::testing::HasSubstr("'new' again, as it is unreadable"));
}

TEST_F(DefinedReceivers, ReachOnlyListedHosts) {
  for (const char* url :
       {"https://A.b.Example.com:1/x", "https://example.org:8443", "http://10.0.0.1:80"})
    EXPECT_EQ(refusal(webhook_at(url)), "") << url;
  for (const char* url :
       {"https://example.com", "https://badexample.com", "https://example.org",
        "https://a.example.com.test", "https://a.test/.example.com", "http://10.0.0.2"})
    EXPECT_THAT(refusal(webhook_at(url)), ::testing::HasSubstr("`hosts`")) << url;
  put("", "allowlist: any\nhosts: '*'\nteams: [ops]").value();
  EXPECT_THAT(refusal(webhook_at("https://a.test")), ::testing::HasSubstr("`hosts`"));
  EXPECT_TRUE(put(ops_, webhook_at("https://a.test")));
  for (const char* url : {"http://127.0.0.1", "http://2130706433", "http://[::1]"})
    EXPECT_THAT(put(ops_, webhook_at(url)).error().suggestion, ::testing::HasSubstr("`networks`"))
        << url;
  put("", "allowlist: all\nhosts: a.test").value();
  EXPECT_THAT(named(pay_, "r")->error, ::testing::HasSubstr("10.0.0.1:80 is not allowed"));
}

TEST_F(DefinedReceivers, AUrlDoesNotGetTheNetworksOrTheProxyOfAnother) {
  put("", "allowlist: inner\nhosts: [a.test, b.test, 10.0.0.2]\nnetworks: 10.1.0.0/16").value();
  put("", "allowlist: far\nhosts: c.test\nuse_proxy: true").value();
  const std::string cluster = "receiver: r\ntype: alertmanager\nurls: ";
  for (const char* urls :
       {"['http://a.test', 'http://a.example.com']", "['http://a.example.com', 'http://10.0.0.1']",
        "['http://c.test', 'http://a.example.com']"})
    EXPECT_THAT(refusal(cluster + urls), ::testing::HasSubstr("different networks")) << urls;
  EXPECT_EQ(refusal(cluster + "['http://a.test', 'http://b.test']"), "");
  EXPECT_EQ(refusal(cluster + "['http://10.0.0.1', 'http://10.0.0.2']"), "");
  EXPECT_THAT(named(pay_, "r")->guard->networks, ::testing::IsSupersetOf({"10.0.0.1", "10.0.0.2"}));
  EXPECT_EQ(refusal(cluster + "['http://c.test']"), "");
  EXPECT_TRUE(named(pay_, "r")->guard->uses_proxy);
}

TEST_F(DefinedReceivers, MailGoesThroughTheAdministratorsServerToListedDomains) {
  const std::string mail = "receiver: r\ntype: email\nto: ";
  EXPECT_THAT(refusal(mail + "a@example.com"), ::testing::HasSubstr("`mail_domains`"));
  put("", "allowlist: mail\nmail_domains: [example.com]\nmail_server: smtp").value();
  EXPECT_THAT(refusal(mail + "a@example.com"), ::testing::HasSubstr("'smtp' is not configured"));
  config_.alerts.receivers = {{.name = "smtp",
                               .type = config::ReceiverType::kEmail,
                               .password = "p",
                               .to = {"root@example.com"},
                               .teams = {"ops"}}};
  for (const char* to : {"[a@example.com, b@example.org]", "a%example.org@example.com",
                         "a@example.com <b@example.org>"})
    EXPECT_NE(refusal(mail + to), "") << to;
  EXPECT_EQ(refusal(mail + "Ann <a@Example.com>"), "");
  EXPECT_EQ(named(pay_, "r")->password, "p");
  EXPECT_THAT(named(pay_, "r")->to, ::testing::ElementsAre("Ann <a@Example.com>"));
}

TEST_F(DefinedReceivers, ANameMeansTheTeamsOwnAndElseTheServers) {
  put(pay_, webhook_at("https://pay.example.com")).value();
  EXPECT_FALSE(named(ops_, "r"));
  EXPECT_FALSE(named(ops_, "pay/r"));
  EXPECT_FALSE(named("", "pay/r"));
  put("", webhook_at("https://all.example.com")).value();
  EXPECT_EQ(named(pay_, "r")->urls.at(0), "https://pay.example.com");
  EXPECT_EQ(named(ops_, "r")->urls.at(0), "https://all.example.com");
  config_.alerts.receivers = {{.name = "r", .teams = {"pay"}}};
  EXPECT_EQ(named(ops_, "r").error().code, ErrorCode::kForbidden);
}

TEST_F(DefinedReceivers, ATeamHasALimitOfItsOwn) {
  const std::string rest = "\ntype: slack\nurl: https://a.example.com";
  for (int i = 0; i < 25; ++i) put(pay_, "receiver: r" + std::to_string(i) + rest).value();
  EXPECT_THAT(refusal("receiver: more" + rest), ::testing::HasSubstr("25 receivers"));
  EXPECT_TRUE(put(ops_, "receiver: more" + rest));
}

TEST_F(DefinedReceivers, RefuseMistakesWithTheirLineAndWithoutTheSecret) {
  const std::string hook = webhook_at("https://a.example.com/HIDDEN");
  for (const auto& [text, expected] : std::vector<std::pair<std::string, std::string>>{
           {"receiver: r", "line 1: type is missing"},
           {"receiver: a.headers\ntype: slack", "invalid receiver name"},
           {hook + "token_file: HIDDEN", "line 4: a definition cannot name a file"},
           {hook + "ca_file: HIDDEN", "line 4: a definition cannot name a file"},
           {hook + "tokn: HIDDEN", "did you mean token?"},
           {hook + "headers.A: HIDDEN", "line 4: a key cannot have a dot"},
           {hook + "headers: {Host: HIDDEN}", "not a header that can be set"},
           {hook + "teams: [ops]", "only for that team"},
           {hook + "body: '{'", "line 4: body is invalid"},
           {hook + "body: a\ncontent_type: text/html", "line 5: content_type is not supported"},
           {hook + "token: " + std::string(17'000, 'x'), "larger than 16 KB"},
           {webhook_at("https://u:HIDDEN@a.example.com"), "no login"},
           {"receiver: r\ntype: email\nto: a@b\nurl: smtp://HIDDEN", "line 4: url comes from"},
           {"receiver: r\nurls: https://a,https://b/HIDDEN", "line 2: one of the urls has a comma"},
           {"receiver: r\nurls: [a, b, c, d, e, f, g, h, i, j, k]", "more than 10 urls"},
           {"allowlist: a", "needs `hosts`"},
           {"allowlist: a\nhosts: ['*example.com']", "line 2: invalid hosts"},
           {"allowlist: a\nhosts: [10.0.0.0/8]", "line 2: invalid hosts"},
           {"allowlist: a\nhosts: a\nteams: []", "line 3: invalid teams"},
           {"allowlist: a\nhosts: a\nnetworks: a", "line 3: invalid networks"}})
    EXPECT_THAT(refusal(text), ::testing::AllOf(::testing::HasSubstr(expected),
                                                ::testing::Not(::testing::HasSubstr("HIDDEN"))));
}

}  // namespace
}  // namespace lynxdb::catalog
