// The pieces of a syslog header. Functions named take_* remove what they read from the front of
// `text`; all is borrowed from it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "data/event/column.h"

namespace lynxdb::event {

inline constexpr std::array<std::string_view, 8> kSeverityNames = {
    "emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"};

// `<0>` to `<191>`; nullopt (nothing taken) for anything else.
std::optional<std::int64_t> take_priority(std::string_view& text);

// Up to the next space, which is taken too.
std::string_view take_word(std::string_view& text);
void skip_spaces(std::string_view& text);

struct SyslogTag {
  std::string_view app_name;
  std::string_view procid;  // Empty when there is none.
};

// `app:`, `app[pid]:`, `app[pid]`, `app version:`, with the spaces behind it. The name may hold
// what PAM adds: `sshd(pam_unix)[19939]:`. Dashes that login programs put before the name are
// skipped.
std::optional<SyslogTag> take_tag(std::string_view& text);

// Whether a line without a PRI that begins with an ISO 8601 time is a syslog daemon's
// (`2026-12-20T10:00:01.123456+01:00 web-1 sshd[1201]: text`). Applications begin their lines with
// such times, too: a level or a thread is no host, and a tag without a pid counts only behind a
// time as daemons write it. The time itself is not checked.
bool is_iso_syslog(std::string_view line);

// Whether `host` and `message`, which follow the time of a line without PRI and tag, are what a
// syslog daemon writes for a network device, and not the first words of an application's message.
bool is_untagged_message(std::string_view host, std::string_view message);
// The same of a whole line that begins with a daemon's ISO 8601 time.
bool is_untagged_iso_syslog(std::string_view line);

// `heroku logs`: an ISO time, then `app[web.1]: ` or `heroku[router]: `.
bool is_heroku_line(std::string_view line);

// "last message repeated 3 times", which has no tag.
bool is_repeat_notice(std::string_view message);

// Bytes of the structured data at the start of `text`: `-`, or `[id name="value" ...]...`.
std::optional<std::size_t> structured_data_size(std::string_view text);

struct StructuredParam {
  std::string_view id;
  std::string_view name;
  std::string_view value;  // With its escapes.
};

// Walks structured data, up to the first pair that is cut or malformed.
class StructuredData {
 public:
  explicit StructuredData(std::string_view data) : rest_(data) {}
  std::optional<StructuredParam> next();

 private:
  std::string_view rest_;
  std::string_view id_;
};

// `\"`, `\\` and `\]` without their backslash; others keep it.
std::string_view unescape_param(std::string_view value, Arena& arena);

}  // namespace lynxdb::event
