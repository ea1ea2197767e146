// The values of a receiver's settings: URLs, mail addresses and files that hold a secret.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::config {

// `scheme`:// or `scheme`s://, a host, and only printable ASCII without spaces.
bool is_url_of(std::string_view scheme, std::string_view text);

struct Mailbox {
  std::string name;  // May be empty.
  std::string address;
};
// "ops@example.com" or "Night shift <ops@example.com>".
std::optional<Mailbox> parse_mailbox(std::string_view text);

// The file's one line, without a byte order mark or surrounding white space. Errors: kIo,
// kInvalidArgument; they name the file but never quote it.
Result<std::string> read_secret_file(const std::string& path);

}  // namespace lynxdb::config
