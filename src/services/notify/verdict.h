// What a receiver's reply means for the message.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "platform/config/alerts_config.h"
#include "services/notify/transport.h"

namespace lynxdb::notify {

struct Verdict {
  enum class Action : std::uint8_t {
    kAccepted,
    kRetry,
    kShorten,  // The content was refused: it may pass without the log lines.
    kRefused,
    kGone,  // Refused, and this URL must not be used again.
  };

  Action action = Action::kAccepted;
  // One line, without the receiver's URL and secrets. With kAccepted: a partial failure.
  std::string error{};
  std::chrono::milliseconds retry_after{};  // At most an hour.
};

Verdict judge(const config::ReceiverConfig& receiver, const Reply& reply, std::int64_t now_ns);

}  // namespace lynxdb::notify
