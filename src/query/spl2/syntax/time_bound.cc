#include "query/spl2/syntax/time_bound.h"

#include <fmt/format.h>

#include <array>
#include <charconv>

#include "data/event/time/time_expression.h"
#include "platform/base/ascii.h"

namespace lynxdb::spl2 {
namespace {

// Numbers with these characters between them, and nothing else; each has 1 to 4 digits.
template <std::size_t kCount>
std::optional<std::array<int, kCount>> read_numbers(std::string_view text,
                                                    const char (&separators)[kCount]) {
  constexpr std::ptrdiff_t kDigitsMax = 4;
  std::array<int, kCount> numbers{};
  const char* position = text.data();
  const char* const end = position + text.size();
  for (std::size_t i = 0; i < kCount; ++i) {
    if (i > 0 && (position == end || *position++ != separators[i - 1])) return std::nullopt;
    if (position == end || *position < '0' || *position > '9') return std::nullopt;
    const auto [stop, error] = std::from_chars(position, end, numbers[i]);
    if (error != std::errc{} || stop - position > kDigitsMax) return std::nullopt;
    position = stop;
  }
  if (position != end) return std::nullopt;
  return numbers;
}

std::optional<std::string> time_of_day(int hour, int minute, int second) {
  if (hour > 23 || minute > 59 || second > 59) return std::nullopt;
  return fmt::format("@d+{}h{}m{}s", hour, minute, second);
}

std::string in_plain_form(std::string_view written, std::string_view offset) {
  if (const auto n = read_numbers(written, "//:::"))
    return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}{}", (*n)[2], (*n)[0], (*n)[1], (*n)[3],
                       (*n)[4], (*n)[5], offset);
  if (const auto n = read_numbers(written, "// ::"))
    return in_plain_form(
        fmt::format("{}/{}/{}:{}:{}:{}", (*n)[0], (*n)[1], (*n)[2], (*n)[3], (*n)[4], (*n)[5]),
        offset);
  if (const auto n = read_numbers(written, "//"); n && (*n)[2] >= 1970)
    return in_plain_form(fmt::format("{}:0:0:0", written), offset);
  if (const auto n = read_numbers(written, "::"))
    if (auto time = time_of_day((*n)[0], (*n)[1], (*n)[2])) return *std::move(time);
  if (const auto n = read_numbers(written, ":"))
    if (auto time = time_of_day((*n)[0], (*n)[1], 0)) return *std::move(time);
  return std::string(written);
}

}  // namespace

std::string with_splunk_time_forms(std::string_view written) {
  if (written == "rt" || written == "rtnow") return "now";
  if (written.starts_with("rt-") || written.starts_with("rt+")) written.remove_prefix(2);
  std::string text(written);
  if (text.size() > 1 && (text[0] == '-' || text[0] == '+') && base::is_alpha(text[1]))
    text.insert(1, "1");
  if (text.size() > 1 && text[0] == '-' &&
      text.find_first_not_of("0123456789", 1) == std::string::npos)
    text += 's';
  return text;
}

std::optional<std::string> time_bound(std::string_view written, const std::string& zone) {
  std::string text = in_plain_form(written, zone.empty() ? "Z" : "");
  // Whether it is a time does not depend on the clock.
  if (!event::try_time_expression(text, 0)) return std::nullopt;
  return zone.empty() || names_zone(text) ? text : text + " in " + zone;
}

}  // namespace lynxdb::spl2
