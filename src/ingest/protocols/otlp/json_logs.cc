// OTLP in JSON. It is not protobuf's own mapping: ids are hex, and unknown names are ignored.
#include <string>

#include "data/input/json_members.h"
#include "data/input/otlp_records.h"
#include "ingest/protocols/json_body.h"
#include "ingest/protocols/json_values.h"
#include "ingest/protocols/otlp/record_writer.h"

namespace lynxdb::protocols::otlp {
namespace {

class JsonLogs {
 public:
  explicit JsonLogs(RecordWriter& writer) : writer_(writer) {}

  Result<> read(std::string_view request) {
    input::for_each_member(request, [&](std::string_view name, std::string_view value) {
      if (name == "resourceLogs" || name == "resource_logs")
        read_objects(name, value, &JsonLogs::read_resource_logs);
    });
    if (no_list_.empty()) return {};
    return Error{ErrorCode::kParse, std::string(no_list_) + " is not a list of objects",
                 R"(send {"resourceLogs":[{"scopeLogs":[{"logRecords":[{...}]}]}]})"};
  }

 private:
  void read_objects(std::string_view name, std::string_view list,
                    void (JsonLogs::*read_one)(std::string_view)) {
    if (!list.starts_with('[') && list != "null") no_list_ = name;
    input::for_each_element(list, [&](std::string_view element) {
      if (!element.starts_with('{')) no_list_ = name;
      if (no_list_.empty() && !writer_.is_full()) (this->*read_one)(element);
    });
  }

  void read_resource_logs(std::string_view json) {
    const input::OtlpGroup group = input::read_resource_logs(json);
    writer_.set_resource(group.members);
    read_objects("scopeLogs", group.list, &JsonLogs::read_scope_logs);
  }

  void read_scope_logs(std::string_view json) {
    const input::OtlpGroup group = input::read_scope_logs(json);
    writer_.set_scope(group.members);
    read_objects("logRecords", group.list, &JsonLogs::read_record);
  }

  void read_record(std::string_view json) {
    LogRecord record;
    attributes_.clear();
    no_number_ = {};
    input::for_each_member(json, [&](std::string_view name, std::string_view value) {
      if (value != "null") read_member(name, value, record);
    });
    if (!no_number_.empty())
      return writer_.refuse("its " + std::string(no_number_) +
                            " is not a non-negative whole number");
    record.attributes = attributes_;
    writer_.add(record);
  }

  void read_member(std::string_view name, std::string_view value, LogRecord& record) {
    const auto is = [name](std::string_view camel, std::string_view snake) {
      return name == camel || name == snake;
    };
    if (name == "attributes")
      input::append_otlp_attributes(value, attributes_);
    else if (name == "body")
      record.body = body(value);
    else if (is("timeUnixNano", "time_unix_nano"))
      record.time_ns = number(name, value);
    else if (is("observedTimeUnixNano", "observed_time_unix_nano"))
      record.observed_time_ns = number(name, value);
    else if (is("severityNumber", "severity_number"))
      record.severity_number = whole_number(input::otlp_severity(value)).value_or(0);
    else if (is("severityText", "severity_text"))
      record.severity_text = json_text(value, arena_);
    else if (is("traceId", "trace_id"))
      record.trace_id = json_text(value, arena_);
    else if (is("spanId", "span_id"))
      record.span_id = json_text(value, arena_);
    else if (is("eventName", "event_name"))
      record.event_name = json_text(value, arena_);
    else if (is("droppedAttributesCount", "dropped_attributes_count"))
      record.dropped_attributes_count = number(name, value);
    else if (name == "flags")
      record.flags = number(name, value);
  }

  std::uint64_t number(std::string_view name, std::string_view value) {
    const std::optional<std::uint64_t> read = whole_number(value);
    if (!read && value != "\"\"") no_number_ = name;
    return read.value_or(0);
  }

  std::string_view body(std::string_view any) {
    body_.clear();
    // Not of the protocol, but what people write by hand.
    if (any.starts_with('{'))
      input::append_otlp_value(any, body_);
    else
      body_ = any;
    return json_text(body_, arena_);
  }

  RecordWriter& writer_;
  event::Arena arena_;
  std::string attributes_;
  std::string body_;
  std::string_view no_list_;    // The name of what ends the request.
  std::string_view no_number_;  // The name of what the record is refused for.
};

}  // namespace

Result<> read_json_logs(std::string_view body, RecordWriter& writer) {
  event::Arena arena;
  Result<std::string_view> request = compact_json_object(body, arena);
  if (!request.has_value()) {
    Error error = request.error();
    error.suggestion = "send JSON, or protobuf with Content-Type: application/x-protobuf";
    return error;
  }
  return JsonLogs(writer).read(*request);
}

}  // namespace lynxdb::protocols::otlp
