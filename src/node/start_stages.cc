#include "node/start_stages.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace lynxdb::node {

std::function<void(std::uint64_t, std::uint64_t)> log_stage(StartProgressPtr progress) {
  return [progress = std::move(progress)](std::uint64_t read_bytes, std::uint64_t all_bytes) {
    const double done = static_cast<double>(read_bytes) /
                        static_cast<double>(std::max<std::uint64_t>(all_bytes, 1));
    progress->set(
        {.waits_for = "log",
         .reason = fmt::format("reading its log, {} of {} MB", read_bytes >> 20U, all_bytes >> 20U),
         .done = done});
  };
}

}  // namespace lynxdb::node
