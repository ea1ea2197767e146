// OpenTelemetry's records as Fluent Bit forwards them: resource and scope in the mark that begins a
// group, and all else but the body in the `otlp` map of each entry's metadata.
#pragma once

#include <string_view>

#include "ingest/core/records.h"
#include "ingest/protocols/otlp/record_writer.h"

namespace lynxdb::protocols::fluent {

// Gives them the fields that they have over OTLP. Maps are MessagePack, of any shape.
class OtlpEntries {
 public:
  explicit OtlpEntries(ingest::Records& records) : writer_(records) {}

  // The mark that ends a group has an empty map.
  void set_group(std::string_view map);
  bool is_in_group() const { return is_in_group_; }

  // `entry` with the fields, the host and the service of its group and of `metadata`. Borrowed
  // until the next call.
  ingest::Record complete(const ingest::Record& entry, std::string_view metadata);

 private:
  otlp::RecordWriter writer_;
  bool is_in_group_ = false;
};

}  // namespace lynxdb::protocols::fluent
