#include "server/loki/tail_messages.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "data/event/json_writer.h"
#include "server/loki/streams_json.h"

namespace lynxdb::server {

// A row is the entry's time, directly followed by a stream object that holds only this entry.
// Clients show a message stream by stream, so grouping would change the order of the lines.
Result<std::string> loki_tail_rows(const event::EventBatch& batch, bool categorizes) {
  std::string rows;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    const LokiEntry entry = TRY(loki_entry(batch, row));
    StreamsJson streams(categorizes);
    streams.add(entry);
    std::string array;
    event::JsonWriter out(array);
    streams.write(out);
    rows.append(std::to_string(entry.time_ns)).append(array, 1, array.size() - 2).append("\n");
  }
  return rows;
}

void TailMessages::add(std::string_view row, std::int64_t now_ns) {
  const std::size_t object = row.find('{');
  std::int64_t time_ns = 0;
  std::from_chars(row.data(), row.data() + object, time_ns);
  const std::int64_t due_ns = delay_ns_ == 0 ? 0 : std::min(time_ns, now_ns) + delay_ns_;
  held_bytes_ += held_.emplace_hint(held_.end(), due_ns, row.substr(object))->second.size();
}

bool TailMessages::has_due(std::int64_t now_ns) const {
  if (held_.empty()) return false;
  const bool was_set_back = held_.rbegin()->first > now_ns + delay_ns_;
  return held_.begin()->first <= now_ns || held_bytes_ > kHeldBytesMax || was_set_back;
}

std::string TailMessages::take(std::int64_t now_ns) {
  std::string message;
  if (!has_due(now_ns) && dropped_ == 0) return message;
  event::JsonWriter out(message);
  out.begin_object();
  if (categorizes_) write_encoding_flags(out);
  out.name("streams").begin_array();
  while (has_due(now_ns) && message.size() < kMessageBytes) {
    out.raw(held_.begin()->second);
    held_bytes_ -= held_.begin()->second.size();
    held_.erase(held_.begin());
  }
  out.end_array().name("dropped_entries").begin_array();
  if (const std::uint64_t count = std::exchange(dropped_, 0); count > 0) {
    out.begin_object().name("labels").begin_object();
    out.member("dropped_lines", std::to_string(count)).end_object();
    out.member("timestamp", std::to_string(now_ns)).end_object();
  }
  out.end_array().end_object();
  return message;
}

}  // namespace lynxdb::server
