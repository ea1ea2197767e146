// The encodings of what a provider sends. All of it takes any bytes.
#pragma once

#include <simdjson.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::signin {

// A JSON object, and the memory that its members borrow from.
class Document {
 public:
  // Errors: kParse, which names it as `what`.
  static Result<Document> read(std::string_view json, std::string_view what);

  simdjson::dom::object root() const { return root_; }

 private:
  std::unique_ptr<simdjson::dom::parser> parser_ = std::make_unique<simdjson::dom::parser>();
  simdjson::dom::object root_;
};

// "" when the member is missing or no text.
std::string_view text_of(simdjson::dom::object object, std::string_view name);
// The texts of a list, or the one text that stands in its place.
std::vector<std::string> texts_of(simdjson::simdjson_result<simdjson::dom::element> value);

// Without padding.
std::string to_base64url(std::string_view bytes);
std::optional<std::string> from_base64url(std::string_view text);

// Somebody else's text, fit for a message: short, and in printable ASCII.
std::string shown(std::string_view text);

}  // namespace lynxdb::signin
