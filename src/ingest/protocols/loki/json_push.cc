// A push in JSON: {"streams":[{"stream":{"job":"web"},"values":[["NANOSECONDS","line",{...}]]}]}
#include <array>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "data/input/json_members.h"
#include "ingest/protocols/json_body.h"
#include "ingest/protocols/json_values.h"
#include "ingest/protocols/loki/stream_writer.h"

namespace lynxdb::protocols::loki {
namespace {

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
    if (labels.size() > kLabelsMax) return;
    const bool has_escapes = name.find('\\') != std::string_view::npos;
    labels.push_back({std::string(event::unescaped({name, has_escapes}, arena)),
                      std::string(json_text(value, arena))});
  });
  if (labels.size() <= kLabelsMax) return writer.begin_stream(labels);
  writer.begin_refused_stream("its stream has more than " + std::to_string(kLabelsMax) + " labels");
}

// `{"trace":"x"}`, or as Loki gives it back: `{"structuredMetadata":{"trace":"x"},"parsed":{}}`.
std::string metadata_members(std::string_view object, std::string_view& unnamed) {
  std::string members;
  input::for_each_member(object, [&](std::string_view name, std::string_view value) {
    if (value.starts_with('{') && (name == "structuredMetadata" || name == "parsed")) {
      input::for_each_member(value, [&](std::string_view inner, std::string_view inner_value) {
        if (inner.empty()) unnamed = inner_value;
      });
      input::append_members(value.substr(1, value.size() - 2), members);
    } else if (name.empty()) {
      unnamed = value;
    } else {
      append_member(name, value, members);
    }
  });
  return members;
}

// Clients write "no metadata" in all these ways.
bool holds_nothing(std::string_view json) {
  return json.empty() || json == "null" || json == "{}" || json == "[]" || json == R"("")";
}

// The readers below take one value of valid JSON from `in`. A push is five levels deep, so cutting
// out each level before reading it would scan every line five times.

void read_members(event::JsonReader& in, event::Arena& arena, const auto& read_value) {
  if (!in.take('{')) return (void)in.skip_value();
  event::JsonString name;
  for (; in.read_name(name); in.take(',')) {
    read_value(event::unescaped(name, arena));
    in.skip_spaces();
  }
  in.take('}');
}

// False if the value is neither a list nor null.
bool read_elements(event::JsonReader& in, const auto& read_element) {
  if (!in.take('[')) return input::take_value(in) == "null";
  for (in.skip_spaces(); !in.take(']') && !in.at_end(); in.skip_spaces())
    if (!in.take(',')) read_element();
  return true;
}

void read_json_entry(event::JsonReader& in, StreamWriter& writer, event::Arena& arena) {
  if (writer.is_full()) return (void)in.skip_value();
  std::array<std::string_view, 3> parts;
  std::optional<event::JsonString> line;
  std::size_t place = 0;
  bool has_more = false;
  read_elements(in, [&] {
    if (place == 1 && in.peek() == '"')
      in.read_string(line.emplace());
    else if (const std::string_view part = input::take_value(in); place < parts.size())
      parts[place] = part;
    else if (!holds_nothing(event::compacted(part, arena)))
      has_more = true;
    ++place;
  });
  if (!line) return writer.refuse("it is not a list of a time and a string");
  if (has_more) return writer.refuse("it has more than a time, a line and metadata");
  const std::string_view metadata = event::compacted(parts[2], arena);
  if (!holds_nothing(metadata) && !metadata.starts_with('{'))
    return writer.refuse(R"(its metadata is not an object, such as {"trace_id":"7"})");
  std::string_view unnamed;
  const std::string members = metadata_members(metadata, unnamed);
  writer.add(time_of_json(parts[0]), event::unescaped(*line, arena), members,
             json_text(unnamed, arena));
}

// Gives what is wrong with the stream as a whole, or "".
std::string_view read_json_stream(event::JsonReader& in, StreamWriter& writer,
                                  event::Arena& arena) {
  constexpr std::string_view kNoEntries = "has no list of values";
  std::string_view labels;
  std::string_view fault;
  bool has_entries = false;
  const auto read_entries = [&](event::JsonReader& entries) {
    has_entries = true;
    begin_json_stream(labels, writer, arena);
    if (!read_elements(entries, [&] { read_json_entry(entries, writer, arena); }))
      fault = kNoEntries;
  };
  std::string_view before_labels;
  read_members(in, arena, [&](std::string_view name) {
    if (name == "values" && !labels.empty()) return read_entries(in);
    const std::string_view value = input::take_value(in);
    if (name == "values" && !std::exchange(before_labels, value).empty())
      fault = R"(has "values" twice)";
    if (name != "stream") return;
    const std::string_view given = event::compacted(value, arena);
    if (!labels.empty() && given != labels) fault = R"(has "stream" twice, with different labels)";
    labels = given;
  });
  if (event::JsonReader entries(before_labels); !before_labels.empty()) read_entries(entries);
  return has_entries ? fault : kNoEntries;
}

}  // namespace

Result<> read_json_push(std::string_view body, StreamWriter& writer) {
  event::Arena arena;
  const Result<std::string_view> request = json_object(body, arena);
  if (!request.has_value()) return not_a_push(request.error().message);
  event::JsonReader in(*request);
  bool is_empty = true;
  bool has_streams = false;
  bool are_lists = true;
  std::size_t number = 0;
  std::string fault;
  read_members(in, arena, [&](std::string_view name) {
    is_empty = false;
    if (name != "streams") return (void)in.skip_value();
    has_streams = true;
    are_lists &= read_elements(in, [&] {
      if (!fault.empty()) return (void)in.skip_value();
      ++number;
      fault = read_json_stream(in, writer, arena);
    });
  });
  if (!is_empty && !(has_streams && are_lists))
    return not_a_push("the request has no list of streams");
  if (!fault.empty()) return not_a_push("stream " + std::to_string(number) + " " + fault);
  return {};
}

}  // namespace lynxdb::protocols::loki
