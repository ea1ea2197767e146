// The bytes of one TCP connection, plain or through TLS. Nothing here blocks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "server/http/tls_context.h"
#include "server/sockets/event_loop.h"

using SSL = struct ssl_st;  // NOLINT(readability-identifier-naming): OpenSSL's.

namespace lynxdb::server::sockets {

// With `client_ca_file`, senders need a certificate that one of its authorities has signed.
// Errors: kInvalidArgument.
Result<std::shared_ptr<SSL_CTX>> load_port_tls(const CertificateFiles& files,
                                               const std::string& client_ca_file);

struct Transfer {
  enum class State : std::uint8_t { kMoved, kWantsRead, kWantsWrite, kEnded, kBroken };

  State state = State::kBroken;
  std::size_t bytes = 0;
  std::string tls_failure{};  // Of kBroken.
};

// Belongs to the thread of its loop, which must block SIGPIPE.
class Channel {
 public:
  // Owns `descriptor`. `tls` may be null.
  Channel(EventLoop& loop, int descriptor, SSL_CTX* tls);

  Socket& socket() { return socket_; }
  bool is_shaking_hands() const;

  // `buffer` must hold a record of TLS (16 KB), or a rest would wait where the loop sees nothing.
  Transfer read(std::span<char> buffer);
  Transfer write(std::string_view bytes);
  // Tells the sender that the connection ends. What it has sent can still be read.
  void end_writing();

 private:
  Transfer tls_transfer(int result) const;

  Socket socket_;
  const bool has_tls_;
  std::unique_ptr<SSL, void (*)(SSL*)> tls_;
};

}  // namespace lynxdb::server::sockets
