#include "platform/io/range_cache.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace lynxdb::io {
namespace {

constexpr std::uint64_t kBlock = RangeCache::kBlockBytes;

std::uint64_t block_bytes(std::uint64_t object_bytes, std::uint64_t offset) {
  return std::min(kBlock, object_bytes - offset);
}

}  // namespace

Result<std::unique_ptr<RangeCache>> RangeCache::open(FileSystem& file_system, std::string directory,
                                                     ObjectStore& store, Limits limits) {
  auto files = TRY(BlockFiles::open(file_system, std::move(directory), limits.disk_bytes));
  return std::unique_ptr<RangeCache>(new RangeCache(std::move(files), store, limits));
}

RangeCache::RangeCache(std::unique_ptr<BlockFiles> files, ObjectStore& store, Limits limits)
    : files_(std::move(files)), store_(store), limits_(limits) {}

Result<std::string> RangeCache::read(std::string_view key, std::uint64_t object_bytes,
                                     ByteRange range, Observer* observer) {
  if (range.offset > object_bytes || range.size > object_bytes - range.offset) {
    return Error{ErrorCode::kInvalidArgument, "a range outside the object " + std::string(key)};
  }
  std::string result;
  if (range.size == 0) return result;
  result.reserve(static_cast<std::size_t>(range.size));
  const std::uint64_t end = range.offset + range.size;
  BlockId id{std::string(key), range.offset / kBlock * kBlock};
  const auto take = [&](const std::string& block) {
    const std::uint64_t from = std::max(range.offset, id.offset) - id.offset;
    const std::uint64_t to = std::min<std::uint64_t>(end - id.offset, block.size());
    result.append(block, static_cast<std::size_t>(from), static_cast<std::size_t>(to - from));
    id.offset += kBlock;
  };
  while (id.offset < end) {
    if (const Block block = find(id, block_bytes(object_bytes, id.offset))) {
      if (observer != nullptr) observer->found(key, id.offset);
      take(*block);
      continue;
    }
    for (const Block& block : TRY(bring({key, object_bytes}, id.offset, end, observer)))
      take(*block);
  }
  return result;
}

RangeCache::Block RangeCache::find(const BlockId& id, std::uint64_t size) {
  Block block = find_any(id);
  if (!block || block->size() == size) return block;
  forget(id.key);
  return nullptr;
}

RangeCache::Block RangeCache::find_any(const BlockId& id) {
  {
    const base::MutexLock lock(mutex_);
    const auto cached = blocks_.find(id);
    if (cached != blocks_.end()) {
      uses_.splice(uses_.begin(), uses_, cached->second.use);
      cached->second.used_at = now_;
      ++stats_.memory_hits;
      return cached->second.block;
    }
  }
  auto bytes = files_->read(id);
  if (!bytes) return nullptr;
  auto block = std::make_shared<const std::string>(std::move(*bytes));
  const base::MutexLock lock(mutex_);
  keep(id, block);
  ++stats_.disk_hits;
  return block;
}

void RangeCache::keep(const BlockId& id, Block block) {
  if (block->size() > limits_.memory_bytes || blocks_.contains(id)) return;
  while (stats_.memory_bytes + block->size() > limits_.memory_bytes) {
    drop(blocks_.find(uses_.back()));
  }
  stats_.memory_bytes += block->size();
  uses_.push_front(id);
  blocks_.emplace(id, Cached{std::move(block), uses_.begin(), now_});
}

void RangeCache::drop(std::map<BlockId, Cached>::iterator cached) {
  stats_.memory_bytes -= cached->second.block->size();
  uses_.erase(cached->second.use);
  blocks_.erase(cached);
}

void RangeCache::add(std::string_view key, std::string_view bytes) {
  for (std::uint64_t offset = 0; offset < bytes.size(); offset += kBlock) {
    files_->write({std::string(key), offset},
                  bytes.substr(static_cast<std::size_t>(offset),
                               static_cast<std::size_t>(block_bytes(bytes.size(), offset))));
  }
}

void RangeCache::forget(std::string_view key) {
  {
    const base::MutexLock lock(mutex_);
    auto flight = flights_.lower_bound(BlockId{std::string(key), 0});
    for (; flight != flights_.end() && flight->first.key == key; flight = flights_.erase(flight))
      flight->second->is_forgotten = true;
  }
  files_->forget(key);
  const base::MutexLock lock(mutex_);
  auto cached = blocks_.lower_bound(BlockId{std::string(key), 0});
  while (cached != blocks_.end() && cached->first.key == key) drop(cached++);
}

void RangeCache::expire(std::chrono::nanoseconds elapsed, std::chrono::nanoseconds ttl) {
  std::vector<BlockId> unused;
  {
    const base::MutexLock lock(mutex_);
    now_ += elapsed;
    for (const auto& [id, cached] : blocks_)
      if (now_ - cached.used_at > ttl) unused.push_back(id);
  }
  // This can wait for a slow disk, which must not hold up reads from memory.
  std::erase_if(unused, [&](const BlockId& id) { return !files_->has(id); });
  const base::MutexLock lock(mutex_);
  for (const BlockId& id : unused) {
    const auto cached = blocks_.find(id);
    if (cached != blocks_.end() && now_ - cached->second.used_at > ttl) drop(cached);
  }
}

std::set<std::string> RangeCache::keys() const {
  std::set<std::string> keys = files_->keys();
  const base::MutexLock lock(mutex_);
  for (const auto& [id, cached] : blocks_) keys.insert(id.key);
  return keys;
}

RangeCacheStats RangeCache::stats() const {
  // These can wait for a slow disk.
  const auto damaged = files_->damaged();
  const auto disk_bytes = files_->bytes();
  const base::MutexLock lock(mutex_);
  RangeCacheStats stats = stats_;
  stats.damaged = damaged;
  stats.disk_bytes = disk_bytes;
  return stats;
}

}  // namespace lynxdb::io
