// Any bytes as a receiver's reply, as another node's report, and as every text of a message.
#include <cstdint>
#include <sstream>
#include <string>

#include "platform/base/check.h"
#include "platform/base/json.h"
#include "platform/base/utf8.h"
#include "services/alerting/receiver_report.h"
#include "services/notify/body_template.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/expiring_alerts.h"
#include "services/notify/normalize.h"
#include "services/notify/smtp.h"
#include "services/notify/verdict.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  if (size == 0) return 0;
  const std::string text(reinterpret_cast<const char*>(data) + 1, size - 1);
  const config::ReceiverConfig receiver{.type = static_cast<config::ReceiverType>(data[0] % 8),
                                        .urls = {"http://127.0.0.1/secret"},
                                        .from = text,
                                        .to = {text}};
  for (const int status : {200, 429}) {
    const notify::Verdict verdict = notify::judge(receiver, {status, "", text, text}, 0);
    LYNXDB_CHECK(base::is_utf8(verdict.error) && verdict.error.find('\n') == std::string::npos);
    LYNXDB_CHECK(verdict.retry_after.count() >= 0 && verdict.retry_after <= std::chrono::hours(1));
  }
  notify::SmtpDialogue dialogue({"a@example.com", "b@example.com"}, {});
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with('>'))
      dialogue.sent(line.substr(1), {});
    else
      dialogue.received(line, {});
  }
  LYNXDB_CHECK(base::is_utf8(notify::judge(receiver, dialogue.result(0, ""), 0).error));
  if (const auto lifetime = notify::alert_lifetime_in(text))
    LYNXDB_CHECK(*lifetime > std::chrono::minutes(5));
  if (const auto report = alerting::ReceiverReport::decode(text))
    alerting::summarize_receivers({*report});

  const notify::Alert alert{
      .labels = {{text, text}}, .annotations = {{"summary", text}}, .samples = {text}};
  const notify::Message message = notify::normalized(
      {text, text, text, static_cast<notify::Kind>(data[0] / 8 % 6), {alert}, "http://" + text}, 1);
  for (const std::string& body : notify::encode({receiver, message, "", 1}))
    LYNXDB_CHECK(base::is_utf8(body));

  const config::ReceiverConfig templated{.body = R"(["{{ .rule }}", {{ .alerts }}])"};
  const std::string standard = notify::encode({templated, message, "", 1}).front();
  const base::Json body(notify::render_body(templated, standard).value());
  LYNXDB_CHECK(body.items().size() == 2 && body.items()[0].text() == message.rule);
  (void)notify::render_body({.body = text}, standard);
  return 0;
}
