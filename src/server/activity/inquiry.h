// A question about queries and jobs, which a node asks itself and all others
// (docs/formats/live.md).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::server {

// Its answer is lines of JSON: an Activity each. Of kRates it is RateHistory::line().
struct Inquiry {
  enum class Verb : std::uint8_t {
    kListRunning = 1,
    kListJobs = 2,
    kGet = 3,
    kCancel = 4,
    kListSlow = 5,
    kRates = 6,
    kShippers = 7,    // Answered with shippers::encode_report().
    kDeletes = 8,     // Apply the newest deletes. The answer is empty.
    kAlerts = 12,     // `owner` is an audience. Answered by AlertRoutes::answer().
    kReceivers = 13,  // Answered with encode_receiver_report().
    // Answered by DataControl (docs/formats/usage.md).
    kPipelines = 20,
    kUsage = 21,
    kQuotas = 22,
    kKeyQueries = 23,
  };
  Verb verb = Verb::kListRunning;
  bool sees_all = false;
  std::string owner{};  // Else only those of this key.
  std::string id{};
  std::uint64_t offset = 0;
  std::uint64_t limit = 0;
};

// The answer about a job whose result is gone.
inline constexpr std::string_view kExpiredJob = R"({"status":"expired"})";

std::string encode(const Inquiry& inquiry);
// Any bytes. Errors: kCorruption.
Result<Inquiry> decode_inquiry(std::string_view bytes);

struct NodeAnswer {
  std::string node;
  Result<std::string> answer;
};

// Asks the other nodes that may know; blocks for seconds at most.
using AskNodes = std::function<std::vector<NodeAnswer>(const Inquiry& inquiry)>;

}  // namespace lynxdb::server
