// A server opens the ports that its configuration names, warns of those that need no key, and
// holds Fluent's senders to their API keys.
#include <openssl/sha.h>

#include <thread>

#include "ingest/protocols/fluent/pack_testing.h"
#include "server/auth/exposure.h"
#include "server/sockets/sender_testing.h"
#include "server/testing/keys_fixture.h"

namespace lynxdb::server::sockets {
namespace {

namespace forward = protocols::fluent;
using ::testing::HasSubstr;

config::Address free_address() {
  const int descriptor = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address = testing::loopback(0);
  socklen_t size = sizeof address;
  EXPECT_EQ(::bind(descriptor, reinterpret_cast<sockaddr*>(&address), size), 0);
  ::getsockname(descriptor, reinterpret_cast<sockaddr*>(&address), &size);
  ::close(descriptor);
  return {"127.0.0.1", ntohs(address.sin_port)};
}

class FluentKeys : public server::testing::KeysTest {
 protected:
  FluentKeys() {
    config_.fluent = {.listen = free_address(), .index = "apps", .shared_key = "shared"};
    restart();
  }

  // The PONG as JSON.
  std::string connect(std::string_view api_key, std::string_view shared_key = "shared") {
    sender_.emplace(config_.fluent.listen->port);
    const std::string helo = sender_->receive();
    const std::string text =
        "saltweb" + helo.substr(helo.find("nonce") + 10, 32) + std::string(shared_key);
    std::array<unsigned char, SHA512_DIGEST_LENGTH> digest{};
    ::SHA512(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
    std::string hex;
    for (const unsigned char byte : digest)
      hex += {"0123456789abcdef"[byte / 16], "0123456789abcdef"[byte % 16]};
    using forward::pack::array;
    const auto packed = forward::pack::text;
    sender_->send(array(
        {packed("PING"), packed("web"), packed("salt"), packed(hex), packed(api_key), packed("")}));
    std::string pong;
    event::JsonWriter out(pong);
    forward::write_json(sender_->receive(), out);
    return pong;
  }

  void send_chunk(std::string_view tag) {
    namespace pack = forward::pack;
    sender_->send(pack::array({pack::text(tag), pack::array({pack::entry("a")}),
                               pack::map({{"chunk", pack::text("1")}})}));
  }
  bool is_acknowledged(std::string_view tag) {
    send_chunk(tag);
    return !sender_->receive().empty();
  }

  std::optional<testing::Sender> sender_;
};

TEST_F(FluentKeys, BothKeysAreNeeded) {
  const std::string key = make_key("shipper", R"("scope":"ingest")");
  EXPECT_THAT(connect(key, "other"), HasSubstr("false,\"the shared key"));
  EXPECT_THAT(connect(""), HasSubstr("false,\"the user name is not an API key"));
  EXPECT_THAT(connect(make_key("reader", R"("scope":"query")")), HasSubstr("false"));
  EXPECT_THAT(connect(key), HasSubstr("true"));
  EXPECT_TRUE(is_acknowledged("shop"));
  EXPECT_THAT(query_with(root_, "FROM apps | stats count").body, HasSubstr("\"count\":1"));
  EXPECT_THAT(call(root_, "GET", "/metrics").body,
              HasSubstr("lynxdb_door_senders_refused_total{door=\"fluent.listen\"} 3"));
  revoke(key);
  EXPECT_FALSE(is_acknowledged("shop"));
}

TEST_F(FluentKeys, AKeyWritesOnlyWhatItIsBoundTo) {
  connect(make_key("shop", R"("scope":"ingest","sources":["shop"])"));
  EXPECT_TRUE(is_acknowledged("shop"));
  EXPECT_FALSE(is_acknowledged("bank"));
  connect(make_key("elsewhere", R"("scope":"ingest","indexes":["web"])"));
  EXPECT_FALSE(is_acknowledged("shop"));
}

TEST_F(FluentKeys, AResumedNodeHoldsAConnectionUntilItKnowsItsKey) {
  restart_in_cluster();
  const std::string key = make_key("shipper", R"("scope":"ingest")");
  ASSERT_THAT(connect(key), HasSubstr("true"));
  for (const std::string tag : {"valid", "revoked"}) {
    resume_after_pause();
    send_chunk(tag);
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    EXPECT_FALSE(sender_->has_news());
    catch_up(tag == "revoked" ? key : "");
    EXPECT_EQ(sender_->receive().empty(), tag == "revoked");
    EXPECT_EQ(std::ranges::contains(store_.values("_source"), tag), tag == "valid");
  }
}

TEST_F(FluentKeys, ObservingCutsNobodyOff) {
  lower_mode(auth::Mode::kObserve);
  EXPECT_THAT(connect(""), HasSubstr("true"));
  EXPECT_TRUE(is_acknowledged("shop"));
}

TEST(DoorExposure, APortThatStrangersCanWriteToIsWarnedOf) {
  config::ServerConfig config;
  config.auth.enabled = true;
  config.auth.mode = config::AuthMode::kEnforce;
  config.syslog.udp = {"127.0.0.1", 514};
  config.syslog.tls = {"", 6514};
  config.fluent.listen = {"0.0.0.0", 24224};
  EXPECT_THAT(exposure_warnings(config, {}),
              ::testing::ElementsAre(HasSubstr("syslog.tls"), HasSubstr("fluent.listen")));
  config.syslog.client_ca_file = "ca.pem";
  config.fluent.shared_key = "shared";
  EXPECT_THAT(exposure_warnings(config, {}), ::testing::IsEmpty());
  config.gelf.udp = {"", 12201};
  config.ingest.allowed_networks = {base::parse_ip_network("0.0.0.0/0").value()};
  EXPECT_THAT(exposure_warnings(config, {}), ::testing::SizeIs(1));
  config.ingest.allowed_networks = {base::parse_ip_network("10.0.0.0/8").value()};
  EXPECT_THAT(exposure_warnings(config, {}), ::testing::IsEmpty());
}

}  // namespace
}  // namespace lynxdb::server::sockets
