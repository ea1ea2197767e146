// A file of the disk cache: one range of an object, which can be read and checked page by page.
//
//   file := magic:u32 version:u32 crc:u32 key:string offset:u64 object_bytes:u64 size:u64
//           page_crc:u32... bytes
//
// `crc` is the CRC-32C of the four fields after it. Each page's CRC-32C is XORed with it, which
// ties the page to its file. In version 1, the bytes follow `offset`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "platform/io/file.h"
#include "platform/io/range_cache.h"

namespace lynxdb::io {

struct BlockFileHeader {
  std::string key;
  std::uint64_t object_bytes = 0;
  ByteRange range;
  std::uint64_t file_bytes = 0;
};

// Everything before `bytes`.
std::string encode_block_prefix(RangeCache::Object object, std::uint64_t offset,
                                std::string_view bytes);

// Nothing if the file is unreadable, damaged, incomplete or of another version.
std::optional<BlockFileHeader> read_block_header(File& file);

// Whole `pages` of the object, from the file that holds `block`. Nothing if they are damaged.
std::optional<std::string> read_block_pages(File& file, RangeCache::Object object, ByteRange block,
                                            ByteRange pages);

// For tools: what a whole file of either version holds, unchecked.
struct BlockFileContent {
  std::string_view key;
  std::string_view bytes;
};
BlockFileContent block_file_content(std::string_view file);

}  // namespace lynxdb::io
