#include "platform/s3/profile_file.h"

#include <algorithm>
#include <utility>

#include "platform/base/text.h"
#include "platform/io/whole_file.h"

namespace lynxdb::s3 {
namespace {

// "[profile  x]" is "profile x"; nothing when the line is no heading.
std::optional<std::string> heading(std::string_view line) {
  if (!line.starts_with('[')) return std::nullopt;
  const std::string_view inside =
      base::trim(line.substr(1, std::min(line.find(']'), line.size()) - 1), " \t\r");
  constexpr std::string_view kProfile = "profile ";
  if (!inside.starts_with(kProfile)) return std::string(inside);
  return std::string(kProfile) + std::string(base::trim(inside.substr(kProfile.size()), " \t\r"));
}

// A comment may follow a value only after a blank: "#" and ";" are also letters of secrets.
std::string_view without_comment(std::string_view value) {
  for (const std::string_view mark : {" #", " ;", "\t#", "\t;"}) {
    value = value.substr(0, value.find(mark));
  }
  return base::trim(value, " \t\r");
}

Result<std::string> read_if_there(io::FileSystem& file_system, const std::string& path) {
  auto text = read_small_file(file_system, path);
  if (!text && text.error().code == ErrorCode::kNotFound) return std::string();
  return text;
}

std::string path_of(const Environment& environment, const char* variable, const char* name) {
  if (auto path = environment(variable)) return *path;
  return environment("HOME").value_or("/") + "/.aws/" + name;
}

}  // namespace

std::optional<Profile> parse_profile(std::string_view text, std::string_view section) {
  std::optional<Profile> profile;
  bool inside = false;
  std::size_t setting_indent = std::string_view::npos;
  while (!text.empty()) {
    const std::string_view raw = base::take_until(text, '\n');
    const std::string_view line = base::trim(raw, " \t\r");
    if (line.empty() || line.front() == '#' || line.front() == ';') continue;
    if (const auto name = heading(line)) {
      inside = *name == section;
      if (inside && !profile) profile.emplace();
      setting_indent = std::string_view::npos;
      continue;
    }
    // A line that is indented further than the setting before it is nested, as below "s3 =".
    const std::size_t indent = raw.find_first_not_of(" \t");
    const std::size_t equals = line.find('=');
    if (!inside || equals == std::string_view::npos || indent > setting_indent) continue;
    setting_indent = indent;
    (*profile)[base::lower_case(base::trim(line.substr(0, equals), " \t\r"))] =
        without_comment(line.substr(equals + 1));
  }
  return profile;
}

std::string FoundProfile::value(const std::string& setting) const {
  return settings && settings->contains(setting) ? settings->at(setting) : std::string();
}

Result<FoundProfile> read_profile(io::FileSystem& file_system, const Environment& environment,
                                  const std::optional<std::string>& name) {
  FoundProfile found;
  const auto asked_for = name ? name : environment("AWS_PROFILE");
  found.asked_for = asked_for.has_value();
  found.name = asked_for.value_or("default");
  const std::string config =
      TRY(read_if_there(file_system, path_of(environment, "AWS_CONFIG_FILE", "config")));
  const std::string credentials = TRY(read_if_there(
      file_system, path_of(environment, "AWS_SHARED_CREDENTIALS_FILE", "credentials")));

  found.settings = parse_profile(config, "profile " + found.name);
  if (!found.settings && found.name == "default") found.settings = parse_profile(config, "default");
  if (auto secret = parse_profile(credentials, found.name)) {
    if (found.settings) secret->merge(*found.settings);
    found.settings = std::move(secret);
  }
  return found;
}

Result<std::string> default_region(io::FileSystem& file_system, const Environment& environment) {
  for (const char* variable : {"AWS_REGION", "AWS_DEFAULT_REGION"}) {
    if (auto region = environment(variable)) return *region;
  }
  const std::string region = TRY(read_profile(file_system, environment)).value("region");
  return region.empty() ? std::string("us-east-1") : region;
}

Result<std::string> read_small_file(io::FileSystem& file_system, const std::string& path) {
  constexpr std::uint64_t kBytesMax = 1U << 20U;
  Result<std::string> text = io::read_file(file_system, path, kBytesMax);
  if (!text && text.error().code == ErrorCode::kOutOfBudget)
    return Error{ErrorCode::kInvalidArgument, path + " is larger than 1 MiB"};
  return text;
}

}  // namespace lynxdb::s3
