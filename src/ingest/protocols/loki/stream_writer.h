// Where the two encodings of a push meet: each reads streams, and this makes records of them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "ingest/core/records.h"
#include "ingest/protocols/batch_times.h"
#include "ingest/protocols/json_room.h"
#include "ingest/protocols/loki/labels.h"
#include "platform/base/result.h"

namespace lynxdb::protocols::loki {

class StreamWriter {
 public:
  // `tenant` must outlive it.
  StreamWriter(ingest::Records& records, std::string_view tenant)
      : records_(records), tenant_(tenant) {}

  // Of the entries that follow. Without a label they are refused.
  void begin_stream(std::span<const Label> labels);
  void begin_refused_stream(std::string why) { refusal_ = std::move(why); }

  // `time_ns`: nullopt when it cannot be read, 0 when there is none. `metadata`: members of a JSON
  // object. `unnamed`: the value of the metadata whose name is empty.
  void add(std::optional<std::int64_t> time_ns, std::string_view line, std::string_view metadata,
           std::string_view unnamed);
  void refuse(std::string why);
  // Nothing more is added then: readers may stop.
  bool is_full() const { return records_.is_too_large(); }
  JsonRoom room() const { return {records_.line_bytes_max()}; }

  bool is_unique() const;  // See Push.

 private:
  void mark_labels(std::span<const Label> labels, std::string_view source_field);
  std::string clashing_metadata();

  ingest::Records& records_;
  const std::string_view tenant_;
  std::string refusal_;  // Of all entries of the stream; "" = none.
  std::string labels_;
  std::set<std::string, std::less<>> label_names_;  // Of `labels_`, once an entry has metadata.
  std::string host_;
  std::string source_;
  std::string tenant_label_;  // The value that the header overrides.
  std::string unnamed_label_;
  std::string fields_;
  std::string marks_;  // Of the stream.
  std::string line_marks_;
  BatchTimes times_;
  // Of the entries whose time has a fraction of a second.
  std::optional<std::string> first_line_;
  bool lines_differ_ = false;
};

// The readers. Errors: kParse.
Result<> read_json_push(std::string_view body, StreamWriter& writer);
Result<> read_protobuf_push(std::string_view body, StreamWriter& writer);

}  // namespace lynxdb::protocols::loki
