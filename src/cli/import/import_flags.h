// The flags that only `lynxdb import` takes.
#pragma once

#include <optional>
#include <string>

namespace lynxdb::cli {

struct ImportFlags {
  std::optional<std::string> delimiter;
  std::optional<std::string> transform;
  bool exact = false;
  std::optional<std::string> match;
  std::optional<std::string> tenant;
  std::optional<std::string> ca_file;
};

}  // namespace lynxdb::cli
