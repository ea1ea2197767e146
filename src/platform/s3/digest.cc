#include "platform/s3/digest.h"

#include <absl/strings/escaping.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/provider.h>

#include "platform/base/check.h"

namespace lynxdb::s3 {
namespace {

const unsigned char* data_of(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

// OpenSSL's own algorithms, whatever openssl.cnf says of the ones that programs get. Lives as long
// as the process.
OSSL_LIB_CTX* own_library() {
  static OSSL_LIB_CTX* const library = [] {
    OSSL_LIB_CTX* made = OSSL_LIB_CTX_new();
    LYNXDB_CHECK(made != nullptr && OSSL_PROVIDER_load(made, "default") != nullptr);
    return made;
  }();
  return library;
}

struct Algorithm {
  OSSL_LIB_CTX* library;  // Null: as openssl.cnf has it.
  const EVP_MD* digest;
};

// The one that the machine is set up to use. In FIPS mode there is no MD5: S3 wants it as a
// checksum, where nobody's safety hangs on it, so then it is OpenSSL's own.
Algorithm find_digest(const char* name) {
  if (const EVP_MD* found = EVP_MD_fetch(nullptr, name, nullptr)) return {nullptr, found};
  ERR_clear_error();
  const EVP_MD* const own = EVP_MD_fetch(own_library(), name, nullptr);
  LYNXDB_CHECK(own != nullptr);
  return {own_library(), own};
}

const Algorithm& sha256_algorithm() {
  static const Algorithm algorithm = find_digest("SHA256");
  return algorithm;
}

template <typename Digest>
Digest digest_of(std::string_view bytes, const EVP_MD* algorithm) {
  Digest digest{};
  unsigned size = 0;
  LYNXDB_CHECK(EVP_Digest(bytes.data(), bytes.size(), digest.data(), &size, algorithm, nullptr) ==
                   1 &&
               size == digest.size());
  return digest;
}

}  // namespace

Sha256 sha256(std::string_view bytes) {
  return digest_of<Sha256>(bytes, sha256_algorithm().digest);
}

Md5 md5(std::string_view bytes) {
  static const Algorithm algorithm = find_digest("MD5");
  return digest_of<Md5>(bytes, algorithm.digest);
}

Sha256 hmac_sha256(std::string_view key, std::string_view bytes) {
  Sha256 digest{};
  std::size_t size = 0;
  LYNXDB_CHECK(EVP_Q_mac(sha256_algorithm().library, "HMAC", nullptr, "SHA256", nullptr, key.data(),
                         key.size(), data_of(bytes), bytes.size(), digest.data(), digest.size(),
                         &size) != nullptr &&
               size == digest.size());
  return digest;
}

std::string to_base64(std::string_view bytes) {
  return absl::Base64Escape({bytes.data(), bytes.size()});
}

}  // namespace lynxdb::s3
