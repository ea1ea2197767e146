// Receivers are read with their files, mistakes are named with their line, and secrets stay hidden.
#include "platform/config/receiver_settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "platform/config/server_config.h"
#include "platform/config/setting_keys.h"

namespace lynxdb::config {
namespace {

class ReceiverSettings : public testing::Test {
 protected:
  ReceiverSettings() {
    std::string name = std::filesystem::temp_directory_path() / "lynxdb-receivers-XXXXXX";
    directory_ = ::mkdtemp(name.data());
  }
  ~ReceiverSettings() override { std::filesystem::remove_all(directory_); }

  Result<ReceiverConfig> read(const std::string& receiver) const {
    std::ofstream(directory_ / "c.yaml") << "alerts:\n  receivers:\n    " << receiver << "\n";
    const Settings settings = TRY(Settings::load(directory_ / "c.yaml", directory_));
    return TRY(make_server_config(settings, {})).alerts.receivers.at(0);
  }
  ReceiverConfig with_url_file(const std::string& bytes) const {
    std::ofstream(directory_ / "url") << bytes;
    return read("ops: {type: slack, url_file: url}").value();
  }

  std::filesystem::path directory_;
};

TEST_F(ReceiverSettings, ReadFilesBesideTheConfigurationFromAnyEditor) {
  const std::string url = "http://127.0.0.1/x";
  std::string utf16 = "\xff\xfe";
  for (const char c : url + "\r\n") utf16 += {c, '\0'};
  for (const std::string& bytes : {url, "\xef\xbb\xbf" + url + "\r\n", utf16})
    EXPECT_THAT(with_url_file(bytes).urls, testing::ElementsAre(url));
}

TEST_F(ReceiverSettings, TeamsMustBeNamed) {
  const std::string receiver = "ops: {type: slack, url: 'http://127.0.0.1/x', teams: ";
  EXPECT_THAT(read(receiver + "[pay, ops]}")->teams, testing::ElementsAre("pay", "ops"));
  for (const char* teams : {"[]}", "''}", "[a.b]}", "}"})
    EXPECT_FALSE(read(receiver + teams)) << teams;
  // Other keys without a value are unset, and so is a receiver that is itself named `teams`.
  EXPECT_TRUE(read(receiver + "[pay], ca_file: }\n    teams:"));
}

TEST_F(ReceiverSettings, AnUnusableFileBreaksOnlyItsReceiver) {
  EXPECT_THAT(read("ops: {type: slack, url_file: none}")->error, testing::HasSubstr("cannot read"));
  EXPECT_THAT(with_url_file("\n").error, testing::EndsWith("is empty"));
  EXPECT_THAT(with_url_file("a\nb").error, testing::EndsWith("a single line"));
  EXPECT_THAT(with_url_file("SECRET").error, testing::EndsWith("and has no spaces"));
}

TEST_F(ReceiverSettings, NameEachMistakeWithoutQuotingSecrets) {
  const std::string mail = "m: {type: email, url: 'smtp://127.0.0.1', ";
  for (const auto& [receiver, expected] : std::vector<std::pair<std::string, std::string>>{
           {"ops: http://SECRET", "must be a map"},
           {"o.p: {type: slack}", "invalid receiver name 'o.p'"},
           {"ops: {type: slack, ulr: SECRET}", "unknown key"},
           {"ops: {url: 'http://SECRET'}", "ops.type is missing"},
           {"ops: {type: slack}", "ops.url is missing"},
           {"ops: {type: slack, url: 'file:///SECRET'}", "starts with http://"},
           {"ops: {type: slack, url: 'http://SECRET', url_file: f}", "conflicts with url_file"},
           {"ops: {type: slack, url: 'http://h', token: SECRET}", "does not apply to type slack"},
           {R"(ops: {type: webhook, url: 'http://h', token: "SECRET\nX: y"})", "single line"},
           {R"(ops: {type: webhook, url: 'http://h', headers: {A: "SECRET\nX: y"}})",
            "single line"},
           {"ops: {type: webhook, url: 'http://h', headers: {Content-Type: SECRET}}",
            "not a header"},
           {"ops: {type: webhook, url: 'http://h', headers: SECRET}", "must be a map"},
           {"ops: {type: slack, url: 'http://h', external_labels: {a: b}}", "only to type"},
           {"ops: {type: alertmanager, url: 'http://h', external_labels: {a-b: c}}", "label name"},
           {"ops: {type: pagerduty}", "routing_key is missing"},
           {"ops: {type: telegram, bot_token: SECRET}", "chat_id is missing"},
           {mail + "from: a@b, to: [b@c, nobody]}", "m.to must be a mail address"},
           {mail + R"(from: "a@b\r\nBcc: c", to: b@c})", "m.from must be a mail address"},
           {mail + "from: a@b, to: b@c, password: SECRET}", "username is missing"}}) {
    const Result<ReceiverConfig> result = read(receiver);
    ASSERT_FALSE(result.has_value()) << receiver;
    EXPECT_THAT(result.error().message, testing::HasSubstr("c.yaml:3: "));
    EXPECT_THAT(result.error().message, testing::HasSubstr(expected));
    EXPECT_THAT(result.error().message, testing::Not(testing::HasSubstr("SECRET")));
  }
}

TEST_F(ReceiverSettings, AreMaskedWhenShown) {
  for (const std::string setting :
       {"url", "urls", "token", "routing_key", "bot_token", "password", "headers.X-Key"})
    EXPECT_EQ(shown_value("alerts.receivers.ops." + setting, "SECRET"), "********") << setting;
  EXPECT_EQ(shown_value("alerts.heartbeat_url", "SECRET"), "********");
  EXPECT_EQ(shown_value("alerts.receivers.ops.url_file", "slack.url"), "slack.url");
}

}  // namespace
}  // namespace lynxdb::config
