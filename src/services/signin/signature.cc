#include "services/signin/signature.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <array>

#include "platform/base/c_ptr.h"
#include "services/signin/json.h"

namespace lynxdb::signin {
namespace {

constexpr int kRsaBitsMin = 2048;
constexpr std::size_t kNumberBytesMax = 1024;
constexpr std::size_t kKeysTriedMax = 16;

struct Algorithm {
  std::string_view name;
  std::string_view key_type;
  const char* digest;
  std::string_view curve{};
  std::size_t coordinate_bytes = 0;
};

constexpr auto kAlgorithms = std::to_array<Algorithm>({
    {"RS256", "RSA", "SHA256"},
    {"RS384", "RSA", "SHA384"},
    {"RS512", "RSA", "SHA512"},
    {"PS256", "RSA", "SHA256"},
    {"PS384", "RSA", "SHA384"},
    {"PS512", "RSA", "SHA512"},
    {"ES256", "EC", "SHA256", "P-256", 32},
    {"ES384", "EC", "SHA384", "P-384", 48},
    {"ES512", "EC", "SHA512", "P-521", 66},
    {"EdDSA", "OKP", nullptr, "Ed25519"},
});

using PublicKey = base::CPtr<EVP_PKEY, EVP_PKEY_free>;
using BigNumber = base::CPtr<BIGNUM, BN_free>;
using KeyParts = base::CPtr<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free>;

const unsigned char* unsigned_bytes(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

BigNumber big_number(std::string_view bytes) {
  if (bytes.empty() || bytes.size() > kNumberBytesMax) return nullptr;
  return BigNumber(BN_bin2bn(unsigned_bytes(bytes), static_cast<int>(bytes.size()), nullptr));
}

std::string key_part(const base::Json& jwk, std::string_view name) {
  return from_base64url(jwk[name].text()).value_or("");
}

PublicKey key_of_parts(const char* type, const KeyParts& parts) {
  const base::CPtr<OSSL_PARAM, OSSL_PARAM_free> parameters(OSSL_PARAM_BLD_to_param(parts.get()));
  const base::CPtr<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(
      EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* key = nullptr;
  if (parameters && context && EVP_PKEY_fromdata_init(context.get()) == 1)
    EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get());
  return PublicKey(key);
}

PublicKey rsa_key(const base::Json& jwk) {
  const BigNumber modulus = big_number(key_part(jwk, "n"));
  const BigNumber exponent = big_number(key_part(jwk, "e"));
  const KeyParts parts(OSSL_PARAM_BLD_new());
  if (!modulus || !exponent || !parts || BN_num_bits(modulus.get()) < kRsaBitsMin ||
      BN_is_one(exponent.get()) == 1 ||
      OSSL_PARAM_BLD_push_BN(parts.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get()) != 1 ||
      OSSL_PARAM_BLD_push_BN(parts.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get()) != 1)
    return nullptr;
  return key_of_parts("RSA", parts);
}

PublicKey curve_key(const base::Json& jwk, const Algorithm& algorithm) {
  std::string point = "\4";  // Uncompressed.
  for (const char* name : {"x", "y"}) {
    const std::string coordinate = key_part(jwk, name);
    if (coordinate.size() > algorithm.coordinate_bytes) return nullptr;
    // Some providers leave out zeros at the front.
    point.append(algorithm.coordinate_bytes - coordinate.size(), '\0').append(coordinate);
  }
  const KeyParts parts(OSSL_PARAM_BLD_new());
  if (!parts ||
      OSSL_PARAM_BLD_push_utf8_string(parts.get(), OSSL_PKEY_PARAM_GROUP_NAME,
                                      algorithm.curve.data(), algorithm.curve.size()) != 1 ||
      OSSL_PARAM_BLD_push_octet_string(parts.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                       point.size()) != 1)
    return nullptr;
  return key_of_parts("EC", parts);
}

// Null when it is malformed or too weak.
PublicKey public_key(const base::Json& jwk, const Algorithm& algorithm) {
  if (algorithm.key_type == "RSA") return rsa_key(jwk);
  if (algorithm.key_type == "EC") return curve_key(jwk, algorithm);
  const std::string x = key_part(jwk, "x");
  return PublicKey(
      EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, unsigned_bytes(x), x.size()));
}

// A token has r and s side by side, and OpenSSL wants them in DER. "" when they are malformed.
std::string curve_signature(std::string_view pair, std::size_t half_bytes) {
  if (pair.size() != 2 * half_bytes) return "";
  BigNumber r = big_number(pair.substr(0, half_bytes));
  BigNumber s = big_number(pair.substr(half_bytes));
  const base::CPtr<ECDSA_SIG, ECDSA_SIG_free> signature(ECDSA_SIG_new());
  if (!r || !s || !signature || ECDSA_SIG_set0(signature.get(), r.release(), s.release()) != 1)
    return "";
  std::string der(static_cast<std::size_t>(std::max(0, i2d_ECDSA_SIG(signature.get(), nullptr))),
                  '\0');
  auto* out = reinterpret_cast<unsigned char*>(der.data());
  return !der.empty() && i2d_ECDSA_SIG(signature.get(), &out) > 0 ? der : "";
}

bool verifies(const PublicKey& key, const Algorithm& algorithm, std::string_view text,
              std::string signature) {
  if (algorithm.key_type == "EC")
    signature = curve_signature(signature, algorithm.coordinate_bytes);
  const base::CPtr<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  EVP_PKEY_CTX* options = nullptr;
  if (!context || EVP_DigestVerifyInit_ex(context.get(), &options, algorithm.digest, nullptr,
                                          nullptr, key.get(), nullptr) != 1)
    return false;
  if (algorithm.name.starts_with("PS") &&
      (EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) != 1 ||
       EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST) != 1))
    return false;
  return EVP_DigestVerify(context.get(), unsigned_bytes(signature), signature.size(),
                          unsigned_bytes(text), text.size()) == 1;
}

bool is_meant_for(const base::Json& jwk, const Algorithm& algorithm, std::string_view key_id) {
  const auto allows = [&](std::string_view member, std::string_view value) {
    return jwk[member].text().empty() || jwk[member].text() == value;
  };
  return jwk["kty"].text() == algorithm.key_type && jwk["crv"].text() == algorithm.curve &&
         allows("use", "sig") && allows("alg", algorithm.name) &&
         (key_id.empty() || jwk["kid"].text() == key_id);
}

Result<std::vector<PublicKey>> keys_for(std::string_view key_set, const Algorithm& algorithm,
                                        std::string_view key_id) {
  const base::Json set = TRY(read_object(key_set, "the provider's key set"));
  if (!set["keys"].is_array())
    return Error{ErrorCode::kParse, "the provider's key set has no list of keys"};
  std::vector<PublicKey> keys;
  for (const base::Json& jwk : set["keys"].items()) {
    if (!is_meant_for(jwk, algorithm, key_id)) continue;
    if (PublicKey key = public_key(jwk, algorithm)) keys.push_back(std::move(key));
    if (keys.size() == kKeysTriedMax) break;
  }
  if (keys.empty())
    return Error{ErrorCode::kForbidden,
                 "the provider lists no usable " + std::string(algorithm.name) + " key '" +
                     shown(key_id) + "'",
                 algorithm.key_type == "RSA" ? "RSA keys need 2048 bits or more" : ""};
  return keys;
}

Result<const Algorithm*> algorithm_of(const base::Json& header) {
  if (!header["crit"].is_missing())
    return Error{ErrorCode::kForbidden, "the ID token needs extensions (crit)"};
  const std::string name = header["alg"].text();
  const auto* found = std::ranges::find(kAlgorithms, name, &Algorithm::name);
  if (found != kAlgorithms.end()) return found;
  return Error{ErrorCode::kForbidden, "the ID token is signed with '" + shown(name) + "'",
               "let the provider sign it with RS256 or ES256"};
}

Result<std::string> check_token(std::string_view token, std::string_view key_set) {
  const Error malformed{ErrorCode::kParse, "the ID token is not three parts in base64url",
                        "let the provider sign it, and not encrypt it"};
  if (std::ranges::count(token, '.') != 2) return malformed;
  const std::size_t first = token.find('.');
  const std::size_t last = token.rfind('.');
  const auto header_json = from_base64url(token.substr(0, first));
  const auto payload = from_base64url(token.substr(first + 1, last - first - 1));
  const auto signature = from_base64url(token.substr(last + 1));
  if (!header_json || !payload || !signature) return malformed;
  const base::Json header = TRY(read_object(*header_json, "the header of the ID token"));
  const Algorithm* algorithm = TRY(algorithm_of(header));
  const auto keys = TRY(keys_for(key_set, *algorithm, header["kid"].text()));
  for (const PublicKey& key : keys)
    if (verifies(key, *algorithm, token.substr(0, last), *signature)) return *payload;
  return Error{ErrorCode::kForbidden, "the signature of the ID token is wrong"};
}

}  // namespace

Result<std::string> signed_payload(std::string_view token, std::string_view key_set) {
  Result<std::string> payload = check_token(token, key_set);
  ERR_clear_error();  // TLS on this thread would take them for its own.
  return payload;
}

}  // namespace lynxdb::signin
