#include "ingest/protocols/firehose/request.h"

#include <absl/strings/escaping.h>
#include <fmt/format.h>
#include <simdjson.h>

#include <algorithm>
#include <array>
#include <utility>

#include "data/event/parse/event_starts.h"
#include "ingest/protocols/json_body.h"
#include "ingest/protocols/json_values.h"
#include "ingest/protocols/taken_names.h"
#include "platform/base/text.h"

namespace lynxdb::protocols::firehose {
namespace {

constexpr std::size_t kRecordBytesMax = std::size_t{32} << 20U;
constexpr std::size_t kGzipLayersMax = 3;
constexpr std::size_t kGzipRatioMax = 1032;
constexpr std::size_t kSampleBytes = std::size_t{64} << 10U;

using input::pick;

void copy_members(std::string_view object, std::string& members) {
  input::for_each_member(object, [&](std::string_view name, std::string_view value) {
    append_member(name, value, members);
  });
}

bool holds_only_objects(std::string_view text) {
  JsonValues values(text);
  std::string_view value = values.next();
  if (value.empty()) return false;
  while (value.starts_with('{')) value = values.next();
  return value.empty() && !values.is_broken();
}

Result<std::string> attribute_fields(std::string_view header) {
  std::string fields;
  if (header.empty()) return fields;
  event::Arena arena;
  Result<std::string_view> object = compact_json_object(header, arena);
  if (!object) return std::move(object.error()).in("X-Amz-Firehose-Common-Attributes");
  copy_members(pick(*object, {"commonAttributes"})[0], fields);
  return fields;
}

class RecordReader {
 public:
  RecordReader(const RequestOptions& options, std::string attributes, ingest::Records& records)
      : options_(options),
        attributes_(std::move(attributes)),
        stream_(options.source_arn.substr(options.source_arn.rfind('/') + 1)),
        records_(records),
        bytes_left_(options.unpacked_bytes_max) {}

  // Errors: as for read_request(), and kCorruption for data that only this record loses.
  Result<> read(std::string_view record) {
    std::string text = TRY(data_of(record));
    text = TRY(unpacked(std::move(text)));
    if (text.find('\0') != std::string::npos && !simdjson::validate_utf8(text.data(), text.size()))
      return Error{ErrorCode::kCorruption, "the data is binary; send text or JSON"};
    if (!holds_only_objects(text)) {
      read_text(text);
      return {};
    }
    JsonValues values(text);
    for (auto object = values.next(); !object.empty() && !is_full(); object = values.next())
      read_object(object);
    return {};
  }

 private:
  bool is_full() const { return records_.is_too_large(); }

  static Result<std::string> data_of(std::string_view record) {
    const std::string_view data = pick(record, {"data"})[0];
    if (data.starts_with('{')) return std::string(data);  // As in the specification's example.
    event::Arena arena;
    const std::string_view base64 = json_text(data, arena);
    std::string bytes;
    if (data.starts_with('"') && absl::Base64Unescape({base64.data(), base64.size()}, &bytes))
      return bytes;
    return Error{ErrorCode::kParse, "`data` must be a Base64 string"};
  }

  Result<std::string> unpacked(std::string data) {
    for (std::size_t layers = 0; data.starts_with("\x1f\x8b\x08"); ++layers) {
      if (layers == kGzipLayersMax)
        return Error{ErrorCode::kCorruption,
                     fmt::format("the data is gzipped more than {} times", kGzipLayersMax)};
      const std::size_t bytes_max = std::min(bytes_left_, kRecordBytesMax);
      Result<std::string> inner = options_.gunzip(data, bytes_max);
      if (!inner && inner.error().code == ErrorCode::kOverloaded) return expansion_error();
      // Damage may only show at the end, so a failed attempt counts as the most it could cost.
      bytes_left_ -= std::min(bytes_max, inner ? inner->size() : data.size() * kGzipRatioMax);
      if (!inner) return Error{ErrorCode::kCorruption, "the gzip data is damaged"};
      data = *std::move(inner);
    }
    return data;
  }

  Error expansion_error() const {
    if (bytes_left_ > kRecordBytesMax)
      return {ErrorCode::kOverloaded,
              fmt::format("it unpacks to more than {} MB", kRecordBytesMax >> 20U),
              "put fewer events into each record"};
    return {ErrorCode::kOverloaded,
            fmt::format("the records unpack to more than {} bytes", options_.unpacked_bytes_max),
            "lower the stream's buffer size, or raise ingest.max_body_size"};
  }

  void read_text(std::string_view text) {
    event::EventStarts starts;
    if (options_.joins_lines && text.find('\n') < text.size() - 1)
      starts = event::EventStarts::learn(text.substr(0, kSampleBytes));
    while (!text.empty() && !is_full()) {
      std::string_view lines = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
      const char* next = lines.data() + lines.size();
      if (starts.joins()) {
        const event::EventStarts::Event joined = starts.take(text, records_.line_bytes_max());
        lines = joined.text;
        next = joined.next;
      }
      if (!event::is_blank(lines)) add({.message = lines}, {});
      text.remove_prefix(static_cast<std::size_t>(next - text.data()));
    }
  }

  void read_object(std::string_view object) {
    const auto [type, events, owner, group, stream] =
        pick(object, {"messageType", "logEvents", "owner", "logGroup", "logStream"});
    const bool has_events = events.starts_with('[');
    if (has_events && type == R"("CONTROL_MESSAGE")") return;
    if (!has_events || type != R"("DATA_MESSAGE")") return add({.message = object}, {});
    std::string origin;
    if (!owner.empty()) append_member("owner", owner, origin);
    if (!group.empty()) append_member("logGroup", group, origin);
    if (!stream.empty()) append_member("logStream", stream, origin);
    event::Arena arena;
    const std::string_view source = json_text(group, arena);
    input::for_each_element(events, [&](std::string_view log_event) {
      if (is_full()) return;
      const auto [id, time, message, extracted] =
          pick(log_event, {"id", "timestamp", "message", "extractedFields"});
      // The later of two fields wins, and extracted ones come from the application's own text.
      std::string fields;
      copy_members(extracted, fields);
      input::append_members(origin, fields);
      // Not among the fields, which identify a retry, also of what release 0.11 stored.
      const std::string id_field =
          id.starts_with('"') ? fmt::format(R"({{"logEventId":{}}})", id) : "";
      add({.time_ns = time_in(json_text(time, arena)),
           .message = message.empty() ? log_event : json_text(message, arena),
           .source = source,
           .overrides = id_field},
          std::move(fields));
    });
  }

  void add(ingest::Record record, std::string fields) {
    input::append_members(attributes_, fields);
    rename_taken(fields, "attributes.", {.source = true, .time = true});
    record.fields = fields;
    if (record.source.empty()) record.source = stream_.empty() ? "firehose" : stream_;
    records_.add(record);
  }

  const RequestOptions& options_;
  const std::string attributes_;
  const std::string_view stream_;
  ingest::Records& records_;
  std::size_t bytes_left_;
};

}  // namespace

Result<std::string> read_request(std::string_view body, const RequestOptions& options,
                                 ingest::Records& records) {
  event::Arena arena;
  const std::string_view request = TRY(compact_json_object(body, arena));
  const auto [id, list] = pick(request, {"requestId", "records"});
  if (!list.starts_with('['))
    return Error{ErrorCode::kParse, "the request has no list of records",
                 R"(send {"requestId":"ID","records":[{"data":"BASE64"}]})"};
  RecordReader reader(options, TRY(attribute_fields(options.common_attributes)), records);
  JsonValues values(list);
  for (std::size_t number = 1; !records.is_too_large(); ++number) {
    const std::string_view record = values.next();
    if (record.empty()) break;
    Result<> read = reader.read(record);
    if (read) continue;
    Error error = std::move(read.error()).in(fmt::format("record {}", number));
    if (error.code != ErrorCode::kCorruption) return error;
    records.refuse(std::move(error.message));
  }
  return std::string(json_text(id, arena));
}

std::string request_id_of(std::string_view body) {
  event::Arena arena;
  return std::string(
      json_text(pick(base::trim(body, base::kBlanksAndNewlines), {"requestId"})[0], arena));
}

bool looks_like_request(std::string_view body) {
  bool has_id = false;
  bool has_data = false;
  bool has_others = false;
  const auto look_at_record = [&](std::string_view record) {
    input::for_each_member(record, [&](std::string_view name, std::string_view value) {
      (name == "data" && value.starts_with('"') ? has_data : has_others) = true;
    });
  };
  body = base::trim(body, base::kBlanksAndNewlines);
  input::for_each_member(body, [&](std::string_view name, std::string_view value) {
    if (name == "records")
      input::for_each_element(value, look_at_record);
    else if (name != "timestamp")
      (name == "requestId" ? has_id : has_others) = true;
  });
  return has_id && has_data && !has_others;
}

}  // namespace lynxdb::protocols::firehose
