// What `lynxdb login` and `config add-profile` keep in the file `credentials`, an object a line.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::cli {

struct Login {
  std::string profile{};  // "": it is the login for that server.
  std::string url{};      // Of a profile: perhaps several.
  std::string token{};
  std::string pin{};        // client::Certificate::pin
  bool is_session = false;  // Of a sign-in, which `logout` ends.
};

struct SavedLogins {
  std::vector<Login> all;

  // Without a file there are none. Errors: kInvalidArgument, naming a line that is damaged.
  static Result<SavedLogins> load();
  // Errors: kIo.
  Result<> save() const;

  // Null when there is none.
  const Login* of_profile(std::string_view name) const;
  const Login* of_server(std::string_view url) const;
  // What counts for all of `servers`: a key never goes to a server that it was not saved for.
  Login of_servers(std::span<const std::string> servers) const;
  // In the place of the one for that profile, or server.
  void put(Login login);
};

}  // namespace lynxdb::cli
