// md5, sha1, sha256, sha512.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include <array>
#include <utility>

#include "query/execution/expression_memory.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/function.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {
namespace {

template <const char* Algorithm>
Result<ExpressionPtr> build_hash(FunctionArguments arguments, const FunctionContext& /*context*/) {
  const std::shared_ptr<EVP_MD> digest(EVP_MD_fetch(nullptr, Algorithm, nullptr), EVP_MD_free);
  if (digest == nullptr) {
    ERR_clear_error();
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("this system's OpenSSL does not allow {}", Algorithm), "sha256(text)"};
  }
  const auto row = [digest](std::span<const event::ValueView> values, event::ColumnBuilder& out) {
    std::string scratch;
    const std::string_view text = text_of(values[0], scratch);
    std::array<unsigned char, EVP_MAX_MD_SIZE> bytes{};
    unsigned size = 0;
    if (EVP_Digest(text.data(), text.size(), bytes.data(), &size, digest.get(), nullptr) != 1)
      return out.append_null();
    append_made(fmt::format("{:02x}", fmt::join(std::span(bytes).first(size), "")), out);
  };
  return make_call(std::move(arguments), {.row = row});
}

constexpr char kMd5Name[] = "MD5";
constexpr char kSha1Name[] = "SHA1";
constexpr char kSha256Name[] = "SHA256";
constexpr char kSha512Name[] = "SHA512";

constexpr std::array kHashFunctions = {
    Function{"md5", 1, 1, build_hash<kMd5Name>},
    Function{"sha1", 1, 1, build_hash<kSha1Name>},
    Function{"sha256", 1, 1, build_hash<kSha256Name>},
    Function{"sha512", 1, 1, build_hash<kSha512Name>},
};

}  // namespace

std::span<const Function> hash_functions() { return kHashFunctions; }

}  // namespace lynxdb::query
