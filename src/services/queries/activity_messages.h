// What nodes ask each other about their queries, jobs and tails (docs/formats/live.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "services/auth/audience.h"
#include "services/messages/fixed_frame.h"

namespace lynxdb::queries {

// Stands for a job whose result is gone.
inline constexpr std::string_view kExpiredJob = R"({"status":"expired"})";

struct ActivityLines {
  std::vector<std::string> items{};  // Activity::json().

  std::string encode() const;
  static Result<ActivityLines> decode(std::string_view bytes);
};

template <std::uint8_t Type>
struct ListActivities {
  static constexpr std::uint8_t kType = Type;
  using Reply = ActivityLines;

  auth::Viewer viewer;

  std::string encode() const {
    return messages::FixedFrame{viewer.sees_all, viewer.key_id}.encode();
  }
  static Result<ListActivities> decode(std::string_view bytes) {
    const messages::FixedFrame frame = TRY(messages::FixedFrame::decode(bytes));
    return ListActivities{{frame.flag, frame.text}};
  }
};

using ListRunning = ListActivities<1>;
using ListJobs = ListActivities<2>;
using ListSlowQueries = ListActivities<5>;

struct GetActivity {
  static constexpr std::uint8_t kType = 3;
  using Reply = ActivityLines;

  auth::Viewer viewer;
  std::string id;
  std::uint64_t offset = 0;
  std::uint64_t limit = 0;  // Rows of its result.

  std::string encode() const;
  static Result<GetActivity> decode(std::string_view bytes);
};

struct CancelActivity {
  static constexpr std::uint8_t kType = 4;
  using Reply = ActivityLines;

  auth::Viewer viewer;
  std::string id;

  std::string encode() const;
  static Result<CancelActivity> decode(std::string_view bytes);
};

}  // namespace lynxdb::queries
