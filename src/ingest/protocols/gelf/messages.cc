#include "ingest/protocols/gelf/messages.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "data/event/parse/json_reader.h"
#include "ingest/protocols/taken_names.h"
#include "platform/base/numbers.h"
#include "platform/base/utf8.h"

namespace lynxdb::protocols::gelf {
namespace {

// What a message says in the members that GELF names; borrowed from them.
struct Said {
  std::string_view short_message;
  std::string_view full_message;
  std::string_view host;
  std::string_view source;
  std::string_view container;
  std::optional<std::int64_t> time_ns;
};

std::string_view text_of(const event::JsonMember& member) {
  if (member.value.type() == event::Type::kString) return member.value.as_string();
  return member.json == "null" ? std::string_view() : member.json;
}

// Seconds with decimals; some libraries write milliseconds, or put either in quotes.
std::optional<std::int64_t> time_of(std::string_view text) {
  constexpr double kMillisecondsFrom = 1e11;
  constexpr double kSecondsMax = 9e9;
  double seconds = 0;
  if (!base::read_number(text, seconds)) return std::nullopt;
  if (seconds >= kMillisecondsFrom) seconds /= 1000;
  if (seconds > 0 && seconds < kSecondsMax) return std::llround(seconds * 1e6) * 1000;
  return std::nullopt;
}

// Whether the member is no field besides.
bool take(const event::JsonMember& member, Said& said) {
  const std::string& name = member.name;
  if (name == "short_message") {
    said.short_message = text_of(member);
  } else if (name == "full_message") {
    said.full_message = text_of(member);
  } else if (name == "host") {
    said.host = text_of(member);
  } else if (name == "_source") {
    said.source = text_of(member);
  } else if (name == "timestamp") {
    said.time_ns = time_of(text_of(member));
    return said.time_ns.has_value();
  } else {
    if (name == "_container_name") said.container = text_of(member);
    return name == "version";
  }
  return true;
}

// Some libraries write it in quotes, or as `3.0`.
bool is_severity(std::string_view text) {
  if (text.ends_with(".0")) text.remove_suffix(2);
  return text.size() == 1 && text[0] >= '0' && text[0] <= '7';
}

// As `severity` the number gives `_level`, unless the text has a level: Docker marks all that a
// program prints as info.
void write_field(const event::JsonMember& member, event::JsonWriter& out) {
  const std::string_view name = member.name;
  if (name == "level" && is_severity(text_of(member)))
    out.name("severity").raw(text_of(member).substr(0, 1));
  else
    out.name(name.substr(std::min(name.find_first_not_of('_'), name.size()))).raw(member.json);
}

// In linear time: with find(), two texts from one small datagram can take minutes.
bool contains(std::string_view text, std::string_view part) {
  if (part.empty() || part.size() > text.size()) return part.empty();
  return ::memmem(text.data(), text.size(), part.data(), part.size()) != nullptr;
}

// Both are searched, so both are the event's text.
std::string whole_text(const Said& said) {
  if (contains(said.full_message, said.short_message)) return std::string(said.full_message);
  std::string text(said.short_message);
  if (!said.full_message.empty()) text.append("\n").append(said.full_message);
  return text;
}

}  // namespace

std::string_view compression_of(std::string_view message) {
  if (message.starts_with("\x1f\x8b")) return "gzip";
  if (message.size() < 2) return {};
  const unsigned method = static_cast<unsigned char>(message[0]);
  const unsigned flags = static_cast<unsigned char>(message[1]);
  return (method & 0x8fU) == 8 && (method * 256 + flags) % 31 == 0 ? "deflate" : "";
}

void add_message(std::string_view json, std::string_view peer, ingest::Records& records) {
  json = json.substr(0, json.find_last_not_of('\0') + 1);
  const std::string mended = base::is_utf8(json) ? std::string() : event::with_valid_utf8(json);
  if (!mended.empty()) json = mended;
  const auto members = event::read_json_object(json, event::RepeatedMember::kLastWins);
  if (!members)
    return records.refuse("a message from " + std::string(peer) + " is not a JSON object");
  Said said;
  std::string fields;
  event::JsonWriter out(fields);
  for (const event::JsonMember& member : *members)
    if (!take(member, said)) write_field(member, out);
  out.member("peer_address", peer);
  rename_taken(fields, "fields.", {.host = !said.host.empty(), .source = true});
  const bool has_text = std::ranges::any_of(
      *members, [](const event::JsonMember& member) { return member.name == "short_message"; });
  const std::string text = whole_text(said);
  if (said.source.empty()) said.source = said.container.empty() ? "gelf" : said.container;
  records.add({.time_ns = said.time_ns,
               .message = has_text || !text.empty() ? text : json,
               .fields = fields,
               .host = said.host,
               .source = said.source,
               .fallback_host = peer});
}

}  // namespace lynxdb::protocols::gelf
