// The body of a split chunk: its bulk data, which is fetched and checked page by page as decoders
// ask for it (docs/formats/segment-chunks.md, "Heads and bodies").
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/byte_source.h"
#include "storage/segment/check_mark.h"
#include "storage/segment/footer.h"

namespace lynxdb::segment {

inline constexpr std::size_t kBodyPageBytes = 4096;

constexpr std::uint64_t body_pages(std::uint64_t bytes) {
  return (bytes + kBodyPageBytes - 1) / kBodyPageBytes;
}

// Belongs to one thread. Offsets count from the start of the body, and ranges lie within it.
class ChunkBody {
 public:
  // `head` ends with the checksums of the pages, and must be opened as a chunk before any read.
  ChunkBody(std::shared_ptr<ByteSource> source, ByteRange range, SharedBytes head)
      : source_(std::move(source)), range_(range), head_(std::move(head)) {}

  // Gives it all its bytes. `mark`, which outlives it, says whether these very bytes were checked.
  void offer(SharedBytes whole, CheckMark* mark = nullptr);

  std::uint64_t size() const { return range_.size; }
  // Has these bytes fetched together with the next read.
  void want(ByteRange bytes);
  // Valid while it lives. Errors: kCorruption, those of the source. It may be read again after one.
  Result<std::string_view> read(ByteRange bytes);

 private:
  struct Extent {
    std::uint64_t offset = 0;
    SharedBytes bytes;
  };

  const Extent* extent_with(ByteRange bytes) const;
  Result<> fetch_wanted();
  Result<> check_page(const Extent& extent, std::uint64_t page) const;

  const std::shared_ptr<ByteSource> source_;
  const ByteRange range_;
  const SharedBytes head_;
  CheckMark* mark_ = nullptr;
  std::vector<Extent> extents_;    // Of whole pages; they may overlap.
  std::vector<ByteRange> wanted_;  // The same.
  // Fetched pages are checked at once, and offered ones when they are first read.
  std::vector<bool> is_checked_;
  std::uint64_t unchecked_ = 0;
};

// Calls `step` with each number below `count`, and gives the first error. It goes on after one with
// the cause kNotFetched, so that a source which only notes what it lacks hears of all in one try.
template <typename Step>
Result<> try_each(std::size_t count, const Step& step) {
  Result<> all;
  for (std::size_t i = 0; i < count; ++i) {
    Result<> done = step(i);
    if (done) continue;
    const bool goes_on = done.error().cause == base::ErrorCause::kNotFetched;
    if (all) all = std::move(done);
    if (!goes_on) break;
  }
  return all;
}

}  // namespace lynxdb::segment
