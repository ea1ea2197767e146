// Which ranges of objects one tier of the range cache holds, and which to evict next.
//
// Blocks are on one of two LRU lists. The protected list takes up to half of the tier: blocks that
// a second reader used, and any block while it has room. The others are on probation and are
// evicted first, so one long scan leaves the protected half alone. A block also counts as used
// again if another reader offered it less than a tier's worth of bytes ago. That lets a repeated
// query that fits replace stale protected blocks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "platform/io/range_cache.h"

namespace lynxdb::io {

// Not thread-safe. The owner evicts. Memory: about 200 bytes a block, each key once, and at most
// 8 MB of history.
class BlockIndex {
 public:
  using Object = RangeCache::Object;

  struct Block {
    ByteRange range;
    std::uint64_t cost_bytes = 0;
    std::uint64_t reader = 0;  // That added it.
    bool is_protected = false;
    std::uint64_t file_number = 0;  // On disk.
    // In memory. A string's terminator would push a whole block into the allocator's next size
    // class, which is a quarter larger.
    std::shared_ptr<const std::vector<char>> bytes{};
    std::chrono::nanoseconds used_at{};  // In memory.
    Object object{};                     // Set by add(); lives as long as the block.
  };
  using Handle = std::list<Block>::iterator;

  BlockIndex(std::uint64_t bytes_max, std::size_t blocks_max);

  // Ascending.
  std::vector<Handle> overlapping(Object object, ByteRange range) const;
  // The parts of `ranges` that no block holds.
  std::vector<ByteRange> missing(Object object, const std::vector<ByteRange>& ranges) const;
  std::vector<Handle> blocks_of(std::string_view key) const;
  std::set<std::string> keys() const;

  // Records that `reader` wants to add this range. Returns whether it should be protected.
  bool offer(Object object, ByteRange range, std::uint64_t cost_bytes, std::uint64_t reader);
  // The block must not overlap another one.
  void add(Object object, Block block);
  // The same, as the least recently used block.
  void add_oldest(Object object, Block block);
  void touch(Handle block, std::uint64_t reader);
  // Makes the unprotected blocks of these ranges the last of those to be evicted.
  void refresh(Object object, const std::vector<ByteRange>& ranges);
  void remove(Handle block);

  bool has_room(std::uint64_t cost_bytes) const;
  // The next block to evict. There must be one.
  Handle victim();
  std::uint64_t bytes() const { return bytes_; }
  std::size_t size() const { return protected_.size() + probation_.size(); }

 private:
  // Objects of different sizes are different, even if they had the same key.
  using Name = std::pair<std::string_view, std::uint64_t>;
  struct Blocks {
    std::unique_ptr<const std::string> key;  // What the names point to.
    std::map<std::uint64_t, Handle> by_end{};
  };
  struct Offer {
    std::uint64_t hash = 0;
    std::uint64_t offered_bytes = 0;  // In total, at that time.
    std::uint64_t reader = 0;
    bool is_repeat = false;
  };

  Handle insert(Object object, Block block);
  bool can_protect(std::uint64_t cost_bytes) const;
  void limit_protected();

  const std::uint64_t bytes_max_;
  const std::size_t blocks_max_;
  std::map<Name, Blocks> objects_;
  std::list<Block> protected_;  // Most recently used first.
  std::list<Block> probation_;
  std::uint64_t bytes_ = 0;
  std::uint64_t protected_bytes_ = 0;
  std::vector<Offer> offers_;  // By hash; a collision forgets the older one.
  std::uint64_t offered_bytes_ = 0;
};

}  // namespace lynxdb::io
