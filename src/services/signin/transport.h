// Calls to a provider.
#pragma once

#include <set>
#include <string>

#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/client/http_client.h"

namespace lynxdb::signin {

struct Call {
  std::string url;
  std::string authorization{};  // The header, or "".
  std::string form{};           // Not "": a POST.
  std::string ca_file{};        // "": the system's authorities.
};

// Thread-safe.
class Transport {
 public:
  virtual ~Transport() = default;
  // Blocks. Any status is a success here. Errors: kUnavailable.
  virtual Result<client::Response> send(const Call& call) = 0;
};

// A call may take 10 seconds and its answer 1 MB. Redirects are not followed.
class HttpTransport final : public Transport {
 public:
  Result<client::Response> send(const Call& call) override EXCLUDES(mutex_);
  // Calls under way and all later ones fail at once.
  void stop() EXCLUDES(mutex_);

 private:
  base::Mutex mutex_;
  bool is_stopped_ GUARDED_BY(mutex_) = false;
  std::set<client::HttpClient*> calling_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::signin
