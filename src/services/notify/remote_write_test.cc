// The bytes, headers and retries that the remote write specification asks for.
#include "services/notify/remote_write.h"

#include <absl/strings/escaping.h>
#include <gmock/gmock.h>
#include <snappy.h>

#include <bit>

#include "services/notify/dispatcher.h"
#include "services/notify/testing.h"
#include "services/notify/verdict.h"

namespace lynxdb::notify {
namespace {

std::string request_hex(const RemoteWrite& write) {
  std::string plain;
  EXPECT_TRUE(snappy::Uncompress(write.body.data(), write.body.size(), &plain));
  return absl::BytesToHexString(plain);
}

TEST(RemoteWriteBody, HasSortedLabelsAndOneStaleMarkerForASeriesThatEnded) {
  const Labels labels = {{"a", "1"}, {"B", "2"}};
  const auto expected = [](const std::string& value) {
    return "0a1d0a060a01421201320a060a0161120131120b09" + value + "1005";
  };
  const RemoteWrite first = encode_remote_write({{labels, 1.0}}, {}, 5'000'000);
  EXPECT_EQ(request_hex(first), expected("000000000000f03f"));
  const RemoteWrite ended = encode_remote_write({}, first.series, 5'000'000);
  EXPECT_EQ(request_hex(ended), expected("020000000000f07f"));
  EXPECT_EQ(request_hex(encode_remote_write({}, ended.series, 0)), "");
  const auto like_marker = std::bit_cast<double>(std::uint64_t{0x7ff0000000000002});
  EXPECT_EQ(request_hex(encode_remote_write({{labels, like_marker}}, first.series, 5'000'000)),
            expected("010000000000f87f"));
}

TEST(RemoteWriteRequest, IsRetriedOnlyAfter429And5xxAndKeepsItsSecret) {
  ScriptedServer server;
  Dispatcher dispatcher;
  dispatcher.configure({.receivers = {{.name = "p",
                                       .type = config::ReceiverType::kPrometheus,
                                       .urls = {server.url()},
                                       .token = "s3cret"}}});
  for (const int status : {204, 400, 413, 401, 404, 408, 429, 500, 503}) {
    server.answer({std::to_string(status) + " X|s3cret"});
    const Verdict verdict = dispatcher.write("p", "x");
    EXPECT_EQ(verdict.action == Verdict::Action::kRetry, status >= 429) << status;
    EXPECT_EQ(verdict.error, status == 204 ? "" : "HTTP " + std::to_string(status) + ": ***");
    EXPECT_EQ(dispatcher.status().at(0).error.empty(), status <= 400 || status == 413) << status;
  }
  for (const char* header :
       {"Content-Encoding: snappy", "Content-Type: application/x-protobuf",
        "X-Prometheus-Remote-Write-Version: 0.1.0", "User-Agent: lynxdb", "Bearer s3cret"})
    EXPECT_THAT(server.requests().at(0).head, ::testing::HasSubstr(header));
  EXPECT_EQ(dispatcher.write("other", "x").action, Verdict::Action::kRetry);

  ASSERT_TRUE(dispatcher.send("p", {.id = "1"}, {}));
  EXPECT_TRUE(eventually([&] { return dispatcher.status().at(0).failed == 6; }));
  EXPECT_EQ(server.requests().size(), 9U);
}

TEST(RemoteWriteRequest, NamesItsTenantUnlessTheReceiverDoes) {
  ScriptedServer server;
  Dispatcher dispatcher;
  config::ReceiverConfig receiver{
      .name = "p", .type = config::ReceiverType::kPrometheus, .urls = {server.url()}};
  dispatcher.configure({.receivers = {receiver}});
  EXPECT_EQ(dispatcher.write("p", "x", "a\r\nB: c").action, Verdict::Action::kRefused);
  dispatcher.write("p", "x", "team-a");
  receiver.headers["x-scope-orgid"] = "fixed";
  dispatcher.configure({.receivers = {receiver}});
  dispatcher.write("p", "x", "team-a");
  EXPECT_THAT(server.requests().at(0).head, ::testing::HasSubstr("X-Scope-OrgID: team-a"));
  EXPECT_THAT(server.requests().at(1).head, ::testing::HasSubstr("x-scope-orgid: fixed"));
  EXPECT_THAT(server.requests().at(1).head, ::testing::Not(::testing::HasSubstr("team-a")));
}

}  // namespace
}  // namespace lynxdb::notify
