// A key table gives back exactly the postings that were merged into it, and refuses damaged bytes.
#include "storage/segment/keys/key_table.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>

#include "storage/segment/keys/key_lookup.h"
#include "storage/segment/keys/key_merge.h"
#include "storage/segment/segment_test_support.h"

namespace lynxdb::segment::keys {
namespace {

struct WrittenTable {
  std::string bytes;
  std::string directory;
  std::size_t row_groups = 0;

  Result<KeyTable> open() const { return KeyTable::open(directory, {0, bytes.size()}, row_groups); }
  Result<std::vector<Posting>> read() const {
    MemoryByteSource source(bytes);
    KeyTableCursor cursor(TRY(open()), source, 10'000);
    std::vector<Posting> all;
    std::vector<Posting> block;
    while (true) {
      if (!TRY(cursor.next(block))) return all;
      all.insert(all.end(), block.begin(), block.end());
    }
  }
};

// From one run for each row group.
WrittenTable table_of(const std::set<Posting>& postings, std::size_t row_groups) {
  std::vector<std::vector<Posting>> lists(row_groups);
  for (const Posting posting : postings) lists[row_group_of(posting)].push_back(posting);
  std::vector<PostingRun> runs;
  for (const std::vector<Posting>& list : lists) {
    runs.emplace_back([at = list.begin(), &list](std::vector<Posting>& out) mutable {
      out.assign(at, at + std::min<std::ptrdiff_t>(list.end() - at, 100));
      at += std::ssize(out);
      return Result<bool>(!out.empty());
    });
  }
  StringSink sink;
  KeyTableWriter writer(sink, row_groups, 0);
  EXPECT_TRUE(merge_runs(std::move(runs), writer).has_value());
  std::string directory = *writer.finish();
  return {sink.take(), std::move(directory), row_groups};
}

// Sparse and dense keys, mostly in a tenth of the row groups, and some in many or all.
std::set<Posting> random_postings(std::size_t keys, std::size_t row_groups) {
  std::mt19937_64 random(row_groups);
  std::set<Posting> postings{make_posting(0, 0), make_posting(kKeyMax, row_groups - 1)};
  for (std::size_t i = 0; i < keys; ++i) {
    const Key key = make_key(static_cast<KeyKind>(random() % 6),
                             static_cast<std::uint32_t>(random()) >> (i % 3 * 11));
    postings.insert(make_posting(key, random() % (i % 9 == 0 ? row_groups : row_groups / 10 + 1)));
    for (std::size_t group = 0; i % 500 == 0 && group < row_groups; ++group)
      if (random() % (1 + i % 7) == 0) postings.insert(make_posting(key, group));
  }
  return postings;
}

KeyQuery query_for(Key key) { return {.op = KeyQuery::Op::kKeys, .keys = {key}}; }

TEST(KeyTable, ReturnsWhatWasMergedAndFindsAKeyInOneRead) {
  for (const std::size_t row_groups : {1, 2, 3, 64, 1000}) {
    const std::set<Posting> postings = random_postings(30'000, row_groups);
    const WrittenTable written = table_of(postings, row_groups);
    const std::vector<Posting> sorted(postings.begin(), postings.end());
    ASSERT_EQ(*written.read(), sorted);
    const KeyTable table = *written.open();
    std::vector<Key> keys{kKeyMax};
    for (const auto& page : table.pages) keys.insert(keys.end(), {page.first, page.first ^ 1U});
    for (std::size_t i = 0; i < sorted.size(); i += 499) keys.push_back(key_of(sorted[i]));
    for (const Key key : keys) {
      std::vector<bool> expected(row_groups);
      for (const Posting posting : std::ranges::equal_range(sorted, key, {}, key_of))
        expected[row_group_of(posting)] = true;
      CountingByteSource source(written.bytes);
      ASSERT_EQ(*look_up(table, query_for(key), source), expected) << key;
      EXPECT_LE(source.reads.size(), 1U);
      EXPECT_EQ(source.reads, lookup_ranges(table, query_for(key)));
    }
  }
}

TEST(KeyTable, RowGroupsWithoutIdsDoNotMakeIdsLarger) {
  std::mt19937_64 random(1);
  std::set<Posting> postings;
  while (postings.size() < 20'000)
    postings.insert(
        make_posting(make_key(KeyKind::kId, random() % (1U << 30U)), postings.size() % 8));
  EXPECT_LT(table_of(postings, 2000).bytes.size(), table_of(postings, 8).bytes.size() * 21 / 20);
}

TEST(KeyTable, KeysBeyondTheLimitOfPagesAdmitEverything) {
  std::vector<Posting> postings;
  for (std::uint32_t i = 0; i < 900'000; ++i)
    postings.push_back(make_posting(make_key(KeyKind::kValue, 4096 * i), 0));
  StringSink sink;
  KeyTableWriter writer(sink, 2, 0);
  ASSERT_TRUE(writer.add(postings).has_value());
  const std::string directory = *writer.finish();
  const KeyTable table = *KeyTable::open(directory, {0, sink.bytes().size()}, 2);
  std::vector<KeyQuery> parts;
  for (const auto& page : table.pages) parts.push_back(query_for(page.first));
  ASSERT_GT(parts.size(), 256U);
  MemoryByteSource source(sink.take());
  EXPECT_EQ(lookup_ranges(table, any_of(parts)).size(), 256U);
  EXPECT_EQ(*look_up(table, any_of(parts), source), std::vector({true, true}));
  EXPECT_EQ(*look_up(table, all_of(parts), source), std::vector({true, false}));
}

TEST(KeyTable, ReportsEveryChangedByteAndAShortDirectory) {
  const WrittenTable written = table_of(random_postings(200, 5), 5);
  for (std::size_t at = 0; at < written.bytes.size(); ++at) {
    WrittenTable changed = written;
    changed.bytes[at] ^= 4;
    ASSERT_EQ(changed.read().error().code, ErrorCode::kCorruption);
    MemoryByteSource source(changed.bytes);
    ASSERT_FALSE(look_up(*changed.open(), query_for(kKeyMax), source).has_value());
  }
  for (WrittenTable cut = written; !cut.directory.empty();) {
    cut.directory.pop_back();
    ASSERT_FALSE(cut.open().has_value());
  }
}

TEST(KeyTable, PassesOnAFailedRead) {
  const WrittenTable written = table_of(random_postings(10, 2), 2);
  CountingByteSource source(written.bytes);
  source.reads_max = 0;
  EXPECT_EQ(look_up(*written.open(), query_for(kKeyMax), source).error().code, ErrorCode::kIo);
}

}  // namespace
}  // namespace lynxdb::segment::keys
