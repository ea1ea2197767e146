// Log entries as the `streams` array of Loki's responses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "data/event/event_batch.h"
#include "data/event/json_writer.h"
#include "platform/base/result.h"
#include "query/logql/labels/labels.h"
#include "server/http/message.h"

namespace lynxdb::server {

// Whether X-Loki-Response-Encoding-Flags asks for labels by class.
bool categorizes_labels(const Request& request);
// The member that announces this. Grafana needs it before the entries.
void write_encoding_flags(event::JsonWriter& out);

// {"name": "value", ...}
void write_labels(const logql::Labels& labels, event::JsonWriter& out);

// Borrows from its batch.
struct LokiEntry {
  std::int64_t time_ns = 0;
  std::string_view line{};
  logql::Labels labels{};  // Sorted by name.
};

// A row of query::logql_entries_text(). Errors: kCorruption if its labels cannot be decoded.
Result<LokiEntry> loki_entry(const event::EventBatch& batch, std::size_t row);

// Groups entries by stream. It keeps them as JSON, so its caller must bound bytes().
class StreamsJson {
 public:
  explicit StreamsJson(bool categorizes) : categorizes_(categorizes) {}

  // The entries of a stream keep the order in which they are added.
  void add(const LokiEntry& entry);

  std::size_t entries() const { return entries_; }
  std::size_t bytes() const { return bytes_; }

  // [{"stream": {...}, "values": [...]}, ...], ordered by labels.
  void write(event::JsonWriter& out) const;

 private:
  bool categorizes_;
  std::map<std::string, std::string, std::less<>> streams_;  // Labels to entries, both as JSON.
  std::size_t entries_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace lynxdb::server
