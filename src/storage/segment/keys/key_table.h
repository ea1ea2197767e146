// A sorted table of postings in checksummed pages, and its directory (docs/formats/key-index.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/byte_source.h"
#include "storage/segment/footer.h"
#include "storage/segment/keys/key_block.h"

namespace lynxdb::segment {
class ByteSink;
}  // namespace lynxdb::segment

namespace lynxdb::segment::keys {

// A decoded directory.
struct KeyTable {
  struct Page {
    Key first = 0;
    ByteRange bytes;  // In the source.
  };
  struct Marker {
    Key key = 0;
    bool is_everywhere = false;
  };

  // `bytes`: where the pages lie. Errors: kCorruption.
  static Result<KeyTable> open(std::string_view directory, ByteRange bytes, std::size_t row_groups);
  static Result<KeyTable> of(const Footer& footer) {
    return open(footer.key_index.directory, footer.key_index.bytes, footer.row_groups.size());
  }

  // The pages [first, second) that may have keys from `low` to `high`.
  std::pair<std::size_t, std::size_t> pages_of(Key low, Key high) const;
  // Null if no row group has it.
  const Marker* find_marker(Key key) const;

  RowGroupCodes row_groups;
  std::vector<Page> pages{};
  std::vector<Marker> markers{};
};

struct KeyBlock {
  Key first = 0;
  Key last = 0;  // No key of the block is greater.
  std::string_view bytes;

  // Errors: kCorruption.
  Result<> decode(const RowGroupCodes& row_groups, std::vector<Posting>& postings) const;
};

// Checks a page and splits it. The blocks borrow `bytes`. Errors: kCorruption.
Result<std::vector<KeyBlock>> blocks_of(const KeyTable& table, std::size_t page,
                                        std::string_view bytes);

// Holds one page and the directory. Errors: those of the sink.
class KeyTableWriter {
 public:
  // Pages grow with `expected_bytes`, which keeps the directory small.
  KeyTableWriter(ByteSink& sink, std::size_t row_groups, std::uint64_t expected_bytes);

  // Postings are ascending and distinct, and all those of a key come in one call.
  Result<> add(std::span<const Posting> postings);
  // Returns the directory.
  Result<std::string> finish();

 private:
  Result<> put_sample();
  Result<> put_blocks(std::span<const Posting> postings);
  Result<> put_block(std::span<const Posting> postings);
  void list_markers(std::span<const Posting> postings);
  Result<> end_page();

  ByteSink& sink_;
  RowGroupCodes row_groups_;
  // The first ids are held back as a sample for it.
  std::vector<Posting> sample_;
  bool is_sampling_ = true;
  const std::size_t page_bytes_;
  std::string page_;
  std::string page_list_;
  std::string marker_list_;
  // The latest ones, from which the next are counted.
  Key page_key_ = 0;
  Key block_key_ = 0;
  Key marker_key_ = 0;
};

// Reads a whole table from front to back, in reads of about `read_bytes`.
class KeyTableCursor {
 public:
  // `source` outlives the cursor.
  KeyTableCursor(KeyTable table, ByteSource& source, std::size_t read_bytes)
      : table_(std::move(table)), source_(&source), read_bytes_(read_bytes) {}

  // Replaces `postings` with the next block's, or returns false at the end.
  // Errors: kCorruption, those of the source.
  Result<bool> next(std::vector<Posting>& postings);

 private:
  Result<> next_page();

  KeyTable table_;
  ByteSource* source_;
  std::size_t read_bytes_;
  SharedBytes unread_;
  std::size_t page_ = 0;
  std::vector<KeyBlock> blocks_;
  std::size_t block_ = 0;
};

}  // namespace lynxdb::segment::keys
