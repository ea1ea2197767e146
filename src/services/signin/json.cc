#include "services/signin/json.h"

#include <absl/strings/escaping.h>

#include <algorithm>

namespace lynxdb::signin {

Result<Document> Document::read(std::string_view json, std::string_view what) {
  Document document;
  if (json.empty() ||
      document.parser_->parse(json.data(), json.size()).get(document.root_) != simdjson::SUCCESS)
    return Error{ErrorCode::kParse, std::string(what) + " is not a JSON object"};
  return document;
}

std::string_view text_of(simdjson::dom::object object, std::string_view name) {
  std::string_view text;
  return object[name].get(text) == simdjson::SUCCESS ? text : "";
}

std::vector<std::string> texts_of(simdjson::simdjson_result<simdjson::dom::element> value) {
  std::string_view text;
  if (value.get(text) == simdjson::SUCCESS) return {std::string(text)};
  std::vector<std::string> texts;
  simdjson::dom::array list;
  if (value.get(list) != simdjson::SUCCESS) return texts;
  for (const simdjson::dom::element item : list)
    if (item.get(text) == simdjson::SUCCESS) texts.emplace_back(text);
  return texts;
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
