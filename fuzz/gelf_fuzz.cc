// Any bytes as GELF: as a stream, and as datagrams with the byte ff between them.
#include <algorithm>
#include <cstdint>
#include <string_view>

#include "ingest/protocols/gelf/chunks.h"
#include "ingest/protocols/gelf/frames.h"
#include "ingest/protocols/gelf/messages.h"
#include "platform/base/check.h"
#include "valid_records.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace gelf = lynxdb::protocols::gelf;
  constexpr std::size_t kBytesMax = 2000;
  lynxdb::ingest::Records records({});
  const gelf::OnFrame add = [&records](std::string_view text, bool) {
    gelf::compression_of(text);
    gelf::add_message(text, "10.0.0.7", records);
  };
  gelf::Frames frames(kBytesMax);
  gelf::Chunks chunks(kBytesMax);
  for (std::string_view rest(reinterpret_cast<const char*>(data), size); !rest.empty();) {
    const std::string_view piece = rest.substr(0, rest.find('\xff'));
    rest.remove_prefix(std::min(rest.size(), piece.size() + 1));
    frames.feed(piece, add);
    if (const auto whole = chunks.add("sender", piece, {}); whole && *whole) add(**whole, false);
    LYNXDB_CHECK(frames.held_bytes() <= kBytesMax && chunks.held_bytes() <= kBytesMax);
  }
  frames.finish(add);
  chunks.expire(gelf::Chunks::Time::max());
  LYNXDB_CHECK(chunks.held_bytes() == 0);
  check_valid_records(records);
  return 0;
}
