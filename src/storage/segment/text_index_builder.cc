#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <functional>
#include <memory>
#include <numeric>
#include <utility>

#include "platform/base/byte_block.h"
#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "storage/segment/settled_windows.h"
#include "storage/segment/text_index.h"
#include "storage/segment/text_index_format.h"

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

// The rows of a slot, while they are few.
struct RowList {
  static constexpr std::uint32_t kNoRow = 0x1'ffff;
  std::uint32_t count = 0;  // Above kListRowsMax: too many to list.
  std::array<std::uint32_t, kListRowsMax> rows{kNoRow, kNoRow, kNoRow, kNoRow};

  void add(std::uint32_t row) {
    if (count > kListRowsMax || std::ranges::find(rows, row) != rows.end()) return;
    if (count < kListRowsMax) rows[count] = row;
    ++count;
  }

  // Gives the end. Writes kListBytesMax at `out`, however short the list is.
  char* put(char* out) {
    const auto order = [&](std::size_t a, std::size_t b) {
      const std::uint32_t low = std::min(rows[a], rows[b]);
      rows[b] = std::max(rows[a], rows[b]);
      rows[a] = low;
    };
    static_assert(kListRowsMax == 4);
    order(0, 1);
    order(2, 3);
    order(0, 2);
    order(1, 3);
    order(1, 2);
    *out++ = static_cast<char>(count);
    for (std::size_t i = 0; i < kListRowsMax; ++i) {
      const auto row = static_cast<std::uint16_t>(rows[i]);
      std::memcpy(out + i * sizeof row, &row, sizeof row);
    }
    return out + count * sizeof(std::uint16_t);
  }
};
constexpr std::size_t kListBytesMax = 1 + kListRowsMax * sizeof(std::uint16_t);

using FourWords = std::uint32_t __attribute__((vector_size(16)));

// In each lane, bit j of word i becomes bit i of word j.
void transpose_bits(std::span<FourWords, 32> words) {
  std::uint32_t mask = 0x0000ffffU;
#pragma clang loop unroll(full)
  for (unsigned half = 16; half != 0; half /= 2, mask ^= mask << half) {
    for (unsigned i = 0; i < 32; i = (i + half + 1) & ~half) {
      const FourWords swapped = ((words[i] >> half) ^ words[i + half]) & mask;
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

// Texts are read in windows of 16 bytes, which overlap by a gram less one byte.
constexpr std::size_t kWindowBytes = base::kShortBlockBytes;
constexpr std::size_t kWindowGrams = kWindowBytes - (kGramBytes - 1);

LYNXDB_INLINE void hash_window(const char* text, std::uint32_t* slots) {
  hash_eight_grams<0>(text, slots);
  hash_eight_grams<kWindowGrams - 8>(text, slots + kWindowGrams - 8);
}

// The slots of a page. What kind each has cannot be foreseen, so no loop over them branches on it.
struct IndexPage {
  std::array<std::uint32_t, kPageSlots> blocks;
  std::array<GramSlotKind, kPageSlots> kinds;
  std::array<char, kPageSlots * kListBytesMax> lists;
  std::size_t list_bytes = 0;
};

void put_page(const IndexPage& page, std::size_t blocks, std::string& out) {
  std::array<char, kKindsBytes + (kPageSlots + 1) * sizeof(std::uint32_t)> bytes;
  for (std::size_t i = 0; i < kKindsBytes; ++i) {
    unsigned four = 0;
    for (unsigned k = 0; k < 4; ++k) four |= static_cast<unsigned>(page.kinds[4 * i + k]) << 2 * k;
    bytes[i] = static_cast<char>(four);
  }
  std::size_t end = kKindsBytes;
  std::uint64_t waiting = 0;  // Bits of masks that make no whole word yet.
  std::size_t waiting_bits = 0;
  for (std::size_t i = 0; i < kPageSlots; ++i) {
    const std::uint64_t has_mask = page.kinds[i] == GramSlotKind::kBlocks ? 1 : 0;
    waiting |= page.blocks[i] * has_mask << waiting_bits;
    waiting_bits += blocks * has_mask;
    std::memcpy(&bytes[end], &waiting, sizeof(std::uint32_t));
    end += waiting_bits / 32 * sizeof(std::uint32_t);
    waiting >>= waiting_bits & 32U;
    waiting_bits %= 32;
  }
  std::memcpy(&bytes[end], &waiting, sizeof(std::uint32_t));
  const std::string_view head(bytes.data(), end + (waiting_bits + 7) / 8);
  const std::string_view lists(page.lists.data(), page.list_bytes);
  base::put_fixed(base::crc32c(lists, base::crc32c(head)), out);
  out.append(head).append(lists);
}

}  // namespace

struct TextIndexBuilder::Work {
  // The state of a slot counts its rows from kNoRows on, up to kCrowded: too many to list.
  static constexpr std::uint8_t kCrowded = 8;
  static constexpr std::uint8_t kNoRows = kCrowded - (kListRowsMax + 1);
  // Beside the count: the slot stands in the present block.
  static constexpr std::uint8_t kInBlock = 0x80;
  static constexpr std::size_t kPieceWindows = kPieceBytes / kWindowGrams + 1;
  static constexpr unsigned kRowBits = std::countr_zero(kBlockRows);

  std::array<std::uint8_t, kSlots> states;
  std::size_t block = 0;
  SettledWindows settled_windows;
  struct NewWindow {
    std::uint32_t at = 0;
    std::uint32_t place = 0;
  };
  std::array<NewWindow, kPieceWindows> new_windows{};
  std::array<std::uint32_t, kPieceWindows * kWindowGrams> hashed{};
  // Windows with a slot that is not crowded, in `hashed`.
  std::array<const std::uint32_t*, kPieceWindows> unsettled{};
  // Slots that were not crowded, each above its row in the block. They are noted many at a time, so
  // that their trips to memory overlap.
  std::array<std::uint32_t, 2 * kPieceBytes> rare{};
  std::size_t rare_count = 0;
  std::vector<Bitmap> blocks;  // Slots that stand in each.
  // Of each slot its last rows, 16 bits each, the newest lowest.
  std::vector<std::uint64_t> rows = std::vector<std::uint64_t>(kSlots);
  std::vector<std::uint32_t> masks = std::vector<std::uint32_t>(kSlots);  // Made of `blocks`.
  std::size_t text_bytes = 0;

  Work() {
    states.fill(kNoRows);
    blocks.reserve(kBlocksMax);
  }
  std::size_t find_new_windows(std::string_view piece);
  void add_inlined(std::string_view piece, std::uint32_t row);
  void add_avx2(std::string_view piece, std::uint32_t row);
  void add_short(std::string_view text, std::uint32_t row);
  void collect_rare(std::span<const std::uint32_t> slots, std::uint32_t row);
  void note_rare();
  void end_block();
  unsigned slot_bits(std::size_t block_count) const;
  void collect_blocks(std::size_t count);
  RowList rows_of(std::size_t first, std::size_t count) const;
  void fill_page(std::size_t first, std::size_t fold, std::size_t block_count,
                 IndexPage& page) const;
};

// What is new cannot be foreseen, so each step collects that for the next without a branch.
LYNXDB_INLINE std::size_t TextIndexBuilder::Work::find_new_windows(std::string_view piece) {
  std::size_t count = 0;
  const auto look_at = [&](std::size_t at) {
    const std::uint32_t place = SettledWindows::place_of(&piece[at]);
    const bool is_new = !settled_windows.has(place, &piece[at]);
    new_windows[count] = {static_cast<std::uint32_t>(at), place};
    count += is_new ? 1 : 0;
  };
  const std::size_t last = piece.size() - kWindowBytes;
  for (std::size_t at = 0; at < last; at += kWindowGrams) look_at(at);
  look_at(last);
  return count;
}

LYNXDB_INLINE void TextIndexBuilder::Work::collect_rare(std::span<const std::uint32_t> slots,
                                                        std::uint32_t row) {
  std::size_t end = rare_count;
  for (const std::uint32_t slot : slots) {
    rare[end] = slot << kRowBits | row % kBlockRows;
    end += states[slot] < (kInBlock | kCrowded) ? 1 : 0;
  }
  rare_count = end;
}

LYNXDB_INLINE void TextIndexBuilder::Work::add_inlined(std::string_view piece, std::uint32_t row) {
  const std::size_t windows = find_new_windows(piece);
  for (std::size_t w = 0; w < windows; ++w)
    hash_window(&piece[new_windows[w].at], &hashed[w * kWindowGrams]);
  std::size_t count = 0;
  for (std::size_t w = 0; w < windows; ++w) {
    const std::uint32_t* const slots = &hashed[w * kWindowGrams];
    unsigned of_all = kCrowded;  // A bit that no smaller count has.
#pragma clang loop unroll(full)
    for (std::size_t i = 0; i < kWindowGrams; ++i) of_all &= states[slots[i]] |= kInBlock;
    settled_windows.add_if(of_all != 0, new_windows[w].place, &piece[new_windows[w].at]);
    unsettled[count] = slots;
    count += of_all == 0 ? 1 : 0;
  }
  for (std::size_t w = 0; w < count; ++w) collect_rare({unsettled[w], kWindowGrams}, row);
}

LYNXDB_TARGET_AVX2 void TextIndexBuilder::Work::add_avx2(std::string_view piece,
                                                         std::uint32_t row) {
  add_inlined(piece, row);
}

void TextIndexBuilder::Work::add_short(std::string_view text, std::uint32_t row) {
  std::array<char, kWindowBytes> padded{};
  std::ranges::copy(text, padded.begin());
  hash_window(padded.data(), hashed.data());
  const std::span<const std::uint32_t> slots(hashed.data(), text.size() - (kGramBytes - 1));
  for (const std::uint32_t slot : slots) states[slot] |= kInBlock;
  collect_rare(slots, row);
}

void TextIndexBuilder::Work::note_rare() {
  static_assert(kListRowsMax * 16 == 64 && kSlotBitsMax + kRowBits <= 32);
  const std::span<const std::uint32_t> noted(rare.data(), std::exchange(rare_count, 0));
  std::uint64_t* const lists = rows.data();
  for (const std::uint32_t entry : noted) __builtin_prefetch(lists + (entry >> kRowBits));
  const auto first_row = static_cast<unsigned>(block * kBlockRows);
  for (const std::uint32_t entry : noted) {
    const std::uint32_t slot = entry >> kRowBits;
    const unsigned row = first_row + entry % kBlockRows;
    const std::uint64_t list = lists[slot];
    const unsigned before = states[slot];
    const unsigned is_new =
        (unsigned{before == (kInBlock | kNoRows)} | unsigned{(list & 0xffffU) != row}) &
        unsigned{before < (kInBlock | kCrowded)};
    lists[slot] = list << (16 * is_new) | row * is_new;
    states[slot] = static_cast<std::uint8_t>(before + is_new);
  }
}

void TextIndexBuilder::Work::end_block() {
  note_rare();
  Bitmap& of_block = block < blocks.size() ? blocks[block] : blocks.emplace_back();
  const auto* const bytes = reinterpret_cast<const char*>(states.data());
  static_assert(kInBlock == 0x80);
  for (std::size_t i = 0; i < kBitmapWords; ++i)
    of_block[i] = base::bytes_not_ascii(bytes + i * base::kBlockBytes);
  for (std::uint8_t& state : states) state &= ~kInBlock;
  settled_windows.clear();
  ++block;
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
  for (std::size_t word = 0; word < kBitmapWords; word += 4) {
    std::array<FourWords, 32> words{};
    for (std::size_t b = 0; b < count; ++b)
      std::memcpy(&words[b], &blocks[b][word], sizeof(FourWords));
    transpose_bits(words);
    for (std::size_t lane = 0; lane < 4; ++lane)
      for (std::size_t i = 0; i < 32; ++i) masks[(word + lane) * 32 + i] = words[i][lane];
  }
}

// Of slots that are not crowded, and are one in a smaller index.
RowList TextIndexBuilder::Work::rows_of(std::size_t first, std::size_t count) const {
  const auto row = [&](std::size_t slot, unsigned k) {
    return static_cast<std::uint32_t>(rows[slot] >> (16 * k) & 0xffffU);
  };
  RowList list;
  list.count = states[first] - kNoRows;
  for (unsigned k = 0; k < kListRowsMax; ++k)
    list.rows[k] = row(first, k) | (k < list.count ? 0 : RowList::kNoRow);
  for (std::size_t i = first + 1; i < first + count; ++i)
    for (unsigned k = 0; k + kNoRows < states[i]; ++k) list.add(row(i, k));
  return list;
}

// From slot `first` on, `fold` slots make one of the page.
void TextIndexBuilder::Work::fill_page(std::size_t first, std::size_t fold, std::size_t block_count,
                                       IndexPage& page) const {
  page.blocks.fill(0);
  if (fold >= 8) {  // Long enough for vectors.
    for (std::size_t i = 0; i < kPageSlots; ++i)
      page.blocks[i] = std::accumulate(masks.data() + first + i * fold,
                                       masks.data() + first + (i + 1) * fold, 0U, std::bit_or<>());
  } else {
    for (std::size_t k = 0; k < fold; ++k)
      for (std::size_t i = 0; i < kPageSlots; ++i) page.blocks[i] |= masks[first + i * fold + k];
  }
  const std::uint32_t all = all_blocks(block_count);
  for (std::size_t i = 0; i < kPageSlots; ++i) {
    const GramSlotKind kind =
        page.blocks[i] == all ? GramSlotKind::kEverywhere : GramSlotKind::kBlocks;
    page.kinds[i] = page.blocks[i] == 0 ? GramSlotKind::kEmpty : kind;
  }
  page.list_bytes = 0;
  if (block_count < kBlocksForLists) return;
  std::array<std::uint8_t, kPageSlots> most{};
  for (std::size_t k = 0; k < fold; ++k)
    for (std::size_t i = 0; i < kPageSlots; ++i)
      most[i] = std::max(most[i], states[first + i * fold + k]);
  std::array<std::uint16_t, kPageSlots> few;
  std::size_t count = 0;
  for (std::size_t i = 0; i < kPageSlots; ++i) {
    few[count] = static_cast<std::uint16_t>(i);
    count += unsigned{most[i] != kNoRows} & unsigned{most[i] != kCrowded};
  }
  char* end = page.lists.data();
  for (const std::size_t i : std::span(few).first(count)) {
    RowList list = rows_of(first + i * fold, fold);
    if (list.count > kListRowsMax) continue;
    page.kinds[i] = GramSlotKind::kRows;
    end = list.put(end);
  }
  page.list_bytes = static_cast<std::size_t>(end - page.lists.data());
}

TextIndexBuilder::TextIndexBuilder() : work_(std::make_unique<Work>()) {}
TextIndexBuilder::~TextIndexBuilder() = default;

void TextIndexBuilder::expect_rows(std::size_t rows) {
  LYNXDB_CHECK(rows_ == 0);
  if (block_count(rows, kBlockRows) < kBlocksForLists) work_->states.fill(Work::kCrowded);
}

void TextIndexBuilder::add(std::string_view text) {
  LYNXDB_CHECK(rows_ < kBlockRows * kBlocksMax);
  if (rows_ > 0 && rows_ % kBlockRows == 0) work_->end_block();
  ++rows_;
  extend(text);
}

void TextIndexBuilder::extend(std::string_view text) {
  Work& work = *work_;
  const std::uint32_t row = rows_ - 1;
  work.text_bytes += text.size();
  // Pieces overlap by a gram less one byte.
  for (; text.size() >= kGramBytes; text.remove_prefix(std::min(text.size(), kPieceBytes - 3))) {
    const std::string_view piece = text.substr(0, kPieceBytes);
    if (piece.size() < kWindowBytes) {
      work.add_short(piece, row);
    } else {
      base::has_avx2() ? work.add_avx2(piece, row) : work.add_inlined(piece, row);
    }
    if (work.rare_count >= kPieceBytes / 2) work.note_rare();
  }
}

std::string TextIndexBuilder::finish() {
  const std::size_t blocks = block_count(std::max<std::size_t>(rows_, 1), kBlockRows);
  work_->end_block();
  work_->collect_blocks(blocks);
  const unsigned bits = work_->slot_bits(blocks);
  const std::size_t fold = kSlots >> bits;

  std::string head;
  base::put_fixed(kTextIndexVersion, head);
  base::put_fixed(static_cast<std::uint8_t>(bits), head);
  base::put_fixed(rows_, head);
  std::string pages;
  IndexPage page;
  for (std::size_t first = 0; first < kSlots; first += kPageSlots * fold) {
    work_->fill_page(first, fold, blocks, page);
    const std::size_t before = pages.size();
    put_page(page, blocks, pages);
    base::put_fixed(static_cast<std::uint16_t>(pages.size() - before), head);
  }
  base::put_fixed(base::crc32c(head), head);

  work_->states.fill(Work::kNoRows);
  work_->block = 0;
  work_->text_bytes = 0;
  rows_ = 0;
  return head + pages;
}

}  // namespace lynxdb::segment
