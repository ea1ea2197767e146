// How the person who starts a server comes by a root key.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace lynxdb::auth {

struct RootKeyOptions {
  // Make one although there are keys: those that were made before are lost.
  bool wants_another = false;
  // The token of the first key, if the operator chose one. Ignored once there are keys.
  std::string initial_token{};
  // Called once, from any thread, if this server makes one.
  std::function<void(std::string_view token)> tell = [](std::string_view) {};
};

}  // namespace lynxdb::auth
