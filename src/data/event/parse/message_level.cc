#include "data/event/parse/message_level.h"

#include <algorithm>
#include <cstddef>
#include <optional>

#include "data/event/parse/guessed_time.h"
#include "data/event/parse/key_value.h"
#include "data/event/parse/terminal_text.h"
#include "data/event/parse/text_level.h"
#include "platform/base/ascii.h"

namespace lynxdb::event {
namespace {

constexpr std::size_t kMessageHeadBytes = 256;
constexpr std::size_t kMessageTimeBytes = 64;

bool begins_like_klog(std::string_view text) {
  return text.size() > 14 && text[5] == ' ' && text[8] == ':' && text[11] == ':' &&
         std::string_view("IWEF").find(text[0]) != std::string_view::npos &&
         std::ranges::all_of(text.substr(1, 4), base::is_digit);
}

// `Starting the server`. A shorter word may be a month or a weekday.
bool begins_like_sentence(std::string_view text) {
  std::size_t size = 0;
  while (size < text.size() && base::is_alpha(text[size])) ++size;
  return size > 3 && text[1] >= 'a' && size + 1 < text.size() && text[size] == ' ' &&
         text[size + 1] != ' ';
}

// The start of the first line of a JSON string, without half an escape.
std::string_view escaped_head(std::string_view raw) {
  std::size_t size = 0;
  while (size < std::min(raw.size(), kMessageHeadBytes)) {
    if (raw[size] == '\\' && raw[size + 1] == 'n') break;
    size += raw[size] != '\\' ? 1 : raw[size + 1] == 'u' ? 6 : 2;
  }
  return raw.substr(0, size);
}

std::string_view level_among_pairs(std::string_view head) {
  KeyValueScanner pairs(head);
  while (const std::optional<KeyValue> pair = pairs.next()) {
    const bool names_level = pair->key == "level" || pair->key == "lvl" || pair->key == "severity";
    if (names_level && !pair->is_in_url && is_level(pair->text)) return pair->text;
  }
  return {};
}

std::string_view level_of_head(std::string_view head, std::int64_t receipt_ns) {
  if (begins_like_klog(head)) return head.substr(0, 1);
  const TimestampDefaults defaults{.receipt_ns = receipt_ns};
  std::optional<FoundTimestamp> time = find_timestamp(head.substr(0, kMessageTimeBytes), defaults);
  if (time) {
    const std::string_view before = head.substr(0, time->begin);
    if (!is_log_header(before) && !is_double_colon_header(before)) time.reset();
  }
  const std::string_view text = time ? head.substr(std::min(time->end + 1, head.size())) : head;
  if (text.substr(0, text.find(' ')).find('=') != std::string_view::npos) {
    if (const std::string_view level = level_among_pairs(text); !level.empty()) return level;
  }
  const std::string_view level = level_of_line(head, time);
  if (time || level.empty()) return level;
  const std::size_t at = head.find(level);
  return at != std::string_view::npos && is_log_header(head.substr(0, at)) ? level
                                                                           : std::string_view();
}

}  // namespace

std::string_view level_of_message(const JsonString& message, const TimestampDefaults& defaults,
                                  Arena& arena) {
  const std::string_view head = message.raw.substr(0, kMessageHeadBytes);
  if (head.empty() || begins_like_sentence(head)) return {};
  if (!message.has_escapes || begins_like_klog(head) || head.find('\\') == std::string_view::npos)
    return level_of_head(head, defaults.receipt_ns);
  // The batch would keep the copy.
  static thread_local Arena scratch;
  constexpr std::size_t kScratchBytesMax = std::size_t{64} << 10U;
  if (scratch.memory_bytes() > kScratchBytesMax) scratch = Arena();
  const std::string_view raw = escaped_head(message.raw);
  if (raw.empty()) return {};
  const std::string_view level = level_of_head(shown_copy(raw, scratch), defaults.receipt_ns);
  return level.empty() ? level : arena.copy(level);
}

}  // namespace lynxdb::event
