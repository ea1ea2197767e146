#include "data/event/parse/syslog.h"

#include <algorithm>
#include <string>

#include "data/event/parse/syslog_scan.h"
#include "data/event/parse/text.h"
#include "platform/base/ascii.h"
#include "platform/base/utf8.h"

namespace lynxdb::event {

namespace {

// `dnsmasq[5]:`
bool has_pid(std::string_view tag) {
  const std::size_t open = tag.find('[');
  if (open == 0 || open == std::string_view::npos || !tag.ends_with("]:")) return false;
  const std::string_view pid = tag.substr(open + 1, tag.size() - open - 3);
  return !pid.empty() && pid.find_first_not_of("0123456789") == std::string_view::npos;
}

void set_int(BatchAssembler& assembler, Slot slot, std::int64_t value) {
  if (assembler.is_field(slot)) assembler.set(slot, ValueView::integer(value));
}

}  // namespace

std::optional<Wrapper> SyslogReader::add_with_pri(std::string_view line) {
  Header header;
  if (!scan_with_pri(line, defaults_, header)) return std::nullopt;
  return add(header);
}

std::optional<std::int64_t> SyslogReader::time_of(std::string_view line,
                                                  const TimestampDefaults& defaults) {
  Header header;
  return scan_with_pri(line, defaults, header) ? header.time_ns : std::nullopt;
}

std::optional<SyslogReader::Header> SyslogReader::header_of(std::string_view line,
                                                            const TimestampDefaults& defaults) {
  Header header;
  const bool fits = line.starts_with('<') ? scan_with_pri(line, defaults, header)
                                          : scan_rfc5424(line, defaults, header) ||
                                                scan_rfc3164(line, false, defaults, header);
  return fits ? std::optional(header) : std::nullopt;
}

bool SyslogReader::scan_with_pri(std::string_view text, const TimestampDefaults& defaults,
                                 Header& header) {
  header.priority = take_priority(text);
  return header.priority &&
         (scan_rfc5424(text, defaults, header) || scan_rfc3164(text, true, defaults, header) ||
          scan_cisco(text, defaults, header));
}

std::optional<Wrapper> SyslogReader::add_without_pri(std::string_view line) {
  Header header;
  if (!scan_rfc3164(line, false, defaults_, header)) return std::nullopt;
  return add(header);
}

std::optional<Wrapper> SyslogReader::add_bare_pri(std::string_view line) {
  Header header;
  header.priority = take_priority(line);
  if (!header.priority) return std::nullopt;
  header.message = line;
  const std::optional<SyslogTag> tag = take_tag(line);
  if (tag && base::is_alpha(tag->app_name.front()) && !is_level(tag->app_name)) {
    header.app_name = tag->app_name;
    header.procid = tag->procid;
    header.message = line;
  }
  return add(header);
}

bool SyslogReader::scan_rfc5424(std::string_view text, const TimestampDefaults& defaults,
                                Header& header) {
  if (!text.starts_with("1 ")) return false;
  text.remove_prefix(2);
  const std::string_view time = take_word(text);
  if (time != "-") {
    const std::optional<FoundTimestamp> found = iso_timestamp_at(time, defaults);
    if (!found || found->end != time.size()) return false;
    header.time_ns = found->ns;
  }
  header.host = take_word(text);
  const std::string_view after_host = text;
  header.app_name = take_word(text);
  header.procid = take_word(text);
  header.msgid = take_word(text);
  const std::optional<std::size_t> data_size = structured_data_size(text);
  if (!data_size && !text.starts_with('[') && header.time_ns && !header.host.empty()) {
    // Some senders omit the structured data, and some everything after the host.
    const std::string_view names = after_host.substr(0, after_host.size() - text.size());
    const bool has_names =
        !header.msgid.empty() && names.find_first_of("=|{") == std::string_view::npos;
    if (!has_names) header.app_name = header.procid = header.msgid = {};
    header.message = has_names ? text : after_host;
    if (header.message.starts_with(base::kByteOrderMark))
      header.message.remove_prefix(base::kByteOrderMark.size());
    return true;
  }
  if (header.msgid.empty() || text.empty()) return false;
  if (!data_size) {
    // Senders cut long messages anywhere. The whole pairs are fields, and all of it is the message.
    if (!text.starts_with('[')) return false;
    header.structured_data = header.message = text;
    return true;
  }
  header.structured_data = text.substr(0, *data_size);
  text.remove_prefix(*data_size);
  if (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  header.message = text;
  return true;
}

bool SyslogReader::scan_rfc3164(std::string_view text, bool has_pri,
                                const TimestampDefaults& defaults, Header& header) {
  std::optional<FoundTimestamp> time = bsd_timestamp_at(text, defaults);
  // ISO times in files belong to all kinds of formats; after a PRI they can only be syslog's.
  const bool is_heroku = !time && !has_pri && is_heroku_line(text);
  if (!time && (has_pri || is_heroku || is_iso_syslog(text) || is_untagged_iso_syslog(text)))
    time = iso_timestamp_at(text, defaults);
  if (!time) return false;
  header.time_ns = time->ns;
  text.remove_prefix(time->end);
  if (text.starts_with(':')) text.remove_prefix(1);  // Some network gear ends the time so.
  if (!text.starts_with(' ')) return false;
  skip_spaces(text);

  // Messages of the machine itself may lack the host: then the tag comes first.
  std::string_view after_host = text;
  const std::string_view host = take_word(after_host);
  const bool host_is_tag = host.ends_with(':');
  if (!has_pri && is_level(host.substr(0, host.find('[')))) return false;
  if (!host_is_tag) {
    header.host = host;
    text = after_host;
    skip_spaces(text);
    if (has_pri && text.starts_with(": %")) text.remove_prefix(2);  // Cisco's firewalls.
  } else if (!has_pri && !is_heroku && !has_pid(host)) {
    return false;
  }
  const std::optional<SyslogTag> tag = take_tag(text);
  if (tag) {
    header.app_name = tag->app_name;
    header.procid = tag->procid;
  } else if (!has_pri && !is_repeat_notice(text) && !is_untagged_message(header.host, text)) {
    return false;
  }
  header.message = text;
  return !header.host.empty() || tag.has_value();
}

// The time may lack, or be that since the start: `45: 1d02h: %SYS-5-CONFIG_I: Configured`.
bool SyslogReader::scan_cisco(std::string_view text, const TimestampDefaults& defaults,
                              Header& header) {
  constexpr std::size_t kHeaderMax = 128;
  const std::size_t end = text.substr(0, kHeaderMax).find(": %");
  if (end == std::string_view::npos) return false;
  std::string_view before = text.substr(0, end);
  const std::size_t number = std::min(before.find_first_not_of("0123456789"), before.size());
  if (number != before.size()) {
    if (!before.substr(number).starts_with(": ")) return false;
    before.remove_prefix(number + 2);
    std::string_view after_host = before;
    const std::string_view host = take_word(after_host);
    if (host.size() > 1 && host.ends_with(':')) {
      header.host = host.substr(0, host.size() - 1);
      before = after_host;
    }
    // Marks of a clock that was not set.
    if (before.starts_with('*') || before.starts_with('.')) before.remove_prefix(1);
    const std::optional<FoundTimestamp> time = find_timestamp(before, defaults);
    if (time && time->begin == 0) header.time_ns = time->ns;
  }
  text.remove_prefix(end + 2);
  if (const std::optional<SyslogTag> tag = take_tag(text)) header.app_name = tag->app_name;
  header.message = text;
  return true;
}

void SyslogReader::set_header(const Header& header) {
  if (header.priority) {
    set_int(assembler_, kSlotFacility, *header.priority / 8);
    set_int(assembler_, kSlotSeverity, *header.priority % 8);
    assembler_.set_text(kSlotLevel, kSeverityNames[static_cast<std::size_t>(*header.priority % 8)]);
  }
  assembler_.set_text(kSlotAppName, header.app_name);
  assembler_.set_text(kSlotProcid, header.procid);
  assembler_.set_text(kSlotMsgid, header.msgid);
  assembler_.set_text(kSlotMessage, header.message);
  if (!header.structured_data.empty() && assembler_.wants_fields()) {
    set_structured_data(header.structured_data);
  }
}

void SyslogReader::set_structured_data(std::string_view data) {
  std::string name;
  StructuredData params(data);
  while (const std::optional<StructuredParam> param = params.next()) {
    name.assign("sd.").append(param->id).append(".").append(param->name);
    const Slot slot = assembler_.slot(name);
    if (!assembler_.is_field(slot)) continue;
    assembler_.set(slot, ValueView::string(unescape_param(param->value, assembler_.arena())));
  }
}

Wrapper SyslogReader::add(const Header& header) {
  set_header(header);
  Wrapper out;
  out.time_ns = header.time_ns;
  if (!header.host.empty() && header.host != "-") out.host = header.host;
  out.event = header.message;
  // The name of these formats looks like a tag, but their pairs cannot be read without it.
  if ((header.app_name == "CEF" || header.app_name == "LEEF") && !header.message.empty() &&
      base::is_digit(header.message.front()))
    out.event =
        assembler_.arena().copy(std::string(header.app_name).append(":").append(header.message));
  return out;
}

}  // namespace lynxdb::event
