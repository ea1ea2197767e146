#include "services/notify/verdict.h"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <curl/curl.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "platform/base/percent_encoding.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

using Action = Verdict::Action;

// The number that follows `marker`, or 0.
double number_after(std::string_view text, std::string_view marker) {
  const std::size_t at = text.find(marker);
  if (at == std::string_view::npos) return 0;
  text.remove_prefix(at + marker.size());
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n:"), text.size()));
  double number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return std::isfinite(number) ? number : 0;
}

// The header holds seconds or a date. Discord and Telegram put seconds into the body.
std::chrono::milliseconds requested_wait(const Reply& reply, std::int64_t now_ns) {
  constexpr double kSecondsMax = 3600;
  double seconds = number_after(reply.retry_after, "");
  if (reply.retry_after.find("GMT") != std::string::npos)
    seconds = static_cast<double>(curl_getdate(reply.retry_after.c_str(), nullptr)) -
              static_cast<double>(now_ns) / 1e9;
  seconds = std::max(seconds, number_after(reply.body, "\"retry_after\""));
  return std::chrono::milliseconds(std::lround(std::clamp(seconds, 0.0, kSecondsMax) * 1000));
}

// Error pages like to repeat the request's path, which is often the secret.
std::string excerpt(const config::ReceiverConfig& receiver, const std::string& body) {
  constexpr std::size_t kSecretBytesMin = 6;
  std::vector<std::pair<std::string, std::string>> secrets;
  const auto add_parts = [&](const std::string& text) {
    const std::vector<std::string> parts = absl::StrSplit(text, absl::ByAnyChar("/?&=:@ "));
    for (const std::string& part : parts)
      if (part.size() >= kSecretBytesMin) secrets.emplace_back(part, "***");
  };
  for (const auto& [name, value] : receiver.headers) add_parts(value);
  for (const std::string& url : receiver.urls) add_parts(url + " " + base::percent_decode(url));
  add_parts(absl::Base64Escape(receiver.username + ":" + receiver.password));
  for (const std::string* secret : {&receiver.token, &receiver.password}) {
    if (!secret->empty()) secrets.emplace_back(*secret, "***");
    add_parts(*secret);
  }
  std::string text = one_line(absl::StrReplaceAll(body, secrets), 200);
  absl::RemoveExtraAsciiWhitespace(&text);
  return text;
}

Verdict judge_mail(const config::ReceiverConfig& receiver, const Reply& reply) {
  const std::string refusal = excerpt(receiver, reply.body);
  if (reply.failure.empty()) {
    if (reply.body.empty()) return {};
    const bool is_refused = reply.body.starts_with('5');
    return {.error = absl::StrCat("a recipient was ", is_refused ? "refused" : "deferred",
                                  ": SMTP ", refusal),
            .deferred = reply.deferred,
            .has_refused_recipient = is_refused};
  }
  if (refusal.empty() && reply.has_login_failed)
    return {Action::kRetry, "cannot log in with any mechanism that the mail server offers: " +
                                excerpt(receiver, reply.login_mechanisms)};
  if (refusal.empty()) return {Action::kRetry, reply.failure};
  if (refusal.starts_with('4')) return {Action::kRetry, "SMTP " + refusal};
  // Only a refusal that ended the dialogue is final; one of EHLO, for example, does not.
  if (reply.status / 100 == 2 && !refusal.starts_with("55")) return {Action::kRetry, reply.failure};
  const bool is_about_content = refusal.starts_with("552") || refusal.starts_with("554");
  return {is_about_content ? Action::kShorten : Action::kRefused, "SMTP " + refusal};
}

Action http_action(config::ReceiverType type, int status) {
  // Remote write forbids retrying any 4xx but 429.
  if (status == 408 && type == config::ReceiverType::kPrometheus) return Action::kRefused;
  if (status == 408 || status == 429 || status >= 500) return Action::kRetry;
  if (status == 400 || status == 413) return Action::kShorten;
  return status == 404 && type == config::ReceiverType::kDiscord ? Action::kGone : Action::kRefused;
}

}  // namespace

Verdict judge(const config::ReceiverConfig& receiver, const Reply& reply, std::int64_t now_ns) {
  if (receiver.type == config::ReceiverType::kEmail) return judge_mail(receiver, reply);
  int status = reply.status;
  if (status < 200) return {Action::kRetry, reply.failure.empty() ? "no answer" : reply.failure};
  // The older Teams connectors answer 200 and put the real status into the body.
  if (status == 200 && receiver.type == config::ReceiverType::kTeams)
    status = static_cast<int>(std::clamp(number_after(reply.body, "HTTP error"), 200.0, 599.0));
  if (status < 300) return {};
  const std::string detail = status < 400 ? "redirects are not followed; configure the final URL"
                                          : excerpt(receiver, reply.body);
  return {http_action(receiver.type, status),
          absl::StrCat("HTTP ", status, detail.empty() ? "" : ": ", detail),
          requested_wait(reply, now_ns)};
}

}  // namespace lynxdb::notify
