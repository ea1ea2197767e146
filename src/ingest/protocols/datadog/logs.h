// The body of POST /api/v2/logs, and the answers to it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "ingest/core/records.h"
#include "ingest/protocols/batch_times.h"
#include "platform/base/result.h"

namespace lynxdb::protocols::datadog {

// What a request says of all its logs. Tags add to their own; the rest is for those without.
struct Shared {
  std::string_view ddtags{};
  std::string_view ddsource{};
  std::string_view service{};
  std::string_view hostname{};
  std::optional<std::int64_t> time_ns{};
  BatchTimes* times = nullptr;  // If set, gets the time of each log.
};

// An array of objects, or objects one behind the other; any bytes. Objects without members, with
// which the agent tries its connection, are no logs. Errors: kParse, and then none is to be stored.
Result<> read_logs(std::string_view body, const Shared& shared, ingest::Records& records);
// text/plain: a log in each line.
void read_text_logs(std::string_view body, const Shared& shared, ingest::Records& records);

// `{}`, or how many logs were not stored, and why.
std::string accepted_json(const ingest::RecordsOutcome& outcome);
std::string error_json(int status, std::string_view title, std::string_view detail);

}  // namespace lynxdb::protocols::datadog
