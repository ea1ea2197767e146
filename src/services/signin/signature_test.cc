// A token counts only if a key that the provider lists for the purpose has signed all of it.
#include "services/signin/signature.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "services/signin/testing.h"

namespace lynxdb::signin {
namespace {

using ::testing::HasSubstr;
using testing::key_set;
using testing::SigningKey;
using testing::why_not;

const SigningKey& rsa_signer() {
  static const SigningKey key = SigningKey::rsa(2048);
  return key;
}

TEST(Signature, OfEachAlgorithmCoversHeaderAndPayload) {
  std::vector<std::pair<std::string, SigningKey>> signers = {
      {"ES256", SigningKey::on_curve("P-256")},
      {"ES384", SigningKey::on_curve("P-384")},
      {"ES512", SigningKey::on_curve("P-521")},
      {"EdDSA", SigningKey::on_curve("Ed25519")}};
  for (const char* name : {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"})
    signers.emplace_back(name, rsa_signer());
  for (const auto& [algorithm, key] : signers) {
    SCOPED_TRACE(algorithm);
    const std::string keys = key_set(key.jwk());
    const std::string token = key.token(algorithm, "ana");
    EXPECT_EQ(signed_payload(token, keys).value(), "ana");
    for (const std::string& other : {key.token(algorithm, "eve"), key.token(algorithm, "ana", "")})
      EXPECT_THAT(why_not(signed_payload(
                      other.substr(0, other.rfind('.')) + token.substr(token.rfind('.')), keys)),
                  HasSubstr("signature"));
    EXPECT_FALSE(signed_payload(token.substr(0, token.rfind('.') + 1), keys));
    EXPECT_FALSE(signed_payload(token.substr(0, token.size() - 4), keys));
  }
}

TEST(Signature, IsNeverAbsentOrOfASharedSecret) {
  const std::string keys = key_set(rsa_signer().jwk() + R"(,{"kty":"oct","k":"c2VjcmV0"})");
  for (const std::string algorithm : {"none", "None", "", "HS256", "rs256"})
    EXPECT_THAT(
        why_not(signed_payload(to_base64url(R"({"alg":")" + algorithm + "\"}") + ".e30.", keys)),
        HasSubstr("signed with '" + algorithm + "'"));
}

TEST(Signature, OfAKeyThatTheTokenBringsAlongIsWrong) {
  const SigningKey own = SigningKey::on_curve("P-256");
  EXPECT_THAT(why_not(signed_payload(own.token("ES256", "eve", "\"jwk\":" + own.jwk() + ","),
                                     key_set(SigningKey::on_curve("P-256").jwk()))),
              HasSubstr("signature"));
}

TEST(Signature, NeedsAKeyThatIsMeantForIt) {
  const std::string token = rsa_signer().token("RS256", "ana");
  for (const std::string& jwk :
       {rsa_signer().jwk(R"("kid":"other",)"), rsa_signer().jwk(R"("kid":"k","use":"enc",)"),
        rsa_signer().jwk(R"("kid":"k","alg":"PS256",)"), SigningKey::on_curve("P-256").jwk(),
        std::string(R"({"kid":"k","kty":"RSA","n":"!","e":7})"), std::string("7")})
    EXPECT_THAT(why_not(signed_payload(token, key_set(jwk))), HasSubstr("no usable RS256 key 'k'"));
  const SigningKey weak = SigningKey::rsa(1024);
  EXPECT_FALSE(signed_payload(weak.token("RS256", "ana"), key_set(weak.jwk())));
  const SigningKey other_curve = SigningKey::on_curve("P-384");
  EXPECT_FALSE(signed_payload(other_curve.token("ES256", "ana"), key_set(other_curve.jwk())));
}

TEST(Signature, WithoutAKeyIdIsTriedWithEachKey) {
  const SigningKey key = SigningKey::on_curve("P-256");
  EXPECT_TRUE(signed_payload(key.token("ES256", "ana", ""),
                             key_set(SigningKey::on_curve("P-256").jwk() + "," + key.jwk(""))));
}

TEST(Signature, OfAMalformedTokenIsRefused) {
  const std::string keys = key_set(rsa_signer().jwk());
  for (const char* token : {"", "..", "a.b", "a.b.c.d.e", "!.e30.e30", "W10.e30.e30"})
    EXPECT_EQ(signed_payload(token, keys).error().code, ErrorCode::kParse) << token;
  EXPECT_THAT(why_not(signed_payload(rsa_signer().token("RS256", "", R"("crit":["b64"],)"), keys)),
              HasSubstr("crit"));
  for (const char* set : {"", "[]", "{}", R"({"keys":{}})"})
    EXPECT_EQ(signed_payload(rsa_signer().token("RS256", "ana"), set).error().code,
              ErrorCode::kParse);
}

}  // namespace
}  // namespace lynxdb::signin
