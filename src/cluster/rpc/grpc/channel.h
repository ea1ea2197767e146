// gRPC channels as the cluster uses them. Include in .cc files only.
#pragma once

#include <grpcpp/grpcpp.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "cluster/rpc/cluster_tls.h"
#include "cluster/rpc/network.h"
#include "cluster/rpc/node_certificate.h"

namespace lynxdb::cluster {

// Larger than any message of ours: snapshots travel in chunks, batches are limited where they are
// taken.
inline constexpr int kRpcMessageBytesMax = 96 << 20;

inline constexpr int kConnectAttemptMs = 2000;
// A node that is short of CPU must be able to finish its handshakes with all others at once, or
// repeating them keeps it overloaded. An unreachable address still fails after the keepalive
// timeout, which gRPC sets as TCP_USER_TIMEOUT.
inline constexpr int kTlsHandshakeMs = 10'000;

// On the monotonic clock, unlike gRPC's std::chrono deadlines.
inline gpr_timespec grpc_deadline(base::SteadyTime deadline) {
  const std::chrono::nanoseconds left = deadline - base::steady_now();
  return gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                      gpr_time_from_nanos(left.count(), GPR_TIMESPAN));
}

// Of every channel.
inline grpc::ChannelArguments channel_arguments(int attempt_ms = kConnectAttemptMs) {
  grpc::ChannelArguments arguments;
  arguments.SetMaxReceiveMessageSize(kRpcMessageBytesMax);
  arguments.SetMaxSendMessageSize(kRpcMessageBytesMax);
  // http_proxy and its like are for the way out, not for what belongs together.
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  // Probing for bandwidth takes 200 MB of buffers and gains nothing on a local network.
  arguments.SetInt(GRPC_ARG_HTTP2_BDP_PROBE, 0);
  // Whoever comes back is found at once.
  arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, 50);
  // Despite its name, this limits each attempt.
  arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, attempt_ms);
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, 500);
  // A restarted pod keeps its name and changes its address. gRPC's default is 30 s.
  arguments.SetInt(GRPC_ARG_DNS_MIN_TIME_BETWEEN_RESOLUTIONS_MS, 500);
  return arguments;
}

// Whoever answers must have a certificate for the name or address that was called.
inline std::shared_ptr<grpc::ChannelCredentials> channel_credentials(const TlsMaterialPtr& tls) {
  if (tls == nullptr) return grpc::InsecureChannelCredentials();
  grpc::SslCredentialsOptions options;
  options.pem_root_certs = tls->authorities;
  options.pem_private_key = tls->key;
  options.pem_cert_chain = tls->cert_chain;
  return grpc::SslCredentials(options);
}

// To a node. `tls`: null, in the clear.
inline std::shared_ptr<grpc::Channel> open_channel(const std::string& address, Traffic traffic,
                                                   const TlsMaterialPtr& tls) {
  const bool encrypts = tls != nullptr;
  grpc::ChannelArguments arguments =
      channel_arguments(encrypts ? kTlsHandshakeMs : kConnectAttemptMs);
  // One that has fallen silent is given up.
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, 2000);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, 2000);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  arguments.SetInt(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  arguments.SetInt("lynxdb.purpose", static_cast<int>(traffic));
  if (encrypts && tls->is_automatic) arguments.SetSslTargetNameOverride(kNodeCertificateName);
  return grpc::CreateCustomChannel(address, channel_credentials(tls), arguments);
}

inline TlsMaterialPtr material_of(const ClusterTlsPtr& tls) {
  return tls == nullptr ? nullptr : tls->now();
}

inline bool must_redial(const TlsMaterialPtr& used, const TlsMaterialPtr& now) {
  return used != now && now->outdates(*used);
}

// The channels for the successive attempts of one stream. For one thread.
class StreamDialer {
 public:
  explicit StreamDialer(const PeerStream::Options& options) : options_(options) {}

  std::shared_ptr<grpc::Channel> dial() {
    // Setting up TLS takes milliseconds, too long to repeat for each attempt while a node is down.
    constexpr std::chrono::milliseconds kReuse{400};
    TlsMaterialPtr tls = material_of(options_.tls);
    const base::SteadyTime now = base::steady_now();
    if (kept_ != nullptr && tls == used_ && now < opened_ + kReuse) return kept_;
    used_ = std::move(tls);
    opened_ = now;
    auto channel = open_channel(options_.address, options_.traffic, used_);
    kept_ = used_ != nullptr ? channel : nullptr;
    return channel;
  }

  // After dial().
  bool is_outdated() const { return must_redial(used_, material_of(options_.tls)); }

 private:
  const PeerStream::Options& options_;
  TlsMaterialPtr used_;
  std::shared_ptr<grpc::Channel> kept_;
  base::SteadyTime opened_;
};

}  // namespace lynxdb::cluster
