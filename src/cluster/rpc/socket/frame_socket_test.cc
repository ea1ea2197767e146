// Replication frames leave gRPC when they may, and arrive in order either way.
#include "cluster/rpc/socket/frame_socket.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "cluster.pb.h"
#include "cluster/rpc/network.h"
#include "cluster/rpc/node_certificate.h"

namespace lynxdb::cluster {
namespace {

// The parameter says whether the port is encrypted.
class FrameSocketTest : public ::testing::TestWithParam<bool>, private PortHandler {
 protected:
  static TlsMaterialPtr material(const NodeKey& own, const NodeKey& trusted) {
    return std::make_shared<const TlsMaterial>(
        TlsMaterial{.cert_chain = own.certificate.pem,
                    .key = own.private_pem,
                    .authorities = trusted.certificate.pem,
                    .is_automatic = true,
                    .trusted_ids = {trusted.certificate.id}});
  }
  static ClusterTlsPtr tls_of(const NodeKey& own, const NodeKey& trusted) {
    if (!GetParam()) return nullptr;
    auto tls = std::make_shared<ClusterTls>();
    tls->set(material(own, trusted));
    return tls;
  }
  static bool eventually(const auto& condition) {
    const auto end = base::steady_now() + std::chrono::seconds(40);
    while (base::steady_now() < end && !condition()) base::sleep_for(std::chrono::milliseconds(5));
    return condition();
  }

  void SetUp() override { listen("127.0.0.1:0"); }
  void TearDown() override { listener_.reset(); }
  void listen(const std::string& address) {
    listener_ = grpc_network().listen(address, *this, port_tls_).value();
    address_ = "127.0.0.1:" + std::to_string(listener_->port());
  }
  std::unique_ptr<PeerStream> open() {
    return grpc_network().open_stream(
        {.traffic = Traffic::kReplicas,
         .address = address_,
         .own_address = {},
         .tls = tls_of(peer_, server_),
         .cluster_id = "ours",
         .queue_messages_max = 1000,
         .queue_bytes_max = std::size_t{1} << 30U,
         .may_use_socket = [this] { return may_use_socket_.load(); }});
  }
  std::unique_ptr<FrameSocket> dial(const TlsMaterialPtr& tls, const std::string& cluster = "ours",
                                    const std::string& name = kNodeCertificateName) const {
    v1::Frame first;
    first.set_cluster_id(cluster);
    return FrameSocket::dial(address_, name, tls.get(), first);
  }
  // The call and then the socket are admitted.
  void await_socket(PeerStream& stream, int admitted_before = 0) {
    ASSERT_TRUE(eventually([&] {
      stream.enqueue("");
      stream.flush();
      return admitted_ >= admitted_before + 2;
    }));
  }
  std::vector<std::string> received() {
    const std::scoped_lock lock(mutex_);
    return received_;
  }

  const NodeKey server_ = generate_node_key().value();
  const NodeKey peer_ = generate_node_key().value();
  const ClusterTlsPtr port_tls_ = tls_of(server_, peer_);
  std::atomic<bool> may_use_socket_{true};
  std::atomic<int> admitted_{0};
  std::mutex mutex_;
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
  Result<> admit(const std::string& cluster_id) override {
    if (cluster_id != "ours") return Error{ErrorCode::kInvalidArgument, "another cluster"};
    ++admitted_;
    return {};
  }
  Result<> receive(Traffic /*traffic*/, std::span<const std::string_view> messages) override {
    const std::scoped_lock lock(mutex_);
    for (const std::string_view message : messages)
      if (!message.empty()) received_.emplace_back(message);
    return {};
  }

  std::vector<std::string> received_;
};

TEST_P(FrameSocketTest, MessagesOfAnySizeArriveInOrderAlthoughTheReceiverPauses) {
  const auto stream = open();
  await_socket(*stream);
  std::vector<std::string> sent;
  for (std::size_t i = 0; i < 300; ++i)
    sent.emplace_back(i % 100 == 7 ? 6'000'000 : 1 + (i * i * 37 % 200'000), static_cast<char>(i));
  {
    // More than the sockets hold, so this would hang if the sender blocked.
    const std::scoped_lock pause(mutex_);
    for (const std::string& message : sent) {
      ASSERT_TRUE(stream->enqueue(message));
      stream->flush();
    }
  }
  ASSERT_TRUE(eventually([&] {
    const std::vector<std::string> now = received();
    return !now.empty() && now.back() == sent.back();
  }));
  EXPECT_TRUE(received() == sent);
}

TEST_P(FrameSocketTest, AStreamMovesWhenItMayAndComesBackAfterARestart) {
  may_use_socket_ = false;
  const auto stream = open();
  ASSERT_TRUE(eventually([&] { return admitted_ > 0; }));
  may_use_socket_ = true;
  await_socket(*stream, 1);

  const std::uint64_t breaks = stream->breaks();
  listener_.reset();
  const int admitted = admitted_;
  listen(address_);
  await_socket(*stream, admitted);
  EXPECT_GT(stream->breaks(), breaks);
}

TEST_P(FrameSocketTest, WithoutASocketTheFramesStayInTheCall) {
  // The port then confirms no further socket, like a proxy that knows only gRPC.
  std::vector<std::unique_ptr<FrameSocket>> crowd;
  while (auto socket = dial(material_of(tls_of(peer_, server_))))
    crowd.push_back(std::move(socket));
  EXPECT_LE(crowd.size(), 256U);
  const auto stream = open();
  EXPECT_TRUE(eventually([&] {
    stream->enqueue("message");
    stream->flush();
    return !received().empty();
  }));
}

TEST_P(FrameSocketTest, OnlyTheNodesOfTheClusterAreConfirmed) {
  const TlsMaterialPtr right = GetParam() ? material(peer_, server_) : nullptr;
  EXPECT_TRUE(eventually([&] { return dial(right) != nullptr; }));
  EXPECT_EQ(dial(right, "theirs"), nullptr);
  EXPECT_EQ(dial(GetParam() ? nullptr : material(peer_, server_)), nullptr);
  if (!GetParam()) return;
  const NodeKey stranger = generate_node_key().value();
  EXPECT_EQ(dial(material(stranger, server_)), nullptr);
  EXPECT_EQ(dial(material(peer_, stranger)), nullptr);
  EXPECT_EQ(dial(right, "ours", "another-name"), nullptr);

  std::unique_ptr<FrameSocket> socket;
  ASSERT_TRUE(eventually([&] { return socket != nullptr || (socket = dial(right)) != nullptr; }));
  port_tls_->set(material(server_, stranger));
  v1::Frame frame;
  frame.add_messages("after the revocation");
  bool is_broken = false;
  EXPECT_TRUE(eventually([&] {
    if (!is_broken) socket->put(frame);
    return is_broken = is_broken || socket->send_some() == FrameSocket::Progress::kBroken;
  }));
  EXPECT_TRUE(received().empty());
}

INSTANTIATE_TEST_SUITE_P(PlainAndEncrypted, FrameSocketTest, ::testing::Bool());

}  // namespace
}  // namespace lynxdb::cluster
