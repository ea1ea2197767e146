#include "data/input/loki_streams.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <vector>

#include "data/event/column.h"
#include "data/input/json_members.h"
#include "data/input/json_records.h"

namespace lynxdb::input {
namespace {

// A line that is a JSON object as one, in `arena`; all others are the strings that they are.
std::string_view event_of(std::string_view line, event::Arena& arena) {
  if (!line.starts_with("\"{")) return line;
  const std::string_view raw = line.substr(1, line.size() - 2);
  const std::string_view text = event::unescaped({.raw = raw, .has_escapes = true}, arena);
  event::JsonReader reader(text);
  return reader.skip_value() && reader.at_end() ? event::compacted(text, arena) : line;
}

// Whether the text has a pair of that name: `level=info`.
bool has_pair(std::string_view text, std::string_view name) {
  for (std::size_t at = 0; (at = text.find(name, at)) != std::string_view::npos;
       at += name.size()) {
    const bool begins =
        at > 0 && std::string_view(" \"\t").find(text[at - 1]) != std::string_view::npos;
    if (begins && text.substr(at + name.size()).starts_with('=')) return true;
  }
  return false;
}

// What the event says itself is better known than its labels.
void append_fields(std::string_view labels, std::string_view beside, std::string_view event,
                   std::string& out) {
  const bool is_object = event.starts_with('{');
  const std::vector<std::string_view> own =
      is_object ? member_names(event) : std::vector<std::string_view>();
  out += '{';
  // Loki itself allows fewer.
  constexpr std::size_t kLabelsCompared = 100;
  std::size_t labels_seen = 0;
  const auto append = [&](std::string_view name, std::string_view value) {
    const auto says = [&] {
      return is_object ? std::ranges::find(own, name) != own.end() : has_pair(event, name);
    };
    if (++labels_seen <= kLabelsCompared && says()) return;
    if (out.back() != '{') out += ',';
    out.append("\"").append(name).append("\":").append(value);
  };
  for_each_member(labels, append);
  // `{"trace":"x"}`, or `{"structuredMetadata":{"trace":"x"}}`.
  for_each_member(beside, [&](std::string_view name, std::string_view value) {
    if (value.starts_with('{'))
      for_each_member(value, append);
    else
      append(name, value);
  });
  out += '}';
}

}  // namespace

bool append_entries(std::string_view stream, std::size_t bytes_max, std::string& out) {
  const std::size_t begin = out.size();
  bool have_all = true;
  const auto [labels, entries] = pick(stream, {"stream", "values"});
  event::Arena arena;
  for_each_element(entries, [&](std::string_view entry) {
    std::array<std::string_view, 3> parts;
    std::size_t size = 0;
    for_each_element(entry, [&](std::string_view part) {
      if (size < parts.size()) parts[size++] = part;
    });
    const auto [time, line, beside] = parts;
    if (line.empty()) return;
    const bool has_room = out.size() - begin < bytes_max;
    have_all = have_all && has_room;
    const std::string_view event = event_of(line, arena);
    out.append("{\"time\":").append(time).append(",\"fields\":");
    append_fields(has_room ? labels : std::string_view(), beside, event, out);
    out.append(",\"event\":").append(event).append("}\n");
  });
  return have_all;
}

}  // namespace lynxdb::input
