#include "cluster/rpc/socket/frame_socket.h"

#include <absl/cleanup/cleanup.h>
#include <google/protobuf/message_lite.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/bio.h>
#include <openssl/err.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>

#include "cluster/resolve.h"
#include "cluster/rpc/node_certificate.h"
#include "cluster/rpc/socket/socket_setup.h"
#include "platform/base/bytes.h"
#include "platform/base/check.h"

namespace lynxdb::cluster {
namespace {

constexpr std::chrono::seconds kFrameSetupTimeout{2};
constexpr std::string_view kFrameConfirmation = "+";
// TLS alone would make a system call for every 16 KB.
constexpr long kFrameBufferBytes = 128 << 10;

}  // namespace

FrameSocket::FrameSocket(int descriptor) : descriptor_(descriptor), bio_(BIO_new(BIO_f_buffer())) {
  BIO_set_buffer_size(bio_, kFrameBufferBytes);
  BIO_push(bio_, BIO_new_socket(descriptor, BIO_CLOSE));
  BIO_socket_nbio(descriptor, 0);
  set_socket_timeout(descriptor, kFrameSetupTimeout);
  set_socket_option(descriptor, IPPROTO_TCP, TCP_NODELAY, 1);
  // A silent peer is given up after four seconds, as gRPC does.
  set_socket_option(descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT, 4000);
  set_socket_option(descriptor, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_socket_option(descriptor, IPPROTO_TCP, TCP_KEEPIDLE, 2);
  set_socket_option(descriptor, IPPROTO_TCP, TCP_KEEPINTVL, 1);
}

FrameSocket::~FrameSocket() {
  BIO_free_all(bio_);
  ERR_clear_error();  // An unfinished handshake leaves one, and gRPC uses this thread too.
}

std::unique_ptr<FrameSocket> FrameSocket::dial(const std::string& address, const std::string& name,
                                               const TlsMaterial* tls, const RpcMessage& first) {
  const int descriptor = connect_socket(resolve(address).first.get(), kFrameSetupTimeout);
  if (descriptor < 0) return nullptr;
  auto socket = std::make_unique<FrameSocket>(descriptor);
  if (!socket->send_now(kPreamble) || (tls != nullptr && !socket->shake_hands(*tls, name)))
    return nullptr;
  socket->put(first);
  if (socket->send_some() != Progress::kSent || !socket->read_bytes(kFrameConfirmation.size()) ||
      socket->bytes_ != kFrameConfirmation)
    return nullptr;
  BIO_socket_nbio(descriptor, 1);
  socket->bytes_.clear();
  return socket;
}

bool FrameSocket::accept(const TlsMaterial* tls) {
  return read_bytes(kPreamble.size()) && bytes_ == kPreamble &&
         (tls == nullptr || shake_hands(*tls, {}));
}

bool FrameSocket::shake_hands(const TlsMaterial& tls, const std::string& name) {
  const absl::Cleanup forget_errors = ERR_clear_error;
  const TlsContext context = tls_context_of(tls);
  SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION);
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  SSL_CTX_set_num_tickets(context.get(), 0);
  SSL_CTX_set_quiet_shutdown(context.get(), 1);
  BIO* const encrypting = BIO_new_ssl(context.get(), name.empty() ? 0 : 1);
  SSL* session = nullptr;
  BIO_get_ssl(encrypting, &session);
  if (session == nullptr) return false;
  if (!name.empty()) expect_name(session, name);
  bio_ = BIO_push(encrypting, bio_);
  return BIO_do_handshake(bio_) == 1;
}

std::string FrameSocket::certificate_id() const {
  SSL* session = nullptr;
  if (BIO_method_type(bio_) == BIO_TYPE_SSL) BIO_get_ssl(bio_, &session);
  return session == nullptr ? "" : node_certificate_id(SSL_get0_peer_certificate(session));
}

bool FrameSocket::confirm() {
  if (!send_now(kFrameConfirmation)) return false;
  set_socket_timeout(descriptor_, {});
  return true;
}

void FrameSocket::shut_down() const { ::shutdown(descriptor_, SHUT_RDWR); }

void FrameSocket::put(const RpcMessage& frame) {
  LYNXDB_CHECK(bytes_.empty() && sent_ == 0);
  base::put_fixed(static_cast<std::uint32_t>(frame.ByteSizeLong()), bytes_);
  frame.AppendToString(&bytes_);
}

bool FrameSocket::send_now(std::string_view bytes) {
  bytes_ = bytes;
  return send_some() == Progress::kSent;
}

FrameSocket::Progress FrameSocket::send_some() {
  // OpenSSL tells a failure from a full socket by this thread's list of errors.
  ERR_clear_error();
  std::size_t count = 0;
  while (sent_ < bytes_.size() &&
         BIO_write_ex(bio_, &bytes_[sent_], bytes_.size() - sent_, &count) == 1)
    sent_ += count;
  if (sent_ == bytes_.size() && BIO_flush(bio_) == 1) {
    std::string().swap(bytes_);
    sent_ = 0;
    return Progress::kSent;
  }
  ERR_clear_error();
  return BIO_should_retry(bio_) != 0 ? Progress::kPending : Progress::kBroken;
}

void FrameSocket::await_room(std::chrono::milliseconds timeout) const {
  pollfd ready{.fd = descriptor_, .events = POLLOUT, .revents = 0};
  ::poll(&ready, 1, static_cast<int>(timeout.count()));
}

bool FrameSocket::read(RpcMessage& frame, std::size_t bytes_max) {
  if (!read_bytes(sizeof(std::uint32_t))) return false;
  const auto size = base::ByteReader(bytes_).fixed<std::uint32_t>();
  return size <= bytes_max && read_bytes(size) && frame.ParseFromString(bytes_);
}

bool FrameSocket::read_bytes(std::size_t size) {
  if (bytes_.capacity() > 8 * kFrameBufferBytes) std::string().swap(bytes_);
  bytes_.resize(size);
  std::size_t count = 0;
  for (std::size_t done = 0; done < size; done += count) {
    count = 0;
    errno = 0;
    if (BIO_read_ex(bio_, &bytes_[done], size - done, &count) == 1) continue;
    const bool was_interrupted = errno == EINTR && BIO_should_retry(bio_) != 0;
    ERR_clear_error();
    if (!was_interrupted) return false;
  }
  return true;
}

}  // namespace lynxdb::cluster
