// The flags that only `lynxdb cluster` takes.
#pragma once

#include <optional>
#include <string>

namespace lynxdb::cli {

struct ClusterFlags {
  bool under_replicated = false;
  bool cancel = false;
  bool wait_for_drain = false;
  bool ignore_missing = false;
  bool force = false;
  bool accept_loss = false;
  bool with_keys = false;
  std::optional<std::string> node;
  std::optional<std::string> replication_factor;
  std::optional<std::string> min_isr;
};

}  // namespace lynxdb::cli
