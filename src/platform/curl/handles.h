// Owners of libcurl's handles, and the set-up that all HTTP clients share. Creating the first
// handle loads and initialises the library. Each object belongs to one thread at a time, except for
// Multi::wake(). Running out of memory fails a check.
#pragma once

#include <curl/curl.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/check.h"

namespace lynxdb::curl {

// Thread-safe. Only needed to load the library earlier than the first handle would.
void initialise();

// Request headers or mail recipients. It must outlive the transfer that uses it.
class List {
 public:
  List() = default;
  ~List();
  List(const List&) = delete;
  List& operator=(const List&) = delete;

  void add(const std::string& line);
  curl_slist* get() const { return list_; }

 private:
  curl_slist* list_ = nullptr;
};

// The options of a transfer, and the connections that earlier transfers left open.
class Easy {
 public:
  Easy();
  ~Easy();
  Easy(const Easy&) = delete;
  Easy& operator=(const Easy&) = delete;

  // For options that libcurl may refuse, such as a protocol that it was built without.
  template <typename T>
  [[nodiscard]] CURLcode try_set(CURLoption option, T value) {
    return curl_easy_setopt(handle_, option, value);
  }
  template <typename T>
  void set(CURLoption option, T value) {
    LYNXDB_CHECK(try_set(option, value) == CURLE_OK);
  }

  // Replaces all options with those of a plain HTTP/1.1 request, and keeps the connections.
  void reset_for_http(const std::string& url);
  // Honours SSL_CERT_FILE and SSL_CERT_DIR. Part of reset_for_http(); a later CURLOPT_CAINFO wins.
  void trust_authorities_of_environment();
  // Zero means libcurl's default for `connect`, and no limit for `total`.
  void set_timeouts(std::chrono::milliseconds connect, std::chrono::milliseconds total);
  // Borrows `body`, so that libcurl can send it again if an idle connection turns out to be dead.
  void set_body(std::string_view body);

  // The last HTTP or SMTP status received, or 0.
  int status() const;
  CURL* get() const { return handle_; }

 private:
  CURL* handle_;
};

// Runs transfers that can be cancelled. It keeps their connections open.
class Multi {
 public:
  Multi();
  ~Multi();
  Multi(const Multi&) = delete;
  Multi& operator=(const Multi&) = delete;

  // Runs the transfer to its end, or until `is_cancelled`, which gives CURLE_ABORTED_BY_CALLBACK.
  // That is asked first, at least once per `poll_interval`, and after wake().
  CURLcode perform(Easy& easy, std::chrono::milliseconds poll_interval,
                   const std::function<bool()>& is_cancelled);
  void wake();

  // The steps of perform(), for several transfers at once. Each is removed before it is destroyed.
  void add(Easy& easy);
  void remove(Easy& easy);
  // Works on them, and returns one that has ended with its result. Otherwise waits up to `wait`
  // for the network. After a failure of libcurl itself, the handle is null.
  std::optional<std::pair<CURL*, CURLcode>> step(std::chrono::milliseconds wait);

 private:
  CURLM* handle_;
};

// Collects the lines that libcurl passes to its header callback.
class HeaderCollector {
 public:
  static constexpr std::size_t kBytesMax = std::size_t{64} << 10U;

  // Adds a header to `headers`, with its name in lower case and its value trimmed. A status line
  // clears them, because it follows an interim response or a resent request. False once all lines
  // together exceed kBytesMax.
  bool add(std::string_view line, std::vector<std::pair<std::string, std::string>>& headers);

 private:
  std::size_t bytes_ = 0;
};

}  // namespace lynxdb::curl
