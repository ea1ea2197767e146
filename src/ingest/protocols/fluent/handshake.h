// The server's side of the handshake, in which both prove that they know a shared key:
//
//   server  ["HELO", {nonce, auth, keepalive}]
//   client  ["PING", host, salt, sha512(salt host nonce key), user name, digest of a password]
//   server  ["PONG", is let in, why not, host, sha512(salt host nonce key)]
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::protocols::fluent {

// Of one connection.
class Handshake {
 public:
  // `nonce` must not be guessable, nor used again.
  Handshake(std::string shared_key, std::string nonce)
      : shared_key_(std::move(shared_key)), nonce_(std::move(nonce)) {}

  std::string helo(bool asks_for_user) const;
  // Of a whole value of MessagePack: the user name, which may be empty. Errors: kForbidden.
  Result<std::string> read_ping(std::string_view value);
  // After read_ping().
  std::string pong() const;
  static std::string refusal(std::string_view why);

 private:
  std::string digest(std::string_view host) const;

  const std::string shared_key_;
  const std::string nonce_;
  std::string salt_;
};

}  // namespace lynxdb::protocols::fluent
