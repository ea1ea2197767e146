// Sends request bodies to one receiver, to every member if it is an Alertmanager cluster.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "platform/config/alerts_config.h"
#include "services/notify/dispatcher.h"
#include "services/notify/expiring_alerts.h"
#include "services/notify/verdict.h"

namespace lynxdb::notify {

// For one thread. `options` must outlive it.
class Sender {
 public:
  // `time_limit` replaces the usual limits of a request, for a caller who is waiting.
  Sender(const DispatcherOptions& options, std::function<bool()> is_cancelled,
         std::optional<std::chrono::milliseconds> time_limit = std::nullopt)
      : options_(options),
        is_cancelled_(std::move(is_cancelled)),
        time_limit_(time_limit),
        timeout_(options.timeout) {}

  // One member's acceptance is enough. A member that failed is skipped for a while, as long as
  // another one accepts, so that its timeouts do not delay every message. `tenant` becomes
  // X-Scope-OrgID for the types that Mimir implements, unless the receiver sets that header.
  Verdict send(const config::ReceiverConfig& receiver, const std::string& message_id,
               const std::string& body, const std::string& tenant = "");

  // `recipients` are bare addresses.
  Verdict send_mail(const config::ReceiverConfig& receiver, const std::string& body,
                    const std::vector<std::string>& recipients);

  // How long an alert must fire to be sure that this Alertmanager announces it. Asks the
  // Alertmanager, unless it has answered within the resend interval.
  std::chrono::nanoseconds alert_lifetime(const config::ReceiverConfig& receiver);

 private:
  struct Failure {
    std::chrono::steady_clock::time_point skipped_until;
    std::string error;
  };

  void follow(const config::ReceiverConfig& receiver);
  Transfer request(const config::ReceiverConfig& receiver, std::string url) const;
  Verdict send_to(const config::ReceiverConfig& receiver, const std::string& url,
                  const std::string& message_id, const std::string& body,
                  const std::string& tenant);

  const DispatcherOptions& options_;
  const std::function<bool()> is_cancelled_;
  const std::optional<std::chrono::milliseconds> time_limit_;
  // What has been learnt about the receiver at `urls_`.
  std::chrono::milliseconds timeout_;
  std::size_t login_group_ = 0;
  std::chrono::nanoseconds alert_lifetime_ = kUnknownAlertLifetime;
  std::chrono::steady_clock::time_point lifetime_known_until_;
  std::vector<std::string> urls_;
  std::map<std::size_t, Failure> failures_;  // By position in urls_.
};

}  // namespace lynxdb::notify
