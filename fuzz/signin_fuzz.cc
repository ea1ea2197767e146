// Any bytes as each answer of a provider. What stands behind the first line end is its key set.
#include <algorithm>
#include <cstdint>
#include <string_view>

#include "platform/base/check.h"
#include "services/signin/answers.h"
#include "services/signin/claims.h"
#include "services/signin/signature.h"

namespace {

template <typename T>
bool is_read(const lynxdb::Result<T>& result) {
  // A message goes into the log and onto the page.
  if (!result)
    LYNXDB_CHECK(result.error().message.size() < 600 &&
                 std::ranges::all_of(result.error().message, [](char c) { return c >= ' '; }));
  return result.has_value();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb::signin;
  const std::string_view all(reinterpret_cast<const char*>(data), size);
  const std::string_view text = all.substr(0, all.find('\n'));
  is_read(signed_payload(text, all.substr(text.size())));
  is_read(check_id_claims(text, {"https://id", "logs", "n", 10000}));
  is_read(read_claims(text, "email", "realm.roles"));
  if (const auto tokens = read_tokens(200, text); is_read(tokens))
    LYNXDB_CHECK(tokens->access.find_first_of("\r\n") == std::string_view::npos);
  if (const auto endpoints = read_discovery(text, "https://id"); is_read(endpoints))
    LYNXDB_CHECK(endpoints->authorization.starts_with("https://"));
  return 0;
}
