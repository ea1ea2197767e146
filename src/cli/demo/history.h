// The day before a demo starts. Shortly before its end, a deployment makes orders fail until it is
// rolled back.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "cli/ingest/line_batches.h"
#include "platform/base/result.h"

namespace lynxdb::cli {

// Events per second at the end of the history. Live events at a much higher rate would look like a
// graver incident than the planted one.
inline constexpr std::uint64_t kDemoHistoryRate = 5;

using SendDemoBatch =
    std::function<Result<>(std::string_view source, const std::string& host, const LineBatch&)>;

// Always the same events, apart from their times. Errors: the first one of `send`.
Result<> make_demo_history(std::int64_t end_ns, const SendDemoBatch& send);

}  // namespace lynxdb::cli
