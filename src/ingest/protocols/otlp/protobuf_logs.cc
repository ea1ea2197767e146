// OTLP in protobuf, read in place. Field numbers are those of opentelemetry/proto/logs/v1 and
// common/v1; fields that we do not know, or not with that wire type, are skipped.
#include <absl/strings/escaping.h>
#include <protozero/pbf_reader.hpp>

#include <cmath>
#include <string>

#include "data/event/value.h"
#include "data/input/json_members.h"
#include "data/input/otlp_records.h"
#include "ingest/protocols/otlp/record_writer.h"
#include "ingest/protocols/protobuf_fields.h"
#include "platform/base/hex.h"

namespace lynxdb::protocols::otlp {
namespace {

using protozero::pbf_reader;

void append_base64_string(std::string_view bytes, std::string& out) {
  out += '"' + absl::Base64Escape({bytes.data(), bytes.size()}) + '"';
}

// With the words that the JSON form has for what is no number in JSON.
void append_double(double value, std::string& out) {
  if (std::isfinite(value)) return event::append_float(value, out);
  out += std::isnan(value) ? "\"NaN\"" : value > 0 ? "\"Infinity\"" : "\"-Infinity\"";
}

void append_any(std::string_view any, int level, JsonRoom room, std::string& out);

// The KeyValues in field `number` of `message`, as members.
void append_pairs(std::string_view message, std::uint32_t number, int level, JsonRoom room,
                  std::string& out) {
  for_each_field(message, number, [&](std::string_view pair) {
    const std::string_view key = last_field(pair, 1);
    if (key.empty() || room.is_used_up(out)) return;
    input::begin_member(room.fitting(key), out);
    append_any(last_field(pair, 2), level, room, out);
  });
}

void append_list(std::string_view list, int level, JsonRoom room, std::string& out) {
  out += '[';
  for_each_field(list, 1, [&](std::string_view element) {
    if (room.is_used_up(out)) return;
    if (out.back() != '[') out += ',';
    append_any(element, level, room, out);
  });
  out += ']';
}

void append_map(std::string_view map, int level, JsonRoom room, std::string& out) {
  out += '{';
  append_pairs(map, 1, level, room, out);
  out += '}';
}

// False for a field of AnyValue that is no value.
bool append_variant(pbf_reader& reader, int level, JsonRoom room, std::string& out) {
  switch (reader.tag_and_type()) {
    case bytes_field(1):
      event::append_json_string(room.fitting(take_bytes(reader)), out);
      return true;
    case varint_field(2):
      out += reader.get_uint64() != 0 ? "true" : "false";
      return true;
    case varint_field(3):
      event::append_int(reader.get_int64(), out);
      return true;
    case fixed64_field(4):
      append_double(reader.get_double(), out);
      return true;
    case bytes_field(5):
    case bytes_field(6):
      if (level == input::kOtlpLevelsMax)
        append_base64_string(take_bytes(reader), out);
      else if (reader.tag() == 5)
        append_list(take_bytes(reader), level + 1, room, out);
      else
        append_map(take_bytes(reader), level + 1, room, out);
      return true;
    case bytes_field(7):
      append_base64_string(take_bytes(reader), out);
      return true;
    default:
      reader.skip();
      return false;
  }
}

// An AnyValue as JSON.
void append_any(std::string_view any, int level, JsonRoom room, std::string& out) {
  const std::size_t begin = out.size();
  pbf_reader reader(any.data(), any.size());
  while (reader.next()) {
    const std::size_t earlier_bytes = out.size() - begin;
    if (append_variant(reader, level, room, out)) out.erase(begin, earlier_bytes);
  }
  if (out.size() == begin) out += "null";
}

// A string keeps its bytes, also where they are no UTF-8.
std::string_view body_text(std::string_view any, JsonRoom room, std::string& buffer) {
  if (const std::string_view text = last_field(any, 1); !text.empty()) return text;
  append_any(any, 0, room, buffer);
  if (buffer == "null") return {};
  const std::string_view json = buffer;
  return json.starts_with('"') ? json.substr(1, json.size() - 2) : json;
}

void read_log_record(std::string_view message, RecordWriter& writer) {
  const JsonRoom room = writer.room();
  LogRecord record;
  std::string_view body;
  std::string trace_id;
  std::string span_id;
  pbf_reader reader(message.data(), message.size());
  while (reader.next()) {
    // clang-format off
    switch (reader.tag_and_type()) {
      case fixed64_field(1): record.time_ns = reader.get_fixed64(); break;
      case varint_field(2): record.severity_number = reader.get_uint32(); break;
      case bytes_field(3): record.severity_text = room.fitting(take_bytes(reader)); break;
      case bytes_field(5): body = take_bytes(reader); break;
      case varint_field(7): record.dropped_attributes_count = reader.get_uint32(); break;
      case fixed32_field(8): record.flags = reader.get_fixed32(); break;
      case bytes_field(9): trace_id = base::to_hex(take_bytes(reader)); break;
      case bytes_field(10): span_id = base::to_hex(take_bytes(reader)); break;
      case fixed64_field(11): record.observed_time_ns = reader.get_fixed64(); break;
      case bytes_field(12): record.event_name = room.fitting(take_bytes(reader)); break;
      default: reader.skip();
    }
    // clang-format on
  }
  std::string attributes;
  append_pairs(message, 6, 0, room, attributes);
  std::string buffer;
  record.body = body_text(body, room, buffer);
  record.attributes = attributes;
  record.trace_id = trace_id;
  record.span_id = span_id;
  writer.add(record);
}

std::string scope_members(std::string_view scope, JsonRoom room) {
  std::string members;
  input::append_text_member(input::kOtlpScopeName, room.fitting(last_field(scope, 1)), members);
  input::append_text_member(input::kOtlpScopeVersion, room.fitting(last_field(scope, 2)), members);
  append_pairs(scope, 3, 0, room, members);
  return members;
}

void read_resource_logs(std::string_view message, RecordWriter& writer) {
  std::string resource;
  append_pairs(last_field(message, 1), 1, 0, writer.room(), resource);
  writer.set_resource(resource);
  for_each_field(message, 2, [&](std::string_view scope_logs) {
    writer.set_scope(scope_members(last_field(scope_logs, 1), writer.room()));
    for_each_field(scope_logs, 2, [&](std::string_view record) {
      if (!writer.is_full()) read_log_record(record, writer);
    });
  });
}

}  // namespace

Result<> read_protobuf_logs(std::string_view body, RecordWriter& writer) {
  std::size_t at = 0;
  try {
    for_each_field(body, 1, [&](std::string_view resource_logs) {
      read_resource_logs(resource_logs, writer);
      at = static_cast<std::size_t>(resource_logs.data() - body.data()) + resource_logs.size();
    });
  } catch (const protozero::exception&) {
    return Error{
        ErrorCode::kParse,
        "the request is truncated or not valid protobuf, from byte " + std::to_string(at) + " on",
        "send an ExportLogsServiceRequest, or JSON with Content-Type: application/json"};
  }
  return {};
}

}  // namespace lynxdb::protocols::otlp
