#include "platform/client/certificate.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <openssl/x509.h>

#include <array>
#include <memory>

#include "platform/client/http_client.h"

namespace lynxdb::client {
namespace {

std::optional<Certificate> read_certificate(const std::string& pem) {
  const std::unique_ptr<BIO, decltype(&::BIO_free)> in(::BIO_new_mem_buf(pem.c_str(), -1),
                                                       ::BIO_free);
  const std::unique_ptr<X509, decltype(&::X509_free)> certificate(
      ::PEM_read_bio_X509(in.get(), nullptr, nullptr, nullptr), ::X509_free);
  std::array<unsigned char, SHA256_DIGEST_LENGTH> of_all{};
  std::array<unsigned char, SHA256_DIGEST_LENGTH> of_key{};
  if (certificate == nullptr ||
      ::X509_digest(certificate.get(), ::EVP_sha256(), of_all.data(), nullptr) != 1 ||
      ::ASN1_item_digest(ASN1_ITEM_rptr(X509_PUBKEY), ::EVP_sha256(),
                         ::X509_get_X509_PUBKEY(certificate.get()), of_key.data(), nullptr) != 1)
    return std::nullopt;
  std::array<unsigned char, 2 * of_key.size()> base64{};
  const int size = ::EVP_EncodeBlock(base64.data(), of_key.data(), of_key.size());
  return Certificate{.fingerprint = fmt::format("{:02X}", fmt::join(of_all, ":")),
                     .pin = "sha256//" + std::string(base64.begin(), base64.begin() + size)};
}

}  // namespace

Result<std::optional<Certificate>> untrusted_certificate(const std::string& server) {
  const Request request{
      .path = "/health", .total_max = std::chrono::seconds(10), .wants_certificate = true};
  if (!server.starts_with("https://") || HttpClient({.servers = {server}}).send(request))
    return std::optional<Certificate>();
  HttpClient trusting({.servers = {server}, .tls_skip_verify = true});
  TRY(trusting.send(request));
  std::optional<Certificate> certificate = read_certificate(trusting.certificate());
  if (certificate) return certificate;
  return Error{ErrorCode::kIo, "cannot read the certificate of " + server};
}

}  // namespace lynxdb::client
