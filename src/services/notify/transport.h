// One HTTP request or one mail, through libcurl. Redirects are never followed.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/config/alerts_config.h"

namespace lynxdb::notify {

struct Transfer {
  const config::ReceiverConfig& receiver;  // For the protocol, credentials and mail addresses.
  std::string url;
  std::string_view body{};  // Empty: a GET.
  std::vector<std::string> headers{};
  std::chrono::milliseconds timeout{};
  std::function<bool()> is_cancelled{};  // Polled.
};

struct Reply {
  int status = 0;         // Of HTTP or SMTP; 0 if there was no answer.
  std::string failure{};  // Why the transfer did not complete. Names no address.
  std::string body{};     // Its first kilobytes; of SMTP, the last refusal.
  std::string retry_after{};
};

// Blocks. Any thread.
Reply perform(const Transfer& transfer);

}  // namespace lynxdb::notify
