#include "query/files/clock_dates.h"

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace lynxdb::query {

Result<> find_dates(ByteStream& input, event::TimeProbe& probe, event::InputTraits& traits) {
  constexpr std::size_t kPieceBytes = std::size_t{1} << 20U;
  constexpr std::size_t kStartBytes = 256;  // All that matters of a line.
  std::optional<std::int64_t> last = traits.first_time_ns;
  std::string text;
  while (true) {
    const std::size_t kept = text.size();
    text.resize(kept + kPieceBytes);
    const std::size_t n = TRY(input.read(std::span(text).subspan(kept)));
    text.resize(kept + n);
    const std::size_t lines = n == 0 ? text.size() : text.rfind('\n') + 1;
    last = probe.last_time(std::string_view(text).substr(0, lines), traits, last);
    if (n == 0) break;
    text.erase(0, lines);
    if (text.size() > kPieceBytes) text.resize(kStartBytes);
  }
  probe.set_last_clock(traits, *last);
  return {};
}

}  // namespace lynxdb::query
