// The type of receiver that takes the samples of recording rules, and no alerts.
#pragma once

#include "platform/config/alerts_config.h"

namespace lynxdb::config {

inline constexpr ReceiverType kPrometheusReceiver{static_cast<int>(ReceiverType::kTelegram) + 1};

}  // namespace lynxdb::config
