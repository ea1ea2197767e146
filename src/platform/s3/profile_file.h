// The files that AWS's tools share: ~/.aws/credentials and ~/.aws/config.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "platform/io/file.h"
#include "platform/s3/environment.h"

namespace lynxdb::s3 {

// Settings of one profile, names in lower case: "aws_access_key_id", "region", ...
using Profile = std::map<std::string, std::string>;

// What the text says under [section]; nothing when there is no such section. Lines that are no
// settings are left out, as AWS's tools do; comments begin with # or ;.
std::optional<Profile> parse_profile(std::string_view text, std::string_view section);

struct FoundProfile {
  std::string name;
  bool asked_for = false;           // AWS_PROFILE names it.
  std::optional<Profile> settings;  // Nothing: neither file has it.

  std::string value(const std::string& setting) const;  // Empty if it is not set.
};

// The profile `name`, else that of AWS_PROFILE, else "default", from both files; the credentials
// file wins. A file that is not there is empty. Errors: kIo, kInvalidArgument (over 1 MiB).
Result<FoundProfile> read_profile(io::FileSystem& file_system, const Environment& environment,
                                  const std::optional<std::string>& name = std::nullopt);

// AWS_REGION, AWS_DEFAULT_REGION, the profile's region, or us-east-1.
Result<std::string> default_region(io::FileSystem& file_system, const Environment& environment);

// All of a small file: a token, a profile. kNotFound, kIo, kInvalidArgument (over 1 MiB).
Result<std::string> read_small_file(io::FileSystem& file_system, const std::string& path);

}  // namespace lynxdb::s3
