// How serious a text line says that it is (docs/guide/ingest.md, "Text").
#pragma once

#include <optional>
#include <string_view>

#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// The first whole word in the first 128 bytes of `text` that is a level: TRACE DEBUG INFO NOTICE
// WARN WARNING ERROR ERR FATAL CRIT CRITICAL ALERT EMERG PANIC FINE FINER FINEST SEVERE VERBOSE and
// the short ones of Serilog, in upper case, or in brackets in any. As written; empty when there is
// none.
std::string_view find_level(std::string_view text);

// Whether `word` is one of these, the long ones in any letter case.
bool is_level(std::string_view word);

// Of `INFO: started`, as java.util.logging writes it below a line with the time; else empty.
std::string_view level_of_second_line(std::string_view line);

// What PostgreSQL writes where others have INFO.
inline constexpr std::string_view kPostgresLog = "LOG";

// The level of an event whose time stands at `time`: of its letter before the time, of a word with
// a colon at the front, or the one that find_level() finds behind the time, else before it. Further
// lines are about something else. It may be kPostgresLog. URLs are skipped, and four-letter forms
// and level_marks.h count.
std::string_view level_of_text(std::string_view text, const std::optional<FoundTimestamp>& time);

// The same for a whole line, where stunnel's tag, a mark beside the time or a late column counts
// too.
std::string_view level_of_line(std::string_view text, const std::optional<FoundTimestamp>& time);

// The level of a syslog line without a PRI, whose tag may state it.
std::string_view level_of_syslog(std::string_view line, std::string_view message);

}  // namespace lynxdb::event
