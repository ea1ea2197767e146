#include "cluster/rpc/tls_probe.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <array>
#include <utility>

#include "cluster/resolve.h"
#include "cluster/rpc/node_certificate.h"
#include "platform/base/c_ptr.h"

namespace lynxdb::cluster {
namespace {

using TlsContext = base::CPtr<SSL_CTX, SSL_CTX_free>;
using TlsSession = base::CPtr<SSL, SSL_free>;
using MemoryBio = base::CPtr<BIO, BIO_free>;
using X509Ptr = base::CPtr<X509, X509_free>;
using KeyPtr = base::CPtr<EVP_PKEY, EVP_PKEY_free>;

// A connected socket whose reads and writes end with the time-out.
class ProbeSocket {
 public:
  ProbeSocket(const addrinfo* first, std::chrono::milliseconds timeout) {
    for (const addrinfo* to = first; to != nullptr && descriptor_ < 0; to = to->ai_next)
      connect_to(*to, timeout);
  }
  ~ProbeSocket() { close(); }
  ProbeSocket(const ProbeSocket&) = delete;
  ProbeSocket& operator=(const ProbeSocket&) = delete;
  int get() const { return descriptor_; }  // -1: nobody answers.

 private:
  void connect_to(const addrinfo& to, std::chrono::milliseconds timeout) {
    descriptor_ = ::socket(to.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const auto us = std::chrono::microseconds(timeout).count();
    const timeval limit{.tv_sec = us / 1'000'000, .tv_usec = us % 1'000'000};
    // The limit of sending is also that of connecting.
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
      ::setsockopt(descriptor_, SOL_SOCKET, option, &limit, sizeof(limit));
    if (::connect(descriptor_, to.ai_addr, to.ai_addrlen) != 0) close();
  }
  void close() {
    if (descriptor_ >= 0) ::close(descriptor_);
    descriptor_ = -1;
  }

  int descriptor_ = -1;
};

MemoryBio bio_of(const std::string& text) {
  return MemoryBio(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

TlsContext context_of(const TlsMaterial& tls) {
  TlsContext context(SSL_CTX_new(TLS_client_method()));
  const MemoryBio chain = bio_of(tls.cert_chain);
  X509Ptr own(PEM_read_bio_X509(chain.get(), nullptr, nullptr, nullptr));
  SSL_CTX_use_certificate(context.get(), own.get());
  while (X509* between = PEM_read_bio_X509(chain.get(), nullptr, nullptr, nullptr))
    SSL_CTX_add0_chain_cert(context.get(), between);
  const KeyPtr key(PEM_read_bio_PrivateKey(bio_of(tls.key).get(), nullptr, nullptr, nullptr));
  SSL_CTX_use_PrivateKey(context.get(), key.get());
  const MemoryBio authorities = bio_of(tls.authorities);
  while (X509Ptr authority{PEM_read_bio_X509(authorities.get(), nullptr, nullptr, nullptr)})
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context.get()), authority.get());
  // The handshake goes on, so that its end can be told, too.
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_NONE, nullptr);
  constexpr std::array<unsigned char, 3> kHttp2{2, 'h', '2'};
  SSL_CTX_set_alpn_protos(context.get(), kHttp2.data(), kHttp2.size());
  ERR_clear_error();
  return context;
}

// Whoever is called must have a certificate for that name or address.
void expect_name(SSL* session, const std::string& host) {
  X509_VERIFY_PARAM* const wanted = SSL_get0_param(session);
  if (X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str()) == 1) return;
  X509_VERIFY_PARAM_set1_host(wanted, host.c_str(), host.size());
  SSL_set_tlsext_host_name(session, host.c_str());
}

// Of what the peer has shown; "" when it is fine.
std::string doubt_about(SSL* session, std::int64_t valid_until) {
  const long verdict = SSL_get_verify_result(session);
  if (verdict == X509_V_OK) return {};
  if (verdict == X509_V_ERR_CERT_HAS_EXPIRED)
    return "its certificate was valid until " + utc_text(valid_until) +
           ": renew the file that its cluster.tls.cert_file names";
  return fmt::format("its certificate is not trusted here: {}",
                     X509_verify_cert_error_string(verdict));
}

// Why the peer ended what this node began; nothing when it was only slow.
std::optional<std::string> refusal(SSL* session, int result, const ClusterTls& tls) {
  const int error = SSL_get_error(session, result);
  const char* const reason = ERR_reason_error_string(ERR_peek_last_error());
  ERR_clear_error();
  if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) return std::nullopt;
  if (SSL_get0_peer_certificate(session) == nullptr)
    return "it presents no certificate: cluster.tls.enabled must be the same on all nodes";
  return fmt::format("it does not accept the certificate of this node in {} ({})",
                     tls.files().cert_file,
                     error == SSL_ERROR_SSL && reason != nullptr ? reason : "it hung up");
}

}  // namespace

std::optional<TlsPeer> probe_tls(const std::string& address, const ClusterTls& tls,
                                 std::chrono::milliseconds timeout) {
  const Resolved resolved = resolve(address);
  const ProbeSocket socket(resolved.first.get(), timeout);
  if (socket.get() < 0) return std::nullopt;
  const TlsContext context = context_of(*tls.now());
  const TlsSession session(SSL_new(context.get()));
  expect_name(session.get(), tls.is_automatic() ? kNodeCertificateName : resolved.host);
  SSL_set_fd(session.get(), socket.get());

  const int shaken = SSL_connect(session.get());
  TlsPeer peer;
  if (X509* certificate = SSL_get0_peer_certificate(session.get())) {
    peer.valid_until_s = end_of_certificate(certificate);
    peer.problem = doubt_about(session.get(), peer.valid_until_s);
    peer.certificate_id = node_certificate_id(certificate);
    peer.has_certificate = true;
    peer.is_trusted = peer.problem.empty();
  }
  if (!tls.is_automatic() && !peer.certificate_id.empty()) {
    peer.valid_until_s = 0;
    peer.problem = "it uses automatic TLS: cluster.tls.enabled must be the same on all nodes";
  }
  if (!tls.is_automatic() && !peer.problem.empty()) return peer;
  // Whether it takes ours shows with the first byte of its HTTP/2.
  constexpr std::string_view kHello("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0", 33);
  char first = 0;
  int result = shaken;
  if (result == 1) result = SSL_write(session.get(), kHello.data(), kHello.size()) > 0 ? 1 : -1;
  if (result == 1) result = SSL_read(session.get(), &first, 1);
  peer.accepts_ours = result == 1;
  if (peer.accepts_ours) return peer;
  auto refused = refusal(session.get(), result, tls);
  if (!refused) return std::nullopt;
  peer.problem = *std::move(refused);
  return peer;
}

}  // namespace lynxdb::cluster
