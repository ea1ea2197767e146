#include "services/notify/sender.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <set>

#include "services/notify/body_template.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/smtp.h"
#include "services/notify/text.h"
#include "services/notify/transport.h"

namespace lynxdb::notify {
namespace {

constexpr int kTimeoutGrowthMax = 12;
constexpr std::chrono::hours kMailTimeMax{1};
constexpr std::size_t kStatusBytesMax = std::size_t{16} << 20U;

bool takes_tenant(const config::ReceiverConfig& receiver) {
  return (receiver.type == config::ReceiverType::kAlertmanager ||
          receiver.type == config::ReceiverType::kPrometheus) &&
         !receiver.headers.contains("x-scope-orgid");
}

}  // namespace

Verdict Sender::send(const config::ReceiverConfig& receiver, const std::string& message_id,
                     const std::string& body, const std::string& tenant) {
  if (!receiver.error.empty()) return {Verdict::Action::kRetry, receiver.error};
  follow(receiver);
  if (!receiver.body.empty()) {
    const Result<std::string> own = render_body(receiver, body);
    if (own) return send_to(receiver, receiver.urls.front(), message_id, *own, tenant);
    // The message may only be too large for the template.
    return {Verdict::Action::kShorten,
            "the body's template failed: " + one_line(own.error().message, 200)};
  }
  if (receiver.urls.size() == 1)
    return send_to(receiver, receiver.urls.front(), message_id, body, tenant);
  std::set<std::size_t> skipped;
  for (const auto& [member, failure] : failures_)
    if (std::chrono::steady_clock::now() < failure.skipped_until) skipped.insert(member);
  Verdict best{Verdict::Action::kRefused};
  const auto try_member = [&](std::size_t member) {
    const Verdict verdict = send_to(receiver, urls_[member], message_id, body, tenant);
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

Verdict Sender::send_mail(const config::ReceiverConfig& receiver, const std::string& body,
                          const std::vector<std::string>& recipients) {
  if (!receiver.error.empty()) return {Verdict::Action::kRetry, receiver.error};
  follow(receiver);
  Transfer transfer = request(receiver, receiver.urls.front());
  transfer.body = body;
  transfer.timeout = time_limit_.value_or(kMailTimeMax);
  transfer.recipients = recipients;
  transfer.clock = options_.clock;
  if (chooses_login(transfer.url)) {
    const Reply reply = perform(transfer);
    return judge(receiver, reply, options_.clock->wall_ns());
  }
  std::optional<Reply> denial;
  for (std::size_t step = 0; step < kLoginGroups; ++step) {
    const std::size_t group = (login_group_ + step) % kLoginGroups;
    if (denial && !offers_login(denial->login_mechanisms, group, receiver.requires_tls)) continue;
    transfer.login_options = login_options(group, receiver.requires_tls);
    Reply reply = perform(transfer);
    if (!reply.has_login_failed) {
      if (reply.failure.empty()) login_group_ = group;
      return judge(receiver, reply, options_.clock->wall_ns());
    }
    // "Wrong password" says more than "unsupported mechanism", and "try later" must be obeyed.
    const bool is_telling = reply.body.starts_with("535") || reply.body.starts_with('4');
    if (!denial || denial->body.empty() || (is_telling && !denial->body.starts_with('4')))
      denial = std::move(reply);
  }
  return judge(receiver, *denial, options_.clock->wall_ns());
}

std::chrono::nanoseconds Sender::alert_lifetime(const config::ReceiverConfig& receiver) {
  follow(receiver);
  const auto now = std::chrono::steady_clock::now();
  for (std::size_t member = 0; member < urls_.size() && now >= lifetime_known_until_; ++member) {
    if (!receiver.error.empty() || (failures_.contains(member) && failures_.size() < urls_.size()))
      continue;
    Transfer transfer = request(receiver, alertmanager_status_url(receiver, urls_[member]));
    transfer.reply_bytes_max = kStatusBytesMax;
    const Reply reply = perform(transfer);
    if (!reply.failure.empty() || reply.status >= 500) continue;
    alert_lifetime_ = alert_lifetime_in(reply.body).value_or(kUnknownAlertLifetime);
    lifetime_known_until_ = now + options_.resend_interval;
  }
  return alert_lifetime_;
}

void Sender::follow(const config::ReceiverConfig& receiver) {
  if (urls_ == receiver.urls) return;
  urls_ = receiver.urls;
  failures_.clear();
  timeout_ = options_.timeout;
  login_group_ = 0;
  alert_lifetime_ = kUnknownAlertLifetime;
  lifetime_known_until_ = {};
}

Transfer Sender::request(const config::ReceiverConfig& receiver, std::string url) const {
  using config::ReceiverType;
  Transfer transfer{receiver, std::move(url), {}, {}, options_.timeout, is_cancelled_};
  if (!receiver.token.empty() &&
      (receiver.type == ReceiverType::kWebhook || receiver.type == ReceiverType::kAlertmanager ||
       receiver.type == config::ReceiverType::kPrometheus))
    transfer.headers.push_back("Authorization: Bearer " + receiver.token);
  for (const auto& [name, value] : receiver.headers)
    transfer.headers.push_back(absl::StrCat(name, ": ", value));
  return transfer;
}

// A receiver that is merely slow would get a copy with every retry, so each timeout doubles the
// next one's limit. An Alertmanager ignores copies.
Verdict Sender::send_to(const config::ReceiverConfig& receiver, const std::string& url,
                        const std::string& message_id, const std::string& body,
                        const std::string& tenant) {
  using config::ReceiverType;
  Transfer transfer = request(receiver, endpoint(receiver, url));
  transfer.body = body;
  if (receiver.type != ReceiverType::kAlertmanager)
    transfer.timeout = time_limit_.value_or(timeout_);
  if (receiver.type == ReceiverType::kWebhook)
    transfer.headers.push_back("Idempotency-Key: " + message_id);
  if (!tenant.empty() && takes_tenant(receiver)) {
    if (std::ranges::any_of(tenant, [](unsigned char c) { return c < ' '; }))
      return {Verdict::Action::kRefused, "a rule's tenant has a control character; rename it"};
    transfer.headers.push_back("X-Scope-OrgID: " + tenant);
  }
  const auto began = std::chrono::steady_clock::now();
  const Reply reply = perform(transfer);
  if (reply.has_timed_out)
    timeout_ = std::min(2 * timeout_, kTimeoutGrowthMax * options_.timeout);
  else if (reply.status / 100 == 2 && std::chrono::steady_clock::now() - began < timeout_ / 4)
    timeout_ = std::max(timeout_ / 2, options_.timeout);
  return judge(receiver, reply, options_.clock->wall_ns());
}

}  // namespace lynxdb::notify
