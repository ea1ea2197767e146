// What nodes ask each other about their queries, jobs and tails (docs/formats/live.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/base/text.h"
#include "services/auth/audience.h"
#include "services/messages/fixed_frame.h"

namespace lynxdb::queries {

// Stands for a job whose result is gone.
inline constexpr std::string_view kExpiredJob = R"({"status":"expired"})";

struct ActivityLines {
  std::vector<std::string> items{};  // Activity::json().

  std::string encode() const {
    std::string lines;
    for (const std::string& item : items) lines.append(item).push_back('\n');
    return lines;
  }
  static Result<ActivityLines> decode(std::string_view bytes) {
    ActivityLines lines;
    while (!bytes.empty()) lines.items.emplace_back(base::take_until(bytes, '\n'));
    return lines;
  }
};

template <std::uint8_t Type>
struct ActivityMessage {
  static constexpr std::uint8_t kType = Type;
  using Reply = ActivityLines;

  auth::Viewer viewer;
  std::string id{};  // Empty for a list.
  std::uint64_t offset = 0;
  std::uint64_t limit = 0;  // Rows of its result, for GetActivity.

  std::string encode() const {
    return messages::FixedFrame{viewer.sees_all, viewer.key_id, id, offset, limit}.encode();
  }
  static Result<ActivityMessage> decode(std::string_view bytes) {
    const messages::FixedFrame frame = TRY(messages::FixedFrame::decode(bytes));
    return ActivityMessage{{frame.flag, frame.text}, frame.id, frame.first, frame.second};
  }
};

using ListRunning = ActivityMessage<1>;
using ListJobs = ActivityMessage<2>;
using GetActivity = ActivityMessage<3>;
using CancelActivity = ActivityMessage<4>;
using ListSlowQueries = ActivityMessage<5>;

}  // namespace lynxdb::queries
