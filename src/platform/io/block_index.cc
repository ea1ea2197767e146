#include "platform/io/block_index.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "platform/base/hash.h"
#include "platform/io/byte_ranges.h"

namespace lynxdb::io {

BlockIndex::BlockIndex(std::uint64_t bytes_max, std::size_t blocks_max)
    : bytes_max_(bytes_max), blocks_max_(blocks_max) {}

std::vector<BlockIndex::Handle> BlockIndex::overlapping(Object object, ByteRange range) const {
  std::vector<Handle> found;
  const auto blocks = objects_.find({object.key, object.size_bytes});
  if (blocks == objects_.end()) return found;
  const auto& by_end = blocks->second.by_end;
  for (auto at = by_end.upper_bound(range.offset);
       at != by_end.end() && at->second->range.offset < end_of(range); ++at)
    found.push_back(at->second);
  return found;
}

std::vector<ByteRange> BlockIndex::missing(Object object,
                                           const std::vector<ByteRange>& ranges) const {
  std::vector<ByteRange> gaps;
  for (const ByteRange range : ranges) {
    std::uint64_t at = range.offset;
    for (const Handle block : overlapping(object, range)) {
      if (block->range.offset > at) gaps.push_back({at, block->range.offset - at});
      at = end_of(block->range);
    }
    if (at < end_of(range)) gaps.push_back({at, end_of(range) - at});
  }
  return gaps;
}

std::vector<BlockIndex::Handle> BlockIndex::blocks_of(std::string_view key) const {
  std::vector<Handle> found;
  for (auto at = objects_.lower_bound({key, 0}); at != objects_.end() && at->first.first == key;
       ++at)
    for (const auto& [end, block] : at->second.by_end) found.push_back(block);
  return found;
}

std::set<std::string> BlockIndex::keys() const {
  std::set<std::string> keys;
  for (const auto& [name, blocks] : objects_) keys.insert(keys.end(), *blocks.key);
  return keys;
}

// History is kept by cell, because two runs of a query need not make the very same requests.
bool BlockIndex::offer(Object object, ByteRange range, std::uint64_t cost_bytes,
                       std::uint64_t reader) {
  constexpr std::uint64_t kCellsMax = 65'536;
  const std::uint64_t cell_bytes = std::max(RangeCache::kBlockBytes, bytes_max_ / kCellsMax);
  if (offers_.empty()) offers_.resize(std::max<std::uint64_t>(1024, 4 * (bytes_max_ / cell_bytes)));
  const std::uint64_t seed = base::crc32c(object.key);
  bool is_repeat = false;
  for (std::uint64_t cell = range.offset / cell_bytes; cell * cell_bytes < end_of(range); ++cell) {
    const std::uint64_t hash = seed + cell;
    Offer& last = offers_[hash % offers_.size()];
    const bool is_recent = last.hash == hash && offered_bytes_ - last.offered_bytes <= bytes_max_;
    last = {hash, offered_bytes_, reader, is_recent && (last.reader != reader || last.is_repeat)};
    is_repeat = is_repeat || last.is_repeat;
  }
  offered_bytes_ += cost_bytes;
  return is_repeat || can_protect(cost_bytes);
}

BlockIndex::Handle BlockIndex::insert(Object object, Block block) {
  auto blocks = objects_.find({object.key, object.size_bytes});
  if (blocks == objects_.end()) {
    auto key = std::make_unique<const std::string>(object.key);
    const Name name{*key, object.size_bytes};
    blocks = objects_.emplace(name, Blocks{std::move(key)}).first;
  }
  block.object = {*blocks->second.key, object.size_bytes};
  bytes_ += block.cost_bytes;
  if (block.is_protected) protected_bytes_ += block.cost_bytes;
  std::list<Block>& list = block.is_protected ? protected_ : probation_;
  list.push_front(std::move(block));
  blocks->second.by_end.emplace(end_of(list.front().range), list.begin());
  return list.begin();
}

void BlockIndex::add(Object object, Block block) {
  insert(object, std::move(block));
  limit_protected();
}

void BlockIndex::add_oldest(Object object, Block block) {
  block.is_protected = can_protect(block.cost_bytes);
  std::list<Block>& list = block.is_protected ? protected_ : probation_;
  list.splice(list.end(), list, insert(object, std::move(block)));
}

void BlockIndex::touch(Handle block, std::uint64_t reader) {
  if (block->is_protected) {
    protected_.splice(protected_.begin(), protected_, block);
  } else if (block->reader == reader) {
    probation_.splice(probation_.begin(), probation_, block);
  } else {
    protected_.splice(protected_.begin(), probation_, block);
    block->is_protected = true;
    protected_bytes_ += block->cost_bytes;
    limit_protected();
  }
}

void BlockIndex::refresh(Object object, const std::vector<ByteRange>& ranges) {
  for (const ByteRange range : ranges)
    for (const auto block : overlapping(object, range))
      if (!block->is_protected) probation_.splice(probation_.begin(), probation_, block);
}

void BlockIndex::remove(Handle block) {
  const auto blocks = objects_.find({block->object.key, block->object.size_bytes});
  blocks->second.by_end.erase(end_of(block->range));
  if (blocks->second.by_end.empty()) objects_.erase(blocks);
  bytes_ -= block->cost_bytes;
  if (block->is_protected) protected_bytes_ -= block->cost_bytes;
  (block->is_protected ? protected_ : probation_).erase(block);
}

bool BlockIndex::has_room(std::uint64_t cost_bytes) const {
  return bytes_ + cost_bytes <= bytes_max_ && protected_.size() + probation_.size() < blocks_max_;
}

BlockIndex::Handle BlockIndex::victim() {
  return std::prev((probation_.empty() ? protected_ : probation_).end());
}

bool BlockIndex::can_protect(std::uint64_t cost_bytes) const {
  return protected_bytes_ + cost_bytes <= bytes_max_ / 2 && protected_.size() < blocks_max_ / 2;
}

void BlockIndex::limit_protected() {
  while (protected_bytes_ > bytes_max_ / 2 || protected_.size() > blocks_max_ / 2) {
    protected_.back().is_protected = false;
    protected_bytes_ -= protected_.back().cost_bytes;
    probation_.splice(probation_.begin(), protected_, std::prev(protected_.end()));
  }
}

}  // namespace lynxdb::io
