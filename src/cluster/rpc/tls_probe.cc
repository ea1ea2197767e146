#include "cluster/rpc/tls_probe.h"

#include <absl/cleanup/cleanup.h>
#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <unistd.h>

#include <array>
#include <utility>

#include "cluster/resolve.h"
#include "cluster/rpc/node_certificate.h"
#include "cluster/rpc/socket/socket_setup.h"
#include "platform/base/c_ptr.h"

namespace lynxdb::cluster {
namespace {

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
  const int socket = connect_socket(resolved.first.get(), timeout);
  if (socket < 0) return std::nullopt;
  const absl::Cleanup closing = [socket] { ::close(socket); };
  // The handshake goes on whatever the certificate is, so that its end can be told, too.
  const TlsContext context = tls_context_of(*tls.now());
  constexpr std::array<unsigned char, 3> kHttp2{2, 'h', '2'};
  SSL_CTX_set_alpn_protos(context.get(), kHttp2.data(), kHttp2.size());
  const base::CPtr<SSL, SSL_free> session(SSL_new(context.get()));
  expect_name(session.get(), tls.is_automatic() ? kNodeCertificateName : resolved.host);
  SSL_set_fd(session.get(), socket);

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
