// Any bytes as a file name, and as a log that a follower cuts into batches.
#include <cstdint>
#include <string>
#include <string_view>

#include "ingest/follow/batch_reader.h"
#include "ingest/follow/rotated_names.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace follow = lynxdb::follow;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const std::string_view name = bytes.substr(0, 255);
  (void)follow::classify_name(name, name.substr(0, name.size() / 2));
  LYNXDB_CHECK(follow::rotation_scheme("/l/" + std::string(name), "/l/a.log").starts_with("/l/"));

  const follow::Layout layout = follow::layout_of(bytes, "log", {});
  for (std::string_view rest = bytes; !rest.empty();) {
    const follow::Cut cut =
        follow::cut_events({.bytes = rest,
                            .is_start = rest.size() == size,
                            .is_end = true,
                            .unfinished = {.may_carry = size % 2 == 0, .is_overdue = true}},
                           layout, follow::Flush::kEverything, {.lines_max = 2 + size / 20});
    LYNXDB_CHECK(cut.bytes > 0 && cut.bytes <= rest.size());
    LYNXDB_CHECK(cut.text.empty() || cut.text.back() == '\n');
    rest.remove_prefix(cut.bytes);
  }
  return 0;
}
