#include "data/event/parse/syslog_scan.h"

#include <algorithm>
#include <array>

#include "data/event/parse/key_value.h"
#include "data/event/parse/text.h"
#include "platform/base/ascii.h"
#include "platform/base/byte_set.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

constexpr std::size_t kTagBytesMax = 128;

using base::is_digit;

// One `name="value"` at the start of `text`; its parts and its size.
std::size_t scan_param(std::string_view text, StructuredParam& out) {
  const std::size_t equals = text.find_first_of("= ]\"");
  if (equals == std::string_view::npos || equals == 0 || text[equals] != '=') return 0;
  if (equals + 1 >= text.size() || text[equals + 1] != '"') return 0;
  const std::size_t begin = equals + 2;
  for (std::size_t i = begin; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      out.name = text.substr(0, equals);
      out.value = text.substr(begin, i - begin);
      return i + 1;
    }
  }
  return 0;
}

std::size_t id_size(std::string_view text) {
  return std::min(text.find_first_of(" ]=\""), text.size());
}

}  // namespace

std::optional<std::int64_t> take_priority(std::string_view& text) {
  if (!text.starts_with('<')) return std::nullopt;
  std::int64_t value = 0;
  std::size_t i = 1;
  for (; i < text.size() && i <= 3 && is_digit(text[i]); ++i) value = value * 10 + (text[i] - '0');
  if (i == 1 || i >= text.size() || text[i] != '>' || value > 191) return std::nullopt;
  text.remove_prefix(i + 1);
  return value;
}

std::string_view take_word(std::string_view& text) { return base::take_until(text, ' '); }

void skip_spaces(std::string_view& text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
}

std::optional<SyslogTag> take_tag(std::string_view& text) {
  std::string_view rest = text;
  if (rest.starts_with("-- ")) rest.remove_prefix(3);
  const auto ends_name = [](char c) { return c == ' ' || c == ':' || c == '['; };
  const auto end = static_cast<std::size_t>(std::ranges::find_if(rest, ends_name) - rest.begin());
  if (end == rest.size() || end == 0 || end > kTagBytesMax) return std::nullopt;
  SyslogTag tag{.app_name = rest.substr(0, end), .procid = {}};
  if (tag.app_name.find('\n') != std::string_view::npos) return std::nullopt;
  const char after = rest[end];
  rest.remove_prefix(end);
  if (after == '[') {
    const std::size_t close = rest.find(']');
    if (close > kTagBytesMax) return std::nullopt;  // npos, too.
    tag.procid = rest.substr(1, close - 1);
    if (tag.procid.empty() || tag.procid.find(' ') != std::string_view::npos) return std::nullopt;
    rest.remove_prefix(close + 1);
    if (rest.starts_with(':')) rest.remove_prefix(1);
    if (!rest.empty() && rest.front() != ' ') return std::nullopt;
  } else if (after == ':') {
    rest.remove_prefix(1);
    // "10:30" and "http://x" are no tags.
    if (!rest.empty() && rest.front() != ' ') return std::nullopt;
  } else {
    // "syslogd 1.4.1: restart": the word behind the name is its version and stays in the message.
    const std::string_view version = rest.substr(1, rest.find(' ', 1) - 1);
    if (version.size() < 2 || !is_digit(version.front()) || version.back() != ':')
      return std::nullopt;
  }
  skip_spaces(rest);
  text = rest;
  return tag;
}

namespace {

constexpr std::size_t kIsoSeconds = 19;  // 2026-12-20T10:00:01
constexpr std::size_t kIsoBytesMax = 35;

// The time ends as rsyslog, syslog-ng and the journal write it: with an offset, its fraction in
// microseconds or none.
bool is_time_of_daemon(std::string_view time) {
  const std::size_t zone = time.find_first_of("+-", kIsoSeconds);
  return zone == kIsoSeconds || (zone == kIsoSeconds + 7 && time[kIsoSeconds] == '.');
}

constexpr base::ByteSet kHostChars = base::byte_set("-._:", base::is_alphanumeric);
constexpr base::ByteSet kProgramChars = base::byte_set("-._/()@+", base::is_alphanumeric);

bool is_host_name(std::string_view word) {
  return !word.ends_with(':') && !is_level(word) &&
         word.find_first_not_of("0123456789") != std::string_view::npos;
}

}  // namespace

bool is_iso_syslog(std::string_view line) {
  if (line.size() <= kIsoSeconds || !is_digit(line[0]) || line[4] != '-' || line[10] != 'T')
    return false;
  const std::size_t time_end = line.find(' ', kIsoSeconds);
  if (time_end == kIsoSeconds || time_end > kIsoBytesMax) return false;  // npos, too.
  const std::size_t host_end = base::run_end(line, time_end + 1, kHostChars);
  if (host_end >= line.size() || line[host_end] != ' ') return false;
  std::size_t tag = host_end;
  while (tag < line.size() && line[tag] == ' ') ++tag;
  const std::size_t tag_end = base::run_end(line, tag, kProgramChars);
  if (tag_end >= line.size() || tag_end == tag) return false;
  const char after = line[tag_end];
  const bool repeats = after == ' ' && is_repeat_notice(line.substr(tag));
  if (after != ':' && after != '[' && !repeats) return false;  // Most text is told by now.

  const std::string_view time = line.substr(0, time_end);
  const std::string_view name = line.substr(tag, tag_end - tag);
  const auto begins_zone = [](char c) { return c == 'Z' || c == '+' || c == '-'; };
  if (std::ranges::none_of(time.substr(kIsoSeconds), begins_zone)) return false;
  if (!is_host_name(line.substr(time_end + 1, host_end - time_end - 1)) || is_level(name))
    return false;
  if (repeats) return true;
  if (after == '[') {
    const std::string_view pid = line.substr(tag_end + 1, line.find(']', tag_end) - tag_end - 1);
    return !pid.empty() && std::ranges::all_of(pid, is_digit);
  }
  const bool is_tag = tag_end + 1 == line.size() || line[tag_end + 1] == ' ';
  return is_tag && is_time_of_daemon(time) && name.find('.') == std::string_view::npos;
}

bool is_untagged_message(std::string_view host, std::string_view message) {
  constexpr std::array<std::string_view, 13> kDeviceFormats = {
      "CEF:",    "LEEF:",        "date=",       "logver=", "srcip=", "src=", "devname=",
      "device=", "device_name=", "id=firewall", "1,20",    "%",      ": %"};
  if (host.empty() || !base::is_alphanumeric(host.front()) ||
      base::run_end(host, 0, kHostChars) != host.size())
    return false;
  // `fw-1`, `gw2`, `192.0.2.1` or `fw.example.com`, before pairs or JSON.
  const bool is_like_machine =
      (base::is_alpha(host.front()) && std::ranges::any_of(host, is_digit)) ||
      (std::ranges::count(host, '.') >= 2 && std::ranges::none_of(host, base::is_upper));
  const bool is_structured =
      is_like_machine && (message.starts_with('{') ||
                          message.substr(base::run_end(message, 0, kHostChars)).starts_with('='));
  const auto begins = [message](std::string_view format) {
    return message.starts_with(format.front()) && message.starts_with(format);
  };
  return (is_structured || std::ranges::any_of(kDeviceFormats, begins)) && is_host_name(host);
}

bool is_untagged_iso_syslog(std::string_view line) {
  if (line.size() <= kIsoBytesMax || line[10] != 'T' || line[4] != '-') return false;
  const char zone = line[line[kIsoSeconds] == '.' ? kIsoSeconds + 7 : kIsoSeconds];
  if ((zone != '+' && zone != '-') || !is_time_of_daemon(take_word(line))) return false;
  const std::string_view host = take_word(line);
  if (is_level(host)) return false;
  skip_spaces(line);
  return is_untagged_message(host, line);
}

bool is_heroku_line(std::string_view line) {
  if (line.size() <= kIsoSeconds || !is_digit(line[0]) || line[4] != '-' || line[10] != 'T')
    return false;
  const std::size_t time_end = line.find(' ', kIsoSeconds);
  if (time_end > kIsoBytesMax) return false;  // npos, too.
  const std::string_view source = line.substr(time_end + 1);
  if (!source.starts_with("app[") && !source.starts_with("heroku[")) return false;
  const std::size_t close = source.find_first_of("] ");
  return close != std::string_view::npos && source.substr(close).starts_with("]: ");
}

bool is_repeat_notice(std::string_view message) {
  return message.starts_with("last message repeated ") || message.starts_with("message repeated ");
}

std::optional<std::size_t> structured_data_size(std::string_view text) {
  if (text.starts_with('-') && (text.size() == 1 || text[1] == ' ')) return 1;
  std::string_view rest = text;
  while (rest.starts_with('[')) {
    rest.remove_prefix(1);
    const std::size_t id = id_size(rest);
    if (id == 0) return std::nullopt;
    rest.remove_prefix(id);
    while (rest.starts_with(' ')) {
      skip_spaces(rest);
      if (rest.starts_with(']')) break;
      StructuredParam ignored;
      const std::size_t size = scan_param(rest, ignored);
      if (size == 0) return std::nullopt;
      rest.remove_prefix(size);
    }
    if (!rest.starts_with(']')) return std::nullopt;
    rest.remove_prefix(1);
  }
  const std::size_t size = text.size() - rest.size();
  const bool ends = size > 0 && (rest.empty() || rest.front() == ' ');
  return ends ? std::optional(size) : std::nullopt;
}

std::optional<StructuredParam> StructuredData::next() {
  while (!rest_.empty()) {
    const char c = rest_.front();
    if (c == '[') {
      rest_.remove_prefix(1);
      const std::size_t id = id_size(rest_);
      id_ = rest_.substr(0, id);
      rest_.remove_prefix(id);
      continue;
    }
    if (c == ' ' || c == ']') {
      rest_.remove_prefix(1);
      continue;
    }
    StructuredParam param;
    const std::size_t size = scan_param(rest_, param);
    if (size == 0) break;
    rest_.remove_prefix(size);
    param.id = id_;
    return param;
  }
  return std::nullopt;
}

std::string_view unescape_param(std::string_view value, Arena& arena) {
  if (value.find('\\') == std::string_view::npos) return value;
  return unescape_some(value, "\"\\]", "\"\\]", arena);
}

}  // namespace lynxdb::event
