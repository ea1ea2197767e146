#include "cluster/rpc/socket/socket_setup.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

namespace lynxdb::cluster {

TlsContext tls_context_of(const TlsMaterial& tls) {
  using Certificate = base::CPtr<X509, X509_free>;
  const auto bio_of = [](const std::string& text) {
    return base::CPtr<BIO, BIO_free>(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
  };
  TlsContext context(SSL_CTX_new(TLS_method()));
  const auto chain = bio_of(tls.cert_chain);
  const Certificate own(PEM_read_bio_X509(chain.get(), nullptr, nullptr, nullptr));
  SSL_CTX_use_certificate(context.get(), own.get());
  while (X509* between = PEM_read_bio_X509(chain.get(), nullptr, nullptr, nullptr))
    SSL_CTX_add0_chain_cert(context.get(), between);
  const base::CPtr<EVP_PKEY, EVP_PKEY_free> key(
      PEM_read_bio_PrivateKey(bio_of(tls.key).get(), nullptr, nullptr, nullptr));
  SSL_CTX_use_PrivateKey(context.get(), key.get());
  const auto authorities = bio_of(tls.authorities);
  while (const Certificate one{PEM_read_bio_X509(authorities.get(), nullptr, nullptr, nullptr)})
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context.get()), one.get());
  ERR_clear_error();
  return context;
}

void expect_name(SSL* session, const std::string& host) {
  X509_VERIFY_PARAM* const wanted = SSL_get0_param(session);
  if (X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str()) == 1) return;
  X509_VERIFY_PARAM_set_hostflags(wanted, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);  // As gRPC.
  X509_VERIFY_PARAM_set1_host(wanted, host.c_str(), host.size());
  SSL_set_tlsext_host_name(session, host.c_str());
}

void set_socket_option(int socket, int level, int name, int value) {
  ::setsockopt(socket, level, name, &value, sizeof value);
}

void set_socket_timeout(int socket, std::chrono::milliseconds timeout) {
  const auto us = std::chrono::microseconds(timeout).count();
  const timeval limit{.tv_sec = us / 1'000'000, .tv_usec = us % 1'000'000};
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    ::setsockopt(socket, SOL_SOCKET, option, &limit, sizeof limit);
}

int connect_socket(const addrinfo* first, std::chrono::milliseconds timeout) {
  for (const addrinfo* to = first; to != nullptr; to = to->ai_next) {
    const int socket = ::socket(to->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (socket < 0) continue;
    set_socket_timeout(socket, timeout);  // It limits connecting too.
    if (::connect(socket, to->ai_addr, to->ai_addrlen) == 0) return socket;
    ::close(socket);
  }
  return -1;
}

}  // namespace lynxdb::cluster
