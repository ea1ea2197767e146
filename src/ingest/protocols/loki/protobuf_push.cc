// A push in protobuf, read in place. Fields that are not named here are skipped.
//
//   PushRequest 1 streams*     Stream 1 labels, 2 entries*     Pair 1 name, 2 value
//   Entry 1 timestamp, 2 line, 3 structured metadata (Pair)*   Timestamp 1 seconds, 2 nanos
#include <limits>
#include <protozero/pbf_reader.hpp>

#include "data/event/value.h"
#include "data/input/json_members.h"
#include "ingest/protocols/loki/stream_writer.h"
#include "ingest/protocols/protobuf_fields.h"

namespace lynxdb::protocols::loki {
namespace {

std::optional<std::int64_t> time_of_timestamp(std::string_view timestamp) {
  constexpr std::int64_t kSecondNs = 1'000'000'000;
  std::int64_t seconds = 0;
  std::int64_t nanos = 0;
  protozero::pbf_reader reader(timestamp.data(), timestamp.size());
  while (reader.next()) {
    if (reader.tag_and_type() == varint_field(1))
      seconds = reader.get_int64();
    else if (reader.tag_and_type() == varint_field(2))
      nanos = reader.get_int64();
    else
      reader.skip();
  }
  if (seconds < 0 || seconds >= std::numeric_limits<std::int64_t>::max() / kSecondNs || nanos < 0 ||
      nanos >= kSecondNs)
    return std::nullopt;
  return seconds * kSecondNs + nanos;
}

void read_protobuf_entry(std::string_view entry, StreamWriter& writer) {
  const JsonRoom room = writer.room();
  std::string metadata;
  std::string_view unnamed;
  for_each_field(entry, 3, [&](std::string_view pair) {
    const std::string_view name = last_field(pair, 1);
    if (name.empty()) unnamed = last_field(pair, 2);
    if (name.empty() || room.is_used_up(metadata)) return;
    input::begin_member(room.fitting(name), metadata);
    event::append_json_string(room.fitting(last_field(pair, 2)), metadata);
  });
  writer.add(time_of_timestamp(last_field(entry, 1)), last_field(entry, 2), metadata, unnamed);
}

void read_protobuf_stream(std::string_view stream, StreamWriter& writer) {
  constexpr std::size_t kShownBytes = 100;
  const std::string_view text = last_field(stream, 1);
  if (const auto labels = read_labels(text.empty() ? "{}" : text)) {
    writer.begin_stream(*labels);
  } else {
    std::string why = R"(its labels are not of the form {name="value", ...}, or too many: )";
    event::append_json_string(text.substr(0, kShownBytes), why);
    writer.begin_refused_stream(std::move(why));
  }
  for_each_field(stream, 2, [&](std::string_view entry) {
    if (!writer.is_full()) read_protobuf_entry(entry, writer);
  });
}

}  // namespace

Result<> read_protobuf_push(std::string_view body, StreamWriter& writer) {
  std::size_t streams_read = 0;
  try {
    for_each_field(body, 1, [&](std::string_view stream) {
      read_protobuf_stream(stream, writer);
      ++streams_read;
    });
  } catch (const protozero::exception&) {
    return Error{
        ErrorCode::kParse,
        "stream " + std::to_string(streams_read + 1) + " is truncated or not valid protobuf",
        "send a PushRequest of Loki"};
  }
  return {};
}

}  // namespace lynxdb::protocols::loki
