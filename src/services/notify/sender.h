// Sends request bodies to one receiver, to every member if it is an Alertmanager cluster.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>

#include "platform/config/alerts_config.h"
#include "services/notify/dispatcher.h"
#include "services/notify/verdict.h"

namespace lynxdb::notify {

// For one thread. `options` must outlive it.
class Sender {
 public:
  Sender(const DispatcherOptions& options, std::function<bool()> is_cancelled)
      : options_(options), is_cancelled_(std::move(is_cancelled)) {}

  // One member's acceptance is enough. A member that failed is skipped for a while, as long as
  // another one accepts, so that its timeouts do not delay every message.
  Verdict send(const config::ReceiverConfig& receiver, const std::string& message_id,
               const std::string& body);

 private:
  struct Failure {
    std::chrono::steady_clock::time_point skipped_until;
    std::string error;
  };

  Verdict send_to(const config::ReceiverConfig& receiver, const std::string& url,
                  const std::string& message_id, const std::string& body) const;

  const DispatcherOptions& options_;
  const std::function<bool()> is_cancelled_;
  std::vector<std::string> urls_;
  std::map<std::size_t, Failure> failures_;  // By position in urls_.
};

}  // namespace lynxdb::notify
