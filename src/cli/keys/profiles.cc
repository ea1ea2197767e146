#include "cli/keys/profiles.h"

#include <algorithm>

#include "cli/keys/saved_logins.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/user_files.h"
#include "data/event/json_writer.h"
#include "platform/base/index_name.h"
#include "platform/client/address.h"

namespace lynxdb::cli {
namespace {

Result<SavedLogins> logins_to_change(const Session& session, const std::string& name) {
  if (const auto* url = session.settings.find("profiles." + name + ".url"))
    return Error{ErrorCode::kInvalidArgument, "the profile '" + name + "' is set in " + url->origin,
                 "change it there"};
  if (!base::is_index_name(name))
    return Error{ErrorCode::kInvalidArgument, "'" + name + "' cannot be the name of a profile",
                 "use letters, digits, '_', '.' and '-'"};
  return SavedLogins::load();
}

Result<> save_profile(const Session& session, const std::string& name) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<ProfileFlags>();
  const std::optional<std::string>& url = own.url ? own.url : arguments.server;
  if (!url) return Error{ErrorCode::kInvalidArgument, "a profile needs a server", "add --url URL"};
  TRY(client::parse_servers(*url));
  SavedLogins logins = TRY(logins_to_change(session, name));
  logins.put({.profile = name, .url = *url, .token = arguments.token.value_or("")});
  return logins.save();
}

Result<> forget_profile(const Session& session, const std::string& name) {
  SavedLogins logins = TRY(logins_to_change(session, name));
  if (std::erase_if(logins.all, [&](const Login& login) { return login.profile == name; }) == 0)
    return Error{ErrorCode::kInvalidArgument, "no profile '" + name + "'",
                 "see lynxdb config list-profiles"};
  return logins.save();
}

}  // namespace

Result<std::vector<Profile>> profiles(const config::Settings& settings) {
  constexpr std::string_view kBefore = "profiles.";
  constexpr std::string_view kBehind = ".url";
  std::vector<Profile> all;
  for (const auto& [key, url] : settings.all()) {
    if (!key.starts_with(kBefore) || !key.ends_with(kBehind)) continue;
    const std::string stem = key.substr(0, key.size() - kBehind.size());
    all.push_back(
        {stem.substr(kBefore.size()), url.text, settings.text(stem + ".token", ""), url.origin});
  }
  const SavedLogins saved = TRY(SavedLogins::load());
  for (const Login& login : saved.all)
    if (!login.profile.empty() &&
        std::ranges::find(all, login.profile, &Profile::name) == all.end())
      all.push_back({login.profile, login.url, login.token, user_config_file("credentials")});
  return all;
}

int add_profile(const Session& session, const std::string& name) {
  TRY(or_failure(session, save_profile(session, name)));
  if (!session.arguments.token)
    session.console.hint("to give it a key: lynxdb login --profile " + name);
  return kExitOk;
}

int remove_profile(const Session& session, const std::string& name) {
  const Result<> removed = forget_profile(session, name);
  return removed ? kExitOk : report_failure(session.console, removed.error());
}

int list_profiles(const Session& session) {
  const auto all = TRY(or_failure(session, profiles(session.settings)));
  std::vector<std::string> rows;
  for (const Profile& profile : all) {
    event::JsonWriter out(rows.emplace_back());
    out.begin_object().member("name", profile.name).member("url", profile.url);
    out.member("has_key", !profile.token.empty()).member("origin", profile.origin).end_object();
  }
  return print_rows(session, rows);
}

}  // namespace lynxdb::cli
