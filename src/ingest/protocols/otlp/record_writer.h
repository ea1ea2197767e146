// Where the two encodings of OTLP meet: each reads log records, and this makes ours of them. Their
// fields have the names that a file of OTLP gives them (data/input/otlp_records.h).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "ingest/core/records.h"
#include "ingest/protocols/batch_times.h"
#include "ingest/protocols/taken_names.h"
#include "platform/base/result.h"

namespace lynxdb::protocols::otlp {

// 0 and "" = not given.
struct LogRecord {
  std::uint64_t time_ns = 0;
  std::uint64_t observed_time_ns = 0;
  std::uint64_t severity_number = 0;
  std::uint64_t dropped_attributes_count = 0;
  std::uint64_t flags = 0;
  std::string_view severity_text{};
  std::string_view event_name{};
  std::string_view body{};        // A string as it is, other values as JSON.
  std::string_view attributes{};  // Members of a JSON object.
  std::string_view trace_id{};    // Hex.
  std::string_view span_id{};
};

class RecordWriter {
 public:
  explicit RecordWriter(ingest::Records& records) : records_(records) {}

  // Of the records that follow: members of a JSON object.
  void set_resource(std::string_view members);
  void set_scope(std::string_view members);

  void add(const LogRecord& record);
  void refuse(std::string why) { records_.refuse(std::move(why)); }
  // Nothing more is added then: readers may stop.
  bool is_full() const { return records_.is_too_large(); }
  JsonRoom room() const { return {records_.line_bytes_max()}; }

  const BatchTimes& times() const { return times_; }

  // For records that came by another protocol. Borrowed until the next call; it has no time, and no
  // source unless the resource names one.
  ingest::Record convert(const LogRecord& record);

 private:
  void write_fields(const LogRecord& record);

  ingest::Records& records_;
  std::string resource_;
  std::string kubernetes_;  // The resource's `k8s.*` as an object; empty without any.
  SharedMembers of_resource_, of_scope_;
  std::string displaced_;  // Copies of their overridden values.
  std::string scope_;
  std::string service_;
  std::string host_;
  std::string fields_;
  BatchTimes times_;
};

// The readers. Errors: kParse.
Result<> read_json_logs(std::string_view body, RecordWriter& writer);
Result<> read_protobuf_logs(std::string_view body, RecordWriter& writer);

}  // namespace lynxdb::protocols::otlp
