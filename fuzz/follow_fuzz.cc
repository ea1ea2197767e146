// Any bytes as a follower's state file, and as a log that it cuts into batches.
#include <cstdint>
#include <string_view>

#include "ingest/follow/batch_reader.h"
#include "ingest/follow/state.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace follow = lynxdb::follow;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto state = follow::decode_state(bytes); state.has_value())
    LYNXDB_CHECK(*follow::decode_state(follow::encode_state(*state)) == *state);

  const follow::Layout layout = follow::layout_of(bytes, "log", lynxdb::input::Kinds::kAll);
  for (std::string_view rest = bytes; !rest.empty();) {
    const follow::Cut cut =
        follow::cut_events({.bytes = rest, .is_start = rest.size() == size, .is_end = true}, layout,
                           follow::Flush::kEverything, {.lines_max = 2 + size / 20});
    LYNXDB_CHECK(cut.bytes > 0 && cut.bytes <= rest.size());
    LYNXDB_CHECK(cut.text.empty() || cut.text.back() == '\n');
    rest.remove_prefix(cut.bytes);
  }
  return 0;
}
