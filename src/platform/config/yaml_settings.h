// A YAML file of settings as flat pairs: nested maps become dotted keys.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "platform/base/result.h"

namespace lynxdb::config {

struct YamlSetting {
  std::string key;       // "storage.compression"
  std::string value;     // Scalars as written; lists joined by commas.
  std::size_t line = 0;  // From 1.
  bool is_null = false;  // Nothing follows the key, as when all below `storage:` is commented out.
};

// Passes the settings to `add`, in file order. Errors: kIo (not readable), kInvalidArgument (no
// YAML map; names file and line), or the first one of `add`, unless a mistake in the YAML explains
// it.
Result<> read_yaml_settings(const std::string& path,
                            const std::function<Result<>(const YamlSetting&)>& add);

}  // namespace lynxdb::config
