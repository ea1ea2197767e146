// Strings of any kind: their lengths, and their bytes in compressed blocks of 8 to 64 KB, so that
// a single row costs no more than one block.
//
//   text_blocks := integers blocks:varint integers block * blocks
//                  the length of each string; the number of strings in each block; compression.h
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/payload.h"
#include "storage/segment/encoding/text_values.h"

namespace lynxdb::segment {

void put_text_blocks(std::span<const std::string_view> values, Compression compression,
                     std::string& out);

// Encoded strings. Borrows its bytes. Belongs to one thread. Errors: kCorruption.
class TextBlocks {
 public:
  static Result<TextBlocks> parse(ChunkInput& in, std::size_t count);

  std::size_t size() const { return lengths_.size(); }
  // Has at least the characters of all strings.
  Alphabet alphabet() const { return alphabet_; }
  // `visit` gets the strings of each block, and where they begin, while these are in the cache.
  using Visit = std::function<void(std::span<const std::string_view>, std::size_t first)>;
  Result<TextValues> all(const Visit& visit = {}) const;
  // By position: ascending, each below size(). Few strings are copied out of their blocks.
  Result<TextValues> at(std::span<const std::uint32_t> rows) const;

 private:
  explicit TextBlocks(Integers lengths) : lengths_(std::move(lengths)) {}

  Integers lengths_;
  std::vector<std::int64_t> block_rows_;
  std::vector<CompressedBlock> blocks_;
  std::size_t text_bytes_ = 0;
  Alphabet alphabet_ = kAnyAlphabet;
};

}  // namespace lynxdb::segment
