#include "storage/segment/encoding/text_blocks.h"

#include <algorithm>
#include <memory>

#include "platform/base/stop_scope.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/prefetch.h"
#include "storage/segment/encoding/text_room.h"

namespace lynxdb::segment {
namespace {

constexpr std::size_t kBlockBytes = std::size_t{64} << 10U;
// Reading one string cuts its whole block, so blocks of short strings end sooner.
constexpr std::size_t kBlockStrings = 1024;
constexpr std::size_t kBlockBytesMin = std::size_t{8} << 10U;
// A split chunk records the alphabet of strings that have so many bytes.
constexpr std::size_t kAlphabetBytesMin = 512;

// Cuts `text` into the strings of one block. False when they are not as long as the block.
bool cut(const char* text, std::size_t size, std::span<const std::int64_t> lengths,
         std::string_view* out) {
  std::size_t at = 0;
  for (const std::int64_t length : lengths) {
    if (static_cast<std::size_t>(length) > size - at) return false;
    *out++ = std::string_view(text + at, static_cast<std::size_t>(length));
    at += static_cast<std::size_t>(length);
  }
  return at == size;
}

std::shared_ptr<char[]> room_for(std::size_t bytes) {
  return std::make_shared_for_overwrite<char[]>(bytes + kRenderSlack);
}

struct BlockString {
  std::size_t block = 0;
  std::size_t begin = 0;
  std::size_t size = 0;
};

// Where `rows` lie. Of each block, the lengths up to its last one of them are read.
Result<std::vector<BlockString>> locate(const Integers& lengths,
                                        std::span<const std::int64_t> block_rows,
                                        std::span<const CompressedBlock> blocks,
                                        std::span<const std::uint32_t> rows) {
  std::vector<BlockString> found(rows.size());
  std::vector<std::uint32_t> leading;
  std::uint32_t first = 0;
  for (std::size_t block = 0, i = 0; i < rows.size(); ++block) {
    const auto end = first + static_cast<std::uint32_t>(block_rows[block]);
    if (rows[i] < end) blocks[block].stored.want();
    for (std::uint32_t row = first; i < rows.size() && rows[i] < end; found[i++].block = block)
      while (row <= rows[i]) leading.push_back(row++);
    first = end;
  }
  const std::vector<std::int64_t> sizes = TRY(lengths.at(leading));
  for (std::size_t i = 0, seen = 0, end = 0; i < rows.size(); ++i) {
    BlockString& string = found[i];
    if (i > 0 && found[i - 1].block != string.block) end = 0;
    do {
      // Negative ones are too long for their block.
      string.size = static_cast<std::size_t>(sizes[seen]);
      if (string.size > blocks[string.block].size - end)
        return corrupt("strings that do not fill their block");
      end += string.size;
    } while (leading[seen++] != rows[i]);
    string.begin = end - string.size;
  }
  return found;
}

// Of blocks that are whole and at hand.
Result<Alphabet> alphabet_of_blocks(std::span<const CompressedBlock> blocks) {
  Alphabet alphabet = 0;
  for (const CompressedBlock& block : blocks) {
    const std::shared_ptr<char[]> text = room_for(block.size);
    TRY(decompress(block, text.get()));
    alphabet |= alphabet_of(std::string_view(text.get(), block.size));
  }
  return alphabet;
}

// `strings`: in the order of their blocks, and within those.
Result<TextValues> copy_from_blocks(std::span<const CompressedBlock> blocks,
                                    std::span<const BlockString> strings) {
  std::size_t bytes = 0;
  std::size_t block_bytes_max = 0;
  for (const BlockString& string : strings) {
    bytes += string.size;
    block_bytes_max = std::max(block_bytes_max, blocks[string.block].size);
  }
  const std::shared_ptr<char[]> room = room_for(bytes);
  TextValues result{std::vector<std::string_view>(strings.size()), room};
  const auto text = std::make_unique_for_overwrite<char[]>(block_bytes_max);
  char* out = room.get();
  for (std::size_t i = 0; i < strings.size();) {
    std::size_t end = i + 1;
    while (end < strings.size() && strings[end].block == strings[i].block) ++end;
    const BlockString& last = strings[end - 1];
    TRY(decompress_front(blocks[last.block], last.begin + last.size, text.get()));
    for (; i < end; ++i) {
      result.values[i] = {out, strings[i].size};
      out = std::copy_n(text.get() + strings[i].begin, strings[i].size, out);
    }
  }
  return result;
}

}  // namespace

void put_text_blocks(std::span<const std::string_view> values, Compression compression,
                     std::string& out) {
  std::vector<std::int64_t> lengths;
  std::vector<std::int64_t> block_rows;
  std::vector<std::string> blocks;  // One string would be copied each time it grows.
  std::size_t blocks_bytes = 0;
  std::string text;
  lengths.reserve(values.size());
  std::size_t first = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    lengths.push_back(static_cast<std::int64_t>(values[i].size()));
    prefetch_text(values, i);
    text += values[i];
    const bool is_full =
        text.size() >= (i + 1 - first >= kBlockStrings ? kBlockBytesMin : kBlockBytes);
    if (!is_full && i + 1 < values.size()) continue;
    put_compressed(text, compression, blocks.emplace_back());
    blocks_bytes += blocks.back().size();
    text.clear();
    block_rows.push_back(static_cast<std::int64_t>(i + 1 - first));
    first = i + 1;
  }
  put_integers(lengths, out);
  base::put_varint(block_rows.size(), out);
  put_integers(block_rows, out);
  out.reserve(out.size() + blocks_bytes);
  for (const std::string& block : blocks) out += block;
}

Result<TextBlocks> TextBlocks::parse(ChunkInput& in, std::size_t count) {
  TextBlocks result(TRY(Integers::parse(in, count)));
  const std::uint64_t blocks = in.varint();
  if (in.failed() || blocks > in.remaining() || blocks > count) {
    return corrupt("an impossible number of text blocks");
  }
  result.block_rows_ = TRY(Integers::take(in, blocks));
  std::size_t& text_bytes = result.text_bytes_;
  std::uint64_t rows = 0;
  for (const std::int64_t block_rows : result.block_rows_) {
    if (block_rows <= 0 || static_cast<std::uint64_t>(block_rows) > count - rows) {
      return corrupt("a text block with an impossible number of rows");
    }
    rows += static_cast<std::uint64_t>(block_rows);
    result.blocks_.push_back(TRY(take_movable_block(in, kTextBytesMax - text_bytes)));
    text_bytes += result.blocks_.back().size;
  }
  if (rows != count) return corrupt("text blocks that do not cover all rows");
  if (text_bytes >= kAlphabetBytesMin)
    result.alphabet_ = TRY(in.alphabet([&] { return alphabet_of_blocks(result.blocks_); }));
  return result;
}

Result<TextValues> TextBlocks::all(const Visit& visit) const {
  for (const CompressedBlock& block : blocks_) block.stored.want();
  std::vector<std::int64_t> lengths(lengths_.size());
  TRY(lengths_.decode(lengths));
  for (const std::int64_t length : lengths)
    if (length < 0) return corrupt("a string of negative length");
  const std::shared_ptr<char[]> room = room_for(text_bytes_);
  TextValues result{std::vector<std::string_view>(lengths.size()), room};
  char* text = room.get();
  std::size_t row = 0;
  for (std::size_t i = 0; i < blocks_.size(); ++i) {
    if (base::must_stop()) return stopped_decoding();
    TRY(decompress(blocks_[i], text));
    const auto rows = static_cast<std::size_t>(block_rows_[i]);
    if (!cut(text, blocks_[i].size, std::span(lengths).subspan(row, rows),
             result.values.data() + row)) {
      return corrupt("strings that do not fill their block");
    }
    if (visit) visit(std::span(result.values).subspan(row, rows), row);
    text += blocks_[i].size;
    row += rows;
  }
  return result;
}

Result<TextValues> TextBlocks::at(std::span<const std::uint32_t> rows) const {
  if (rows.size() > size() / 2) return TRY(all()).at(rows);
  return copy_from_blocks(blocks_, TRY(locate(lengths_, block_rows_, blocks_, rows)));
}

}  // namespace lynxdb::segment
