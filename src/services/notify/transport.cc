#include "services/notify/transport.h"

#include <curl/curl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>

#include "platform/base/text.h"
#include "platform/client/address.h"
#include "platform/config/receiver_values.h"
#include "platform/curl/handles.h"
#include "services/notify/address_guard.h"
#include "services/notify/smtp.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kHeaderLineBytesMax = 4096;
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

std::string own_host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

class CurlTransfer {
 public:
  explicit CurlTransfer(const Transfer& transfer)
      : transfer_(transfer),
        unsent_(transfer.body),
        began_(transfer.clock->monotonic()),
        dialogue_(transfer.recipients, began_) {
    set_common_options();
    if (is_mail()) {
      set_mail_options();
    } else {
      set_http_options();
    }
  }

  Reply run() {
    if (setup_ != CURLE_OK) return {.failure = failure_text(setup_)};
    return is_mail() ? run_mail() : run_http();
  }

 private:
  bool is_mail() const { return transfer_.receiver.type == config::ReceiverType::kEmail; }

  Reply run_http() {
    const CURLcode code = multi_.perform(easy_, kCancelPoll, transfer_.is_cancelled);
    reply_.status = easy_.status();
    reply_.has_timed_out = code == CURLE_OPERATION_TIMEDOUT;
    if (code != CURLE_OK) reply_.failure = failure_text(code);
    if (code == CURLE_COULDNT_CONNECT && has_refused_address_ && !has_opened_socket_)
      reply_.failure =
          "the host's address is not public; ask an administrator to add it to the `networks` of "
          "the host's allowlist";
    if (code == CURLE_PEER_FAILED_VERIFICATION && transfer_.receiver.guard)
      reply_.failure = "the server does not trust the certificate, or it is for another host";
    return reply_;
  }

  // Only watch_mail() ends it early. libcurl blocks while it waits for the last replies, and it
  // would complete a half-sent mail if the transfer were simply removed.
  Reply run_mail() {
    CURLcode code = multi_.perform(easy_, kCancelPoll, [] { return false; });
    if (code == CURLE_ABORTED_BY_CALLBACK && is_overdue_) code = CURLE_OPERATION_TIMEDOUT;
    Reply reply = dialogue_.result(easy_.status(), code == CURLE_OK ? "" : failure_text(code));
    const bool has_given_up = code == CURLE_ABORTED_BY_CALLBACK || code == CURLE_OPERATION_TIMEDOUT;
    reply.has_login_failed = code == CURLE_LOGIN_DENIED || code == CURLE_AUTH_ERROR ||
                             (dialogue_.is_logging_in() && !has_given_up);
    return reply;
  }

  template <typename T>
  void set(CURLoption option, T value) {
    if (setup_ == CURLE_OK) setup_ = easy_.try_set(option, value);
  }

  void set_common_options() {
    const config::ReceiverConfig& receiver = transfer_.receiver;
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_PROTOCOLS_STR, is_mail() ? "smtp,smtps" : "http,https");
    set(CURLOPT_FORBID_REUSE, 1L);  // So that SMTP's QUIT is part of the transfer.
    if (is_mail() || client::is_loopback(transfer_.url)) set(CURLOPT_PROXY, "");
    if (receiver.guard) {
      // A proxy resolves the name itself, out of the guard's sight.
      if (!receiver.guard->uses_proxy) set(CURLOPT_PROXY, "");
      set(CURLOPT_OPENSOCKETFUNCTION, &open_guarded_socket);
      set(CURLOPT_OPENSOCKETDATA, this);
    }
    easy_.trust_authorities_of_environment();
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
    set(CURLOPT_URL, transfer_.url.c_str());
    set(CURLOPT_TIMEOUT_MS, static_cast<long>(transfer_.timeout.count()));
    set(CURLOPT_USERAGENT, "lynxdb");
    for (const std::string& header : transfer_.headers) list_.add(header);
    if (transfer_.receiver.type == config::ReceiverType::kPrometheus) {
      list_.add("Content-Type: application/x-protobuf");
      list_.add("Content-Encoding: snappy");
      list_.add("X-Prometheus-Remote-Write-Version: 0.1.0");
      list_.add("User-Agent: lynxdb/" LYNXDB_RELEASE);
    } else if (!transfer_.body.empty()) {
      list_.add("Content-Type: " + transfer_.receiver.content_type);
    }
    list_.add("Expect:");
    set(CURLOPT_HTTPHEADER, list_.get());
    if (transfer_.body.empty()) return;
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(transfer_.body.size()));
    set(CURLOPT_POSTFIELDS, transfer_.body.data());
  }

  void set_mail_options() {
    const config::ReceiverConfig& receiver = transfer_.receiver;
    const std::string from =
        config::parse_mailbox(receiver.from).value_or(config::Mailbox{}).address;
    set(CURLOPT_URL, with_ehlo_name(transfer_.url, own_host_name(), from).c_str());
    if (!transfer_.login_options.empty())
      set(CURLOPT_LOGIN_OPTIONS, transfer_.login_options.c_str());
    // A relay's certificate is often self-signed, so optional TLS is tried only for a password.
    const auto optional_tls = receiver.username.empty() ? CURLUSESSL_NONE : CURLUSESSL_TRY;
    set(CURLOPT_USE_SSL, static_cast<long>(receiver.requires_tls ? CURLUSESSL_ALL : optional_tls));
    set(CURLOPT_MAIL_FROM, ("<" + from + ">").c_str());
    for (const std::string& recipient : transfer_.recipients) list_.add("<" + recipient + ">");
    set(CURLOPT_MAIL_RCPT, list_.get());
    set(CURLOPT_MAIL_RCPT_ALLLOWFAILS, 1L);  // One closed mailbox must not silence the others.
    set(CURLOPT_UPLOAD, 1L);
    set(CURLOPT_READFUNCTION, &give_mail);
    set(CURLOPT_READDATA, this);
    set_mail_time_limits();
  }

  void set_mail_time_limits() {
    constexpr long kBeyondOursSeconds = 30L * 60;
    set(CURLOPT_CONNECTTIMEOUT, kBeyondOursSeconds);  // It includes the greeting and the login.
    set(CURLOPT_SERVER_RESPONSE_TIMEOUT, kBeyondOursSeconds);
    set(CURLOPT_SOCKOPTFUNCTION, &limit_connecting);
    set(CURLOPT_XFERINFOFUNCTION, &watch_mail);
    set(CURLOPT_XFERINFODATA, this);
    set(CURLOPT_NOPROGRESS, 0L);
    set(CURLOPT_DEBUGFUNCTION, &take_command);
    set(CURLOPT_DEBUGDATA, this);
    set(CURLOPT_VERBOSE, 1L);
  }

  // Sees each address that libcurl is about to connect to, whatever the name resolved to before.
  static curl_socket_t open_guarded_socket(void* self, curlsocktype /*purpose*/,
                                           curl_sockaddr* peer) {
    auto& transfer = *static_cast<CurlTransfer*>(self);
    const void* const generic = &peer->addr;
    const base::IpAddress address =
        peer->family == AF_INET6
            ? base::IpAddress::of_bytes(&static_cast<const sockaddr_in6*>(generic)->sin6_addr, 16)
            : base::IpAddress::of_bytes(&static_cast<const sockaddr_in*>(generic)->sin_addr, 4);
    const bool is_allowed = may_connect(*transfer.transfer_.receiver.guard, address);
    transfer.has_opened_socket_ |= is_allowed;
    transfer.has_refused_address_ |= !is_allowed;
    return is_allowed ? ::socket(peer->family, peer->socktype | SOCK_CLOEXEC, peer->protocol)
                      : CURL_SOCKET_BAD;
  }

  // An address that does not answer is given up after about seven seconds, for the next one.
  static int limit_connecting(void* /*unused*/, curl_socket_t socket, curlsocktype /*purpose*/) {
    const int retries = 2;
    ::setsockopt(socket, IPPROTO_TCP, TCP_SYNCNT, &retries, sizeof retries);
    return CURL_SOCKOPT_OK;
  }

  // Called at least once a second.
  static int watch_mail(void* self, curl_off_t /*download_total*/, curl_off_t /*downloaded*/,
                        curl_off_t /*upload_total*/, curl_off_t /*uploaded*/) {
    auto& mail = *static_cast<CurlTransfer*>(self);
    const base::Clock::Monotonic now = mail.transfer_.clock->monotonic();
    mail.is_overdue_ |=
        mail.dialogue_.is_overdue(now) || now - mail.began_ >= mail.transfer_.timeout;
    return mail.is_overdue_ || mail.transfer_.is_cancelled() ? 1 : 0;
  }

  static int take_command(CURL* /*handle*/, curl_infotype type, char* data, std::size_t size,
                          void* self) {
    auto& mail = *static_cast<CurlTransfer*>(self);
    if (type == CURLINFO_HEADER_OUT)
      mail.dialogue_.sent({data, size}, mail.transfer_.clock->monotonic());
    return 0;
  }

  static std::size_t give_mail(char* room, std::size_t size, std::size_t count, void* self) {
    std::string_view& unsent = static_cast<CurlTransfer*>(self)->unsent_;
    const std::size_t copied = unsent.copy(room, size * count);
    unsent.remove_prefix(copied);
    return copied;
  }

  static std::size_t take_body(char* data, std::size_t size, std::size_t count, void* self) {
    auto& transfer = *static_cast<CurlTransfer*>(self);
    std::string& body = transfer.reply_.body;
    body.append(data, std::min(size * count, transfer.transfer_.reply_bytes_max - body.size()));
    return size * count;
  }

  // An HTTP header, or an SMTP reply.
  static std::size_t take_line(char* data, std::size_t size, std::size_t count, void* self) {
    constexpr std::string_view kRetryAfter = "retry-after:";
    auto& transfer = *static_cast<CurlTransfer*>(self);
    const std::string line(data, std::min(size * count, kHeaderLineBytesMax));
    if (transfer.is_mail())
      transfer.dialogue_.received(line, transfer.transfer_.clock->monotonic());
    if (base::lower_case(line).starts_with(kRetryAfter))
      transfer.reply_.retry_after = line.substr(kRetryAfter.size());
    return size * count;
  }

  const Transfer& transfer_;
  std::string_view unsent_;
  const base::Clock::Monotonic began_;
  SmtpDialogue dialogue_;
  bool is_overdue_ = false;
  bool has_opened_socket_ = false;
  bool has_refused_address_ = false;
  Reply reply_;
  CURLcode setup_ = CURLE_OK;
  curl::List list_;
  curl::Easy easy_;
  curl::Multi multi_;
};

}  // namespace

Reply perform(const Transfer& transfer) { return CurlTransfer(transfer).run(); }

}  // namespace lynxdb::notify
