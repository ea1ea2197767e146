#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <memory>
#include <utility>

#include "base/byte_block.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/hash.h"
#include "segment/text_index.h"
#include "segment/text_index_format.h"

namespace lynxdb::segment {

namespace {

constexpr std::size_t kSlots = std::size_t{1} << kSlotBitsMax;
// Text is hashed in pieces of this size, so that the slots of one fit the nearest cache.
constexpr std::size_t kPieceBytes = 1024;
// Lists of rows pay where a mask is wide; with fewer blocks than this it is not.
constexpr std::size_t kBlocksForLists = 9;
// The index of a row group is to stay below this part of its text: short texts of many letters
// would otherwise have an index of their own size.
constexpr std::size_t kTextPerIndexByte = 16;

constexpr std::size_t kBitmapWords = kSlots / 32;
using Bitmap = std::array<std::uint32_t, kBitmapWords>;

LYNXDB_INLINE std::uint32_t bit_of(const Bitmap& bitmap, std::uint32_t slot) {
  return bitmap[slot / 32] >> (slot % 32) & 1U;
}

// Where the grams of a slot stand: blocks, and the first few rows.
struct Slot {
  std::uint32_t blocks = 0;
  std::uint16_t row_count = 0;  // kListRowsMax + 1: too many to list.
  std::array<std::uint16_t, kListRowsMax> rows{};

  void add(std::uint16_t row) {
    if (row_count > kListRowsMax) return;
    const auto end = rows.begin() + row_count;
    if (std::find(rows.begin(), end, row) != end) return;
    if (row_count < kListRowsMax) rows[row_count] = row;
    ++row_count;
  }
};

// Bit j of word i becomes bit i of word j.
void transpose_bits(std::span<std::uint32_t, 32> words) {
  std::uint32_t mask = 0x0000ffffU;
  for (unsigned half = 16; half != 0; half /= 2, mask ^= mask << half) {
    for (unsigned i = 0; i < 32; i = (i + half + 1) & ~half) {
      const std::uint32_t swapped = ((words[i] >> half) ^ words[i + half]) & mask;
      words[i] ^= swapped << half;
      words[i + half] ^= swapped;
    }
  }
}

// widest_slot() of the eight grams that begin at text[First] and behind it; reads 16 bytes.
template <int First>
LYNXDB_INLINE void hash_eight_grams(const char* text, std::uint32_t* slots) {
  using Grams = std::uint32_t __attribute__((vector_size(32)));
  base::ShortBlock bytes;
  std::memcpy(&bytes, text, sizeof bytes);
  bytes |= static_cast<base::ShortBlock>(bytes - 'A' < 26) & 0x20;
#define LYNXDB_GRAM(at) First + (at), First + (at) + 1, First + (at) + 2, First + (at) + 3
  const base::ByteBlock spread = __builtin_shufflevector(
      bytes, bytes, LYNXDB_GRAM(0), LYNXDB_GRAM(1), LYNXDB_GRAM(2), LYNXDB_GRAM(3), LYNXDB_GRAM(4),
      LYNXDB_GRAM(5), LYNXDB_GRAM(6), LYNXDB_GRAM(7));
#undef LYNXDB_GRAM
  Grams grams;
  std::memcpy(&grams, &spread, sizeof grams);
  to_widest_slot(grams);
  std::memcpy(slots, &grams, sizeof grams);
}

// The slots of all grams of `text`, which has at least one.
LYNXDB_INLINE void hash_grams(std::string_view text, std::uint32_t* slots) {
  constexpr std::size_t kRead = base::kShortBlockBytes;
  std::array<char, kRead> padded{};
  if (text.size() < kRead) {
    std::memcpy(padded.data(), text.data(), text.size());
    text = {padded.data(), kRead};
  }
  const std::size_t last = text.size() - kRead;
  for (std::size_t at = 0; at < last; at += 8) hash_eight_grams<0>(&text[at], slots + at);
  hash_eight_grams<0>(&text[last], slots + last);
  hash_eight_grams<5>(&text[last], slots + last + 5);
}

GramSlotKind kind_of(const Slot& slot, std::size_t blocks) {
  if (slot.blocks == 0) return GramSlotKind::kEmpty;
  if (blocks >= kBlocksForLists && slot.row_count <= kListRowsMax) return GramSlotKind::kRows;
  return slot.blocks == all_blocks(blocks) ? GramSlotKind::kEverywhere : GramSlotKind::kBlocks;
}

void put_list(Slot& slot, std::string& lists) {
  std::sort(slot.rows.begin(), slot.rows.begin() + slot.row_count);
  lists.push_back(static_cast<char>(slot.row_count));
  for (std::size_t i = 0; i < slot.row_count; ++i) base::put_fixed(slot.rows[i], lists);
}

std::string encode_page(std::span<Slot> slots, std::size_t blocks) {
  std::string kinds(kKindsBytes, '\0');
  std::string masks;
  std::string lists;
  std::uint64_t waiting = 0;  // Bits of masks that make no whole word yet.
  std::size_t waiting_bits = 0;
  for (std::size_t i = 0; i < slots.size(); ++i) {
    const GramSlotKind kind = kind_of(slots[i], blocks);
    kinds[i / 4] = static_cast<char>(static_cast<unsigned>(kinds[i / 4]) |
                                     static_cast<unsigned>(kind) << (2 * (i % 4)));
    if (kind == GramSlotKind::kRows) put_list(slots[i], lists);
    if (kind != GramSlotKind::kBlocks) continue;
    waiting |= std::uint64_t{slots[i].blocks} << waiting_bits;
    waiting_bits += blocks;
    if (waiting_bits < 32) continue;
    base::put_fixed(static_cast<std::uint32_t>(waiting), masks);
    waiting >>= 32U;
    waiting_bits -= 32;
  }
  for (std::size_t bit = 0; bit < waiting_bits; bit += 8)
    masks += static_cast<char>(waiting >> bit);
  const std::string content = kinds + masks + lists;
  std::string page;
  base::put_fixed(base::crc32c(content), page);
  return page += content;
}

}  // namespace

struct TextIndexBuilder::Work {
  // Slots of which all is known: crowded, and known to stand in the present block. Nearly all bytes
  // of a text end here, so this must stay small.
  Bitmap settled{};
  std::array<std::uint32_t, kPieceBytes> hashed{};
  std::array<std::uint32_t, kPieceBytes> unsettled{};
  Bitmap crowded{};  // Slots with more rows than are listed.
  // Slots that were not crowded, and the row of each. They are noted many at a time, so that their
  // trips to memory overlap.
  std::array<std::uint32_t, 2 * kPieceBytes> rare{};
  std::array<std::uint16_t, 2 * kPieceBytes> rare_rows{};
  std::size_t rare_count = 0;
  std::vector<Bitmap> blocks = std::vector<Bitmap>(kBlocksMax);  // Slots that stand in each.
  // Of each slot its last rows, 16 bits each, the newest lowest, and how many it has had.
  std::vector<std::uint64_t> rows = std::vector<std::uint64_t>(kSlots);
  std::vector<std::uint8_t> row_counts = std::vector<std::uint8_t>(kSlots);
  std::vector<std::uint32_t> masks = std::vector<std::uint32_t>(kSlots);  // Made of `blocks`.
  std::size_t text_bytes = 0;

  void add_inlined(std::string_view piece, std::uint32_t row);
  void add_avx2(std::string_view piece, std::uint32_t row);
  void note_rare();
  void end_block(std::size_t block);
  unsigned slot_bits(std::size_t block_count) const;
  void collect_blocks(std::size_t count);
  Slot folded(std::size_t first, std::size_t count) const;
};

// Which grams are new cannot be foreseen, so each step collects those for the next without a
// branch.
LYNXDB_INLINE void TextIndexBuilder::Work::add_inlined(std::string_view piece, std::uint32_t row) {
  hash_grams(piece, hashed.data());
  const std::size_t grams = piece.size() - (kGramBytes - 1);
  std::size_t count = 0;
#pragma clang loop unroll_count(4)
  for (std::size_t i = 0; i < grams; ++i) {
    const std::uint32_t slot = hashed[i];
    unsettled[count] = slot;
    count += bit_of(settled, slot) ^ 1U;
  }
  std::size_t end = rare_count;
  for (std::size_t i = 0; i < count; ++i) {
    const std::uint32_t slot = unsettled[i];
    const std::uint32_t is_crowded = bit_of(crowded, slot);
    settled[slot / 32] |= is_crowded << (slot % 32);
    rare[end] = slot;
    rare_rows[end] = static_cast<std::uint16_t>(row);
    end += is_crowded ^ 1U;
  }
  rare_count = end;
  if (rare_count >= kPieceBytes / 2) note_rare();
}

void TextIndexBuilder::Work::note_rare() {
  static_assert(kListRowsMax * 16 == 64);
  const std::size_t count = std::exchange(rare_count, 0);
  std::uint64_t* const lists = rows.data();
  std::uint8_t* const counts = row_counts.data();
  for (std::size_t i = 0; i < count; ++i) {
    __builtin_prefetch(lists + rare[i]);
    __builtin_prefetch(counts + rare[i]);
  }
  Bitmap& block = blocks[rare_rows[0] / kBlockRows];
  for (std::size_t i = 0; i < count; ++i) {
    const std::uint32_t slot = rare[i];
    const unsigned row = rare_rows[i];
    const std::uint64_t list = lists[slot];
    const unsigned before = counts[slot];
    const unsigned is_new = (unsigned{before == 0} | unsigned{(list & 0xffffU) != row}) &
                            unsigned{before <= kListRowsMax};
    lists[slot] = list << (16 * is_new) | row * is_new;
    counts[slot] = static_cast<std::uint8_t>(before + is_new);
    crowded[slot / 32] |= unsigned{before + is_new > kListRowsMax} << (slot % 32);
    block[slot / 32] |= 1U << (slot % 32);
  }
}

LYNXDB_TARGET_AVX2 void TextIndexBuilder::Work::add_avx2(std::string_view piece,
                                                         std::uint32_t row) {
  add_inlined(piece, row);
}

void TextIndexBuilder::Work::end_block(std::size_t block) {
  note_rare();
  Bitmap& of_block = blocks[block];
  for (std::size_t i = 0; i < kBitmapWords; ++i) of_block[i] |= settled[i];
  settled.fill(0);
}

// As many slots as there are grams, so that about half of them stay empty or are shared: measured
// as the best use of the bytes (docs/decisions/007-full-text-index.md).
unsigned TextIndexBuilder::Work::slot_bits(std::size_t block_count) const {
  std::size_t used = 0;
  for (const std::uint32_t mask : masks) used += mask != 0 ? 1 : 0;
  const std::size_t bits_each = 2 + (block_count == 1 ? 0 : block_count);
  const std::size_t most = text_bytes / kTextPerIndexByte * 8 / bits_each;
  const std::size_t wanted = std::clamp<std::size_t>(std::min(used, most), 1, kSlots);
  return std::clamp(static_cast<unsigned>(std::bit_width(wanted - 1)), kSlotBitsMin, kSlotBitsMax);
}

// Tells each slot its blocks.
void TextIndexBuilder::Work::collect_blocks(std::size_t count) {
  for (std::size_t word = 0; word < kBitmapWords; ++word) {
    const std::span<std::uint32_t, 32> of_slots(&masks[word * 32], 32);
    std::uint32_t any = 0;
    for (std::size_t b = 0; b < kBlocksMax; ++b)
      any |= of_slots[b] = b < count ? blocks[b][word] : 0;
    if (any != 0) transpose_bits(of_slots);
  }
  for (std::size_t b = 0; b < count; ++b) blocks[b].fill(0);
}

// These slots as one of a smaller index.
Slot TextIndexBuilder::Work::folded(std::size_t first, std::size_t count) const {
  Slot slot;
  std::uint8_t most = 0;
  for (std::size_t i = first; i < first + count; ++i) {
    slot.blocks |= masks[i];
    most = std::max(most, row_counts[i]);
  }
  if (most > kListRowsMax) slot.row_count = kListRowsMax + 1;
  if (most > kListRowsMax || most == 0) return slot;
  for (std::size_t i = first; i < first + count; ++i)
    for (unsigned k = 0; k < row_counts[i]; ++k)
      slot.add(static_cast<std::uint16_t>(rows[i] >> (16 * k)));
  return slot;
}

TextIndexBuilder::TextIndexBuilder() : work_(std::make_unique<Work>()) {}
TextIndexBuilder::~TextIndexBuilder() = default;

void TextIndexBuilder::add(std::string_view text) {
  LYNXDB_CHECK(rows_ < kBlockRows * kBlocksMax);
  Work& work = *work_;
  if (rows_ > 0 && rows_ % kBlockRows == 0) work.end_block(rows_ / kBlockRows - 1);
  work.text_bytes += text.size();
  // Pieces overlap by a gram less one byte.
  for (; text.size() >= kGramBytes; text.remove_prefix(std::min(text.size(), kPieceBytes - 3))) {
    const std::string_view piece = text.substr(0, kPieceBytes);
    base::has_avx2() ? work.add_avx2(piece, rows_) : work.add_inlined(piece, rows_);
  }
  ++rows_;
}

std::string TextIndexBuilder::finish() {
  const std::size_t blocks = block_count(std::max<std::size_t>(rows_, 1), kBlockRows);
  work_->end_block(blocks - 1);
  work_->collect_blocks(blocks);
  const unsigned bits = work_->slot_bits(blocks);
  const std::size_t fold = kSlots >> bits;

  std::string head;
  base::put_fixed(kTextIndexVersion, head);
  base::put_fixed(static_cast<std::uint8_t>(bits), head);
  base::put_fixed(rows_, head);
  std::string pages;
  std::vector<Slot> slots(kPageSlots);
  for (std::size_t begin = 0; begin < (std::size_t{1} << bits); begin += kPageSlots) {
    for (std::size_t i = 0; i < kPageSlots; ++i) slots[i] = work_->folded((begin + i) * fold, fold);
    const std::string page = encode_page(slots, blocks);
    base::put_fixed(static_cast<std::uint16_t>(page.size()), head);
    pages += page;
  }
  base::put_fixed(base::crc32c(head), head);

  std::ranges::fill(work_->row_counts, 0);
  work_->crowded.fill(0);
  work_->text_bytes = 0;
  rows_ = 0;
  return head + pages;
}

}  // namespace lynxdb::segment
