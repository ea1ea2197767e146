#include "server/sockets/port_report.h"

#include <algorithm>

namespace lynxdb::server::sockets {

void PortReport::warn(Topic topic, const Error& error) {
  const Instant now = std::chrono::steady_clock::now();
  Instant& quiet_until = quiet_until_[topic];
  if (now < quiet_until) return;
  quiet_until = now + std::chrono::minutes(1);
  std::string line = name_ + ": " + error.message;
  if (!error.suggestion.empty()) line += "; " + error.suggestion;
  // It may quote a sender.
  std::ranges::replace_if(line, [](unsigned char c) { return c < ' '; }, ' ');
  log_(base::Severity::kWarning, line);
}

void PortReport::refuse_sender(std::string_view peer, Error why) {
  ++counters_.senders_refused;
  warn(Topic::kSender, std::move(why).in("refused " + std::string(peer)));
}

void PortReport::drop(std::uint64_t events, const Error& why) {
  if (events == 0) return;
  counters_.dropped += events;
  warn(Topic::kLoss,
       Error(why).in("lost " + std::to_string(events) + (events == 1 ? " message" : " messages")));
}

}  // namespace lynxdb::server::sockets
