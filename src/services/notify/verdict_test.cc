// Which replies are retried, for how long, and that their text gives no secret away.
#include "services/notify/verdict.h"

#include <gtest/gtest.h>

namespace lynxdb::notify {
namespace {

using namespace std::chrono_literals;
using config::ReceiverType;

Verdict verdict_of(ReceiverType type, const Reply& reply) {
  constexpr std::int64_t kNowNs = 1'700'000'000'000'000'000;  // 2023-11-14T22:13:20Z
  return judge({.type = type,
                .urls = {"http://127.0.0.1/hook/T0123456?sig=abcdefgh"},
                .token = "12:secretpart"},
               reply, kNowNs);
}

TEST(Verdicts, ReadTheWaitFromHeaderOrBody) {
  const auto wait = [](const std::string& header, const std::string& body) {
    return verdict_of(ReceiverType::kDiscord, {.status = 429, .body = body, .retry_after = header})
        .retry_after;
  };
  EXPECT_EQ(wait(" 30\r\n", ""), 30s);
  EXPECT_EQ(wait(" Tue, 14 Nov 2023 22:14:20 GMT\r\n", ""), 60s);
  EXPECT_EQ(wait("", R"({"retry_after": 1.25})"), 1250ms);
  EXPECT_EQ(wait("", R"({"ok":false,"parameters":{"retry_after":7}})"), 7s);
  EXPECT_EQ(wait("1e30", ""), 1h);
  for (const char* nonsense : {"-5", "nan", "soon", "GMT"})
    EXPECT_EQ(wait(nonsense, ""), 0s) << nonsense;
}

TEST(Verdicts, FindAFailureInsideTeamsSuccess) {
  const Reply throttled{.status = 200,
                        .body = "Microsoft Teams endpoint returned HTTP error 429 with"};
  EXPECT_EQ(verdict_of(ReceiverType::kTeams, throttled).action, Verdict::Action::kRetry);
  EXPECT_EQ(verdict_of(ReceiverType::kWebhook, throttled).action, Verdict::Action::kAccepted);
  EXPECT_EQ(verdict_of(ReceiverType::kTeams, {.status = 200, .body = "1"}).action,
            Verdict::Action::kAccepted);
}

TEST(Verdicts, HideSecretsThatAnErrorPageRepeats) {
  const Reply reply{.status = 404, .body = "No\n/hook/T0123456?sig=abcdefgh, /bot12%3Asecretpart"};
  EXPECT_EQ(verdict_of(ReceiverType::kWebhook, reply).error,
            "HTTP 404: No /hook/***?sig=***, /bot12%3A***");
}

TEST(Verdicts, FollowTheClassesOfSmtpReplies) {
  const auto mail = [](int status, const std::string& failure, const std::string& refusal) {
    return verdict_of(ReceiverType::kEmail, {status, failure, refusal});
  };
  EXPECT_EQ(mail(0, "cannot connect", "").action, Verdict::Action::kRetry);
  EXPECT_EQ(mail(451, "failed", "451 greylisted").action, Verdict::Action::kRetry);
  EXPECT_EQ(mail(250, "timed out", "502 no EHLO").action, Verdict::Action::kRetry);
  EXPECT_EQ(mail(552, "failed", "552 too large").action, Verdict::Action::kShorten);
  EXPECT_EQ(mail(535, "failed", "535 bad login").action, Verdict::Action::kRefused);
  EXPECT_EQ(mail(250, "", "550 no such user").error,
            "a recipient was refused: SMTP 550 no such user");
}

}  // namespace
}  // namespace lynxdb::notify
