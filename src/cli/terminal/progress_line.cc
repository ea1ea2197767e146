#include "cli/terminal/progress_line.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "cli/terminal/console.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

constexpr std::chrono::milliseconds kPatience{400};
constexpr std::string_view kClearLine = "\r\x1b[K";
constexpr std::array<std::string_view, 4> kFrames = {"|", "/", "-", "\\"};

}  // namespace

void ProgressLine::show(Text text) {
  const base::MutexLock lock(mutex_);
  text_ = std::move(text);
}

void ProgressLine::draw() {
  const auto elapsed = std::chrono::steady_clock::now() - started_;
  const base::MutexLock lock(mutex_);
  if (!text_ || elapsed < kPatience) return;
  write_standard_error(fmt::format("{}{} {}", kClearLine, kFrames[frame_++ % kFrames.size()],
                                   for_standard_error(text_(output::duration_text(elapsed)))));
  drawn_ = true;
}

void ProgressLine::clear() {
  const base::MutexLock lock(mutex_);
  if (std::exchange(drawn_, false)) write_standard_error(kClearLine);
}

void ProgressLine::stop() {
  const base::MutexLock lock(mutex_);
  text_ = nullptr;
  if (std::exchange(drawn_, false)) write_standard_error(kClearLine);
}

}  // namespace lynxdb::cli
