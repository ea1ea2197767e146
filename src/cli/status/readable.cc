#include "cli/status/readable.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <ctime>

#include "cli/terminal/console.h"
#include "query/output/number_text.h"
#include "query/output/utf8.h"

namespace lynxdb::cli::status {
namespace {

std::string scaled(double value, double step, const std::array<std::string_view, 5>& units) {
  std::size_t unit = 0;
  for (; value >= 999.5 && unit + 1 < units.size(); ++unit) value /= step;
  return fmt::format("{:.{}f}{}", value, unit > 0 && value < 99.95 ? 1 : 0, units[unit]);
}

}  // namespace

std::string printable(const Json& string) { return visible_text(string.text()); }

std::optional<std::int64_t> time_ns_of(const Json& string) {
  std::tm parts{};
  const std::string text = string.text();
  if (::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts) == nullptr) return std::nullopt;
  constexpr std::int64_t kSecondsMax = 9'000'000'000;
  return std::clamp<std::int64_t>(::timegm(&parts), 0, kSecondsMax) * 1'000'000'000;
}

std::string readable_bytes(double bytes) {
  return scaled(bytes, 1024, {" B", " KB", " MB", " GB", " TB"});
}

std::string readable_count(double count) {
  if (count >= 1e6) return scaled(count, 1000, {"", "K", "M", "B", "T"});
  if (count > 0 && count < 10 && count != std::floor(count)) return fmt::format("{:.1f}", count);
  return output::with_thousands_separators(fmt::format("{:.0f}", count));
}

std::string readable_seconds(double seconds) {
  const auto whole = static_cast<std::int64_t>(std::clamp(seconds, 0.0, 1e12));
  if (whole < 60) return fmt::format("{}s", whole);
  if (whole < 3600) return fmt::format("{}m", whole / 60);
  if (whole < 86'400) return fmt::format("{}h {}m", whole / 3600, whole % 3600 / 60);
  return fmt::format("{}d {}h", whole / 86'400, whole % 86'400 / 3600);
}

std::string readable_percent(double percent) { return fmt::format("{:.0f}%", percent); }

std::string quota_warning(const Json& quota) {
  return "the " + quota["kind"].text() + " '" + quota["name"].text() +
         (quota["state"].text() == "throttled"
              ? "' is over its ingest_rate"
              : "' has used " + quota["percent"].compact() + "% of its daily_bytes");
}

std::string joined(const std::vector<std::string>& parts, std::string_view separator) {
  std::string text;
  for (const std::string& part : parts)
    if (!part.empty()) text.append(text.empty() ? "" : separator).append(part);
  return text;
}

std::vector<std::string> wrapped(std::string_view text, std::size_t width) {
  std::vector<std::string> lines;
  while (!text.empty()) {
    std::string_view line = output::prefix_of_width(text, std::max<std::size_t>(width, 2));
    const std::size_t space = text.substr(0, line.size() + 1).rfind(' ');
    if (line.size() < text.size() && space != std::string_view::npos && space > 0)
      line = line.substr(0, space);
    lines.emplace_back(line);
    text.remove_prefix(std::min(text.find_first_not_of(' ', line.size()), text.size()));
  }
  return lines;
}

std::string clipped(std::string_view text, std::size_t width) {
  if (output::display_width(text) <= width) return std::string(text);
  return std::string(output::prefix_of_width(text, std::max<std::size_t>(width, 1) - 1)) + "…";
}

}  // namespace lynxdb::cli::status
