#include "doors/syslog/messages.h"

#include "event/json_writer.h"

namespace lynxdb::doors::syslog {

Messages::Messages(std::string_view peer) : peer_(peer) {
  event::JsonWriter(fields_).member("peer_address", peer);
}

void Messages::add(std::string_view text, bool is_cut, ingest::Records& records) const {
  constexpr std::string_view kTrailers("\n\r\0", 3);
  text = text.substr(0, text.find_last_not_of(kTrailers) + 1);
  if (text.find_first_not_of(" \t") == std::string_view::npos) return;
  const std::string marked = is_cut ? fields_ + R"(,"_truncated":true)" : std::string();
  records.add({.message = text,
               .fields = is_cut ? marked : fields_,
               .source = "syslog",
               .fallback_host = peer_});
}

}  // namespace lynxdb::doors::syslog
