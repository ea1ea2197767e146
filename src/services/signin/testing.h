// Keys that sign tokens as a provider does.
#pragma once

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include <memory>
#include <string>
#include <string_view>

#include "platform/base/check.h"
#include "services/signin/json.h"

namespace lynxdb::signin::testing {

class SigningKey {
 public:
  static SigningKey rsa(std::size_t bits) {
    return {EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", bits), ""};
  }
  static SigningKey on_curve(const std::string& curve) {
    return {curve == "Ed25519" ? EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")
                               : EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", curve.c_str()),
            curve};
  }

  // `more`: further members, each followed by a comma.
  std::string jwk(const std::string& more = R"("kid":"k",)") const {
    if (curve_.empty())
      return "{" + more + R"("kty":"RSA","e":"AQAB","n":")" + part(OSSL_PKEY_PARAM_RSA_N) + "\"}";
    const std::string start = "{" + more + R"("crv":")" + curve_;
    if (curve_ != "Ed25519")
      return start + R"(","kty":"EC","x":")" + part(OSSL_PKEY_PARAM_EC_PUB_X) + R"(","y":")" +
             part(OSSL_PKEY_PARAM_EC_PUB_Y) + "\"}";
    std::string x(32, '\0');
    std::size_t size = x.size();
    LYNXDB_CHECK(EVP_PKEY_get_raw_public_key(key_.get(), bytes_of(x), &size) == 1);
    return start + R"(","kty":"OKP","x":")" + to_base64url(x) + "\"}";
  }

  std::string token(const std::string& algorithm, std::string_view payload,
                    const std::string& more = R"("kid":"k",)") const {
    std::string text =
        to_base64url("{" + more + R"("alg":")" + algorithm + "\"}") + "." + to_base64url(payload);
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(),
                                                                     EVP_MD_CTX_free);
    const std::string digest = "SHA" + algorithm.substr(2);
    EVP_PKEY_CTX* options = nullptr;
    LYNXDB_CHECK(EVP_DigestSignInit_ex(context.get(), &options,
                                       curve_ == "Ed25519" ? nullptr : digest.c_str(), nullptr,
                                       nullptr, key_.get(), nullptr) == 1);
    if (algorithm.starts_with("PS")) {
      EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING);
      EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST);
    }
    std::string signature(512, '\0');
    std::size_t size = signature.size();
    LYNXDB_CHECK(EVP_DigestSign(context.get(), bytes_of(signature), &size, bytes_of(text),
                                text.size()) == 1);
    signature.resize(size);
    return text + "." + to_base64url(curve_.starts_with("P-") ? r_and_s(signature) : signature);
  }

 private:
  SigningKey(EVP_PKEY* key, std::string curve)
      : key_(key, EVP_PKEY_free), curve_(std::move(curve)) {}

  static unsigned char* bytes_of(std::string& text) {
    return reinterpret_cast<unsigned char*>(text.data());
  }
  static std::string padded(const BIGNUM* number, int size) {
    std::string bytes(static_cast<std::size_t>(size), '\0');
    BN_bn2binpad(number, bytes_of(bytes), size);
    return bytes;
  }
  std::string part(const char* name) const {
    BIGNUM* number = nullptr;
    LYNXDB_CHECK(EVP_PKEY_get_bn_param(key_.get(), name, &number) == 1);
    const std::string bytes = padded(number, (BN_num_bits(number) + 7) / 8);
    BN_free(number);
    return to_base64url(bytes);
  }
  std::string r_and_s(std::string der) const {
    const unsigned char* in = bytes_of(der);
    ECDSA_SIG* signature = d2i_ECDSA_SIG(nullptr, &in, static_cast<long>(der.size()));
    const int size = (EVP_PKEY_get_bits(key_.get()) + 7) / 8;
    std::string pair =
        padded(ECDSA_SIG_get0_r(signature), size) + padded(ECDSA_SIG_get0_s(signature), size);
    ECDSA_SIG_free(signature);
    return pair;
  }

  std::shared_ptr<EVP_PKEY> key_;
  std::string curve_;  // "": RSA.
};

inline std::string key_set(const std::string& jwks) { return R"({"keys":[)" + jwks + "]}"; }

// The message, or "" of a success.
template <typename T>
std::string why_not(const Result<T>& result) {
  return result ? "" : result.error().message;
}

}  // namespace lynxdb::signin::testing
