#include "storage/segment/keys/key_table.h"

#include <algorithm>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "storage/segment/segment_writer.h"

namespace lynxdb::segment::keys {
namespace {

constexpr std::uint8_t kTableVersion = 1;
constexpr std::size_t kChecksumBytes = sizeof(std::uint32_t);
constexpr std::size_t kPagesWanted = 2048;
constexpr std::size_t kPageBytesMin = 4U << 10U;
constexpr std::size_t kPageBytesMax = 64U << 10U;

Error damaged(const std::string& what) { return {ErrorCode::kCorruption, "key index: " + what}; }

// Keys ascend, so only the first step may be 0.
bool step_key(Key& key, std::uint64_t step, bool is_first) {
  key += step;
  return step <= kKeyMax && key <= kKeyMax && (step > 0 || is_first);
}

}  // namespace

Result<KeyTable> KeyTable::open(std::string_view directory, ByteRange bytes,
                                std::size_t row_groups) {
  base::ByteReader in(directory);
  if (in.fixed<std::uint8_t>() != kTableVersion) return damaged("unknown version");
  KeyTable table{.row_groups = {row_groups}};
  for (base::ByteReader favoured(in.string()); favoured.remaining() > 0;) {
    const std::uint64_t group = favoured.varint();
    if (group >= row_groups || favoured.failed()) return damaged("bad list of row groups");
    table.row_groups.favoured.push_back(static_cast<std::uint32_t>(group));
  }
  base::ByteReader markers(in.string());
  for (Key key = 0; markers.remaining() > 0;) {
    const std::uint64_t entry = markers.varint();
    if (!step_key(key, entry / 2, table.markers.empty())) markers.fail();
    table.markers.push_back({key, entry % 2 == 1});
  }
  for (Key key = 0; in.remaining() > 0;) {
    if (!step_key(key, in.varint(), table.pages.empty())) in.fail();
    const std::uint64_t size = in.varint();
    if (size <= kChecksumBytes || size > bytes.size) return damaged("bad list of pages");
    table.pages.push_back({key, {bytes.offset, size}});
    bytes = {bytes.offset + size, bytes.size - size};
  }
  if (in.failed() || markers.failed() || bytes.size > 0 || row_groups >> kRowGroupBits != 0)
    return damaged("bad directory");
  return table;
}

std::pair<std::size_t, std::size_t> KeyTable::pages_of(Key low, Key high) const {
  const auto pages_up_to = [&](Key key) -> std::size_t {
    return std::ranges::upper_bound(pages, key, {}, &Page::first) - pages.begin();
  };
  return {std::max<std::size_t>(pages_up_to(low), 1) - 1, pages_up_to(high)};
}

const KeyTable::Marker* KeyTable::find_marker(Key key) const {
  const auto found = std::ranges::lower_bound(markers, key, {}, &Marker::key);
  return found != markers.end() && found->key == key ? &*found : nullptr;
}

Result<> KeyBlock::decode(const RowGroupCodes& row_groups, std::vector<Posting>& postings) const {
  if (decode_block(bytes, first, row_groups, postings) && key_of(postings.back()) <= last)
    return {};
  return damaged("bad block");
}

Result<std::vector<KeyBlock>> blocks_of(const KeyTable& table, std::size_t page,
                                        std::string_view body) {
  Key key = table.pages[page].first;
  // The seed tells a page from one that belongs elsewhere.
  if (!base::take_crc32c(body, static_cast<std::uint32_t>(key)))
    return damaged("bad checksum of page " + std::to_string(page));
  const Key last = page + 1 < table.pages.size() ? table.pages[page + 1].first - 1 : kKeyMax;
  std::vector<KeyBlock> blocks;
  base::ByteReader in(body);
  while (in.remaining() > 0) {
    if (!step_key(key, in.varint(), blocks.empty()) || key > last) in.fail();
    if (!blocks.empty()) blocks.back().last = key - 1;
    blocks.push_back({key, last, in.string()});
  }
  if (in.failed()) return damaged("bad page " + std::to_string(page));
  return blocks;
}

KeyTableWriter::KeyTableWriter(ByteSink& sink, std::size_t row_groups, std::uint64_t expected_bytes)
    : sink_(sink),
      row_groups_{row_groups},
      page_bytes_(
          std::clamp<std::size_t>(expected_bytes / kPagesWanted, kPageBytesMin, kPageBytesMax)) {}

Result<> KeyTableWriter::add(std::span<const Posting> postings) {
  constexpr std::size_t kSampledPerRowGroup = 128;
  if (!is_sampling_) return put_blocks(postings);
  const auto ids = std::ranges::lower_bound(postings, make_posting(make_key(KeyKind::kId, 0), 0));
  TRY(put_blocks({postings.begin(), ids}));
  sample_.insert(sample_.end(), ids, postings.end());
  return sample_.size() >= kSampledPerRowGroup * row_groups_.count ? put_sample() : Result<>();
}

Result<> KeyTableWriter::put_sample() {
  is_sampling_ = false;
  row_groups_.fit(sample_);
  return put_blocks(std::exchange(sample_, {}));
}

Result<> KeyTableWriter::put_blocks(std::span<const Posting> postings) {
  while (!postings.empty()) {
    // Each kind has its own density of keys, and so its own blocks.
    const Key last = std::min(key_of(postings[std::min(kBlockPostings, postings.size()) - 1]),
                              key_of(postings.front()) | UINT32_MAX);
    const auto end = std::ranges::lower_bound(postings, make_posting(last + 1, 0));
    TRY(put_block({postings.begin(), end}));
    postings = {end, postings.end()};
  }
  return {};
}

Result<> KeyTableWriter::put_block(std::span<const Posting> postings) {
  const Key first = key_of(postings.front());
  if (kind_of(first) == KeyKind::kMarker) list_markers(postings);
  if (page_.empty()) {
    base::put_varint(first - page_key_, page_list_);
    page_key_ = block_key_ = first;
  }
  base::put_varint(first - std::exchange(block_key_, first), page_);
  base::put_string(encode_block(postings, row_groups_), page_);
  return page_.size() >= page_bytes_ ? end_page() : Result<>();
}

void KeyTableWriter::list_markers(std::span<const Posting> postings) {
  while (!postings.empty()) {
    const Key key = key_of(postings.front());
    const std::size_t count = std::ranges::equal_range(postings, key, {}, key_of).size();
    base::put_varint(
        2 * (key - std::exchange(marker_key_, key)) + (count == row_groups_.count ? 1 : 0),
        marker_list_);
    postings = postings.subspan(count);
  }
}

Result<> KeyTableWriter::end_page() {
  base::put_fixed(base::crc32c(page_, static_cast<std::uint32_t>(page_key_)), page_);
  base::put_varint(page_.size(), page_list_);
  TRY(sink_.append(page_));
  page_.clear();
  return {};
}

Result<std::string> KeyTableWriter::finish() {
  if (is_sampling_) TRY(put_sample());
  if (!page_.empty()) TRY(end_page());
  std::string favoured;
  for (const std::uint32_t group : row_groups_.favoured) base::put_varint(group, favoured);
  std::string directory;
  base::put_fixed(kTableVersion, directory);
  base::put_string(favoured, directory);
  base::put_string(marker_list_, directory);
  return directory + page_list_;
}

Result<> KeyTableCursor::next_page() {
  const ByteRange page = table_.pages[page_].bytes;
  if (unread_.view.empty()) {
    std::uint64_t size = page.size;
    for (std::size_t i = page_ + 1; i < table_.pages.size() && size < read_bytes_; ++i)
      size += table_.pages[i].bytes.size;
    unread_ = TRY(source_->read(page.offset, size));
  }
  Result<std::vector<KeyBlock>> blocks =
      blocks_of(table_, page_++, unread_.view.substr(0, page.size));
  TRY(source_->check());
  blocks_ = TRY(std::move(blocks));
  block_ = 0;
  unread_.view.remove_prefix(page.size);
  return {};
}

Result<bool> KeyTableCursor::next(std::vector<Posting>& postings) {
  if (block_ == blocks_.size()) {
    TRY(source_->check());
    if (page_ == table_.pages.size()) return false;
    TRY(next_page());
  }
  TRY(blocks_[block_++].decode(table_.row_groups, postings));
  return true;
}

}  // namespace lynxdb::segment::keys
