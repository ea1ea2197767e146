#include "cli/terminal/server_log.h"

#include <fmt/format.h>

#include <array>
#include <string>

#include "cli/terminal/console.h"
#include "data/event/json_writer.h"
#include "data/event/value.h"
#include "services/auth/token.h"

namespace lynxdb::cli {
namespace {

constexpr std::array kLogLevelNames = {"DEBUG", "INFO", "WARN", "ERROR"};
constexpr std::int64_t kMillisecond = 1'000'000;

}  // namespace

void ServerLog::write(config::LogLevel level, std::string_view text) const {
  if (level < level_.load(std::memory_order_relaxed)) return;
  const std::int64_t now_ns = base::real_clock().wall_ns();
  std::string time;
  event::append_timestamp(now_ns - now_ns % kMillisecond, time);
  const std::string_view name = kLogLevelNames.at(static_cast<std::size_t>(level));
  event::JsonObject json;
  const bool is_json = format_ == config::LogFormat::kJson;
  if (is_json) json.member("time", time).member("level", name).member("message", text);
  const std::string line = is_json ? json.finish() : fmt::format("{} {} {}", time, name, text);
  // Wherever it goes now, a log ends up on a terminal. A line feed could also forge a report.
  write_standard_error(auth::redacted(visible_text(line, "\t")) + '\n');
}

}  // namespace lynxdb::cli
