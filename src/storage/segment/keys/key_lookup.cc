#include "storage/segment/keys/key_lookup.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "storage/segment/keys/text_keys.h"

namespace lynxdb::segment::keys {
namespace {

using Op = KeyQuery::Op;

constexpr std::size_t kUsualPagesMax = 8;
constexpr std::size_t kLookupPagesMax = 256;

bool is_leaf(const KeyQuery& query) { return query.op == Op::kKeys || query.op == Op::kClock; }

std::pair<Key, Key> key_range(const KeyQuery& leaf) {
  if (leaf.op == Op::kKeys) return {leaf.keys.front(), leaf.keys.back()};
  return {make_key(KeyKind::kClock, 0), make_key(KeyKind::kClock, UINT32_MAX)};
}

// The answer for all row groups, if the directory has it.
std::optional<bool> known_answer(const KeyTable& table, const KeyQuery& leaf) {
  if (leaf.op != Op::kKeys || kind_of(leaf.keys.front()) != KeyKind::kMarker) return std::nullopt;
  const KeyTable::Marker* marker = table.find_marker(leaf.keys.front());
  if (marker != nullptr && !marker->is_everywhere) return std::nullopt;
  return marker != nullptr;
}

// The same for any query; otherwise it adds the leaves that matter. The parser bounds the nesting.
std::optional<bool> collect_leaves(const KeyTable& table, const KeyQuery& query,
                                   std::vector<const KeyQuery*>& leaves) {
  if (is_leaf(query)) {
    const std::optional<bool> known = known_answer(table, query);
    if (!known) leaves.push_back(&query);
    return known;
  }
  const bool decisive = query.op == Op::kAny;
  const std::size_t before = leaves.size();
  for (const KeyQuery& part : query.parts) {
    if (collect_leaves(table, part, leaves) != decisive) continue;
    leaves.resize(before);
    return decisive;
  }
  return leaves.size() == before ? std::optional(!decisive) : std::nullopt;
}

std::vector<std::size_t> choose_pages(const KeyTable& table, const KeyQuery& query) {
  std::vector<const KeyQuery*> leaves;
  (void)collect_leaves(table, query, leaves);
  std::ranges::sort(leaves, {},
                    [](const KeyQuery* leaf) { return std::pair(leaf->rank, key_range(*leaf)); });
  std::set<std::size_t> pages;
  std::size_t essential = 0;
  for (const KeyQuery* leaf : leaves) {
    if (leaf->rank == KeyQuery::kIfFree) break;
    if (leaf->rank > 0 && pages.size() >= std::max(kUsualPagesMax, 2 * essential)) break;
    const auto [low, high] = key_range(*leaf);
    const auto [begin, end] = table.pages_of(low, high);
    if (pages.size() + end - begin > kLookupPagesMax) continue;
    for (std::size_t page = begin; page < end; ++page) pages.insert(page);
    if (leaf->rank == 0) essential = pages.size();
  }
  return {pages.begin(), pages.end()};
}

std::vector<ByteRange> page_ranges(const KeyTable& table, std::span<const std::size_t> pages) {
  std::vector<ByteRange> ranges;
  for (const std::size_t page : pages) ranges.push_back(table.pages[page].bytes);
  return ranges;
}

// A bit for each row group.
using GroupBits = std::vector<std::uint64_t>;

bool has_none(const GroupBits& bits) {
  return std::ranges::all_of(bits, [](std::uint64_t word) { return word == 0; });
}

class Evaluator {
 public:
  Evaluator(const KeyTable& table, std::vector<std::size_t> pages, std::vector<SharedBytes> bytes)
      : table_(table), pages_(std::move(pages)), bytes_(std::move(bytes)), blocks_(pages_.size()) {}

  // Clears the row groups that the query does not admit.
  Result<> narrow(const KeyQuery& query, GroupBits& groups) {
    if (has_none(groups)) return {};
    if (is_leaf(query)) return narrow_by_leaf(query, groups);
    if (query.op == Op::kAll) {
      for (const KeyQuery& part : query.parts) TRY(narrow(part, groups));
      return {};
    }
    GroupBits failing = groups;
    for (const KeyQuery& part : query.parts) {
      GroupBits passing = failing;
      TRY(narrow(part, passing));
      for (std::size_t i = 0; i < groups.size(); ++i) failing[i] &= ~passing[i];
    }
    for (std::size_t i = 0; i < groups.size(); ++i) groups[i] &= ~failing[i];
    return {};
  }

 private:
  Result<> narrow_by_leaf(const KeyQuery& leaf, GroupBits& groups) {
    if (const std::optional<bool> known = known_answer(table_, leaf)) {
      if (!*known) std::ranges::fill(groups, 0);
      return {};
    }
    const auto [low, high] = key_range(leaf);
    const auto [begin, end] = table_.pages_of(low, high);
    GroupBits found(groups.size());
    for (std::size_t page = begin; page < end; ++page) {
      const std::size_t at = std::ranges::lower_bound(pages_, page) - pages_.begin();
      if (at == pages_.size() || pages_[at] != page) return {};
      if (blocks_[at].empty()) blocks_[at] = TRY(blocks_of(table_, page, bytes_[at].view));
      for (const KeyBlock& block : blocks_[at])
        if (block.first <= high && block.last >= low) TRY(find_in(block, leaf, found));
    }
    for (std::size_t i = 0; i < groups.size(); ++i) groups[i] &= found[i];
    return {};
  }

  Result<> find_in(const KeyBlock& block, const KeyQuery& leaf, GroupBits& found) {
    if (std::exchange(decoded_, &block) != &block) TRY(block.decode(table_.row_groups, postings_));
    const auto [low, high] = key_range(leaf);
    auto at = std::ranges::lower_bound(postings_, make_posting(low, 0));
    while (at != postings_.end() && key_of(*at) <= high) {
      const Key key = key_of(*at);
      const bool is_wanted = leaf.op == Op::kKeys
                                 ? std::ranges::binary_search(leaf.keys, key)
                                 : clock_may_contain(key, leaf.digits, leaf.digits_at_start);
      for (; at != postings_.end() && key_of(*at) == key; ++at)
        found[row_group_of(*at) / 64] |= std::uint64_t{is_wanted} << row_group_of(*at) % 64;
    }
    return {};
  }

  const KeyTable& table_;
  const std::vector<std::size_t> pages_;
  const std::vector<SharedBytes> bytes_;
  std::vector<std::vector<KeyBlock>> blocks_;  // Of each page, once it is needed.
  const KeyBlock* decoded_ = nullptr;
  std::vector<Posting> postings_;
};

}  // namespace

std::vector<ByteRange> lookup_ranges(const KeyTable& table, const KeyQuery& query) {
  return page_ranges(table, choose_pages(table, query));
}

Result<std::vector<bool>> look_up(const KeyTable& table, const KeyQuery& query,
                                  ByteSource& source) {
  const std::vector<std::size_t> pages = choose_pages(table, query);
  Evaluator evaluator(table, pages, TRY(source.read_many(page_ranges(table, pages))));
  GroupBits groups(table.row_groups.count / 64, UINT64_MAX);
  groups.push_back((std::uint64_t{1} << table.row_groups.count % 64) - 1);
  Result<> narrowed = evaluator.narrow(query, groups);
  TRY(source.check());  // An unreadable file must not pass for a damaged one.
  TRY(std::move(narrowed));
  std::vector<bool> admitted(table.row_groups.count);
  for (std::size_t i = 0; i < admitted.size(); ++i)
    admitted[i] = (groups[i / 64] >> i % 64 & 1U) != 0;
  return admitted;
}

}  // namespace lynxdb::segment::keys
