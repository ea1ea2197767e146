#include "cli/keys/saved_logins.h"

#include <algorithm>
#include <fstream>
#include <utility>

#include "cli/remote/server_call.h"
#include "cli/user_files.h"
#include "data/event/json_writer.h"

namespace lynxdb::cli {
namespace {

std::string logins_path() { return user_config_file("credentials"); }

}  // namespace

Result<SavedLogins> SavedLogins::load() {
  SavedLogins logins;
  std::ifstream file(logins_path());
  std::string line;
  for (std::size_t number = 1; std::getline(file, line); ++number) {
    if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
    logins.all.push_back({json_string_member(line, "profile"), json_string_member(line, "url"),
                          json_string_member(line, "token"), json_string_member(line, "pin"),
                          json_member(line, "session") == "true"});
    if (logins.all.back().url.empty())
      return Error{ErrorCode::kInvalidArgument,
                   logins_path() + ":" + std::to_string(number) + " is damaged",
                   "delete that line, and run lynxdb login"};
  }
  return logins;
}

Result<> SavedLogins::save() const {
  if (logins_path().empty())
    return Error{ErrorCode::kIo, "there is no home directory to write to", "set HOME"};
  std::string text;
  for (const Login& login : all) {
    event::JsonWriter out(text);
    out.begin_object().member("profile", login.profile).member("url", login.url);
    out.member("token", login.token).member("pin", login.pin);
    if (login.is_session) out.member("session", true);
    out.end_object();
    text += '\n';
  }
  return write_private_file(logins_path(), text);
}

const Login* SavedLogins::of_profile(std::string_view name) const {
  const auto found = std::ranges::find(all, name, &Login::profile);
  return name.empty() || found == all.end() ? nullptr : &*found;
}

const Login* SavedLogins::of_server(std::string_view url) const {
  for (const Login& login : all)
    if (login.profile.empty() && login.url == url) return &login;
  return nullptr;
}

Login SavedLogins::of_servers(std::span<const std::string> servers) const {
  Login common;
  for (const std::string& server : servers) {
    const Login* login = of_server(server);
    if (login == nullptr) return {};
    common.token = &server == servers.data() || login->token == common.token ? login->token : "";
    if (!login->pin.empty()) common.pin += (common.pin.empty() ? "" : ";") + login->pin;
  }
  return common;
}

void SavedLogins::put(Login login) {
  std::erase_if(all, [&](const Login& old) {
    return old.profile == login.profile && (!old.profile.empty() || old.url == login.url);
  });
  all.push_back(std::move(login));
}

}  // namespace lynxdb::cli
