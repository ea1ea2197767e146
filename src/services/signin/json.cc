#include "services/signin/json.h"

#include <absl/strings/escaping.h>

#include <algorithm>

namespace lynxdb::signin {

Result<base::Json> read_object(std::string_view json, std::string_view what) {
  Result<base::Json> object = base::Json::parse(json, {.refuses_lone_surrogates = true});
  if (object && object->is_object()) return object;
  return Error{ErrorCode::kParse, std::string(what) + " is not a JSON object"};
}

std::vector<std::string> texts_of(const base::Json& value) {
  return value.is_string() ? std::vector{value.text()} : value.texts();
}

std::string to_base64url(std::string_view bytes) {
  return absl::WebSafeBase64Escape({bytes.data(), bytes.size()});
}

std::optional<std::string> from_base64url(std::string_view text) {
  std::string bytes;
  if (!absl::WebSafeBase64Unescape({text.data(), text.size()}, &bytes)) return std::nullopt;
  return bytes;
}

std::string shown(std::string_view text) {
  constexpr std::size_t kShownBytesMax = 200;
  std::string cut(text.substr(0, kShownBytesMax));
  std::ranges::replace_if(cut, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  return cut;
}

}  // namespace lynxdb::signin
