// A webhook's own body: a Go template over the standard one. Values are escaped for the content
// type, so that log text cannot change the body's structure.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "platform/config/alerts_config.h"

namespace lynxdb::notify {

// Errors: kParse if the template is malformed or gives malformed JSON, else kInvalidArgument.
Result<std::string> render_body(const config::ReceiverConfig& receiver, std::string_view standard);

// Tries the template, if there is one, on a test message. Errors: kInvalidArgument.
Result<> check_body(const config::ReceiverConfig& receiver);

}  // namespace lynxdb::notify
