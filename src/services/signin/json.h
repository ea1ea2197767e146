// The encodings of what a provider sends. All of it takes any bytes.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/json.h"
#include "platform/base/result.h"

namespace lynxdb::signin {

// Errors: kParse, which names it as `what`.
Result<base::Json> read_object(std::string_view json, std::string_view what);
// The texts of a list, or the one text that stands in its place.
std::vector<std::string> texts_of(const base::Json& value);

// Without padding.
std::string to_base64url(std::string_view bytes);
std::optional<std::string> from_base64url(std::string_view text);

// Somebody else's text, fit for a message: short, and in printable ASCII.
std::string shown(std::string_view text);

}  // namespace lynxdb::signin
