#include "platform/client/event_source.h"

#include <algorithm>
#include <utility>

#include "platform/base/text.h"

namespace lynxdb::client {

Result<> EventSource::add(std::string_view bytes) {
  constexpr std::size_t kEventBytesMax = std::size_t{256} << 20U;
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    line_ += bytes.substr(0, end);
    if (line_.size() + event_.data.size() > kEventBytesMax)
      return Error{ErrorCode::kOutOfBudget, "the server sent an unterminated event"};
    if (end == std::string_view::npos) break;
    bytes.remove_prefix(end + 1);
    TRY(take_line(line_));
    line_.clear();
  }
  return {};
}

Result<> EventSource::take_line(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (line.empty()) return on_event_(std::exchange(event_, {}));
  const std::string_view field = base::take_until(line, ':');
  if (line.starts_with(' ')) line.remove_prefix(1);
  if (field == "event") event_.name = line;
  if (field == "id") event_.id = line;
  if (field == "data") event_.data.append(event_.data.empty() ? "" : "\n").append(line);
  return {};
}

}  // namespace lynxdb::client
