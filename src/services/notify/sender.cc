#include "services/notify/sender.h"

#include <absl/strings/str_cat.h>

#include <set>

#include "services/notify/encoders/encoder.h"
#include "services/notify/transport.h"

namespace lynxdb::notify {

Verdict Sender::send(const config::ReceiverConfig& receiver, const std::string& message_id,
                     const std::string& body) {
  if (!receiver.error.empty()) return {Verdict::Action::kRetry, receiver.error};
  if (receiver.urls.size() == 1) return send_to(receiver, receiver.urls.front(), message_id, body);
  if (urls_ != receiver.urls) failures_.clear();
  urls_ = receiver.urls;
  std::set<std::size_t> skipped;
  for (const auto& [member, failure] : failures_)
    if (std::chrono::steady_clock::now() < failure.skipped_until) skipped.insert(member);
  Verdict best{Verdict::Action::kRefused};
  const auto try_member = [&](std::size_t member) {
    const Verdict verdict = send_to(receiver, urls_[member], message_id, body);
    failures_.erase(member);
    if (verdict.action != Verdict::Action::kAccepted)
      failures_[member] = {std::chrono::steady_clock::now() + options_.resend_interval,
                           verdict.error};
    if (verdict.action <= best.action) best = verdict;
  };
  for (std::size_t member = 0; member < urls_.size(); ++member)
    if (!skipped.contains(member)) try_member(member);
  for (const std::size_t member : skipped)
    if (best.action != Verdict::Action::kAccepted) try_member(member);
  best.error.clear();
  for (const auto& [member, failure] : failures_)
    absl::StrAppend(&best.error, best.error.empty() ? "" : "; ", "URL ", member + 1, ": ",
                    failure.error);
  return best;
}

Verdict Sender::send_to(const config::ReceiverConfig& receiver, const std::string& url,
                        const std::string& message_id, const std::string& body) const {
  using config::ReceiverType;
  Transfer transfer{receiver, endpoint(receiver, url), body, {}, options_.timeout, is_cancelled_};
  const bool is_webhook = receiver.type == ReceiverType::kWebhook;
  if (is_webhook) transfer.headers.push_back("Idempotency-Key: " + message_id);
  if (!receiver.token.empty() && (is_webhook || receiver.type == ReceiverType::kAlertmanager))
    transfer.headers.push_back("Authorization: Bearer " + receiver.token);
  const Reply reply = perform(transfer);
  return judge(receiver, reply, options_.clock->wall_ns());
}

}  // namespace lynxdb::notify
