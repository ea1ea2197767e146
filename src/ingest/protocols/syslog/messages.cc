#include "ingest/protocols/syslog/messages.h"

#include "data/event/json_writer.h"
#include "data/event/parse/syslog.h"

namespace lynxdb::protocols::syslog {
namespace {

std::optional<std::int64_t> corrected_time(std::string_view text, const Arrival& arrival) {
  if (arrival.oldest_ns <= 0) return std::nullopt;
  const std::optional<std::int64_t> said = event::SyslogReader::time_of(text, arrival.times);
  if (said && *said < arrival.oldest_ns) return arrival.times.receipt_ns;
  return std::nullopt;
}

}  // namespace

Messages::Messages(std::string_view peer) : peer_(peer) {
  event::JsonWriter(fields_).member("peer_address", peer);
}

void Messages::add(std::string_view text, bool is_cut, ingest::Records& records,
                   const Arrival& arrival) const {
  constexpr std::string_view kTrailers("\n\r\0", 3);
  text = text.substr(0, text.find_last_not_of(kTrailers) + 1);
  if (text.find_first_not_of(" \t") == std::string_view::npos) return;
  const std::string marked = is_cut ? fields_ + R"(,"_truncated":true)" : std::string();
  records.add({.time_ns = corrected_time(text, arrival),
               .message = text,
               .fields = is_cut ? marked : fields_,
               .source = "syslog",
               .fallback_host = peer_});
}

}  // namespace lynxdb::protocols::syslog
