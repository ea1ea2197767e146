// Whether the settings for people who sign in make a whole.
#pragma once

#include "platform/base/result.h"
#include "platform/config/server_config.h"

namespace lynxdb::config {

// Errors: kInvalidArgument naming the key, and where it was set.
Result<> check_sign_in(const AuthConfig& auth, const Settings& settings);

}  // namespace lynxdb::config
