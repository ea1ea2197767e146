// The LynxDB side of an import from a log store. The imported events carry a `_sourcetype` of their
// own, so that they can be counted among whatever else the index holds.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "cli/follow/delivery.h"
#include "cli/import/log_store.h"

namespace lynxdb::cli {

// Belongs to one thread. Errors are those of answers::body_of().
class ImportTarget {
 public:
  struct Options {
    client::HttpClient::Options client;
    std::string index;
    std::string sourcetype;
    std::function<void(const std::string&)> warn;
  };
  explicit ImportTarget(Options options);

  // Zero for unlimited, and after a warning if the key may not see it.
  Result<std::chrono::seconds> retention();
  Result<std::uint64_t> count_imported(Period period);
  Result<std::uint64_t> count_all(Period period);
  // Sends a batch of the store's records. Rejected events only cause a warning.
  std::optional<FollowDelivery::Failure> attempt(const LogStore& store, const follow::Batch& batch);

 private:
  Result<client::Response> send(client::Request request);
  Result<std::uint64_t> count(const std::string& filter, Period period);

  const Options options_;
  client::HttpClient client_;
  int warnings_ = 0;
};

}  // namespace lynxdb::cli
