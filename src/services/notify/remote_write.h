// Request bodies of Prometheus' remote write protocol, version 1.0.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "services/notify/message.h"

namespace lynxdb::notify {

struct RemoteWrite {
  std::string body{};
  std::vector<std::string> series{};  // Those with a value, encoded and sorted.
};

// One sample for each of `values`, whose labels must be valid in Prometheus, and a stale marker for
// each other series of the `previous` request.
RemoteWrite encode_remote_write(const std::map<Labels, double>& values,
                                const std::vector<std::string>& previous, std::int64_t time_ns);

}  // namespace lynxdb::notify
