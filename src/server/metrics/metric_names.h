// Who may see the series of a public /metrics that name indexes, sources, keys and pipelines.
#pragma once

#include <atomic>

#include "platform/config/server_config.h"
#include "server/auth/gate.h"
#include "server/http/message.h"

namespace lynxdb::server {

// Thread-safe.
class MetricNames {
 public:
  // `gate` must outlive it.
  explicit MetricNames(Gate& gate) : gate_(gate) {}

  void configure(const config::AuthConfig& config);
  bool are_shown_to(const Request& request) const;

 private:
  Gate& gate_;
  std::atomic<bool> are_public_{false};
};

}  // namespace lynxdb::server
