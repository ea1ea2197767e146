#include "data/event/parse/line_parser.h"

#include <simdjson.h>

#include "data/event/parse/clf.h"
#include "data/event/parse/flow_record.h"
#include "data/event/parse/json_containers.h"
#include "data/event/parse/json_reader.h"
#include "data/event/parse/message_level.h"
#include "data/event/parse/text.h"
#include "data/event/parse/text_level.h"
#include "data/event/parse/windows_text.h"
#include "data/event/parse/windows_xml.h"
#include "platform/base/index_name.h"

namespace lynxdb::event {
namespace {

char first_visible(std::string_view line) {
  for (const char c : line) {
    if (c != ' ' && c != '\t') return c;
  }
  return '\0';
}

// Whether an object can start with this: most lines that are no JSON are told by one byte.
bool may_be_object(std::string_view text) { return first_visible(text) == '{'; }

// The JSON object that ends the first line, or else the text, behind a space, a tab or syslog's
// `@cee:`.
std::string_view object_at_end(std::string_view text) {
  const std::string_view first_line = text.substr(0, text.find('\n'));
  if (first_line.ends_with('}')) text = first_line;
  if (!text.ends_with('}')) return {};
  for (std::size_t at = text.find('{', 1); at != std::string_view::npos;
       at = text.find('{', at + 1)) {
    const bool is_apart = text[at - 1] == ' ' || text[at - 1] == '\t';
    if (!is_apart && !text.substr(0, at).ends_with("@cee:")) continue;
    const std::size_t name = text.find_first_not_of(" \t\r\n", at + 1);
    if (text[name] == '"') return text.substr(at);  // It ends with a bracket, so there is one.
  }
  return {};
}

// What the wrapper of an event knows better than the event: it has a zone, and names the machine.
void set_outer(RowHead& head, const Wrapper& wrapper) {
  if (wrapper.time_ns && !head.is_chosen_time) head.time_ns = *wrapper.time_ns;
  if (wrapper.host.data() != nullptr) head.host = wrapper.host;
}

void set_label(BatchAssembler& assembler, Slot slot, std::string_view text) {
  if (!text.empty() && assembler.is_field(slot)) assembler.set(slot, ValueView::string(text));
}

}  // namespace

void ChunkReport::add_error(std::uint64_t line, std::string_view code, std::string_view message) {
  ++counts.errors;
  if (errors.size() >= kErrorsMax) return;
  errors.push_back(
      LineError{.line = line, .code = std::string(code), .message = std::string(message)});
}

LineParser::LineParser(const ParserOptions& options)
    : options_(options),
      defaults_{.receipt_ns = options.receipt_ns,
                .zone = options.zone,
                .undecided_dates = &undecided_dates_,
                .dateless_times = &dateless_times_,
                .unknown_zones = &unknown_zones_,
                .oldest_guess_ns = options.oldest_guess_ns},
      assembler_(options),
      row_(assembler_, defaults_),
      document_(assembler_, row_, defaults_),
      syslog_(assembler_, defaults_),
      reads_message_levels_(wants_level(assembler_)) {}

void LineParser::end_row(const RowHead& head, ChunkReport& report) {
  assembler_.end_row(head);
  ++report.counts.events;
}

void LineParser::parse_line(std::string_view line, std::uint64_t number, ChunkReport& report) {
  was_document_ = false;
  switch (options_.format) {
    case Format::kAuto:
      if (!may_be_object(line)) break;
      if (parse_json(line, line, number, report)) return;
      ++report.counts.broken_json;
      break;
    case Format::kJson:
      if (parse_json(line, line, number, report)) return;
      return report.add_error(number, "PARSE_ERROR", "the line is not a JSON object");
    case Format::kSyslog:
    case Format::kClf:
      if (parse_as(options_.format, line, report)) return;
      break;
    case Format::kRaw: {
      RowHead head = read_raw(assembler_, shown(line), defaults_);
      head.raw = line;
      return end_row(head, report);
    }
  }
  assembler_.begin_row();
  const bool is_auto = options_.format == Format::kAuto;
  if (!is_auto) ++report.counts.misfits;
  RowHead head = is_auto ? add_event(shown(line), 0) : add_text(assembler_, shown(line), defaults_);
  head.raw = line;
  end_row(head, report);
}

// Whether the line is of the format that was asked for.
bool LineParser::parse_as(Format format, std::string_view line, ChunkReport& report) {
  assembler_.begin_row();
  std::optional<RowHead> head = format == Format::kClf ? add_clf(assembler_, shown(line), defaults_)
                                                       : add_syslog(shown(line), 0);
  if (!head) return false;
  head->raw = line;
  end_row(*head, report);
  return true;
}

RowHead LineParser::add_event(std::string_view text, int level) {
  if (text.empty() || level >= kLevelsMax) return add_text(assembler_, text, defaults_);
  if (may_be_object(text)) {
    if (auto head = add_document(text, level, true)) return *head;
  }
  if (auto head = add_record(text, level)) return *head;
  if (text.front() == '<') {
    if (auto head = add_syslog(text, level)) return *head;
    if (const auto header = syslog_.add_bare_pri(text)) return add_wrapped(*header, level);
    return add_text(assembler_, text, defaults_);
  }
  if (const auto wrapper = unwrap(text, defaults_, assembler_.arena())) {
    return add_wrapped(*wrapper, level);
  }
  if (auto head = add_clf(assembler_, text, defaults_)) return *head;
  if (auto head = add_syslog(text, level)) return *head;
  RowHead head = add_text(assembler_, text, defaults_);
  if (text.front() == 'I') add_uvicorn_request(assembler_, text);
  const std::string_view object = object_at_end(text);
  // Other text is no line of a log, and may hold anything.
  if (!object.empty() && (level > 0 || has_time(text))) add_object_inside(object, head, level + 1);
  return head;
}

// A record that would become a line of JSON if a file began with it (data/input/shape.h).
std::optional<RowHead> LineParser::add_record(std::string_view text, int level) {
  const bool is_xml = may_be_windows_xml(text);
  const bool is_flow = may_be_flow_record(text);
  // The JSON of a text record is an export, which holds that text again.
  const bool is_text = !is_in_export_ && may_be_windows_text(text);
  if (!is_xml && !is_flow && !is_text) [[likely]]
    return std::nullopt;
  std::string json;
  if (is_xml && is_one_windows_event(text)) append_windows_xml(text, json);
  if (is_flow) append_flow_record(text, json);
  if (is_text && begins_windows_text(text)) append_windows_text(text, json);
  if (json.empty()) return std::nullopt;
  json.pop_back();
  const std::optional<RowHead> head = add_document(assembler_.arena().copy(json), level, true);
  if (head) assembler_.note_export(head->host);
  return head;
}

// Asked apart from the event's time, which not every query wants.
bool LineParser::has_time(std::string_view text) const {
  TimestampDefaults uncounted = defaults_;
  uncounted.undecided_dates = nullptr;
  uncounted.dateless_times = nullptr;
  uncounted.unknown_zones = nullptr;
  return find_timestamp(text, uncounted).has_value();
}

// `2026-01-15 10:30:00 INFO started {"port": 8080}`: `head` is that of the text.
void LineParser::add_object_inside(std::string_view object, RowHead& head, int level) {
  assembler_.begin_event_inside();
  const std::optional<RowHead> inside = add_document(object, level);
  if (!inside) return;
  const bool is_found = inside->time_ns > kNoDocumentTime;
  const bool has_time =
      is_found && (inside->is_chosen_time || inside->time_ns >= defaults_.oldest_guess_ns);
  if (is_found && !has_time) assembler_.times().pass_over(inside->time_ns);
  if (has_time && (head.time_ns == kNoTime || (inside->is_chosen_time && !head.is_chosen_time))) {
    head.time_ns = inside->time_ns;
    head.is_chosen_time = inside->is_chosen_time;
  }
  if (head.host.data() == nullptr) head.host = inside->host;
}

std::optional<RowHead> LineParser::add_syslog(std::string_view text, int level) {
  const std::optional<Wrapper> header =
      text.front() == '<' ? syslog_.add_with_pri(text) : syslog_.add_without_pri(text);
  if (!header) return std::nullopt;
  assembler_.listen_to(Speaker::kLine);
  assembler_.begin_event_inside();
  RowHead head = add_message(header->event, level + 1);
  // Without a PRI the header says none.
  if (text.front() != '<' && wants_level(assembler_) && !assembler_.has(kSlotLevel))
    set_level(assembler_, level_of_syslog(text, header->event));
  head.sourcetype = "syslog";
  set_outer(head, *header);
  return head;
}

// What follows a header that has said all that plain text is searched for: time and level.
RowHead LineParser::add_message(std::string_view text, int level) {
  if (may_be_object(text)) {
    if (auto head = add_document(text, level)) return *head;
  }
  if (auto head = add_record(text, level)) return *head;
  if (auto head = add_clf(assembler_, text, defaults_)) return *head;
  const TextMeta meta = add_key_values(assembler_, text, defaults_);
  RowHead head;
  head.host = meta.host;
  head.time_ns = meta.time ? meta.time->ns : kNoTime;
  head.is_chosen_time = meta.time && meta.time->is_chosen;
  const std::string_view object = object_at_end(text);
  if (!object.empty()) add_object_inside(object, head, level + 1);
  return head;
}

RowHead LineParser::add_wrapped(const Wrapper& wrapper, int level) {
  set_label(assembler_, kSlotStream, wrapper.stream);
  set_label(assembler_, kSlotPod, wrapper.pod);
  set_label(assembler_, kSlotContainer, wrapper.container);
  assembler_.listen_to(Speaker::kLine);
  assembler_.begin_event_inside();
  RowHead head = add_event(wrapper.event, level + 1);
  set_outer(head, wrapper);
  return head;
}

// A JSON object behind something else in its line.
std::optional<RowHead> LineParser::add_document(std::string_view text, int level, bool is_event) {
  if (!may_be_object(text) || level >= kLevelsMax) return std::nullopt;
  if (!simdjson::validate_utf8(text.data(), text.size())) {
    text = assembler_.arena().copy(with_valid_utf8(text));
  }
  // Checked before anything is added to fields that others have set.
  const std::string_view strict = is_one_value(text) ? text : document_.repaired(text);
  if (strict.empty()) return std::nullopt;
  row_.begin_inside();
  document_.add_object(strict);
  RowHead head = row_.head(text);
  const JsonDocument::EventInside inside = document_.event_inside(false);
  if (is_event)
    add_contents(inside, head, level);
  else
    add_event_inside(inside, head, level);
  return head;
}

// What the last document, which is all of an event, says beyond its members.
void LineParser::add_contents(const JsonDocument::EventInside& inside, RowHead& head, int level) {
  if (is_export(document_.signs())) return add_export(inside, head, level);
  add_level_of_message(message_for_level(inside));
  add_event_inside(inside, head, level);
}

// Of the last document. Empty if it holds an event, which has its own level.
JsonString LineParser::message_for_level(const JsonDocument::EventInside& inside) {
  const bool holds_event =
      !inside.text.empty() || inside.is_container_line || inside.is_journal_entry;
  return reads_message_levels_ && !holds_event ? document_.message_without_level() : JsonString();
}

void LineParser::add_level_of_message(const JsonString& message) {
  if (message.raw.empty()) return;
  set_level(assembler_, level_of_message(message, defaults_, assembler_.arena()));
}

// The fields of an event that a document holds as text; `head` is the document's.
void LineParser::add_event_inside(const JsonDocument::EventInside& inside, RowHead& head,
                                  int level) {
  std::string_view text = inside.text;
  while (text.ends_with('\n') || text.ends_with('\r')) text.remove_suffix(1);
  if (text.empty()) return;
  Wrapper document;
  if (row_.time()) document.time_ns = head.time_ns;
  document.host = head.host;
  const RowHead outer = head;
  assembler_.listen_to(Speaker::kLine);
  assembler_.begin_event_inside();
  if (inside.is_container_line) {
    head = add_event(text, level + 1);
  } else if (inside.is_journal_entry) {
    head = add_message(text, level + 1);
  } else if (const auto object =
                 add_document(text, level + 1, inside.is_shipped_line && !inside.has_outer_level)) {
    head = *object;
  } else if (inside.is_shipped_line) {
    assembler_.protect_fields();
    head = add_event(text, level + 1);
    head.source = outer.source;
  }
  set_outer(head, document);
  if (head.time_ns <= kNoDocumentTime) head.time_ns = outer.time_ns;
  if (outer.source.data() != nullptr) head.source = outer.source;
  head.sourcetype = outer.sourcetype;
  head.raw = outer.raw;
  if (outer.is_chosen_time) {
    head.time_ns = outer.time_ns;
    head.is_chosen_time = true;
  }
}

bool LineParser::parse_json(std::string_view text, std::string_view raw, std::uint64_t number,
                            ChunkReport& report) {
  if (!may_be_object(text)) return false;
  if (!simdjson::validate_utf8(text.data(), text.size())) {
    text = assembler_.arena().copy(with_valid_utf8(text));
  }
  switch (document_.read(text)) {
    case JsonDocument::Outcome::kNoObject:
      return false;
    case JsonDocument::Outcome::kDocument: {
      const JsonDocument::EventInside inside = document_.event_inside();
      was_document_ =
          !document_.was_repaired() &&
          (inside.is_container_line || (inside.is_shipped_line && !inside.text.starts_with('{')) ||
           (!inside.is_journal_entry && inside.text.data() == nullptr));
      RowHead head = row_.head(raw);
      if (is_export(document_.signs())) was_document_ = false;
      add_contents(inside, head, 0);
      end_row(head, report);
      return true;
    }
    case JsonDocument::Outcome::kEnvelope:
      return end_envelope(number, report);
  }
  return false;
}

bool LineParser::end_envelope(std::uint64_t number, ChunkReport& report) {
  const JsonEnvelope envelope = document_.envelope();
  if (!options_.index && envelope.index.data() != nullptr && !base::is_index_name(envelope.index)) {
    report.add_error(number, "PARSE_ERROR", "the index of the event is not a valid name");
    return true;
  }
  // An index that the event names may have the shortest retention.
  if (!options_.index && envelope.index.data() != nullptr)
    defaults_.oldest_guess_ns = options_.oldest_ns;
  RowHead head = envelope_head(envelope);
  defaults_.oldest_guess_ns = options_.oldest_guess_ns;
  // Searches find it under both readings.
  if (envelope.is_bare && !options_.has_records) {
    assembler_.note_export();
    document_.add_if_absent("event", envelope.event);
    document_.add_if_absent("time", envelope.time_json);
  }
  if (head.time_ns == kNoTime) head.time_ns = kNoDocumentTime;
  if (envelope.time_ns) head.time_ns = *envelope.time_ns;
  if (envelope.host.data() != nullptr) head.host = envelope.host;
  if (envelope.source.data() != nullptr) head.source = envelope.source;
  if (envelope.sourcetype.data() != nullptr) head.sourcetype = envelope.sourcetype;
  if (envelope.host.data() != nullptr) assembler_.attach(assembler_.slot(kHost));
  head.index = envelope.index;
  end_row(head, report);
  return true;
}

// An access log, or an event inside a wrapper, has replaced all of its names. The envelope's fields
// win over these too, or a line could choose its own labels and tenant.
void LineParser::restore_fields(const JsonEnvelope& envelope) {
  if (envelope.fields.empty()) return;
  assembler_.listen_to(Speaker::kNobody);
  assembler_.begin_event_inside();
  row_.begin_inside();
  document_.add_object(envelope.fields);
}

// The row has the members of the envelope's object.
RowHead LineParser::object_head(const JsonEnvelope& envelope,
                                const JsonDocument::EventInside& inside) {
  const JsonString message = message_for_level(inside);
  assembler_.listen_to(Speaker::kWrapper);
  row_.begin_attached();
  if (!envelope.fields.empty()) document_.add_attached(envelope.fields);
  if (envelope.host.data() == nullptr && !row_.attached_host().empty())
    assembler_.prefer_host(row_.attached_host(), row_.host());
  if (!document_.has_level()) add_level_of_message(message);
  RowHead head = row_.head(compacted(envelope.event, assembler_.arena()));
  add_event_inside(inside, head, 0);
  if (!inside.text.empty()) restore_fields(envelope);
  return head;
}

// An object is a document of its own, everything else is read as a line is.
RowHead LineParser::envelope_head(const JsonEnvelope& envelope) {
  Arena& arena = assembler_.arena();
  row_.begin();
  const bool is_raw = options_.sourcetype == "raw";
  const bool is_object = envelope.event.front() == '{' && !is_raw;
  if (is_object) {
    document_.add_object(envelope.event);
    const JsonDocument::EventInside inside = document_.event_inside();
    if (!is_export(document_.signs()) || !inside.text.empty()) return object_head(envelope, inside);
    row_.begin();  // An export is read as a line, so that the envelope's fields win over its own.
  }
  if (!envelope.fields.empty()) document_.add_attached(envelope.fields);
  std::string_view event = is_object ? compacted(envelope.event, arena) : envelope.event;
  JsonString string;
  if (JsonReader in(event); in.read_string(string)) {
    event = unescaped(string, arena);
  }
  // What the fields say: a document in the text would begin the row again.
  const auto time = row_.time();
  const std::string_view host = row_.host();
  const std::string_view source = row_.source();
  // A JSON line that its shipper took apart: a word in the message must not replace its level.
  if (options_.shipped_line != ShippedLine::kNone && document_.has_message(event))
    assembler_.protect_fields();
  assembler_.listen_to(Speaker::kLine);
  const std::uint64_t serial = assembler_.serial();
  RowHead head = is_raw ? RowHead{} : add_event(shown(event), 0);
  if (!is_object) head.raw = event;
  if (assembler_.serial() != serial || head.sourcetype == "clf") restore_fields(envelope);
  if (time) head.time_ns = time->ns;
  if (host.data() != nullptr) head.host = host;
  if (!is_object || source.data() != nullptr) head.source = source;
  return head;
}

}  // namespace lynxdb::event
