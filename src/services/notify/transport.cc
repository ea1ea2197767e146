#include "services/notify/transport.h"

#include <curl/curl.h>

#include <algorithm>
#include <chrono>

#include "platform/base/text.h"
#include "platform/client/address.h"
#include "platform/config/receiver_values.h"
#include "platform/curl/handles.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kReplyBytesMax = 4096;
constexpr std::chrono::milliseconds kCancelPoll{100};

std::string failure_text(CURLcode code) {
  switch (code) {
    case CURLE_OPERATION_TIMEDOUT:
      return "timed out";
    case CURLE_COULDNT_CONNECT:
      return "cannot connect";
    case CURLE_COULDNT_RESOLVE_HOST:
      return "cannot resolve the host name";
    case CURLE_PEER_FAILED_VERIFICATION:
      return "the certificate is not trusted or is for another host; for a private CA, set ca_file";
    case CURLE_SSL_CACERT_BADFILE:
      return "cannot load the CA certificates; check ca_file";
    case CURLE_USE_SSL_FAILED:
      return "the mail server does not offer STARTTLS; to send unencrypted, set require_tls: false";
    default:
      return curl_easy_strerror(code);  // The detailed text could quote the URL.
  }
}

class CurlTransfer {
 public:
  explicit CurlTransfer(const Transfer& transfer) : transfer_(transfer), unsent_(transfer.body) {
    set_common_options();
    if (is_mail()) {
      set_mail_options();
    } else {
      set_http_options();
    }
  }

  Reply run() {
    if (setup_ != CURLE_OK) return {.failure = failure_text(setup_)};
    const CURLcode code = multi_.perform(easy_, kCancelPoll, transfer_.is_cancelled);
    reply_.status = easy_.status();
    if (code != CURLE_OK) reply_.failure = failure_text(code);
    return reply_;
  }

 private:
  bool is_mail() const { return transfer_.receiver.type == config::ReceiverType::kEmail; }

  template <typename T>
  void set(CURLoption option, T value) {
    if (setup_ == CURLE_OK) setup_ = easy_.try_set(option, value);
  }

  void set_common_options() {
    const config::ReceiverConfig& receiver = transfer_.receiver;
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_PROTOCOLS_STR, is_mail() ? "smtp,smtps" : "http,https");
    set(CURLOPT_URL, transfer_.url.c_str());
    set(CURLOPT_TIMEOUT_MS, static_cast<long>(transfer_.timeout.count()));
    set(CURLOPT_FORBID_REUSE, 1L);  // So that the timeout also covers SMTP's QUIT.
    if (is_mail() || client::is_loopback(transfer_.url)) set(CURLOPT_PROXY, "");
    if (!receiver.ca_file.empty()) set(CURLOPT_CAINFO, receiver.ca_file.c_str());
    if (!receiver.username.empty()) {
      set(CURLOPT_USERNAME, receiver.username.c_str());
      set(CURLOPT_PASSWORD, receiver.password.c_str());
    }
    set(CURLOPT_WRITEFUNCTION, &take_body);
    set(CURLOPT_WRITEDATA, this);
    set(CURLOPT_HEADERFUNCTION, &take_line);
    set(CURLOPT_HEADERDATA, this);
  }

  void set_http_options() {
    set(CURLOPT_USERAGENT, "lynxdb");
    if (transfer_.body.empty()) return;
    for (const std::string& header : transfer_.headers) list_.add(header);
    list_.add("Content-Type: application/json");
    list_.add("Expect:");
    set(CURLOPT_HTTPHEADER, list_.get());
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(transfer_.body.size()));
    set(CURLOPT_POSTFIELDS, transfer_.body.data());
  }

  void set_mail_options() {
    const config::ReceiverConfig& receiver = transfer_.receiver;
    const auto path = [](const std::string& mailbox) {
      return "<" + config::parse_mailbox(mailbox).value_or(config::Mailbox{}).address + ">";
    };
    // A relay's certificate is often self-signed, so optional TLS is tried only for a password.
    const curl_usessl optional_tls = receiver.username.empty() ? CURLUSESSL_NONE : CURLUSESSL_TRY;
    set(CURLOPT_USE_SSL, static_cast<long>(receiver.requires_tls ? CURLUSESSL_ALL : optional_tls));
    set(CURLOPT_MAIL_FROM, path(receiver.from).c_str());
    for (const std::string& recipient : receiver.to) list_.add(path(recipient));
    set(CURLOPT_MAIL_RCPT, list_.get());
    set(CURLOPT_MAIL_RCPT_ALLLOWFAILS, 1L);  // One closed mailbox must not silence the others.
    set(CURLOPT_UPLOAD, 1L);
    set(CURLOPT_READFUNCTION, &give_mail);
    set(CURLOPT_READDATA, this);
  }

  static std::size_t give_mail(char* room, std::size_t size, std::size_t count, void* self) {
    std::string_view& unsent = static_cast<CurlTransfer*>(self)->unsent_;
    const std::size_t copied = unsent.copy(room, size * count);
    unsent.remove_prefix(copied);
    return copied;
  }

  static std::size_t take_body(char* data, std::size_t size, std::size_t count, void* self) {
    std::string& body = static_cast<CurlTransfer*>(self)->reply_.body;
    body.append(data, std::min(size * count, kReplyBytesMax - body.size()));
    return size * count;
  }

  // An HTTP header, or an SMTP reply.
  static std::size_t take_line(char* data, std::size_t size, std::size_t count, void* self) {
    constexpr std::string_view kRetryAfter = "retry-after:";
    auto& transfer = *static_cast<CurlTransfer*>(self);
    const std::string line(data, std::min(size * count, kReplyBytesMax));
    if (transfer.is_mail() && (line.starts_with('4') || line.starts_with('5')))
      transfer.reply_.body = line;
    if (base::lower_case(line).starts_with(kRetryAfter))
      transfer.reply_.retry_after = line.substr(kRetryAfter.size());
    return size * count;
  }

  const Transfer& transfer_;
  std::string_view unsent_;
  Reply reply_;
  CURLcode setup_ = CURLE_OK;
  curl::List list_;
  curl::Easy easy_;
  curl::Multi multi_;
};

}  // namespace

Reply perform(const Transfer& transfer) { return CurlTransfer(transfer).run(); }

}  // namespace lynxdb::notify
