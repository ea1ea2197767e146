#include "data/event/parse/cri_line.h"

#include <cstring>

#include "platform/base/ascii.h"

namespace lynxdb::event {
namespace {

constexpr std::size_t kTimeBytesMin = 20;  // 2026-01-05T10:00:00Z
constexpr std::size_t kTimeBytesMax = 35;  // With nine digits of a fraction and +hh:mm.

}  // namespace

std::optional<CriLine> read_cri_line(std::string_view line) {
  if (line.size() < kTimeBytesMin || !base::is_digit(line[0])) return std::nullopt;
  if (line[4] != '-' || line[10] != 'T') return std::nullopt;
  const std::size_t space = line.substr(0, kTimeBytesMax + 1).find(' ', kTimeBytesMin);
  if (space > kTimeBytesMax || space + 1 >= line.size() || line[space + 1] != 's')
    return std::nullopt;
  CriLine out;
  out.time = line.substr(0, space);
  std::string_view rest = line.substr(space + 1);
  if (rest.size() < 7 ||
      (std::memcmp(rest.data(), "stdout ", 7) != 0 && std::memcmp(rest.data(), "stderr ", 7) != 0))
    return std::nullopt;
  out.stream = rest.substr(0, 6);
  rest.remove_prefix(7);

  // More tags may follow the first one: `P:tag:tag`.
  if (rest.empty() || (rest[0] != 'P' && rest[0] != 'F')) return std::nullopt;
  out.is_partial = rest[0] == 'P';
  const std::size_t end = rest.size() > 1 && rest[1] == ' ' ? 1 : rest.find_first_of(" \r\n");
  const std::string_view tags = rest.substr(0, end);
  if (tags.size() > 1 && tags[1] != ':') return std::nullopt;
  if (end == std::string_view::npos || rest[end] != ' ') return out;  // An empty line.
  rest.remove_prefix(end + 1);
  out.text = rest.substr(0, rest.find('\n'));
  return out;
}

}  // namespace lynxdb::event
