#include "platform/io/memory_blocks.h"

#include <algorithm>
#include <utility>

#include "platform/io/byte_ranges.h"

namespace lynxdb::io {

MemoryBlocks::MemoryBlocks(std::uint64_t bytes_max)
    : bytes_max_(bytes_max),
      index_(bytes_max, std::max<std::uint64_t>(1024, bytes_max / RangeCache::kPageBytes)) {}

std::vector<MemoryBlocks::Piece> MemoryBlocks::read(Object object, ByteRange range,
                                                    std::uint64_t reader) {
  std::vector<Piece> pieces;
  const base::MutexLock lock(mutex_);
  for (const auto block : index_.overlapping(object, range)) {
    index_.touch(block, reader);
    block->used_at = now_;
    pieces.push_back(
        {block->range.offset, {block->bytes->data(), block->bytes->size()}, block->bytes});
  }
  return pieces;
}

std::vector<ByteRange> MemoryBlocks::missing(Object object,
                                             const std::vector<ByteRange>& ranges) const {
  const base::MutexLock lock(mutex_);
  return index_.missing(object, ranges);
}

void MemoryBlocks::refresh(Object object, const std::vector<ByteRange>& ranges) {
  const base::MutexLock lock(mutex_);
  index_.refresh(object, ranges);
}

std::uint64_t MemoryBlocks::write(Object object, std::uint64_t offset, std::string_view bytes,
                                  std::uint64_t reader) {
  constexpr std::uint64_t kStep = RangeCache::kBlockBytes;
  const ByteRange all{offset, bytes.size()};
  std::uint64_t blocks = 0;
  for (std::uint64_t at = offset / kStep * kStep; at < end_of(all); at += kStep, ++blocks)
    for (const ByteRange part : missing(object, {overlap(all, {at, kStep})}))
      keep(object, part, bytes.substr(part.offset - offset, part.size), reader);
  return blocks;
}

void MemoryBlocks::keep(Object object, ByteRange range, std::string_view bytes,
                        std::uint64_t reader) {
  if (range.size > bytes_max_) return;
  const auto copy_of = [](std::string_view text) {
    return std::make_shared<const std::vector<char>>(text.begin(), text.end());
  };
  auto copy = copy_of(bytes);
  const base::MutexLock lock(mutex_);
  // Another thread may have added some of it meanwhile.
  for (const ByteRange part : index_.missing(object, {range})) {
    const bool is_protected = index_.offer(object, part, part.size, reader);
    while (!index_.has_room(part.size)) index_.remove(index_.victim());
    if (part.size != range.size)
      copy = copy_of(bytes.substr(part.offset - range.offset, part.size));
    index_.add(object, {.range = part,
                        .cost_bytes = part.size,
                        .reader = reader,
                        .is_protected = is_protected,
                        .bytes = copy,
                        .used_at = now_});
  }
}

void MemoryBlocks::forget(std::string_view key) {
  const base::MutexLock lock(mutex_);
  for (const auto block : index_.blocks_of(key)) index_.remove(block);
}

void MemoryBlocks::expire(std::chrono::nanoseconds elapsed, std::chrono::nanoseconds ttl,
                          const std::function<bool(Object, ByteRange)>& may_drop) {
  std::chrono::nanoseconds cutoff{};
  {
    const base::MutexLock lock(mutex_);
    now_ += elapsed;
    cutoff = now_ - ttl;
  }
  for (const std::string& key : keys()) {
    std::vector<std::pair<Object, ByteRange>> unused;
    {
      const base::MutexLock lock(mutex_);
      for (const auto block : index_.blocks_of(key))
        if (block->used_at < cutoff)
          unused.emplace_back(Object{key, block->object.size_bytes}, block->range);
    }
    std::erase_if(unused, [&](const auto& block) { return !may_drop(block.first, block.second); });
    const base::MutexLock lock(mutex_);
    for (const auto& [object, range] : unused)
      for (const auto block : index_.overlapping(object, range))
        if (block->used_at < cutoff) index_.remove(block);
  }
}

std::set<std::string> MemoryBlocks::keys() const {
  const base::MutexLock lock(mutex_);
  return index_.keys();
}

std::uint64_t MemoryBlocks::bytes() const {
  const base::MutexLock lock(mutex_);
  return index_.bytes();
}

}  // namespace lynxdb::io
