#include "services/notify/transport.h"

#include <absl/strings/ascii.h>
#include <curl/curl.h>

#include <algorithm>
#include <memory>

#include "platform/base/check.h"
#include "platform/client/address.h"
#include "platform/config/receiver_values.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kReplyBytesMax = 4096;
constexpr int kCancelPollMs = 100;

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
    LYNXDB_CHECK(easy_ != nullptr && multi_ != nullptr);
    set_common_options();
    if (is_mail()) {
      set_mail_options();
    } else {
      set_http_options();
    }
  }

  Reply run() {
    if (setup_ != CURLE_OK) return {.failure = failure_text(setup_)};
    LYNXDB_CHECK(curl_multi_add_handle(multi_.get(), easy_.get()) == CURLM_OK);
    int running = 1;
    while (!transfer_.is_cancelled() && curl_multi_perform(multi_.get(), &running) == CURLM_OK &&
           running != 0)
      curl_multi_poll(multi_.get(), nullptr, 0, kCancelPollMs, nullptr);
    int left = 0;
    const CURLMsg* done = curl_multi_info_read(multi_.get(), &left);
    const CURLcode code = done == nullptr ? CURLE_ABORTED_BY_CALLBACK : done->data.result;
    long status = 0;
    curl_easy_getinfo(easy_.get(), CURLINFO_RESPONSE_CODE, &status);
    curl_multi_remove_handle(multi_.get(), easy_.get());
    reply_.status = static_cast<int>(status);
    if (code != CURLE_OK) reply_.failure = failure_text(code);
    return reply_;
  }

 private:
  bool is_mail() const { return transfer_.receiver.type == config::ReceiverType::kEmail; }

  template <typename T>
  void set(CURLoption option, T value) {
    if (setup_ == CURLE_OK) setup_ = curl_easy_setopt(easy_.get(), option, value);
  }

  void add_to_list(const std::string& line) {
    list_.reset(curl_slist_append(list_.release(), line.c_str()));
    LYNXDB_CHECK(list_ != nullptr);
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
    for (const std::string& header : transfer_.headers) add_to_list(header);
    add_to_list("Content-Type: application/json");
    add_to_list("Expect:");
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
    for (const std::string& recipient : receiver.to) add_to_list(path(recipient));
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
    if (absl::AsciiStrToLower(line).starts_with(kRetryAfter))
      transfer.reply_.retry_after = line.substr(kRetryAfter.size());
    return size * count;
  }

  const Transfer& transfer_;
  std::string_view unsent_;
  Reply reply_;
  CURLcode setup_ = CURLE_OK;
  std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> list_{nullptr, curl_slist_free_all};
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> easy_{curl_easy_init(), curl_easy_cleanup};
  std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi_{curl_multi_init(),
                                                               curl_multi_cleanup};
};

}  // namespace

Reply perform(const Transfer& transfer) {
  static const CURLcode initialised = curl_global_init(CURL_GLOBAL_DEFAULT);
  LYNXDB_CHECK(initialised == CURLE_OK);
  return CurlTransfer(transfer).run();
}

}  // namespace lynxdb::notify
