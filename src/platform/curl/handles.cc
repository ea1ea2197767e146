#include "platform/curl/handles.h"

#include <cstdlib>

#include "platform/base/text.h"

namespace lynxdb::curl {

void initialise() {
  static const CURLcode initialised = curl_global_init(CURL_GLOBAL_DEFAULT);
  LYNXDB_CHECK(initialised == CURLE_OK);
}

List::~List() { curl_slist_free_all(list_); }

void List::add(const std::string& line) {
  list_ = curl_slist_append(list_, line.c_str());
  LYNXDB_CHECK(list_ != nullptr);
}

Easy::Easy() {
  initialise();
  handle_ = curl_easy_init();
  LYNXDB_CHECK(handle_ != nullptr);
}

Easy::~Easy() { curl_easy_cleanup(handle_); }

void Easy::reset_for_http(const std::string& url) {
  curl_easy_reset(handle_);
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  set(CURLOPT_TCP_NODELAY, 1L);
  set(CURLOPT_TCP_KEEPALIVE, 1L);
  set(CURLOPT_URL, url.c_str());
  // Otherwise libcurl resolves `..` in a name, which would also invalidate an S3 signature.
  set(CURLOPT_PATH_AS_IS, 1L);
  trust_authorities_of_environment();
}

void Easy::trust_authorities_of_environment() {
  // The curl program reads these variables, but its library does not.
  for (const auto& [variable, option] :
       {std::pair("SSL_CERT_FILE", CURLOPT_CAINFO), std::pair("SSL_CERT_DIR", CURLOPT_CAPATH)})
    if (const char* const path = std::getenv(variable); path != nullptr && *path != '\0')
      set(option, path);
}

void Easy::set_timeouts(std::chrono::milliseconds connect, std::chrono::milliseconds total) {
  set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(connect.count()));
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(total.count()));
}

void Easy::set_body(std::string_view body) {
  set(CURLOPT_POST, 1L);
  // With a null pointer, libcurl would read the body from standard input.
  set(CURLOPT_POSTFIELDS, body.data() == nullptr ? "" : body.data());
  set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
}

int Easy::status() const {
  long status = 0;
  curl_easy_getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
  return static_cast<int>(status);
}

Multi::Multi() {
  initialise();
  handle_ = curl_multi_init();
  LYNXDB_CHECK(handle_ != nullptr);
}

Multi::~Multi() { curl_multi_cleanup(handle_); }

CURLcode Multi::perform(Easy& easy, std::chrono::milliseconds poll_interval,
                        const std::function<bool()>& is_cancelled) {
  add(easy);
  std::optional<std::pair<CURL*, CURLcode>> ended;
  while (!ended && !is_cancelled()) ended = step(poll_interval);
  remove(easy);
  return ended ? ended->second : CURLE_ABORTED_BY_CALLBACK;
}

void Multi::add(Easy& easy) {
  LYNXDB_CHECK(curl_multi_add_handle(handle_, easy.get()) == CURLM_OK);
}

void Multi::remove(Easy& easy) { curl_multi_remove_handle(handle_, easy.get()); }

std::optional<std::pair<CURL*, CURLcode>> Multi::step(std::chrono::milliseconds wait) {
  int count = 0;
  if (curl_multi_perform(handle_, &count) != CURLM_OK) return {{nullptr, CURLE_OUT_OF_MEMORY}};
  while (const CURLMsg* message = curl_multi_info_read(handle_, &count))
    if (message->msg == CURLMSG_DONE) return {{message->easy_handle, message->data.result}};
  curl_multi_poll(handle_, nullptr, 0, static_cast<int>(wait.count()), nullptr);
  return std::nullopt;
}

void Multi::wake() { curl_multi_wakeup(handle_); }

bool HeaderCollector::add(std::string_view line,
                          std::vector<std::pair<std::string, std::string>>& headers) {
  bytes_ += line.size();
  if (bytes_ > kBytesMax) return false;
  if (line.starts_with("HTTP/")) headers.clear();
  if (const std::size_t colon = line.find(':'); colon != std::string_view::npos)
    headers.emplace_back(base::lower_case(line.substr(0, colon)),
                         base::trim(line.substr(colon + 1), base::kBlanksAndNewlines));
  return true;
}

}  // namespace lynxdb::curl
