// With automatic TLS, a real port serves only trusted certificates, also on connections that are
// already open.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <initializer_list>
#include <memory>
#include <string>
#include <vector>

#include "cluster.pb.h"
#include "cluster/rpc/network.h"
#include "cluster/rpc/node_certificate.h"
#include "cluster/rpc/tls_probe.h"

namespace lynxdb::cluster {
namespace {

class AutomaticPortTest : public ::testing::Test, private PortHandler {
 protected:
  static constexpr std::chrono::seconds kLimit{20};

  AutomaticPortTest() { std::signal(SIGPIPE, SIG_IGN); }

  static TlsMaterial material(const NodeKey& own, std::initializer_list<const NodeKey*> trusted) {
    TlsMaterial made{.cert_chain = own.certificate.pem,
                     .key = own.private_pem,
                     .authorities = {},
                     .is_automatic = true};
    for (const NodeKey* key : trusted) {
      made.authorities += key->certificate.pem;
      made.trusted_ids.insert(key->certificate.id);
    }
    return made;
  }
  static void set(const ClusterTlsPtr& tls, const TlsMaterial& made) {
    tls->set(std::make_shared<const TlsMaterial>(made));
  }
  static ClusterTlsPtr tls_with(const TlsMaterial& made) {
    auto tls = std::make_shared<ClusterTls>();
    set(tls, made);
    return tls;
  }
  template <typename Condition>
  static bool eventually(const Condition& condition) {
    for (const auto end = base::steady_now() + kLimit; base::steady_now() < end;) {
      if (condition()) return true;
      base::sleep_for(std::chrono::milliseconds(10));
    }
    return false;
  }
  static std::unique_ptr<PeerCalls> calls_with(const ClusterTlsPtr& tls) {
    return grpc_network().open_calls(Traffic::kMetadataCalls, tls);
  }

  PortHandler& handler() { return *this; }
  void listen(const TlsMaterial& made) {
    set(port_tls_, made);
    listener_ = grpc_network().listen("127.0.0.1:0", *this, port_tls_).value();
    address_ = "127.0.0.1:" + std::to_string(listener_->port());
  }
  bool is_served(PeerCalls& calls) const {
    v1::Introduction reply;
    return calls
        .call(address_, Method::kHello, v1::Introduction(), reply, base::steady_now() + kLimit)
        .has_value();
  }
  bool is_served(const ClusterTlsPtr& tls) const { return is_served(*calls_with(tls)); }
  std::unique_ptr<PeerStream> stream_with(const ClusterTlsPtr& tls) const {
    return grpc_network().open_stream({.address = address_,
                                       .own_address = {},
                                       .tls = tls,
                                       .cluster_id = {},
                                       .queue_messages_max = 10,
                                       .queue_bytes_max = 1000});
  }
  bool delivers(PeerStream& stream) const {
    const int before = frames_;
    return eventually([&] {
      stream.enqueue("message");
      stream.flush();
      return frames_ > before;
    });
  }

  const NodeKey server_ = generate_node_key().value();
  const NodeKey peer_ = generate_node_key().value();
  const NodeKey stranger_ = generate_node_key().value();
  const ClusterTlsPtr port_tls_ = std::make_shared<ClusterTls>();
  std::atomic<int> frames_{0};
  std::string address_;
  std::unique_ptr<PortListener> listener_;

 private:
  Result<> call(Method /*method*/, const RpcMessage& /*request*/, RpcMessage& /*reply*/,
                base::SteadyTime /*deadline*/) override {
    return {};
  }
  Result<> run_share(const RpcMessage& /*request*/, const Replies& /*replies*/) override {
    return {};
  }
  Result<> admit(const std::string& /*cluster_id*/) override { return {}; }
  Result<> receive(Traffic /*traffic*/, std::span<const std::string_view> /*messages*/) override {
    ++frames_;
    return {};
  }

  void TearDown() override { listener_.reset(); }
};

TEST_F(AutomaticPortTest, BothSidesMustTrustEachOther) {
  listen(material(server_, {&server_, &peer_}));
  EXPECT_TRUE(is_served(tls_with(material(peer_, {&server_}))));
  EXPECT_FALSE(is_served(nullptr));
  EXPECT_FALSE(is_served(tls_with(material(stranger_, {&server_}))));
  EXPECT_FALSE(is_served(tls_with(material(peer_, {&stranger_}))));
}

TEST_F(AutomaticPortTest, AProbeTellsWhichSideLacksTrust) {
  listen(material(server_, {&server_, &peer_}));
  const TlsPeer refused =
      probe_tls(address_, *tls_with(material(stranger_, {&server_})), kLimit).value();
  EXPECT_TRUE(refused.is_trusted);
  EXPECT_FALSE(refused.accepts_ours);
  const TlsPeer unknown = probe_tls(address_, *tls_with(material(peer_, {&peer_})), kLimit).value();
  EXPECT_FALSE(unknown.is_trusted);
  EXPECT_TRUE(unknown.accepts_ours);
  EXPECT_EQ(unknown.certificate_id, server_.certificate.id);
  EXPECT_EQ(port_tls_->handshakes(), 2U);
}

TEST_F(AutomaticPortTest, RevocationAppliesToOpenConnections) {
  listen(material(server_, {&server_, &peer_}));
  const ClusterTlsPtr tls = tls_with(material(peer_, {&server_}));
  const auto calls = calls_with(tls);
  const auto stream = stream_with(tls);
  ASSERT_TRUE(is_served(*calls));
  ASSERT_TRUE(delivers(*stream));
  const std::uint64_t breaks = stream->breaks();

  set(port_tls_, material(server_, {&server_, &stranger_}));
  EXPECT_FALSE(is_served(*calls));
  EXPECT_TRUE(eventually([&] {
    stream->enqueue("message");
    stream->flush();
    return stream->breaks() > breaks;
  }));

  set(tls, material(stranger_, {&server_}));
  EXPECT_TRUE(is_served(*calls));
  EXPECT_TRUE(delivers(*stream));
}

TEST_F(AutomaticPortTest, NothingMoreIsSentToARevokedNode) {
  listen(material(server_, {&server_, &peer_}));
  const ClusterTlsPtr tls = tls_with(material(peer_, {&server_, &peer_, &stranger_}));
  const auto calls = calls_with(tls);
  const auto stream = stream_with(tls);
  ASSERT_TRUE(is_served(*calls));
  ASSERT_TRUE(delivers(*stream));

  set(tls, material(peer_, {&server_, &peer_}));
  EXPECT_TRUE(is_served(*calls)) << "another node was revoked";
  EXPECT_TRUE(delivers(*stream));

  const std::uint64_t breaks = stream->breaks();
  set(tls, material(peer_, {&peer_}));
  EXPECT_FALSE(is_served(*calls));
  // Each failed attempt counts as two breaks, so these are more than the two revocations cause.
  EXPECT_TRUE(eventually([&] { return stream->breaks() > breaks + 4; }));
}

// Nodes that are short of CPU never reconnect if they keep abandoning their handshakes.
TEST_F(AutomaticPortTest, AHandshakeGetsLongerThanAPlainAttempt) {
  // The kernel completes connections to it, and nobody answers them.
  const int silent = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof at;
  ASSERT_EQ(::bind(silent, reinterpret_cast<sockaddr*>(&at), size), 0);
  ASSERT_EQ(::listen(silent, 16), 0);
  ASSERT_EQ(::getsockname(silent, reinterpret_cast<sockaddr*>(&at), &size), 0);
  address_ = "127.0.0.1:" + std::to_string(ntohs(at.sin_port));

  const auto encrypted = stream_with(tls_with(material(peer_, {&server_})));
  pollfd arrival{.fd = silent, .events = POLLIN, .revents = 0};
  EXPECT_TRUE(eventually([&] { return ::poll(&arrival, 1, 0) == 1; }));
  const auto plain = stream_with(nullptr);
  EXPECT_TRUE(eventually([&] { return plain->breaks() > 0; }));
  EXPECT_EQ(encrypted->breaks(), 0U);
  ::close(silent);
}

TEST_F(AutomaticPortTest, APortThatIsTakenIsAnError) {
  listen(material(server_, {&server_}));
  const auto second = grpc_network().listen(address_, handler(), port_tls_);
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().message,
            "cannot listen on " + address_ + " for the cluster: Address already in use");
}

TEST_F(AutomaticPortTest, OnlyAMatchingKeyAndCertificateAreRead) {
  EXPECT_EQ(parse_node_key(peer_.private_pem + peer_.certificate.pem)->certificate.id,
            peer_.certificate.id);
  EXPECT_FALSE(parse_node_key(stranger_.private_pem + peer_.certificate.pem));
  EXPECT_FALSE(parse_node_key(peer_.certificate.pem));
  EXPECT_FALSE(parse_node_certificate(""));
  std::string forged = peer_.certificate.pem;
  char& digit = forged[forged.size() / 4];
  digit = digit == 'A' ? 'B' : 'A';
  EXPECT_FALSE(parse_node_certificate(forged));
  EXPECT_EQ(parse_node_certificate(peer_.certificate.pem + stranger_.certificate.pem)->pem,
            peer_.certificate.pem);
}

}  // namespace
}  // namespace lynxdb::cluster
