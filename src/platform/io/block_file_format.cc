#include "platform/io/block_file_format.h"

#include <span>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "platform/io/byte_ranges.h"

namespace lynxdb::io {
namespace {

constexpr std::uint32_t kBlockFileMagic = 0x6b6c4278;
constexpr std::uint32_t kBlockFileVersion = 2;
constexpr std::uint64_t kCheckedBytes = RangeCache::kPageBytes;

std::uint64_t page_crc_bytes(std::uint64_t size) {
  return (size + kCheckedBytes - 1) / kCheckedBytes * sizeof(std::uint32_t);
}

struct EncodedBlockHeader {
  std::string bytes;
  std::uint32_t crc = 0;
};

EncodedBlockHeader encode_block_header(RangeCache::Object object, ByteRange range) {
  std::string fields;
  base::put_string(object.key, fields);
  for (const std::uint64_t number : {range.offset, object.size_bytes, range.size})
    base::put_fixed(number, fields);
  EncodedBlockHeader header{"", base::crc32c(fields)};
  for (const std::uint32_t number : {kBlockFileMagic, kBlockFileVersion, header.crc})
    base::put_fixed(number, header.bytes);
  header.bytes += fields;
  return header;
}

std::string page_crcs(std::string_view bytes, std::uint32_t header_crc) {
  std::string crcs;
  for (std::size_t at = 0; at < bytes.size(); at += kCheckedBytes)
    base::put_fixed(base::crc32c(bytes.substr(at, kCheckedBytes)) ^ header_crc, crcs);
  return crcs;
}

// Shorter at the end of the file, and empty after an error.
std::string read_file_part(File& file, ByteRange range) {
  std::string bytes(range.size, '\0');
  const auto got = file.read_at(range.offset, std::as_writable_bytes(std::span(bytes)));
  bytes.resize(got ? *got : 0);
  return bytes;
}

}  // namespace

std::string encode_block_prefix(RangeCache::Object object, std::uint64_t offset,
                                std::string_view bytes) {
  const EncodedBlockHeader header = encode_block_header(object, {offset, bytes.size()});
  return header.bytes + page_crcs(bytes, header.crc);
}

std::optional<BlockFileHeader> read_block_header(File& file) {
  constexpr std::size_t kBytesMax = 1024;  // A key has at most 900.
  const std::string front = read_file_part(file, {0, kBytesMax});
  base::ByteReader in(front);
  in.take(3 * sizeof(std::uint32_t));
  BlockFileHeader header;
  header.key = in.string();
  header.range.offset = in.fixed<std::uint64_t>();
  header.object_bytes = in.fixed<std::uint64_t>();
  header.range.size = in.fixed<std::uint64_t>();
  const ByteRange range = header.range;
  const std::string expected = encode_block_header({header.key, header.object_bytes}, range).bytes;
  if (!front.starts_with(expected) || range.size == 0 || range.size > kRangeRequestBytesMax)
    return std::nullopt;
  header.file_bytes = expected.size() + page_crc_bytes(range.size) + range.size;
  const Result<std::uint64_t> file_bytes = file.size();
  if (!file_bytes || *file_bytes != header.file_bytes) return std::nullopt;
  return header;
}

std::optional<std::string> read_block_pages(File& file, RangeCache::Object object, ByteRange block,
                                            ByteRange pages) {
  const EncodedBlockHeader header = encode_block_header(object, block);
  const std::uint64_t skipped = pages.offset - block.offset;
  const std::string crcs = read_file_part(
      file, {header.bytes.size() + page_crc_bytes(skipped), page_crc_bytes(pages.size)});
  std::string bytes = read_file_part(
      file, {header.bytes.size() + page_crc_bytes(block.size) + skipped, pages.size});
  if (bytes.size() != pages.size || page_crcs(bytes, header.crc) != crcs) return std::nullopt;
  return bytes;
}

BlockFileContent block_file_content(std::string_view file) {
  base::ByteReader in(file);
  in.take(sizeof(kBlockFileMagic));
  const auto version = in.fixed<std::uint32_t>();
  in.take(sizeof(std::uint32_t));
  const std::string_view key = in.string();
  in.take(sizeof(std::uint64_t));
  if (version == kBlockFileVersion) {
    in.take(sizeof(std::uint64_t));
    in.take(page_crc_bytes(in.fixed<std::uint64_t>()));
  }
  return {key, in.take(in.remaining())};
}

}  // namespace lynxdb::io
