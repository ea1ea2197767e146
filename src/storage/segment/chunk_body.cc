#include "storage/segment/chunk_body.h"

#include <algorithm>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {

void ChunkBody::offer(SharedBytes whole, CheckMark* mark) {
  if (extent_with({0, size()}) != nullptr) return;
  extents_.push_back({0, std::move(whole)});
  wanted_.clear();
  mark_ = mark;
  if (mark == nullptr || !mark->is_good()) unchecked_ = body_pages(size());
  is_checked_.resize(unchecked_);
}

const ChunkBody::Extent* ChunkBody::extent_with(ByteRange bytes) const {
  const auto found = std::find_if(extents_.rbegin(), extents_.rend(), [&](const Extent& extent) {
    return extent.offset <= bytes.offset &&
           bytes.offset + bytes.size <= extent.offset + extent.bytes.view.size();
  });
  return found == extents_.rend() ? nullptr : &*found;
}

void ChunkBody::want(ByteRange bytes) {
  if (bytes.size == 0 || extent_with(bytes) != nullptr) return;
  const std::uint64_t begin = bytes.offset / kBodyPageBytes * kBodyPageBytes;
  const std::uint64_t end =
      std::min(size(), body_pages(bytes.offset + bytes.size) * kBodyPageBytes);
  // Decoders go front to back.
  ByteRange* const last = wanted_.empty() ? nullptr : &wanted_.back();
  if (last != nullptr && last->offset <= begin && begin <= last->offset + last->size)
    last->size = std::max(last->size, end - last->offset);
  else
    wanted_.push_back({begin, end - begin});
}

Result<> ChunkBody::fetch_wanted() {
  std::vector<ByteRange> ranges = std::exchange(wanted_, {});
  for (ByteRange& range : ranges) range.offset += range_.offset;
  std::vector<SharedBytes> parts = TRY(source_->read_many(ranges));
  for (std::size_t i = 0; i < parts.size(); ++i) {
    Extent extent{ranges[i].offset - range_.offset, std::move(parts[i])};
    for (std::uint64_t at = 0; at < ranges[i].size; at += kBodyPageBytes)
      TRY(check_page(extent, (extent.offset + at) / kBodyPageBytes));
    extents_.push_back(std::move(extent));
  }
  return {};
}

Result<> ChunkBody::check_page(const Extent& extent, std::uint64_t page) const {
  // The head's own checksum follows those of the pages.
  const std::size_t from_end = (body_pages(size()) - page + 1) * sizeof(std::uint32_t);
  base::ByteReader crc(head_.view.substr(head_.view.size() - from_end));
  const std::string_view content =
      extent.bytes.view.substr((page * kBodyPageBytes) - extent.offset, kBodyPageBytes);
  if (crc.fixed<std::uint32_t>() == base::crc32c(content)) return {};
  return corrupt("a column chunk with a bad checksum");
}

Result<std::string_view> ChunkBody::read(ByteRange bytes) {
  if (bytes.size == 0) return std::string_view();
  want(bytes);
  if (!wanted_.empty()) TRY(fetch_wanted());
  const Extent& extent = *extent_with(bytes);
  const std::uint64_t end = body_pages(bytes.offset + bytes.size);
  for (std::uint64_t page = bytes.offset / kBodyPageBytes; unchecked_ > 0 && page < end; ++page) {
    if (is_checked_[page]) continue;
    TRY(check_page(extent, page));
    is_checked_[page] = true;
    if (--unchecked_ == 0 && mark_ != nullptr) mark_->set();
  }
  return extent.bytes.view.substr(bytes.offset - extent.offset, bytes.size);
}

}  // namespace lynxdb::segment
