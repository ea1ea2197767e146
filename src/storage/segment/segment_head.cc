#include "storage/segment/segment_head.h"

#include <algorithm>
#include <utility>

#include "platform/base/check.h"
#include "storage/segment/footer_format.h"

namespace lynxdb::segment {
namespace {

// A head takes about 14 bytes per row group, plus the names and the sections' directories.
constexpr std::uint64_t kFirstReadBytesMin = 32U << 10U;
constexpr std::uint64_t kFileBytesPerFirstReadByte = 12'000;

std::vector<DescriptionPage> description_pages_of(const Footer& footer,
                                                  std::span<const std::size_t> row_groups) {
  LYNXDB_CHECK(std::ranges::is_sorted(row_groups));
  LYNXDB_CHECK(row_groups.empty() || row_groups.back() < footer.row_groups.size());
  std::vector<DescriptionPage> pages;
  for (const DescriptionPage& page : footer.pages) {
    const auto first = std::ranges::lower_bound(row_groups, page.begin);
    if (first != row_groups.end() && *first < page.end) pages.push_back(page);
  }
  return pages;
}

}  // namespace

ByteRange SegmentHead::first_read(std::uint64_t file_bytes) {
  const std::uint64_t size =
      std::min(file_bytes, kFirstReadBytesMin + (file_bytes / kFileBytesPerFirstReadByte));
  return {file_bytes - size, size};
}

Result<std::shared_ptr<const SegmentHead>> SegmentHead::open(std::shared_ptr<ByteSource> source) {
  const std::uint64_t size = source->size();
  if (size < kSegmentMagic.size() + kTrailerBytes)
    return Error{ErrorCode::kCorruption, "not a segment"};
  const ByteRange first = first_read(size);
  SharedBytes end = TRY(source->read(first.offset, first.size));
  const std::uint64_t bytes = TRY(footer_bytes(end.view.substr(first.size - kTrailerBytes), size));
  if (bytes > first.size) {
    const SharedBytes rest = TRY(source->read(size - bytes, bytes - first.size));
    std::string whole(rest.view);
    whole += end.view;
    end = SharedBytes::of(std::move(whole));
  }
  Footer footer = TRY(decode_footer(end.view.substr(end.view.size() - bytes), size));
  std::string pages;
  if (!footer.pages.empty() && footer.pages.front().bytes.offset >= first.offset) {
    const std::uint64_t begin = footer.pages.front().bytes.offset;
    pages = end.view.substr(begin - first.offset, size - bytes - begin);
  }
  return std::shared_ptr<const SegmentHead>(
      new SegmentHead(std::move(source), std::move(footer), std::move(pages)));
}

SegmentHead::SegmentHead(std::shared_ptr<ByteSource> source, Footer footer, std::string pages)
    : source_(std::move(source)),
      footer_(std::move(footer)),
      pages_(std::move(pages)),
      memory_bytes_(footer_.memory_bytes() + pages_.size()) {}

std::vector<ByteRange> SegmentHead::description_ranges(
    std::span<const std::size_t> row_groups) const {
  std::vector<ByteRange> ranges;
  if (!pages_.empty()) return ranges;
  for (const DescriptionPage& page : description_pages_of(footer_, row_groups))
    ranges.push_back(page.bytes);
  return ranges;
}

Result<Footer> SegmentHead::describe(std::span<const std::size_t> row_groups) const {
  const std::vector<DescriptionPage> pages = description_pages_of(footer_, row_groups);
  const std::vector<SharedBytes> read = TRY(source_->read_many(description_ranges(row_groups)));
  const auto kept = [&](ByteRange page) {
    return std::string_view(pages_).substr(page.offset - footer_.pages[0].bytes.offset, page.size);
  };
  Footer footer = footer_;
  for (std::size_t i = 0; i < pages.size(); ++i) {
    const std::string_view bytes = pages_.empty() ? read[i].view : kept(pages[i].bytes);
    Result<> decoded = decode_description_page(bytes, pages[i], row_groups, footer);
    TRY(source_->check());
    TRY(std::move(decoded));
  }
  return footer;
}

}  // namespace lynxdb::segment
