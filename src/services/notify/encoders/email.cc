// A mail (RFC 5322). Each part of the body is Base64, and so is any header text that is not plainly
// safe (RFC 2047), so log text can neither add a header nor end the message.
#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>

#include <algorithm>

#include "data/event/time/time_format.h"
#include "platform/base/ascii.h"
#include "platform/base/utf8.h"
#include "platform/config/receiver_values.h"
#include "services/notify/digest.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

constexpr DigestLimits kMailLimits{.alerts = 100, .alerts_with_samples = 20, .line_bytes = 4096};
constexpr std::size_t kSubjectBytesMax = 200;

// Lines that hold encoded words may have 76 characters.
std::string encoded_words(std::string_view text) {
  constexpr std::size_t kWordBytesMax = 39;
  std::vector<std::string> words;
  while (!text.empty()) {
    std::size_t size = std::min(text.size(), kWordBytesMax);
    while (size < text.size() && base::is_continuation(text[size])) --size;
    words.push_back("=?UTF-8?B?" + absl::Base64Escape(std::string(text.substr(0, size))) + "?=");
    text.remove_prefix(size);
  }
  return absl::StrJoin(words, "\r\n ");
}

std::string subject_of(const Digest& digest) {
  const std::string headline = digest.entries.empty() ? "" : ": " + digest.entries.front().headline;
  const std::string text = one_line(digest.title + headline, kSubjectBytesMax);
  const bool is_plain = text.find("=?") == std::string::npos &&
                        std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
  return is_plain ? text : encoded_words(text);
}

std::string mailbox_text(const std::string& setting) {
  const config::Mailbox mailbox = config::parse_mailbox(setting).value_or(config::Mailbox{});
  if (mailbox.name.empty()) return mailbox.address;
  const std::string name = one_line(mailbox.name, kSubjectBytesMax);
  const bool is_plain =
      std::ranges::all_of(name, [](char c) { return base::is_alphanumeric(c) || c == ' '; });
  return absl::StrCat(is_plain ? name : encoded_words(name), " <", mailbox.address, ">");
}

// Its headers and its body.
std::string mime_part(const char* type, const std::string& text) {
  constexpr std::size_t kLineLength = 76;
  const std::string encoded = absl::Base64Escape(text);
  std::string lines = absl::StrCat("Content-Type: ", type,
                                   "; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n");
  for (std::size_t at = 0; at < encoded.size(); at += kLineLength)
    absl::StrAppend(&lines, encoded.substr(at, kLineLength), "\r\n");
  return lines;
}

// Base64 has no hyphens, so the subtype can serve as the boundary.
std::string multipart(const std::string& subtype, const std::vector<std::string>& parts) {
  std::string text =
      absl::StrCat("Content-Type: multipart/", subtype, "; boundary=", subtype, "\r\n\r\n");
  for (const std::string& part : parts) absl::StrAppend(&text, "--", subtype, "\r\n", part);
  return absl::StrCat(text, "--", subtype, "--\r\n");
}

// Most mail programs align the table only in HTML.
std::string report_body(const Message& message, const std::string& text) {
  const std::string html =
      absl::StrReplaceAll(text, {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}});
  std::string body = multipart("alternative", {mime_part("text/plain", text),
                                               mime_part("text/html", "<pre>" + html + "</pre>")});
  if (message.report->rows == 0) return body;
  std::string name = message.rule.substr(0, 50) + "-" + message.report->time.substr(0, 10);
  std::ranges::replace_if(name, [](char c) { return !base::is_alphanumeric(c); }, '-');
  return multipart("mixed", {body, "Content-Disposition: attachment; filename=" + name +
                                       ".csv\r\n" + mime_part("text/csv", message.report->csv)});
}

}  // namespace

Bodies encode_email(const Envelope& envelope) {
  const config::ReceiverConfig& receiver = envelope.receiver;
  const Digest digest = make_digest(envelope.message, kMailLimits);
  std::vector<std::string> recipients(receiver.to.size());
  std::ranges::transform(receiver.to, recipients.begin(), mailbox_text);
  const std::string sender =
      config::parse_mailbox(receiver.from).value_or(config::Mailbox{}).address;
  std::string mail;
  const auto header = [&](const char* name, const std::string& value) {
    absl::StrAppend(&mail, name, ": ", value, "\r\n");
  };
  header("From", mailbox_text(receiver.from));
  header("To", absl::StrJoin(recipients, ",\r\n "));
  header("Subject", subject_of(digest));
  header("Date", event::format_time(envelope.message.created_ns, "%a, %d %b %Y %T +0000"));
  header("Message-ID", absl::StrCat("<", stable_hash(envelope.message.id), ".", receiver.name, "@",
                                    sender.substr(sender.find('@') + 1), ">"));
  header("Auto-Submitted", "auto-generated");
  header("MIME-Version", "1.0");
  const std::string link = digest.link.empty() ? "" : "Open the search: " + digest.link + "\n\n";
  const std::string text = absl::StrReplaceAll(
      absl::StrCat(entries_text(digest), "\n\n", link, digest.footer, "\n"), {{"\n", "\r\n"}});
  return {mail + (envelope.message.report ? report_body(envelope.message, text)
                                          : mime_part("text/plain", text))};
}

}  // namespace lynxdb::notify
