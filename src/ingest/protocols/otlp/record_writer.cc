#include "ingest/protocols/otlp/record_writer.h"

#include <array>
#include <limits>

#include "data/event/parse/copied_names.h"
#include "data/input/json_members.h"
#include "ingest/protocols/json_values.h"
#include "platform/base/text.h"

namespace lynxdb::protocols::otlp {
namespace {

constexpr std::string_view kSourceWithoutService = "otlp";
constexpr std::size_t kOverrideNameBytesMax = 200;
constexpr std::size_t kOverridesBytesMax = 16U << 10U;

using input::append_text_member;

void append_number_field(std::string_view name, std::uint64_t number, std::string& out) {
  if (number == 0) return;
  input::begin_member(name, out);
  out += std::to_string(number);
}

std::string level_of(const LogRecord& record) {
  constexpr std::array<std::string_view, 6> kLevels = {"trace", "debug", "info",
                                                       "warn",  "error", "fatal"};
  if (!record.severity_text.empty()) return base::lower_case(record.severity_text);
  const std::uint64_t number = record.severity_number;
  return std::string(number >= 1 && number <= 4 * kLevels.size() ? kLevels[(number - 1) / 4] : "");
}

// Zeros are how some say that there is no trace.
void append_id_field(std::string_view name, std::string_view hex, std::string& out) {
  if (hex.find_first_not_of('0') == std::string_view::npos) return;
  append_text_member(name, base::lower_case(hex), out);
}

}  // namespace

void RecordWriter::set_resource(std::string_view members) {
  service_.clear();
  host_.clear();
  kubernetes_.clear();
  event::Arena arena;
  std::string node;
  std::string container;
  input::for_each_member('{' + std::string(members) + '}', [&](std::string_view name,
                                                               std::string_view value) {
    if (name == event::kOtelService) service_ = json_text(value, arena);
    if (name == event::kOtelHost) host_ = json_text(value, arena);
    if (name == event::kOtelNode) node = json_text(value, arena);
    if (name == event::kOtelPodContainer || (name == event::kOtelContainer && container.empty()))
      container = json_text(value, arena);
    if (name.starts_with("k8s.") && name.size() <= kOverrideNameBytesMax &&
        kubernetes_.size() + value.size() < kOverridesBytesMax &&
        name.find('\\') == std::string_view::npos)
      kubernetes_.append(kubernetes_.empty() ? "{\"" : ",\"").append(name).append("\":") += value;
  });
  if (!kubernetes_.empty()) kubernetes_ += '}';
  if (host_.empty()) host_ = node;
  if (service_.empty() && records_.has_container_sources()) service_ = container;
  resource_.clear();
  append_with_free_names(members, "resource.", !host_.empty(), resource_);
  of_resource_.assign(resource_);
}

void RecordWriter::set_scope(std::string_view members) {
  scope_.clear();
  append_with_free_names(members, "otel.scope.", !host_.empty(), scope_);
  of_scope_.assign(scope_);
}

void RecordWriter::add(const LogRecord& record) {
  if (is_full()) return;
  const std::uint64_t time_ns = record.time_ns != 0 ? record.time_ns : record.observed_time_ns;
  if (time_ns > std::uint64_t{std::numeric_limits<std::int64_t>::max()})
    return refuse("its time, " + std::to_string(time_ns) + " ns, is after the year 2262");
  ingest::Record converted = convert(record);
  if (time_ns != 0) converted.time_ns = static_cast<std::int64_t>(time_ns);
  if (converted.source.empty()) converted.source = kSourceWithoutService;
  times_.add(converted.time_ns);
  records_.add(converted);
}

ingest::Record RecordWriter::convert(const LogRecord& record) {
  write_fields(record);
  displaced_.clear();
  of_resource_.copy_overridden(scope_, event::kOverriddenResource, room(), displaced_);
  of_resource_.copy_overridden(record.attributes, event::kOverriddenResource, room(), displaced_,
                               "k8s.");
  of_scope_.copy_overridden(record.attributes, event::kOverriddenScope, room(), displaced_);
  // Collectors parse a line into attributes, which must not move it to another pod or namespace.
  const bool may_displace =
      !kubernetes_.empty() && (record.attributes.find("k8s") != std::string_view::npos ||
                               record.attributes.find("kubernetes") != std::string_view::npos ||
                               record.attributes.find("\\u") != std::string_view::npos);
  return {.message = record.body.empty() ? record.event_name : record.body,
          .fields = fields_,
          .host = host_,
          .source = service_,
          .overrides = may_displace ? kubernetes_ : std::string_view(),
          .copied_fields = displaced_};
}

// Of two fields with one name the later one counts.
void RecordWriter::write_fields(const LogRecord& record) {
  fields_.clear();
  // Or else a word in the body would be taken for the level.
  append_text_member("level", level_of(record), fields_);
  input::append_members(resource_, fields_);
  input::append_members(scope_, fields_);
  append_with_free_names(record.attributes, "attributes.", !host_.empty(), fields_);
  if (record.time_ns != 0 && record.observed_time_ns != 0 &&
      record.observed_time_ns != record.time_ns)
    append_text_member("observed_time_unix_nano", std::to_string(record.observed_time_ns), fields_);
  append_number_field("severity_number", record.severity_number, fields_);
  append_text_member("severity_text", record.severity_text, fields_);
  append_text_member("event_name", record.event_name, fields_);
  append_number_field("dropped_attributes_count", record.dropped_attributes_count, fields_);
  append_number_field("flags", record.flags, fields_);
  append_id_field("trace_id", record.trace_id, fields_);
  append_id_field("span_id", record.span_id, fields_);
}

}  // namespace lynxdb::protocols::otlp
