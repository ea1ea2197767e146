#include "storage/segment/value_index.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "storage/segment/encoding/prefetch.h"
#include "storage/segment/range_reader.h"

namespace lynxdb::segment {
namespace {

constexpr unsigned kProbeBits = 10;
constexpr unsigned kProbes = 6;
constexpr std::size_t kPageWords = std::size_t{1} << kProbeBits;
constexpr std::size_t kPageWordsBytes = kPageWords * sizeof(std::uint32_t);
constexpr std::size_t kValuePageBytes = kPageWordsBytes + sizeof(std::uint32_t);

// Fewer values are read about as fast as they are looked up.
constexpr std::size_t kIndexedValuesMin = 2048;

std::size_t page_of(std::uint64_t hash, std::size_t pages) {
  return static_cast<std::size_t>((base::mix64(hash) >> 32U) * pages >> 32U);
}

std::size_t word_of(std::uint64_t hash, unsigned probe) {
  return static_cast<std::size_t>(hash >> (probe * kProbeBits)) % kPageWords;
}

// Short, without spaces, and mostly different: nobody asks for a sentence by its whole text, and a
// small dictionary is an index already.
bool looks_like_ids(const event::Column& column) {
  constexpr std::size_t kSamples = 256;
  constexpr std::size_t kIdBytesMax = 128;
  std::vector<std::uint64_t> hashes;
  std::size_t seen = 0;
  const std::size_t stride = std::max<std::size_t>(column.size() / kSamples, 1);
  for (std::size_t begin = 0; begin < column.size(); begin += stride) {
    const std::size_t end = std::min(begin + stride, column.size());
    std::size_t row = begin;
    while (row < end && column.is_null(row)) ++row;
    if (row == end) continue;
    ++seen;
    const std::string_view text = column.view(row).as_string();
    if (text.size() <= kIdBytesMax && text.find(' ') == std::string_view::npos)
      hashes.push_back(value_hash(text));
  }
  std::ranges::sort(hashes);
  const auto distinct = std::unique(hashes.begin(), hashes.end()) - hashes.begin();
  return static_cast<std::size_t>(distinct) * 4 > seen * 3;
}

bool pays_to_index(const event::Column& column, std::size_t chunk_bytes) {
  // Ints that take less are measures, or follow each other, so that bounds rule them out.
  constexpr std::size_t kIdIntBytesMin = 3;
  const std::size_t values = column.size() - column.null_count();
  if (values < kIndexedValuesMin) return false;
  if (column.kind() == event::Kind::kInt) return chunk_bytes >= values * kIdIntBytesMin;
  const bool is_text =
      column.kind() == event::Kind::kString || column.kind() == event::Kind::kDictionary;
  return is_text && looks_like_ids(column);
}

struct BlockHashes {
  std::vector<std::uint64_t> hashes;
  std::array<std::size_t, kValueBlocks> ends{};
};

// Most repeats within a block are left out: events of one trace stand near each other.
template <typename Hash>
BlockHashes hashes_by_block(const event::Column& column, const Hash& hash_of) {
  BlockHashes result;
  result.hashes.reserve(column.size());
  const std::size_t block_rows = value_block_rows(column.size());
  std::array<std::uint64_t, 256> recent;
  for (std::size_t block = 0; block < kValueBlocks; ++block) {
    // What no hash at that place can be.
    for (std::size_t i = 0; i < recent.size(); ++i) recent[i] = i + 1;
    const std::size_t end = std::min((block + 1) * block_rows, column.size());
    const std::size_t begin = std::min(block * block_rows, end);
    column.null_bitmap().for_each_present(begin, end - begin, [&](std::size_t i) {
      const std::uint64_t hash = hash_of(begin + i);
      if (std::exchange(recent[hash % recent.size()], hash) != hash) result.hashes.push_back(hash);
    });
    result.ends[block] = result.hashes.size();
  }
  return result;
}

BlockHashes hashes_by_block(const event::Column& column) {
  if (column.kind() == event::Kind::kInt)
    return hashes_by_block(column, [&](auto row) { return value_hash(column.int_values()[row]); });
  if (column.kind() == event::Kind::kString)
    return hashes_by_block(column, [texts = column.string_values()](auto row) {
      prefetch_begin(texts, row);
      return value_hash(texts[row]);
    });
  return hashes_by_block(column,
                         [&](auto row) { return value_hash(column.view(row).as_string()); });
}

Result<> check_value_page(std::string_view page) {
  const auto crc = base::ByteReader(page.substr(kPageWordsBytes)).fixed<std::uint32_t>();
  if (crc == base::crc32c(page.substr(0, kPageWordsBytes))) return {};
  return Error{ErrorCode::kCorruption, "value index: bad checksum of a page"};
}

Result<std::size_t> value_pages(std::uint64_t bytes) {
  if (bytes == 0 || bytes % kValuePageBytes != 0 || bytes / kValuePageBytes > kRowGroupRowsMax)
    return Error{ErrorCode::kCorruption, "value index: impossible size"};
  return static_cast<std::size_t>(bytes / kValuePageBytes);
}

}  // namespace

std::uint64_t value_hash(std::string_view text) {
  constexpr std::uint64_t kLowerCase = 0x2020'2020'2020'2020U;
  std::uint64_t hash = text.size();
  const auto add = [&](std::uint64_t word) {
    hash = (hash ^ (word | kLowerCase)) * 0x9e37'79b9'7f4a'7c15U;
    hash ^= hash >> 32U;
  };
  std::uint64_t word = 0;
  if (text.size() < sizeof word) {
    for (std::size_t i = 0; i < text.size(); ++i)
      word |= std::uint64_t{static_cast<unsigned char>(text[i])} << (8 * i);
  } else {
    for (std::size_t at = 0; at + sizeof word < text.size(); at += sizeof word) {
      std::memcpy(&word, text.data() + at, sizeof word);
      add(word);
    }
    std::memcpy(&word, text.data() + text.size() - sizeof word, sizeof word);
  }
  add(word);
  return base::mix64(hash);
}

std::uint64_t value_hash(std::int64_t number) {
  return base::mix64(static_cast<std::uint64_t>(number));
}

std::string build_value_index(const event::Column& column, std::size_t chunk_bytes) {
  if (!pays_to_index(column, chunk_bytes)) return {};
  const BlockHashes found = hashes_by_block(column);
  // With 10 bits a value, one block of 120 is read in vain. That is enough, because the key index
  // rules out most row groups first.
  const std::size_t bits = 10 * found.hashes.size();
  const std::size_t pages = (bits + 8 * kPageWordsBytes - 1) / (8 * kPageWordsBytes);
  std::vector<std::uint32_t> words(pages * kPageWords);
  std::size_t i = 0;
  for (std::size_t block = 0; block < kValueBlocks; ++block) {
    for (; i < found.ends[block]; ++i) {
      const std::uint64_t hash = found.hashes[i];
      std::uint32_t* const page = words.data() + page_of(hash, pages) * kPageWords;
      for (unsigned probe = 0; probe < kProbes; ++probe) page[word_of(hash, probe)] |= 1U << block;
    }
  }
  std::string index;
  index.reserve(pages * kValuePageBytes);
  for (std::size_t page = 0; page < pages; ++page) {
    const std::string_view bytes(reinterpret_cast<const char*>(&words[page * kPageWords]),
                                 kPageWordsBytes);
    index += bytes;
    base::put_fixed(base::crc32c(bytes), index);
  }
  return index;
}

Result<std::uint32_t> find_in_value_index(ByteSource& source, ByteRange index,
                                          std::span<const std::uint64_t> hashes) {
  const std::size_t pages = TRY(value_pages(index.size));
  constexpr std::size_t kUnread = SIZE_MAX;
  std::vector<std::size_t> place_of(pages, kUnread);
  std::vector<ByteRange> ranges;
  for (const std::uint64_t hash : hashes) {
    const std::size_t page = page_of(hash, pages);
    if (place_of[page] != kUnread) continue;
    place_of[page] = ranges.size();
    ranges.push_back({index.offset + page * kValuePageBytes, kValuePageBytes});
  }
  const std::vector<SharedBytes> read = TRY(read_ranges(source, ranges));
  for (const SharedBytes& page : read) TRY(check_value_page(page.view));
  std::uint32_t found = 0;
  for (const std::uint64_t hash : hashes) {
    const char* const page = read[place_of[page_of(hash, pages)]].view.data();
    std::uint32_t blocks = UINT32_MAX;
    for (unsigned probe = 0; probe < kProbes; ++probe) {
      std::uint32_t word = 0;
      std::memcpy(&word, page + word_of(hash, probe) * sizeof word, sizeof word);
      blocks &= word;
    }
    found |= blocks;
  }
  return found;
}

Result<> check_value_index(std::string_view bytes) {
  const std::size_t pages = TRY(value_pages(bytes.size()));
  for (std::size_t page = 0; page < pages; ++page)
    TRY(check_value_page(bytes.substr(page * kValuePageBytes, kValuePageBytes)));
  return {};
}

}  // namespace lynxdb::segment
