// HTTP over libcurl: connections are kept and used again, and so many requests run at once.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/s3/http.h"

namespace lynxdb::curl {
class Multi;
}

namespace lynxdb::s3 {

// Thread-safe; send() blocks. Errors: kUnavailable (no connection, or it broke: the request may
// have been carried out), kTimeout, kCancelled, kCorruption (a longer body than asked for),
// kInvalidArgument (the server's certificate is not trusted). Any status is a success here.
class CurlClient {
 public:
  struct Options {
    std::size_t connections_max = 32;  // More callers wait for their turn.
    std::string ca_file{};             // PEM; empty: the system's.
  };

  explicit CurlClient(Options options);
  virtual ~CurlClient();  // Nobody may be in send().

  virtual Result<HttpResponse> send(const HttpRequest& request);  // Tests answer in its place.
  // What is under way and everything later fails with kCancelled, within about a second.
  void cancel();

 private:
  using Handle = curl::Multi;  // It keeps a connection; used by one thread at a time.

  // Null after cancel().
  std::unique_ptr<Handle> take() EXCLUDES(mutex_);
  void give_back(std::unique_ptr<Handle> handle) EXCLUDES(mutex_);

  const Options options_;
  std::atomic<bool> cancelled_{false};
  base::Mutex mutex_;
  base::CondVar changed_;
  std::vector<std::unique_ptr<Handle>> idle_ GUARDED_BY(mutex_);  // The last one is the warmest.
  std::size_t in_use_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::s3
