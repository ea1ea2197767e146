#include "cluster/rpc/node_certificate.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "platform/base/hex.h"

namespace lynxdb::cluster {
namespace {

using OwnedBio = std::unique_ptr<BIO, decltype(&BIO_free)>;
using OwnedKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using OwnedX509 = std::unique_ptr<X509, decltype(&X509_free)>;

constexpr std::size_t kCertificateIdBytes = 16;

Error openssl_failure(ErrorCode code, std::string message) {
  ERR_clear_error();
  return Error{code, std::move(message)};
}

OwnedBio pem_reader(std::string_view text) {
  const auto size = static_cast<int>(std::min(text.size(), kNodeCertificateBytesMax));
  return {BIO_new_mem_buf(text.empty() ? "" : text.data(), size), &BIO_free};
}

// Without it, OpenSSL asks the terminal about an encrypted block.
int refuse_password(char* /*buffer*/, int /*size*/, int /*writes*/, void* /*data*/) { return -1; }

OwnedX509 first_certificate(std::string_view text) {
  return {PEM_read_bio_X509(pem_reader(text).get(), nullptr, refuse_password, nullptr), &X509_free};
}

template <typename Write>
std::string written_pem(const Write& write) {
  const OwnedBio out(BIO_new(BIO_s_mem()), &BIO_free);
  if (out == nullptr || write(out.get()) != 1) return {};
  char* text = nullptr;
  const long size = BIO_get_mem_data(out.get(), &text);
  return {text, static_cast<std::size_t>(size)};
}

std::string certificate_pem(X509* certificate) {
  return written_pem([&](BIO* out) { return PEM_write_bio_X509(out, certificate); });
}

std::string private_key_pem(EVP_PKEY* key) {
  return written_pem([&](BIO* out) {
    return PEM_write_bio_PrivateKey(out, key, nullptr, nullptr, 0, nullptr, nullptr);
  });
}

std::string public_key_id(const X509* certificate) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  if (X509_pubkey_digest(certificate, EVP_sha256(), digest.data(), &size) != 1) return {};
  return base::to_hex({reinterpret_cast<const char*>(digest.data()), kCertificateIdBytes});
}

bool add_extension(X509* certificate, int nid, const std::string& value) {
  X509_EXTENSION* const extension = X509V3_EXT_conf_nid(nullptr, nullptr, nid, value.c_str());
  const bool is_added = extension != nullptr && X509_add_ext(certificate, extension, -1) == 1;
  X509_EXTENSION_free(extension);
  return is_added;
}

bool self_sign(X509* certificate, EVP_PKEY* key) {
  if (X509_set_pubkey(certificate, key) != 1) return false;
  const std::string id = public_key_id(certificate);
  const auto* const common_name = reinterpret_cast<const unsigned char*>(id.c_str());
  X509_NAME* const name = X509_get_subject_name(certificate);
  return X509_set_version(certificate, X509_VERSION_3) == 1 &&
         ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) == 1 &&
         X509_NAME_add_entry_by_NID(name, NID_commonName, MBSTRING_ASC, common_name, -1, -1, 0) ==
             1 &&
         X509_set_issuer_name(certificate, name) == 1 &&
         ASN1_TIME_set_string_X509(X509_getm_notBefore(certificate), "19500101000000Z") == 1 &&
         ASN1_TIME_set_string_X509(X509_getm_notAfter(certificate), "99991231235959Z") == 1 &&
         add_extension(certificate, NID_basic_constraints, "critical,CA:FALSE") &&
         add_extension(certificate, NID_subject_alt_name,
                       std::string("DNS:") + kNodeCertificateName) &&
         X509_sign(certificate, key, EVP_sha256()) > 0;
}

}  // namespace

std::string node_certificate_id(X509* certificate) {
  std::array<char, 4 * kCertificateIdBytes> name{};
  const int size = X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName,
                                             name.data(), static_cast<int>(name.size()));
  std::string id = public_key_id(certificate);
  const bool is_ours = size > 0 && id == name.data() && X509_check_ca(certificate) == 0 &&
                       X509_self_signed(certificate, 1) == 1;
  ERR_clear_error();
  return is_ours ? id : std::string();
}

Result<NodeKey> generate_node_key() {
  const OwnedKey key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), &EVP_PKEY_free);
  const OwnedX509 certificate(X509_new(), &X509_free);
  if (key == nullptr || certificate == nullptr || !self_sign(certificate.get(), key.get()))
    return openssl_failure(ErrorCode::kIo, "OpenSSL cannot create a key for the cluster port");
  return parse_node_key(private_key_pem(key.get()) + certificate_pem(certificate.get()));
}

Result<NodeCertificate> parse_node_certificate(std::string_view text) {
  const OwnedX509 certificate = first_certificate(text);
  if (certificate == nullptr)
    return openssl_failure(ErrorCode::kCorruption, "it holds no certificate in PEM form");
  NodeCertificate parsed{node_certificate_id(certificate.get()),
                         certificate_pem(certificate.get())};
  if (parsed.id.empty() || parsed.pem.empty())
    return openssl_failure(ErrorCode::kCorruption, "it is not the certificate of a node");
  return parsed;
}

Result<NodeKey> parse_node_key(std::string_view text) {
  NodeCertificate certificate = TRY(parse_node_certificate(text));
  const OwnedKey key(
      PEM_read_bio_PrivateKey(pem_reader(text).get(), nullptr, refuse_password, nullptr),
      &EVP_PKEY_free);
  if (key == nullptr || X509_check_private_key(first_certificate(text).get(), key.get()) != 1)
    return openssl_failure(ErrorCode::kCorruption, "it does not hold the key of its certificate");
  return NodeKey{std::move(certificate), private_key_pem(key.get())};
}

}  // namespace lynxdb::cluster
