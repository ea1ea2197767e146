#include "platform/base/units.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

#include "platform/base/ascii.h"
#include "platform/base/duration_units.h"
#include "platform/base/text.h"

namespace lynxdb::base {
namespace {

struct SizeUnit {
  std::string_view name;
  std::uint64_t factor;
};

constexpr std::array kSizeUnits = std::to_array<SizeUnit>({
    {"tb", 1ULL << 40U},
    {"tib", 1ULL << 40U},
    {"gb", 1ULL << 30U},
    {"gib", 1ULL << 30U},
    {"mb", 1ULL << 20U},
    {"mib", 1ULL << 20U},
    {"kb", 1ULL << 10U},
    {"kib", 1ULL << 10U},
    {"b", 1},
    {"", 1},
});

// The whole number in front of `text` and the spaces after it. No sign.
template <typename T>
std::optional<T> take_number(std::string_view& text) {
  if (text.empty() || !is_digit(text.front())) return std::nullopt;
  T number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{}) return std::nullopt;
  text = trim_start(text.substr(static_cast<std::size_t>(end - text.data())), " ");
  return number;
}

std::string_view take_unit_name(std::string_view& text) {
  std::size_t length = 0;
  while (length < text.size() && text[length] >= 'a' && text[length] <= 'z') ++length;
  const std::string_view name = text.substr(0, length);
  text = trim_start(text.substr(length), " ");
  return name;
}

Error not_a(std::string_view what, std::string_view text, std::string_view examples) {
  return Error{ErrorCode::kInvalidArgument,
               "'" + std::string(text) + "' is not a " + std::string(what),
               "use, for example, " + std::string(examples)};
}

}  // namespace

std::optional<std::int64_t> parse_duration_ns(std::string_view text) {
  text = trim(text, " ");
  if (text.empty()) return std::nullopt;
  std::int64_t total = 0;
  std::int64_t last_factor = std::numeric_limits<std::int64_t>::max();
  while (!text.empty()) {
    const auto number = take_number<std::int64_t>(text);
    if (!number) return std::nullopt;
    const DurationUnit* unit = duration_unit(take_unit_name(text), DurationSyntax::kPlain);
    if (unit == nullptr || unit->ns >= last_factor) return std::nullopt;
    std::int64_t part = 0;
    if (__builtin_mul_overflow(*number, unit->ns, &part)) return std::nullopt;
    if (__builtin_add_overflow(total, part, &total)) return std::nullopt;
    last_factor = unit->ns;
  }
  return total;
}

std::string duration_text(std::int64_t ns) {
  std::string text;
  for (const char* name : {"w", "d", "h", "m", "s", "ms", "us", "ns"}) {
    const std::int64_t unit_ns = duration_unit(name, DurationSyntax::kPlain)->ns;
    if (ns >= unit_ns) text += std::to_string(ns / unit_ns) + name;
    ns %= unit_ns;
  }
  return text.empty() ? "0s" : text;
}

Result<std::chrono::nanoseconds> parse_duration_setting(std::string_view text) {
  if (trim(text, " ") == "0") return std::chrono::nanoseconds(0);
  const auto ns = parse_duration_ns(text);
  if (!ns) return not_a("duration", text, "500ms, 30s, 5m, 1h30m or 7d");
  return std::chrono::nanoseconds(*ns);
}

Result<std::uint64_t> parse_size_bytes(std::string_view text) {
  constexpr std::string_view kExamples = "512, 64kb, 512mb or 4gb";
  const std::string lower = lower_case(trim(text, " "));
  std::string_view rest = lower;
  const auto number = take_number<std::uint64_t>(rest);
  const auto* unit = std::ranges::find(kSizeUnits, rest, &SizeUnit::name);
  if (!number || unit == kSizeUnits.end()) return not_a("size", text, kExamples);
  std::uint64_t bytes = 0;
  if (__builtin_mul_overflow(*number, unit->factor, &bytes)) return not_a("size", text, kExamples);
  return bytes;
}

std::string size_text(std::uint64_t bytes) {
  if (bytes == 0) return "0";
  for (const auto& unit : kSizeUnits) {
    if (unit.factor == 1) break;
    if (bytes % unit.factor == 0)
      return std::to_string(bytes / unit.factor) + std::string(unit.name);
  }
  return std::to_string(bytes);
}

}  // namespace lynxdb::base
