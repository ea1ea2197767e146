// What carries a log line: syslog, container runtimes and their tools, and shippers' documents.

#include "data/event/parse/cri_line.h"
#include "data/event/parse/json_reader.h"
#include "data/event/parse/syslog.h"
#include "data/event/parse/syslog_scan.h"
#include "data/formats/readers.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::formats {
namespace {

using MaybeText = std::optional<std::string_view>;

MaybeText inside_document(std::string_view text, event::Arena& arena) {
  event::JsonReader in(text);
  in.take('{');
  event::JsonString name;
  do {
    if (!in.read_name(name)) break;
    const bool holds_line = name.raw == "log" || name.raw == "message" || name.raw == "MESSAGE";
    event::JsonString line;
    if (holds_line && in.peek() == '"')
      return in.read_string(line) ? MaybeText(base::without_line_end(event::unescaped(line, arena)))
                                  : std::nullopt;
    if (!in.skip_value()) break;
    in.skip_spaces();
  } while (in.take(','));
  return std::nullopt;
}

// `kubectl logs --prefix`, `kubectl logs --timestamps` and `docker compose logs`.
MaybeText inside_tool_prefix(std::string_view text) {
  constexpr std::size_t kTimeAt = 10;
  const std::string_view word = event::take_word(text);
  if (word.starts_with("[pod/") && word.ends_with(']')) return text;
  if (word.size() > kTimeAt && word[kTimeAt] == 'T' && word[4] == '-' && base::is_digit(word[0]))
    return text;
  event::skip_spaces(text);
  if (text.starts_with("| ") && word.find('=') == std::string_view::npos) return text.substr(2);
  return std::nullopt;
}

MaybeText inside_syslog(std::string_view text, const event::TimestampDefaults& defaults) {
  if (const auto header = event::SyslogReader::header_of(text, defaults)) return header->message;
  // Programs that write to a socket or to the journal send less: `<134>haproxy[812]: text`.
  const bool has_priority = event::take_priority(text).has_value();
  std::string_view message = text;
  const std::optional<event::SyslogTag> tag = event::take_tag(message);
  if (tag && !tag->procid.empty()) return message;
  return has_priority ? MaybeText(text) : std::nullopt;
}

}  // namespace

MaybeText text_inside(std::string_view text, Envelopes envelopes, Fields& fields) {
  if (text.starts_with('{'))
    return envelopes == Envelopes::kPrefixes ? std::nullopt : inside_document(text, fields.arena());
  if (const auto line = event::read_cri_line(text)) return line->text;
  if (envelopes == Envelopes::kContainers) return std::nullopt;
  if (const MaybeText message = inside_syslog(text, fields.time_defaults())) return message;
  return inside_tool_prefix(text);
}

bool read_syslog(std::string_view text, Fields& fields) {
  const auto header = event::SyslogReader::header_of(text, fields.time_defaults());
  if (!header) return false;
  if (header->priority) {
    fields.add("priority", event::ValueView::integer(*header->priority));
    fields.add("facility", event::ValueView::integer(*header->priority / 8));
    fields.add("severity", event::ValueView::integer(*header->priority % 8));
  }
  if (header->time_ns) fields.add("timestamp", event::ValueView::timestamp(*header->time_ns));
  fields.add_text("hostname", header->host);
  fields.add_text("appname", header->app_name);
  fields.add_text("procid", header->procid);
  fields.add_text("msgid", header->msgid);
  fields.add_text("message", header->message);
  std::string name;
  event::StructuredData params(header->structured_data);
  while (const std::optional<event::StructuredParam> param = params.next()) {
    if (param->id.size() > Fields::kNameBytesMax) continue;
    name.assign("sd.").append(param->id).append(".").append(param->name);
    if (fields.wants(name))
      fields.add_text(fields.arena().copy(name),
                      event::unescape_param(param->value, fields.arena()));
  }
  return true;
}

bool read_cri(std::string_view text, Fields& fields) {
  const std::optional<event::CriLine> line = event::read_cri_line(text);
  if (!line) return false;
  fields.add_timestamp("timestamp", line->time);
  fields.add_text("stream", line->stream);
  fields.add("partial", event::ValueView::boolean(line->is_partial));
  fields.add_text("message", line->text);
  return true;
}

}  // namespace lynxdb::formats
