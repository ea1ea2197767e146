// One HTTP request and its answer, as CurlClient takes and gives them.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::s3 {

using Headers = std::vector<std::pair<std::string, std::string>>;

struct HttpRequest {
  std::string method = "GET";
  std::string url;
  Headers headers{};
  std::string_view body{};  // Borrowed while send() runs.
  std::size_t response_bytes_max = 1U << 20U;
  std::chrono::milliseconds connect_max{5'000};
  std::chrono::milliseconds stall_max{20'000};  // Without a byte in either direction.
  std::chrono::milliseconds total_max{300'000};
  bool direct = false;  // Past any proxy of the environment.
  // If not null, set to whether a server took the connection and the request, also on failure.
  bool* was_sent = nullptr;
  // If set, it is asked once when `hedge_after` has passed without a whole answer. On true the
  // request is sent again on another connection, and a success there ends the first.
  std::function<bool()> may_hedge{};
  std::chrono::milliseconds hedge_after{0};
};

struct HttpResponse {
  int status = 0;
  Headers headers{};  // Names in lower case.
  std::string body{};

  // "" when there is none; the first when there are several.
  std::string_view header(std::string_view name) const {
    for (const auto& [known, value] : headers) {
      if (known == name) return value;
    }
    return {};
  }
};

}  // namespace lynxdb::s3
