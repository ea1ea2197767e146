// The messages of the Forward protocol:
//
//   [tag, time, record, options?]               Message
//   [tag, [[time, record], ...], options?]      Forward
//   [tag, bytes of such entries, options?]      PackedForward, maybe compressed
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::protocols::fluent {

// Borrowed from the value that it was read from.
struct Message {
  std::string_view tag{};
  // One behind the other. In the mode Message only the time and the record, without an array.
  std::string_view entries{};
  bool is_single = false;
  std::string_view compression{};  // Of `entries`: "gzip", "zstd", or "".
  std::string_view chunk{};        // Not empty: the sender waits for ack_of() it.
  bool is_logs = true;             // Not a heartbeat, nor metrics or traces of Fluent Bit.
};

// `value` is a whole value of MessagePack. Errors: kParse.
Result<Message> read_message(std::string_view value);

// Fluent Bit's chunk id is the start of the SHA-512 of the entries, so separate chunks with equal
// content share it. The entries must be unpacked.
bool has_content_hash_as_id(const Message& message);

std::string ack_of(std::string_view chunk);

}  // namespace lynxdb::protocols::fluent
