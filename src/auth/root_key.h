// How the person who starts a server comes by a root key.
#pragma once

#include <functional>
#include <string_view>

namespace lynxdb::auth {

struct RootKeyOptions {
  // Make one although there are keys: those that were made before are lost.
  bool wants_another = false;
  // Called once, from any thread, if this server makes one.
  std::function<void(std::string_view token)> tell = [](std::string_view) {};
};

}  // namespace lynxdb::auth
