#include "query/scan/heads_ahead.h"

namespace lynxdb::scan {

Result<std::size_t> bytes_to_open_head(SegmentOpener& opener, const metadata::SegmentEntry& entry) {
  constexpr std::size_t kDecodedPerStoredByte = 8;
  if (opener.remote() == nullptr || opener.is_open(entry) ||
      entry.size_bytes < segment::kTrailerBytes)
    return std::size_t{0};
  const segment::ByteRange range = segment::SegmentHead::first_read(entry.size_bytes);
  const segment::SharedBytes end =
      TRY(opener.remote()->bytes_of(entry)->read(range.offset, range.size));
  const Result<std::uint64_t> stored = segment::footer_bytes(
      end.view.substr(end.view.size() - segment::kTrailerBytes), entry.size_bytes);
  // Opening reports a damaged trailer.
  return stored ? kDecodedPerStoredByte * *stored : std::size_t{0};
}

}  // namespace lynxdb::scan
