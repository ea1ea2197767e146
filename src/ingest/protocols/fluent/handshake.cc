#include "ingest/protocols/fluent/handshake.h"

#include <openssl/crypto.h>
#include <openssl/sha.h>

#include <array>

#include "ingest/protocols/fluent/msgpack.h"
#include "platform/base/hex.h"

namespace lynxdb::protocols::fluent {
namespace {

// Not the machine's name: Fluentd refuses a server that is called as it is itself.
constexpr std::string_view kServerName = "lynxdb";

std::string pong_of(bool is_let_in, std::string_view why, std::string_view digest) {
  std::string pong = "\x95";
  append_text("PONG", pong);
  pong += is_let_in ? '\xc3' : '\xc2';
  append_text(why, pong);
  append_text(kServerName, pong);
  append_text(digest, pong);
  return pong;
}

}  // namespace

std::string Handshake::helo(bool asks_for_user) const {
  std::string helo = "\x92";
  append_text("HELO", helo);
  helo += '\x83';
  append_text("nonce", helo);
  append_text(nonce_, helo);
  append_text("auth", helo);
  append_text(asks_for_user ? nonce_ : "", helo);
  append_text("keepalive", helo);
  helo += '\xc3';
  return helo;
}

Result<std::string> Handshake::read_ping(std::string_view value) {
  const Token head = take_token(value).value_or(Token{});
  if (head.kind != Token::Kind::kArray || take_text(value) != "PING")
    return Error{ErrorCode::kForbidden, "the sender began without the handshake",
                 "give it the key of fluent.shared_key"};
  const std::string_view host = take_text(value);
  salt_ = take_text(value);
  const std::string_view sent = take_text(value);
  const std::string wanted = digest(host);
  if (sent.size() != wanted.size() || ::CRYPTO_memcmp(sent.data(), wanted.data(), sent.size()) != 0)
    return Error{ErrorCode::kForbidden, "the shared key does not match fluent.shared_key"};
  return std::string(take_text(value));
}

std::string Handshake::pong() const { return pong_of(true, "", digest(kServerName)); }

std::string Handshake::refusal(std::string_view why) { return pong_of(false, why, ""); }

std::string Handshake::digest(std::string_view host) const {
  const std::string text = salt_ + std::string(host) + nonce_ + shared_key_;
  std::array<unsigned char, SHA512_DIGEST_LENGTH> bytes{};
  ::SHA512(reinterpret_cast<const unsigned char*>(text.data()), text.size(), bytes.data());
  return base::to_hex({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

}  // namespace lynxdb::protocols::fluent
