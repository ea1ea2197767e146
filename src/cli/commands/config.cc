// lynxdb config: the configuration that counts, and where it comes from.
#include <fmt/format.h>
#include <csignal>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>
#include <utility>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/keys/profiles.h"
#include "cli/query/query_setup.h"
#include "cli/remote/server_call.h"
#include "cli/user_files.h"
#include "data/event/json_writer.h"
#include "data/event/value.h"
#include "platform/base/numbers.h"
#include "platform/base/suggest.h"
#include "platform/config/server_config.h"
#include "platform/config/setting_keys.h"
#include "services/notify/body_template.h"

namespace lynxdb::cli {
namespace {

namespace fs = std::filesystem;

struct ConfigFlags {
  bool system = false;
  std::vector<std::pair<std::string, std::string>> overrides;  // `--section.key value`, in order.
};

void declare_config_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<ConfigFlags>();
  flags.toggle("--system", own.system, "init: write /etc/lynxdb/config.yaml");
  flags.value("--url", "URL", arguments.declare<ProfileFlags>().url,
              "add-profile: URL of the profile's server");
  flags.settings(own.overrides);
}

Result<config::Settings> with_overrides(const Session& session) {
  config::Settings settings = session.settings;
  for (const auto& [flag, value] : session.arguments.own<ConfigFlags>().overrides)
    TRY(settings.set_flag(flag, value));
  return settings;
}

std::string row(const std::string& key, const std::string& value, const std::string& origin) {
  event::JsonObject out;
  out.member("key", key).member("value", config::shown_value(key, value)).member("origin", origin);
  return out.finish();
}

int show_all(const Session& session, const config::Settings& settings) {
  const config::Machine machine = config::this_machine();
  std::vector<std::string> rows;
  for (const config::SettingKey& key : config::setting_keys()) {
    const config::Settings::Value* set = settings.find(key.name);
    const char* const unset = key.name == "retention" ? "default of a new store" : "default";
    rows.push_back(row(std::string(key.name), config::value_in_use(key.name, settings, machine),
                       set == nullptr ? unset : set->origin));
  }
  // Profiles, and what only .lynxdbrc holds.
  for (const auto& [key, value] : settings.all())
    if (config::find_setting_key(key) == nullptr)
      rows.push_back(row(key, value.text, value.origin));
  return print_rows(session, rows);
}

int show_one(const Session& session, const config::Settings& settings, const std::string& key) {
  if (key == "retention" && settings.find(key) == nullptr)
    session.console.note("unset, so a store keeps its earlier value; `lynxdb status` shows it");
  if (config::find_setting_key(key) != nullptr || settings.find(key) != nullptr)
    return print_text(
        session,
        config::shown_value(key, config::value_in_use(key, settings, config::this_machine())) +
            "\n");
  std::vector<std::string_view> known;
  for (const config::SettingKey& one : config::setting_keys()) known.push_back(one.name);
  const auto nearest = base::suggest(key, known);
  return usage_error(session, "no key '" + key + "'",
                     nearest ? "did you mean " + *nearest + "?" : "see lynxdb config");
}

std::string user_config_path() { return user_config_file("config.yaml"); }

// Every key with what it means and its default, commented out. Only keys are turned on.
std::string initial_file() {
  std::string text = "# Configuration of LynxDB. Keys may be nested or dotted.\n";
  const config::Machine machine = config::this_machine();
  for (const config::SettingKey& key : config::setting_keys()) {
    std::string value = config::value_in_use(key.name, {}, machine);
    if (value.empty()) value = "\"\"";
    // A new installation has keys. And `auth.enabled: false` is weaker than leaving it out.
    if (key.name.starts_with("auth.enabled")) value = "true";
    text += fmt::format("\n# {}{}\n{}{}: {}\n", key.about,
                        key.reloads ? " (takes effect on reload)" : "",
                        key.name == "auth.enabled_for_new_store" ? "" : "# ", key.name, value);
  }
  return text;
}

int init(const Session& session) {
  const fs::path path =
      session.arguments.own<ConfigFlags>().system ? "/etc/lynxdb/config.yaml" : user_config_path();
  if (path.empty())
    return command_error(session, "there is no home directory to write to", "set HOME");
  std::error_code failed;
  if (fs::exists(path, failed))
    return command_error(session, path.string() + " already exists",
                         "lynxdb config shows the effective configuration");
  fs::create_directories(path.parent_path(), failed);
  std::ofstream file(path);
  file << initial_file();
  file.close();
  if (!file)
    return command_error(session, "cannot write " + path.string() + ": " + std::strerror(errno));
  return print_text(session, path.string() + "\n");
}

// Files of TLS and of alert receivers that a server could not read.
Result<> check_files(const config::ServerConfig& config) {
  for (const auto& [prefix, tls] : {std::pair("tls", &config.tls),
                                    {"cluster.tls", &config.cluster.tls},
                                    {"cluster.etcd.tls", &config.cluster.etcd_tls}})
    for (const std::string* path : {&tls->cert_file, &tls->key_file, &tls->ca_file})
      if (!path->empty() && ::access(path->c_str(), R_OK) != 0)
        return Error{ErrorCode::kInvalidArgument,
                     std::string(prefix) + ": cannot read " + *path + ": " + std::strerror(errno)};
  for (const config::ReceiverConfig& receiver : config.alerts.receivers) {
    if (Result<> body = notify::check_body(receiver); !body)
      return std::move(body).error().in("alerts.receivers." + receiver.name);
    if (!receiver.error.empty())
      return Error{ErrorCode::kInvalidArgument,
                   "alerts.receivers." + receiver.name + "." + receiver.error};
  }
  return {};
}

int validate(const Session& session, const config::Settings& settings) {
  const auto config =
      TRY(or_usage_error(session, config::make_server_config(settings, config::this_machine())));
  TRY(or_usage_error(session, check_files(config)));
  const std::string& path = settings.config_path();
  const std::string text = path.empty() ? "no configuration file, defaults: ok\n" : path + ": ok\n";
  return print_text(session, text);
}

int show_path(const Session& session, const config::Settings& settings) {
  if (settings.config_path().empty())
    return command_error(session, "there is no configuration file",
                         "lynxdb config init writes " + user_config_path());
  return print_text(session, settings.config_path() + "\n");
}

Result<pid_t> server_pid(const std::string& data_dir) {
  const std::string path = data_dir + "/lynxdb.pid";
  std::ifstream file(path);
  std::string text;
  if (!(file >> text))
    return Error{ErrorCode::kUnavailable, "no server is running on " + data_dir,
                 "give the server's --config FILE or --data-dir DIR"};
  pid_t pid = 0;
  if (!base::read_number(text, pid) || pid <= 1)
    return Error{ErrorCode::kCorruption, path + " contains no process id"};
  // The number may be another program's by now, which a hangup would end.
  std::string name;
  std::ifstream comm("/proc/" + std::to_string(pid) + "/comm");
  if (!std::getline(comm, name) || !name.starts_with("lynxdb"))
    return Error{ErrorCode::kUnavailable, "no server is running on " + data_dir + ": process " +
                                              text + " is not a LynxDB server"};
  return pid;
}

int reload(const Session& session, const config::Settings& settings) {
  const auto config =
      TRY(or_usage_error(session, config::make_server_config(settings, config::this_machine())));
  const Result<pid_t> pid =
      config.data_dir.empty()
          ? Error{ErrorCode::kUnavailable, "a server without a data directory cannot be found",
                  "send it SIGHUP"}
          : server_pid(config.data_dir);
  if (!pid.has_value()) {
    session.console.error(pid.error());
    return pid.error().code == ErrorCode::kUnavailable ? kExitUnreachable : kExitFailure;
  }
  if (::kill(*pid, SIGHUP) != 0)
    return command_error(
        session, "cannot signal process " + std::to_string(*pid) + ": " + std::strerror(errno));
  session.console.note("process " + std::to_string(*pid) +
                       " is reloading its configuration; see its log for the changes");
  return kExitOk;
}

int run_config_command(const Session& session) {
  const config::Settings settings = TRY(or_usage_error(session, with_overrides(session)));
  for (const std::string& warning : settings.warnings()) session.console.hint(warning);
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.empty()) return show_all(session, settings);
  const std::string& action = words.front();
  if (action == "set" || action == "edit" || action == "reset")
    return usage_error(session, "config " + action + " is not part of this build",
                       "the file is plain YAML: lynxdb config path shows its location");
  if (action == "add-profile" || action == "remove-profile") {
    if (words.size() != 2)
      return wrong_arguments(session, kConfigCommand, "config " + action + " takes one name");
    return action == "add-profile" ? add_profile(session, words[1])
                                   : remove_profile(session, words[1]);
  }
  if (words.size() != (action == "get" ? 2U : 1U))
    return wrong_arguments(session, kConfigCommand,
                           action == "get" ? "config get takes one key" : "too many arguments");
  if (action == "get") return show_one(session, settings, words[1]);
  if (action == "list-profiles") return list_profiles(session);
  if (action == "init") return init(session);
  if (action == "validate") return validate(session, settings);
  if (action == "path") return show_path(session, settings);
  if (action == "reload") return reload(session, settings);
  constexpr std::string_view kKnown[] = {"init",          "validate",      "get",
                                         "path",          "reload",        "add-profile",
                                         "list-profiles", "remove-profile"};
  return unknown_action(session, kConfigCommand, "config has no action", action, kKnown);
}

}  // namespace

const Command kConfigCommand = {
    .name = "config",
    .arguments =
        "[init|validate|get KEY|path|reload|\n"
        "                      add-profile NAME|list-profiles|remove-profile NAME]",
    .summary = "show, validate or reload the effective configuration",
    .declare_flags = declare_config_flags,
    .run = run_config_command};

}  // namespace lynxdb::cli
