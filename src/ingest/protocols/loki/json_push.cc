// A push in JSON: {"streams":[{"stream":{"job":"web"},"values":[["NANOSECONDS","line",{...}]]}]}
#include <array>
#include <limits>
#include <vector>

#include "data/input/json_members.h"
#include "ingest/protocols/json_body.h"
#include "ingest/protocols/json_values.h"
#include "ingest/protocols/loki/stream_writer.h"

namespace lynxdb::protocols::loki {
namespace {

bool is_list(std::string_view json) { return json.starts_with('[') || json == "null"; }

Error not_a_push(std::string what) {
  return {ErrorCode::kParse, std::move(what),
          R"(send {"streams":[{"stream":{"job":"web"},"values":[["NANOSECONDS","line"]]}]})"};
}

std::optional<std::int64_t> time_of_json(std::string_view json) {
  const std::optional<std::uint64_t> number = whole_number(json);
  if (!number || *number > std::uint64_t{std::numeric_limits<std::int64_t>::max()})
    return std::nullopt;
  return static_cast<std::int64_t>(*number);
}

void begin_json_stream(std::string_view object, StreamWriter& writer, event::Arena& arena) {
  std::vector<Label> labels;
  input::for_each_member(object, [&](std::string_view name, std::string_view value) {
    if (labels.size() > kLabelsMax || name.empty()) return;
    const bool has_escapes = name.find('\\') != std::string_view::npos;
    labels.push_back({std::string(event::unescaped({name, has_escapes}, arena)),
                      std::string(json_text(value, arena))});
  });
  if (labels.size() <= kLabelsMax) return writer.begin_stream(labels);
  writer.begin_refused_stream("its stream has more than " + std::to_string(kLabelsMax) + " labels");
}

// `{"trace":"x"}`, or as Loki gives it back: `{"structuredMetadata":{"trace":"x"},"parsed":{}}`.
std::string metadata_members(std::string_view object) {
  std::string members;
  input::for_each_member(object, [&](std::string_view name, std::string_view value) {
    if (value.starts_with('{') && (name == "structuredMetadata" || name == "parsed"))
      return input::append_members(value.substr(1, value.size() - 2), members);
    if (!name.empty()) append_member(name, value, members);
  });
  return members;
}

void read_json_entry(std::string_view entry, StreamWriter& writer, event::Arena& arena) {
  std::array<std::string_view, 3> parts;
  std::size_t size = 0;
  input::for_each_element(entry, [&](std::string_view part) {
    if (size < parts.size()) parts[size++] = part;
  });
  const auto [time, line, metadata] = parts;
  if (!line.starts_with('"')) return writer.refuse("it is not a list of a time and a string");
  writer.add(time_of_json(time), json_text(line, arena), metadata_members(metadata));
}

// False when it has no list of entries.
bool read_json_stream(std::string_view stream, StreamWriter& writer, event::Arena& arena) {
  std::string_view labels;
  std::string_view entries;
  input::for_each_member(stream, [&](std::string_view name, std::string_view value) {
    if (name == "stream") labels = value;
    if (name == "values") entries = value;
  });
  begin_json_stream(labels, writer, arena);
  input::for_each_element(entries, [&](std::string_view entry) {
    if (!writer.is_full()) read_json_entry(entry, writer, arena);
  });
  return is_list(entries);
}

}  // namespace

Result<> read_json_push(std::string_view body, StreamWriter& writer) {
  event::Arena arena;
  const Result<std::string_view> request = compact_json_object(body, arena);
  if (!request.has_value()) return not_a_push(request.error().message);
  if (*request == "{}") return {};
  std::string_view streams;
  input::for_each_member(*request, [&](std::string_view name, std::string_view value) {
    if (name == "streams") streams = value;
  });
  if (!is_list(streams)) return not_a_push("the request has no list of streams");
  std::size_t number = 0;
  bool is_read = true;
  input::for_each_element(streams, [&](std::string_view stream) {
    if (!is_read) return;
    ++number;
    is_read = read_json_stream(stream, writer, arena);
  });
  if (!is_read) return not_a_push("stream " + std::to_string(number) + " has no list of values");
  return {};
}

}  // namespace lynxdb::protocols::loki
