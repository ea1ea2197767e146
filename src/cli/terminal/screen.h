// For commands that show something again and again, in place.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "cli/session.h"
#include "platform/base/result.h"

namespace lynxdb::cli {

struct RepeatFlags {
  std::optional<std::string> every;
};

// Of --every. Errors: kInvalidArgument.
Result<std::chrono::milliseconds> repeat_interval(const Session& session,
                                                  std::chrono::milliseconds usual);

// Lines under a title, cut to the terminal. What it showed before the first stays above.
void show_screen(std::string_view title, std::string_view lines, bool is_first);

}  // namespace lynxdb::cli
