// Frames one way over a TCP connection of their own, with or without TLS
// (docs/formats/frame-socket.md). The thread that has a frame writes it, and the thread that reads
// one handles it. gRPC hands each to another thread on both sides, which is over a third of the
// cost of a small write.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "cluster/rpc/cluster_tls.h"
#include "cluster/rpc/network.h"

using BIO = struct bio_st;  // NOLINT(readability-identifier-naming): OpenSSL's.

namespace lynxdb::cluster {

// For one thread at a time, except shut_down(). After any failure it is of no further use.
class FrameSocket {
 public:
  // Its first byte tells it from TLS and HTTP/2.
  static constexpr std::string_view kPreamble = "LynxDB frames 1\n";
  enum class Progress : std::uint8_t { kSent, kPending, kBroken };

  // Returns once the other side has confirmed `first`. Null if it does not, or stalls for two
  // seconds. `name` is what its certificate must be for. A null `tls` means plain text.
  static std::unique_ptr<FrameSocket> dial(const std::string& address, const std::string& name,
                                           const TlsMaterial* tls, const RpcMessage& first);
  explicit FrameSocket(int descriptor);  // Owns it.
  ~FrameSocket();
  FrameSocket(const FrameSocket&) = delete;
  FrameSocket& operator=(const FrameSocket&) = delete;

  // The sender's side. Only await_room() blocks. A frame is put when the one before is sent.
  void put(const RpcMessage& frame);
  Progress send_some();
  void await_room(std::chrono::milliseconds timeout) const;

  // The receiver's side, which blocks: accept(), read() of the first frame, confirm(), and read()
  // from then on.
  bool accept(const TlsMaterial* tls);
  std::string certificate_id() const;  // Of the sender; see node_certificate.h.
  bool read(RpcMessage& frame, std::size_t bytes_max);
  bool confirm();

  void shut_down() const;  // Ends a read.

 private:
  // An empty `name` is for the receiver.
  bool shake_hands(const TlsMaterial& tls, const std::string& name);
  bool send_now(std::string_view bytes);
  bool read_bytes(std::size_t size);

  const int descriptor_;
  BIO* bio_;           // TLS if there is any, then a buffer, then the socket.
  std::string bytes_;  // What is being sent, or was read last.
  std::size_t sent_ = 0;
};

}  // namespace lynxdb::cluster
