// A block of the key table: a few hundred keys and their row groups, in Rice codes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/segment/keys/key.h"

namespace lynxdb::segment::keys {

// A key and a row group that has it, ordered by key first.
using Posting = std::uint64_t;

inline constexpr unsigned kRowGroupBits = 28;

constexpr Posting make_posting(Key key, std::uint64_t row_group) {
  return key << kRowGroupBits | row_group;
}
constexpr Key key_of(Posting posting) { return posting >> kRowGroupBits; }
constexpr std::uint32_t row_group_of(Posting posting) { return posting % (1U << kRowGroupBits); }

// A block ends with the key that reaches this many.
inline constexpr std::size_t kBlockPostings = 512;

// The row groups of a table. Most ids are often in a few of them, which get shorter codes.
struct RowGroupCodes {
  std::size_t count = 0;
  std::vector<std::uint32_t> favoured{};  // Each below `count`.
  // Only for encoding: each row group's place in `favoured`, or its size. Empty if that is.
  std::vector<std::uint32_t> places{};

  // Favours those that make postings like `sample` smallest.
  void fit(std::span<const Posting> sample);
};

// `postings` are ascending, distinct, not empty, and of row groups below `groups.count`.
// The first key is not stored.
std::string encode_block(std::span<const Posting> postings, const RowGroupCodes& groups);

// Replaces `postings`, which then are as above. False if the bytes are no block.
bool decode_block(std::string_view bytes, Key first, const RowGroupCodes& groups,
                  std::vector<Posting>& postings);

}  // namespace lynxdb::segment::keys
