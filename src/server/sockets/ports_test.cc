// What a port has read is stored once, whatever the store does and when it stops; and senders can
// make it hold only so much, for so long.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/ssl.h>

#include <filesystem>

#include "ingest/core/testing/memory_sink.h"
#include "ingest/protocols/fluent/pack_testing.h"
#include "server/http/compression.h"
#include "server/sockets/datagram_port.h"
#include "server/sockets/protocols.h"
#include "server/sockets/sender_testing.h"
#include "server/sockets/stream_port.h"

namespace lynxdb::server::sockets {
namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;
namespace pack = protocols::fluent::pack;
using ::testing::ElementsAre;
using testing::eventually;
using ::testing::HasSubstr;
using testing::Sender;

// Stores, and then says that it does not know whether it has: as when a leader dies.
class UnsureSink final : public ingest::testing::MemorySink {
 public:
  void append(ingest::IngestBatch batch, ingest::IngestDone done) override {
    ++appends;
    if (unsure.fetch_sub(1) <= 0) return MemorySink::append(std::move(batch), std::move(done));
    MemorySink::append(std::move(batch), [done](const Result<ingest::Ingested>&) {
      done(Error{ErrorCode::kUnavailable, "no leader"});
    });
  }

  std::atomic<int> unsure{0};
  std::atomic<int> appends{0};
};

class Ports : public ::testing::Test {
 protected:
  std::uint16_t start(std::unique_ptr<Port> port) {
    port_ = std::move(port);
    EXPECT_TRUE(port_->start());
    return port_->address().port;
  }
  std::uint16_t tcp() { return start(std::make_unique<StreamPort>(options_, ingester_, stream_)); }
  std::uint16_t udp(std::unique_ptr<DatagramReader> reader) {
    return start(std::make_unique<DatagramPort>(options_, ingester_, std::move(reader)));
  }
  std::uint16_t fluent() {
    stream_.make_session = [this](Link& link) { return make_fluent_session(link, access_); };
    return tcp();
  }
  void stop() { port_->stop(std::chrono::steady_clock::now() + 2min); }
  bool stores(std::uint64_t events) {
    return eventually([&] { return counters().stored == events; });
  }
  const PortCounters& counters() const { return port_->counters(); }
  void make_busy() { sink_.fail_appends(Error{ErrorCode::kOverloaded, "busy"}); }

  static std::string chunk(std::string_view id, std::string_view log) {
    return pack::array(
        {pack::text("app"), pack::text(gzip(pack::entry(log))),
         pack::map({{"chunk", pack::text(id)}, {"compressed", pack::text("gzip")}})});
  }
  static std::string ack(std::string_view id) { return pack::map({{"ack", pack::text(id)}}); }

  UnsureSink sink_;
  base::ManualClock clock_{ingest::testing::kNow};
  ingest::Ingester ingester_{sink_, clock_, {.body_bytes_max = 100'000}, 2};
  PortOptions options_{.name = "test",
                       .address = {"127.0.0.1", 0},
                       .queue = {.linger = 1ms},
                       .drain_time = 1min,
                       .tick_interval = 5ms};
  StreamOptions stream_{.make_session = make_syslog_session};
  FluentAccess access_;
  std::unique_ptr<Port> port_;
};

TEST_F(Ports, ABatchOfUnknownFateIsRepeatedAndStoredOnce) {
  sink_.unsure = 2;
  Sender(tcp()).send("<13>a\n<13>b");
  ASSERT_TRUE(stores(2));
  EXPECT_THAT(sink_.values("message"), ElementsAre("a", "b"));
  EXPECT_GE(sink_.appends, 3);
}

TEST_F(Ports, SendersWaitWhileTheStoreIsBusyAndKeepTheirOrder) {
  options_.queue.full_bytes = 50'000;
  make_busy();
  std::string lines;
  std::vector<std::string> numbers;
  for (int n = 0; n < 2000; ++n)
    lines += "n=" + numbers.emplace_back(std::to_string(n)) + " " + std::string(200, 'x') + "\n";
  const std::jthread sender([&lines, port = tcp()] { Sender(port).send(lines); });
  EXPECT_TRUE(eventually([&] { return sink_.appends >= 3; }));
  EXPECT_LT(counters().received, 1000);
  sink_.fail_appends(std::nullopt);
  ASSERT_TRUE(stores(2000));
  EXPECT_EQ(sink_.values("n"), numbers);
  EXPECT_TRUE(eventually([&] { return counters().waiting_bytes == 0; }));
}

TEST_F(Ports, AStopTellsSendersAndStoresWhatTheyWrote) {
  options_.queue.linger = 1h;
  const std::uint16_t port = tcp();
  {
    const Sender sender(port);
    sender.send("<13>a\n<13>b");
    port_->begin_stop();
    EXPECT_EQ(sender.receive(), "");
    EXPECT_FALSE(Sender(port).is_connected());
  }
  stop();
  EXPECT_THAT(sink_.values("message"), ElementsAre("a", "b"));
}

TEST_F(Ports, AStopGivesUpOnAStoreThatTakesNothing) {
  make_busy();
  Sender(udp(make_syslog_reader()), SOCK_DGRAM).send("<13>a");
  port_->stop(std::chrono::steady_clock::now() + 20ms);
  EXPECT_EQ(counters().dropped, 1);
}

TEST_F(Ports, SyslogOfADeviceWhoseClockWasNeverSetIsKept) {
  ingester_.set_limits({.retention = retention::fixed_policy({24h, {{"net", 7 * 24h}}})});
  options_.queue.origin.index = "net";
  Sender(tcp()).send(
      "<189>12: sw-1: *Mar  1 00:00:11.123 UTC: %SYS-5-RESTART: up\n"
      "<13>1 1970-01-01T00:00:05Z cam boot - - - up\n"
      "<13>Jan  1 00:00:05 ap boot: up\n"
      "<13>Jan 12 08:00:00 web shop: late\n");
  stop();
  EXPECT_THAT(sink_.values("host"), ElementsAre("sw-1", "cam", "ap", "web"));
  const std::string now = "2026-01-15T10:30:00Z";
  EXPECT_THAT(sink_.values("_time"), ElementsAre(now, now, now, "2026-01-12T08:00:00Z"));
}

TEST_F(Ports, OnlyAllowedNetworksMaySend) {
  options_.allowed = {base::parse_ip_network("10.0.0.0/8").value()};
  EXPECT_EQ(Sender(tcp()).receive(), "");
  Sender(udp(make_syslog_reader()), SOCK_DGRAM).send("<13>a");
  EXPECT_TRUE(eventually([&] { return counters().senders_refused == 1; }));
  options_.allowed.push_back(base::parse_ip_network("127.0.0.1").value());
  Sender(tcp()).send("<13>b");
  ASSERT_TRUE(stores(1));
  EXPECT_THAT(sink_.values("message"), ElementsAre("b"));
}

TEST_F(Ports, ATakenAddressIsAnErrorThatNamesItsSetting) {
  options_.address.port = udp(make_syslog_reader());
  const Result<> started = DatagramPort(options_, ingester_, make_syslog_reader()).start();
  ASSERT_FALSE(started);
  EXPECT_THAT(started.error().message, HasSubstr("test: cannot listen on 127.0.0.1:"));
  EXPECT_THAT(started.error().suggestion, HasSubstr("ss -lntup"));
}

TEST_F(Ports, ConnectionsAndWhatTheyHoldAreBounded) {
  stream_.connections_max = 2;
  stream_.held_bytes_max = 100;
  const std::uint16_t port = tcp();
  const Sender modest(port);
  const Sender greedy(port);
  EXPECT_EQ(Sender(port).receive(), "");
  modest.send("<13>a");
  greedy.send(std::string(200, 'x'));
  EXPECT_EQ(greedy.receive(), "");
  modest.send("b\n");
  ASSERT_TRUE(stores(2));
  EXPECT_THAT(sink_.values("_truncated"), ElementsAre("true", ""));
  EXPECT_EQ(counters().senders_refused, 2);
}

TEST_F(Ports, SilentSendersAreCutOff) {
  stream_.idle_timeout = 10ms;
  EXPECT_EQ(Sender(tcp()).receive(), "");
}

TEST_F(Ports, TlsTakesANewCertificateAndMayDemandOne) {
  const auto certificate = [](const std::string& name) {
    const std::string directory =
        ::testing::TempDir() + "ports-" + std::to_string(::getpid()) + name;
    std::filesystem::create_directories(directory);
    return self_signed_certificate(directory).value();
  };
  const CertificateFiles own = certificate("own");
  const CertificateFiles known = certificate("known");
  stream_.tls = load_port_tls(own, "").value();
  const std::uint16_t port = tcp();
  const auto send = [port](std::string_view line, const CertificateFiles& shown) {
    const Sender sender(port);
    const std::shared_ptr<SSL_CTX> context(::SSL_CTX_new(::TLS_client_method()), ::SSL_CTX_free);
    ::SSL_CTX_use_certificate_chain_file(context.get(), shown.certificate.c_str());
    ::SSL_CTX_use_PrivateKey_file(context.get(), shown.key.c_str(), SSL_FILETYPE_PEM);
    const std::shared_ptr<SSL> tls(::SSL_new(context.get()), ::SSL_free);
    ::SSL_set_fd(tls.get(), sender.descriptor());
    if (::SSL_connect(tls.get()) == 1 && !line.empty())
      ::SSL_write(tls.get(), line.data(), static_cast<int>(line.size()));
    if (line.empty()) sender.receive();
  };
  send("<13>anyone", own);
  ASSERT_TRUE(stores(1));
  static_cast<StreamPort&>(*port_).set_tls(load_port_tls(own, known.certificate).value());
  Sender(port).send("<13>plain\n");
  EXPECT_TRUE(eventually([&] { return counters().senders_refused == 1; }));
  send("", own);
  EXPECT_TRUE(eventually([&] { return counters().senders_refused == 2; }));
  send("<13>known", known);
  ASSERT_TRUE(stores(2));
  EXPECT_THAT(sink_.values("message"), ElementsAre("anyone", "known"));
  for (const CertificateFiles& files : {own, known})
    std::filesystem::remove_all(std::filesystem::path(files.key).parent_path());
}

TEST_F(Ports, GelfIsJoinedThenUnpacked) {
  const Sender sender(udp(make_gelf_reader()), SOCK_DGRAM);
  const std::string packed = gzip(R"({"short_message":"joined"})");
  sender.send("\x1e\x0fmessage1\x01\x02" + packed.substr(9));
  sender.send("\x1e\x0fmessage1\0\x02"s + packed.substr(0, 9));
  sender.send("\x1e\x0fmessage2\0\x02half"s);
  sender.send(packed.substr(0, 20));
  sender.send(gzip(std::string(9U << 20U, ' ')));
  sender.send("");
  stop();
  EXPECT_THAT(sink_.values("_raw"), ElementsAre("joined"));
  EXPECT_EQ(counters().refused, 2);
  EXPECT_EQ(counters().dropped, 1);
}

TEST_F(Ports, AChunkIsAcknowledgedOnceStoredAndStoredOnce) {
  make_busy();
  const std::uint16_t port = fluent();
  const Sender sender(port);
  sender.send(chunk("1", "a"));
  EXPECT_TRUE(eventually([&] { return sink_.appends >= 2; }));
  EXPECT_FALSE(sender.has_news());
  sink_.fail_appends(std::nullopt);
  EXPECT_EQ(sender.receive(), ack("1"));
  const Sender again(port);
  for (const auto& [id, log] : {std::pair("1", "a"), {"2", "a"}, {"1", "b"}}) {
    again.send(chunk(id, log));
    EXPECT_EQ(again.receive(), ack(id));
  }
  again.send(
      pack::array({pack::text("app"), pack::text(""), pack::map({{"chunk", pack::text("e")}})}));
  EXPECT_EQ(again.receive(), ack("e"));
  again.send(
      pack::array({pack::text("app"), pack::text(""),
                   pack::map({{"chunk", pack::text("z")}, {"compressed", pack::text("gzip")}})}));
  EXPECT_EQ(again.receive(), ack("z"));
  EXPECT_THAT(sink_.values("_raw"), ElementsAre("a", "a", "b"));
}

TEST_F(Ports, AStopAnswersChunksThatAreUnderWay) {
  sink_.hold_appends();
  const Sender sender(fluent());
  sender.send(chunk("1", "a"));
  EXPECT_TRUE(eventually([&] { return sink_.events() == 1; }));
  port_->begin_stop();
  sink_.release_appends();
  EXPECT_EQ(sender.receive(), ack("1"));
  EXPECT_EQ(sender.receive(), "");
}

TEST_F(Ports, WhatIsNoForwardMessageEndsItsConnectionUnanswered) {
  const std::uint16_t port = fluent();
  for (const std::string& bytes : {"GET / HTTP/1.1\r\n"s, chunk("1", std::string(200'000, 'x')),
                                   pack::text(std::string(200'000, 'x'))}) {
    const Sender sender(port);
    sender.send(bytes);
    EXPECT_EQ(sender.receive(), "");
  }
  Sender(port).send(chunk("1", "half").substr(0, 20));
  stop();
  EXPECT_EQ(counters().senders_refused, 3);
  EXPECT_EQ(sink_.events(), 0);
}

}  // namespace
}  // namespace lynxdb::server::sockets
