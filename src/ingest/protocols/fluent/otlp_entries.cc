#include "ingest/protocols/fluent/otlp_entries.h"

#include <string>

#include "data/input/json_members.h"
#include "data/input/otlp_records.h"
#include "ingest/protocols/fluent/msgpack.h"
#include "platform/base/hex.h"

namespace lynxdb::protocols::fluent {
namespace {

// As members of a JSON object.
std::string attributes_of(std::string_view map) {
  const std::string_view attributes = member_of(map, "attributes");
  if (attributes.empty()) return {};
  std::string json;
  event::JsonWriter out(json);
  write_json(attributes, out);
  return json.starts_with('{') ? json.substr(1, json.size() - 2) : std::string();
}

std::uint64_t number_member_of(std::string_view map, std::string_view name) {
  std::string_view value = member_of(map, name);
  const Token token = take_token(value).value_or(Token{});
  return token.kind == Token::Kind::kUnsigned ? token.number : 0;
}

// An id of another length is hexadecimal already.
std::string id_member_of(std::string_view map, std::string_view name, std::size_t binary_bytes) {
  const std::string_view id = text_member_of(map, name);
  return id.size() == binary_bytes ? base::to_hex(id) : std::string(id);
}

}  // namespace

void OtlpEntries::set_group(std::string_view map) {
  const std::string_view resource = member_of(map, "resource");
  const std::string_view scope = member_of(map, "scope");
  is_in_group_ = !resource.empty() || !scope.empty();
  writer_.set_resource(attributes_of(resource));
  std::string members;
  input::append_text_member(input::kOtlpScopeName, text_member_of(scope, "name"), members);
  input::append_text_member(input::kOtlpScopeVersion, text_member_of(scope, "version"), members);
  input::append_members(attributes_of(scope), members);
  writer_.set_scope(members);
}

ingest::Record OtlpEntries::complete(const ingest::Record& entry, std::string_view metadata) {
  std::string attributes(entry.fields);
  input::append_members(attributes_of(metadata), attributes);
  ingest::Record record = writer_.convert(
      {.time_ns = static_cast<std::uint64_t>(entry.time_ns.value_or(0)),
       .observed_time_ns = number_member_of(metadata, "observed_timestamp"),
       .severity_number = number_member_of(metadata, "severity_number"),
       .dropped_attributes_count = number_member_of(metadata, "dropped_attributes_count"),
       .flags = number_member_of(metadata, "trace_flags"),
       .severity_text = text_member_of(metadata, "severity_text"),
       .event_name = text_member_of(metadata, "event_name"),
       .body = entry.message,
       .attributes = attributes,
       .trace_id = id_member_of(metadata, "trace_id", 16),
       .span_id = id_member_of(metadata, "span_id", 8)});
  record.time_ns = entry.time_ns;
  record.fallback_host = entry.fallback_host;
  return record;
}

}  // namespace lynxdb::protocols::fluent
