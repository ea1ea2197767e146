#include "server/sockets/channel.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <cerrno>

namespace lynxdb::server::sockets {
namespace {

// A sender whose machine has vanished is noticed after five minutes.
void tune_connection(int descriptor) {
  const auto set = [descriptor](int level, int name, int value) {
    ::setsockopt(descriptor, level, name, &value, sizeof value);
  };
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, 120);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 30);
  set(IPPROTO_TCP, TCP_KEEPCNT, 6);
  set(IPPROTO_TCP, TCP_NODELAY, 1);
}

Transfer plain_transfer(ssize_t result, Transfer::State waiting) {
  if (result > 0) return {Transfer::State::kMoved, static_cast<std::size_t>(result)};
  if (result == 0) return {Transfer::State::kEnded};
  return {errno == EAGAIN || errno == EINTR ? waiting : Transfer::State::kBroken};
}

}  // namespace

Result<std::shared_ptr<SSL_CTX>> load_port_tls(const CertificateFiles& files,
                                               const std::string& client_ca_file) {
  std::shared_ptr<SSL_CTX> context = TRY(load_tls_context(files));
  // Most senders never read. With a ticket unread they would miss the end of the connection, and
  // their own close would be a reset that discards what they have not sent yet.
  ::SSL_CTX_set_num_tickets(context.get(), 0);
  ::SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
  ::SSL_CTX_set_options(context.get(), SSL_OP_NO_TICKET | SSL_OP_IGNORE_UNEXPECTED_EOF);
  ::SSL_CTX_set_mode(context.get(),
                     SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  if (client_ca_file.empty()) return context;
  if (::SSL_CTX_load_verify_locations(context.get(), client_ca_file.c_str(), nullptr) != 1) {
    ::ERR_clear_error();
    return Error{ErrorCode::kInvalidArgument, "cannot read certificates from " + client_ca_file};
  }
  ::SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  return context;
}

Channel::Channel(EventLoop& loop, int descriptor, SSL_CTX* tls)
    : socket_(loop, descriptor),
      has_tls_(tls != nullptr),
      tls_(has_tls_ ? ::SSL_new(tls) : nullptr, ::SSL_free) {
  tune_connection(descriptor);
  if (tls_ == nullptr) return;
  ::SSL_set_fd(tls_.get(), descriptor);
  ::SSL_set_accept_state(tls_.get());
}

bool Channel::is_shaking_hands() const {
  return tls_ != nullptr && ::SSL_is_init_finished(tls_.get()) == 0;
}

Transfer Channel::read(std::span<char> buffer) {
  if (!has_tls_)
    return plain_transfer(::recv(socket_.descriptor(), buffer.data(), buffer.size(), 0),
                          Transfer::State::kWantsRead);
  if (tls_ == nullptr) return {};
  ::ERR_clear_error();
  return tls_transfer(::SSL_read(tls_.get(), buffer.data(), static_cast<int>(buffer.size())));
}

Transfer Channel::write(std::string_view bytes) {
  if (!has_tls_)
    return plain_transfer(::send(socket_.descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL),
                          Transfer::State::kWantsWrite);
  if (tls_ == nullptr) return {};
  ::ERR_clear_error();
  return tls_transfer(::SSL_write(tls_.get(), bytes.data(), static_cast<int>(bytes.size())));
}

// Without TLS's own farewell: rsyslog peeks at its socket before it writes, and takes any byte
// there for a sign of life.
void Channel::end_writing() { ::shutdown(socket_.descriptor(), SHUT_WR); }

Transfer Channel::tls_transfer(int result) const {
  if (result > 0) return {Transfer::State::kMoved, static_cast<std::size_t>(result)};
  const int error = ::SSL_get_error(tls_.get(), result);
  if (error == SSL_ERROR_WANT_READ) return {Transfer::State::kWantsRead};
  if (error == SSL_ERROR_WANT_WRITE) return {Transfer::State::kWantsWrite};
  if (error == SSL_ERROR_ZERO_RETURN) return {Transfer::State::kEnded};
  const char* why = error == SSL_ERROR_SSL ? ::ERR_reason_error_string(::ERR_get_error()) : nullptr;
  return {.state = Transfer::State::kBroken, .tls_failure = why == nullptr ? "" : why};
}

}  // namespace lynxdb::server::sockets
