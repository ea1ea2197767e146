// Any bytes as a connection of Fluent Forward, each value as a message and as a PING.
#include <cstdint>
#include <string_view>

#include "ingest/protocols/fluent/entries.h"
#include "ingest/protocols/fluent/handshake.h"
#include "ingest/protocols/fluent/msgpack.h"
#include "platform/base/check.h"
#include "valid_records.h"

namespace {

namespace fluent = lynxdb::protocols::fluent;

// False when the connection would end.
bool take_values(fluent::ValueStream& stream, fluent::PartialLines& lines,
                 lynxdb::ingest::Records& records) {
  for (;;) {
    const auto value = stream.next(4000);
    if (!value || !*value) return value.has_value();
    std::string_view rest = **value;
    LYNXDB_CHECK(fluent::take_value(rest) == **value);
    LYNXDB_CHECK(!fluent::Handshake("key", "nonce").read_ping(**value));
    if (const auto message = fluent::read_message(**value))
      (void)fluent::add_entries(*message, {.partial_lines = &lines}, records);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const std::size_t step = 1 + size % 50;
  fluent::ValueStream stream;
  fluent::PartialLines lines(100);
  lynxdb::ingest::Records records({}, size % 2 == 0 ? lynxdb::ingest::SourceNames::kContainer
                                                    : lynxdb::ingest::SourceNames::kLegacy);
  for (std::size_t at = 0; at < size; at += step) {
    stream.feed(bytes.substr(at, step));
    if (!take_values(stream, lines, records)) break;
  }
  lines.flush(records);
  check_valid_records(records);
  return 0;
}
