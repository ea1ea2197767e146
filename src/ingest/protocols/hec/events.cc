#include "ingest/protocols/hec/events.h"

#include <string>
#include <utility>

#include "ingest/protocols/batch_times.h"
#include "ingest/protocols/json_values.h"
#include "ingest/protocols/taken_names.h"
#include "platform/base/index_name.h"
#include "platform/base/numbers.h"

namespace lynxdb::protocols::hec {
namespace {

// The members of one object, as JSON; "" = absent.
struct Envelope {
  std::string_view event, time, host, source, sourcetype, index, fields;
};

Envelope envelope_of(std::string_view object) {
  Envelope envelope;
  input::for_each_member(object, [&](std::string_view name, std::string_view value) {
    if (name == "event") envelope.event = value;
    if (name == "time") envelope.time = value;
    if (name == "host") envelope.host = value;
    if (name == "source") envelope.source = value;
    if (name == "sourcetype") envelope.sourcetype = value;
    if (name == "index") envelope.index = value;
    if (name == "fields" && value != "null") envelope.fields = value;
  });
  return envelope;
}

// What Docker's driver puts around a line of a container, as JSON.
struct DockerEvent {
  std::string_view line, stream, tag, attrs;
};

std::optional<DockerEvent> docker_event(std::string_view event) {
  if (!event.starts_with(R"({"line":)")) return std::nullopt;
  DockerEvent docker;
  bool has_others = false;
  input::for_each_member(event, [&](std::string_view name, std::string_view value) {
    if (name == "line")
      docker.line = value;
    else if (name == "source")
      docker.stream = value;
    else if (name == "tag")
      docker.tag = value;
    else if (name == "attrs")
      docker.attrs = value;
    else
      has_others = true;
  });
  if (has_others || (docker.stream != R"("stdout")" && docker.stream != R"("stderr")"))
    return std::nullopt;
  return docker;
}

// The OpenTelemetry Collector's levels get the names that they have over OTLP.
std::string_view field_name(std::string_view name) {
  if (name == "otel.log.severity.text") return "severity_text";
  return name == "otel.log.severity.number" ? "severity_number" : name;
}

class EventReader {
 public:
  EventReader(const ingest::Record& defaults, ingest::Records& records)
      : defaults_(defaults), records_(records) {}

  // Adds the event, or says what is wrong with it.
  std::optional<Answer> read(std::string_view object) {
    if (!object.starts_with('{'))
      return Answer{Code::kInvalidFormat, "an event is not a JSON object"};
    const Envelope envelope = envelope_of(object);
    if (envelope.event.empty()) return Answer{Code::kEventRequired};
    if (envelope.event == R"("")" || envelope.event == "null") return Answer{Code::kEventBlank};
    ingest::Record record = defaults_;
    set_label(record.host, envelope.host);
    set_label(record.source, envelope.source);
    set_label(record.sourcetype, envelope.sourcetype);
    set_label(record.index, envelope.index);
    if (!record.index.empty() && !base::is_index_name(record.index))
      return Answer{Code::kIncorrectIndex,
                    "the name of an index has up to 128 letters, digits, '_', '.' and '-'"};
    if (!read_time(json_text(envelope.time, arena_), record))
      return Answer{Code::kInvalidFormat, "'time' is not a valid time; send seconds since 1970"};
    fields_.clear();
    read_message(envelope.event, record);
    if (!read_fields(envelope.fields))
      return Answer{Code::kInvalidFields,
                    "'fields' must be an object of strings, numbers, bools and lists of them"};
    keep_fields(record);
    record.fields = fields_;
    records_.add(record);
    return std::nullopt;
  }

  bool is_unmistakable() const { return times_.identify_batch(); }
  bool has_objects() const { return has_objects_; }
  bool is_from_docker() const { return is_from_docker_; }

 private:
  void set_label(std::string_view& label, std::string_view value) {
    if (const std::string_view text = json_text(value, arena_); !text.empty()) label = text;
  }

  // Senders that have no time leave it out, or write 0.
  bool read_time(std::string_view text, ingest::Record& record) {
    const std::optional<std::int64_t> time_ns = time_in(text);
    if (!time_ns && !text.empty() && !base::to_number<double>(text)) return false;
    times_.add(time_ns);
    if (time_ns) record.time_ns = time_ns;
    return true;
  }

  void read_message(std::string_view event, ingest::Record& record) {
    const std::optional<DockerEvent> docker = docker_event(event);
    record.message = json_text(docker ? docker->line : event, arena_);
    record.is_object = !docker && event.starts_with('{');
    has_objects_ = has_objects_ || record.is_object;
    if (!docker) return;
    is_from_docker_ = true;
    append_member("stream", docker->stream, fields_);
    if (!docker->tag.empty()) append_member("tag", docker->tag, fields_);
    if (!docker->attrs.empty()) append_member("attrs", docker->attrs, fields_);
    if (record.source.empty()) set_label(record.source, docker->tag);
  }

  void keep_fields(ingest::Record& record) {
    // The OpenTelemetry Collector's placeholder for a resource without `host.name`.
    if (record.host == "unknown" && fields_.find(R"("k8s.node.name":)") != std::string::npos)
      record.host = {};
    rename_taken(fields_, "fields.",
                 {.host = !record.host.empty(),
                  .source = !record.source.empty(),
                  .time = record.time_ns.has_value()});
  }

  bool read_fields(std::string_view fields) {
    const bool fits = fields.empty() || fields.starts_with('{');
    input::for_each_member(fields, [&](std::string_view name, std::string_view value) {
      append_member(field_name(name), value, fields_);
    });
    return fits;
  }

  const ingest::Record& defaults_;
  ingest::Records& records_;
  event::Arena arena_;  // Texts without their escapes: no more than the body.
  std::string fields_;
  BatchTimes times_;
  bool has_objects_ = false;
  bool is_from_docker_ = false;
};

}  // namespace

Events read_events(std::string_view body, const ingest::Record& defaults,
                   ingest::Records& records) {
  EventReader reader(defaults, records);
  JsonValues values(body);
  std::optional<Answer> fault;
  std::optional<Answer> first_invalid;
  while (!records.is_too_large()) {
    const std::string_view object = values.next();
    if (object.empty()) break;
    std::optional<Answer> invalid = reader.read(object);
    if (!invalid) continue;
    invalid->event_number = records.size();
    if (!first_invalid) first_invalid = invalid;
    records.refuse(reason_of(*invalid));
  }
  if (values.is_broken()) fault = Answer{Code::kInvalidFormat, values.fault(), records.size()};
  if (!fault && records.size() == 0) fault = Answer{Code::kNoData};
  return {.fault = std::move(fault),
          .first_invalid = std::move(first_invalid),
          .is_unmistakable = reader.is_unmistakable(),
          .has_objects = reader.has_objects(),
          .is_from_docker = reader.is_from_docker()};
}

}  // namespace lynxdb::protocols::hec
