// Servers with a name and a key: those of the configuration file, and those that were saved.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/session.h"
#include "platform/base/result.h"

namespace lynxdb::cli {

struct ProfileFlags {
  std::optional<std::string> url;
};

struct Profile {
  std::string name;
  std::string url;
  std::string token;
  std::string origin;  // "lynxdb.yaml:3"
};

// The configuration file wins. Errors: those of SavedLogins::load().
Result<std::vector<Profile>> profiles(const config::Settings& settings);

// Actions of `lynxdb config`; each gives the exit code.
int add_profile(const Session& session, const std::string& name);
int remove_profile(const Session& session, const std::string& name);
int list_profiles(const Session& session);

}  // namespace lynxdb::cli
