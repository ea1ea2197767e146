#include "platform/config/settings.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <map>
#include <vector>

#include "platform/base/invariants.h"
#include "platform/base/suggest.h"
#include "platform/base/units.h"
#include "platform/config/receiver_settings.h"
#include "platform/config/setting_keys.h"
#include "platform/config/values.h"
#include "platform/config/yaml_settings.h"
#include "platform/retention/period.h"
#include "platform/retention/rules.h"

namespace lynxdb::config {
namespace {

// Keys of .lynxdbrc and what they are called in Settings.
struct ClientKey {
  std::string_view name;
  std::string_view setting;
};
constexpr std::array<ClientKey, 6> kClientKeys = {{{"server", "server"},
                                                   {"format", "default_format"},
                                                   {"default_format", "default_format"},
                                                   {"profile", "profile"},
                                                   {"default_since", "default_since"},
                                                   {"default_source", "default_source"}}};

constexpr std::string_view kVariablePrefix = "LYNXDB_";
// Variables that stand for no key of the file.
constexpr std::array<std::string_view, 9> kOtherVariables = {
    "LYNXDB_CONFIG",          "LYNXDB_SERVER",
    "LYNXDB_TOKEN",           "LYNXDB_PROFILE",
    "LYNXDB_TLS_SKIP_VERIFY", "LYNXDB_S3_ROLE_ARN",
    "LYNXDB_S3_EXTERNAL_ID",  base::kCheckInvariantsVariable,
    "LYNXDB_IMPORT_AUTH"};

// Also true after an I/O error, which reading then reports. A directory that this user may not
// search holds somebody else's settings.
bool is_file(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) == 0) return S_ISREG(status.st_mode);
  return errno != ENOENT && errno != ENOTDIR && errno != EACCES;
}

std::vector<std::string> usual_config_paths(const std::string& directory) {
  const std::string home = environment("HOME");
  std::string xdg = environment("XDG_CONFIG_HOME");
  if (xdg.empty() && !home.empty()) xdg = home + "/.config";
  std::vector<std::string> paths = {directory + "/lynxdb.yaml"};
  if (!xdg.empty()) paths.push_back(xdg + "/lynxdb/config.yaml");
  if (!home.empty()) paths.push_back(home + "/.lynxdb/config.yaml");
  paths.emplace_back("/etc/lynxdb/config.yaml");
  return paths;
}

// Root needs no such file to read a user's keys.
bool is_of_another_user(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return false;
  return (status.st_uid != ::geteuid() && status.st_uid != 0) || (status.st_mode & S_IWOTH) != 0;
}

// The files of a cloned repository belong to the user, who has not written them. A repository in
// the home directory itself holds the user's own settings.
bool is_in_checkout(std::string path) {
  const std::string home = environment("HOME");
  for (std::size_t slash = path.rfind('/'); slash != std::string::npos; slash = path.rfind('/')) {
    path.resize(slash);
    if (path == home) return false;
    for (const char* mark : {"/.git", "/.hg", "/.svn", "/.jj"})
      if (::access((path + mark).c_str(), F_OK) == 0) return true;
  }
  return false;
}

// The nearest .lynxdbrc from `directory` upwards that is not another user's. One that is goes to
// `ignored`.
std::optional<std::string> client_file(std::string directory, std::string& ignored) {
  while (true) {
    std::string path = directory + "/.lynxdbrc";
    if (is_file(path)) {
      if (!is_of_another_user(path)) return path;
      ignored = path;
    }
    const std::size_t slash = directory.rfind('/');
    if (slash == std::string::npos || directory.empty()) return std::nullopt;
    directory.resize(slash);
  }
}

// profiles.NAME.url, profiles.NAME.token
bool is_profile_key(std::string_view key) {
  if (!key.starts_with("profiles.")) return false;
  const std::size_t dot = key.rfind('.');
  const std::string_view last = key.substr(dot + 1);
  return dot > std::string_view("profiles.").size() && (last == "url" || last == "token");
}

constexpr std::string_view kIndexPrefix = "indexes.";

// The NAME of indexes.NAME.retention and indexes.NAME.max_size; "" for other keys.
std::string_view index_of_key(std::string_view key) {
  if (!key.starts_with(kIndexPrefix)) return "";
  key.remove_prefix(kIndexPrefix.size());
  if (!key.ends_with(".retention") && !key.ends_with(".max_size")) return "";
  return key.substr(0, key.rfind('.'));
}

Result<> check_index_key(std::string_view key, std::string_view value) {
  TRY(retention::check_index_pattern(index_of_key(key)));
  const KeyType type = key.ends_with(".retention") ? KeyType::kPeriod : KeyType::kBytes;
  return check_setting({.name = key, .type = type}, value);
}

Error unknown_key(const std::string& where, std::string_view key,
                  const std::vector<std::string_view>& known) {
  Error error{ErrorCode::kInvalidArgument, where + ": unknown key '" + std::string(key) + "'"};
  if (const auto nearest = base::suggest(key, known))
    error.suggestion = "did you mean " + *nearest + "?";
  return error;
}

std::vector<std::string_view> all_key_names() {
  std::vector<std::string_view> names;
  for (const SettingKey& key : setting_keys()) names.push_back(key.name);
  return names;
}

// Former names come first, so that the current ones override them.
std::vector<std::string_view> accepted_key_names() {
  std::vector<std::string_view> names = all_key_names();
  for (const FormerKey& key : former_keys()) names.insert(names.begin(), key.name);
  return names;
}

// Of a configuration file: some keys hold a name of the user's, as indexes.NAME.retention.
Error unknown_setting(const std::string& where, std::string_view key) {
  const std::string with_name(key.substr(0, key.rfind('.') + 1));
  std::vector<std::string> named;
  if (with_name.starts_with(kIndexPrefix))
    named = {with_name + "retention", with_name + "max_size"};
  if (with_name.starts_with("profiles.")) named = {with_name + "url", with_name + "token"};
  std::vector<std::string_view> known = all_key_names();
  known.insert(known.end(), named.begin(), named.end());
  return unknown_key(where, key, known);
}

}  // namespace

Result<Settings> Settings::load(const std::optional<std::string>& explicit_path,
                                const std::string& directory) {
  Settings settings;
  const std::string from_environment = environment("LYNXDB_CONFIG");
  if (explicit_path) {
    TRY(settings.add_config_file(*explicit_path));
  } else if (!from_environment.empty()) {
    TRY(settings.add_config_file(from_environment));
  } else {
    for (const std::string& path : usual_config_paths(directory)) {
      if (!is_file(path)) continue;
      TRY(settings.add_config_file(path));
      if (path == directory + "/lynxdb.yaml" && (is_of_another_user(path) || is_in_checkout(path)))
        settings.distrust(path);
      break;
    }
  }
  if (const auto path = client_file(directory, settings.ignored_client_file_)) {
    TRY(settings.add_client_file(*path));
    if (is_in_checkout(*path)) settings.distrust(*path);
  }
  TRY(settings.add_environment());
  return settings;
}

void Settings::distrust(const std::string& path) {
  for (auto& [key, value] : values_)
    if (value.origin.starts_with(path + ":")) value.is_untrusted = true;
}

Result<> Settings::set_key(std::string_view name, const std::string& text,
                           const std::string& origin) {
  const FormerKey* const former = find_former_key(name);
  if (former != nullptr && former->new_name.empty()) {
    ignored_.push_back(origin + ": " + std::string(name) + " has no effect in this version");
    return {};
  }
  const SettingKey& key = *find_setting_key(former == nullptr ? name : former->new_name);
  if (const Result<> checked = check_setting(key, text); !checked)
    return Error(checked.error()).in(origin);
  // A variable or a flag overrides the file, but the file must not contradict itself.
  const Value* const earlier = find(key.name);
  if (earlier != nullptr && earlier->text != text && origin.starts_with(config_path_ + ":"))
    return Error{ErrorCode::kInvalidArgument, origin + ": " + std::string(key.name) +
                                                  " is also set under another name, at " +
                                                  earlier->origin};
  values_[std::string(key.name)] = {text, origin};
  return {};
}

Result<> Settings::add_config_file(const std::string& path) {
  config_path_ = path;
  return read_yaml_settings(path, [&](const YamlSetting& setting) -> Result<> {
    if (setting.is_null && !receiver_key_needs_value(setting.key)) return {};
    const std::string where = path + ":" + std::to_string(setting.line);
    if (!index_of_key(setting.key).empty()) {
      const Result<> checked = check_index_key(setting.key, setting.value);
      if (!checked.has_value()) return Error(checked.error()).in(where);
    } else if (setting.key.starts_with(kReceiverPrefix)) {
      const Result<> checked = check_receiver_key(setting.key);
      if (!checked.has_value()) return Error(checked.error()).in(where);
    } else if (!is_profile_key(setting.key)) {
      if (find_setting_key(setting.key) == nullptr && find_former_key(setting.key) == nullptr)
        return unknown_setting(where, setting.key);
      return set_key(setting.key, setting.value, where);
    }
    values_[setting.key] = {setting.value, where};
    return {};
  });
}

Result<> Settings::add_client_file(const std::string& path) {
  std::vector<std::string_view> known;
  std::map<std::string_view, std::size_t> lines;  // Of the settings so far.
  for (const ClientKey& key : kClientKeys) known.push_back(key.name);
  return read_yaml_settings(path, [&](const YamlSetting& setting) -> Result<> {
    if (setting.is_null) return {};
    const std::string where = path + ":" + std::to_string(setting.line);
    const auto* const client_key = std::ranges::find(kClientKeys, setting.key, &ClientKey::name);
    if (client_key == kClientKeys.end()) return unknown_key(where, setting.key, known);
    const std::string_view name = client_key->setting;
    if (const auto [before, is_new] = lines.try_emplace(name, setting.line); !is_new)
      return Error{ErrorCode::kInvalidArgument, where + ": the key '" + setting.key +
                                                    "' was already set on line " +
                                                    std::to_string(before->second)};
    if (const SettingKey* key = find_setting_key(name)) {
      const Result<> checked = check_setting(*key, setting.value);
      if (!checked.has_value()) return Error(checked.error()).in(where);
    }
    values_[std::string(name)] = {setting.value, where};
    return {};
  });
}

Result<> Settings::add_environment() {
  for (const std::string_view key : accepted_key_names()) {
    const std::string name = environment_name(key);
    if (const char* value = std::getenv(name.c_str())) TRY(set_key(key, value, name));
  }
  warn_of_unknown_variables();
  return {};
}

// No error: what else runs on the machine may have variables of that prefix, too.
void Settings::warn_of_unknown_variables() {
  std::vector<std::string> known(kOtherVariables.begin(), kOtherVariables.end());
  for (const std::string_view key : accepted_key_names()) known.push_back(environment_name(key));
  const std::vector<std::string_view> names(known.begin(), known.end());
  for (char** variable = environ; variable != nullptr && *variable != nullptr; ++variable) {
    const std::string_view text(*variable);
    const std::string_view name = text.substr(0, text.find('='));
    if (!name.starts_with(kVariablePrefix) || std::ranges::find(names, name) != names.end())
      continue;
    std::string warning =
        "the environment variable " + std::string(name) + " is not a setting and has no effect";
    if (const auto nearest = base::suggest(name, names))
      warning += "; did you mean " + *nearest + "?";
    ignored_.push_back(std::move(warning));
  }
}

Result<> Settings::set_flag(std::string_view flag, std::string_view value) {
  const std::string origin = "--" + std::string(flag);
  const std::optional<std::string> name = key_of_flag(flag);
  if (!name) {
    Error error{ErrorCode::kInvalidArgument, "unknown flag '" + origin + "'"};
    if (const auto nearest = base::suggest(flag, all_key_names()))
      error.suggestion = "did you mean --" + *nearest + "?";
    return error;
  }
  return set_key(*name, value_of_flag(flag, value), origin);
}

std::vector<std::string> Settings::warnings() const {
  std::vector<std::string> warnings = ignored_;
  for (std::string& warning : retention_warnings()) warnings.push_back(std::move(warning));
  return warnings;
}

std::vector<std::string> Settings::retention_warnings() const {
  std::vector<std::string> warnings;
  for (const auto& [key, value] : values_) {
    if (!key.ends_with("retention")) continue;
    if (const std::string warning = retention::period_warning(value.text); !warning.empty())
      warnings.push_back(value.origin + ": " + key + " " + warning);
  }
  return warnings;
}

std::string Settings::effective(std::string_view key) const {
  const SettingKey* known = find_setting_key(key);
  return text(key, known == nullptr ? "" : known->otherwise);
}

Settings Settings::reloaded(const Settings& fresh, Reload& reload) const {
  Settings merged = fresh;
  for (const SettingKey& key : setting_keys()) {
    if (effective(key.name) == fresh.effective(key.name)) continue;
    (key.reloads ? reload.applied : reload.waiting).emplace_back(key.name);
    if (key.reloads) continue;
    merged.values_.erase(std::string(key.name));
    if (const Value* kept = find(key.name)) merged.values_[std::string(key.name)] = *kept;
  }
  for (const Settings* one : {this, &fresh})
    for (const auto& [key, value] : one->values_)
      if ((!index_of_key(key).empty() || key.starts_with(kReceiverPrefix)) &&
          text(key, "") != fresh.text(key, "") &&
          std::ranges::find(reload.applied, key) == reload.applied.end())
        reload.applied.push_back(key);
  return merged;
}

std::map<std::string, std::string> Settings::index_settings(std::string_view setting) const {
  std::map<std::string, std::string> found;
  for (const auto& [key, value] : values_)
    if (const std::string_view name = index_of_key(key); !name.empty() && key.ends_with(setting))
      found[std::string(name)] = value.text;
  return found;
}

const Settings::Value* Settings::find(std::string_view key) const {
  const auto found = values_.find(key);
  return found == values_.end() ? nullptr : &found->second;
}

std::string Settings::text(std::string_view key, std::string_view otherwise) const {
  const Value* value = find(key);
  return value == nullptr ? std::string(otherwise) : value->text;
}

std::uint64_t Settings::bytes(std::string_view key, std::uint64_t otherwise) const {
  const Value* value = find(key);
  if (value == nullptr) return otherwise;
  // Checked when it was loaded.
  const Result<std::uint64_t> bytes = base::parse_size_bytes(value->text);
  return bytes.has_value() ? *bytes : otherwise;
}

}  // namespace lynxdb::config
