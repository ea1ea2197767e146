// Datadog's `status`, beside the level that a message has itself.
#pragma once

#include <string_view>

namespace lynxdb::protocols::datadog {

// Whether a status is a level, and not that of an order or a request.
bool is_level(std::string_view status);

// Whether a JSON object or key=value pairs have their level in a field that `severity` would
// replace, or that `_level` reads only after it. Any bytes.
bool severity_hides_level(std::string_view message);

}  // namespace lynxdb::protocols::datadog
