// Who may see the series of a public /metrics that name indexes, sources, keys and pipelines.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "ingest/core/event_sink.h"
#include "platform/config/server_config.h"
#include "server/auth/gate.h"
#include "server/http/message.h"

namespace lynxdb::server {

// Thread-safe.
class MetricNames {
 public:
  // Both must outlive it.
  MetricNames(Gate& gate, const ingest::EventSink& sink) : gate_(gate), sink_(sink) {}

  void configure(const config::AuthConfig& config);
  bool are_shown_to(const Request& request) const;
  // While an upgraded store shows them to everyone, and the operator has not chosen that.
  std::optional<std::string> warning() const;

 private:
  enum class Setting : std::uint8_t { kAuto, kShow, kHide };

  bool are_keys_enforced() const;

  Gate& gate_;
  const ingest::EventSink& sink_;
  std::atomic<Setting> setting_{Setting::kHide};
};

}  // namespace lynxdb::server
