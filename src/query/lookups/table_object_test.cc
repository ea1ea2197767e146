// A stored table gives back what was written, or an error. Damage never changes a value.
#include "query/lookups/table_object.h"

#include <gmock/gmock.h>

#include <numeric>

#include "platform/io/fault_file.h"
#include "platform/io/local_object_store.h"
#include "query/lookups/lookup_index.h"
#include "query/lookups/table_cache.h"
#include "query/lookups/testing.h"

namespace lynxdb::lookups {
namespace {

using base::testing::outcome_of;
using ::testing::StartsWith;
using testing::table_text;

class TableObjectTest : public ::testing::Test {
 protected:
  ~TableObjectTest() override { TableCache::of_process().set_capacity(0); }

  Result<std::string> encode(const std::string& csv, std::uint64_t bytes_max = UINT64_MAX) {
    TableObjectBuilder builder(query_.execution.memory, bytes_max);
    TRY(copy_table(**testing::csv_table(csv), builder, query_.execution.cancellation));
    return std::string(TRY(builder.finish()));
  }
  Result<TablePtr> store(const std::string& bytes, const std::string& key = "t") {
    disk_.set_contents("/objects/" + key, bytes);
    return tables_by_version(*objects_)->open_version(table_version(key, bytes.size()));
  }

  testing::TestQuery query_;
  io::FaultFileSystem disk_;
  std::unique_ptr<io::ObjectStore> objects_ =
      *io::LocalObjectStore::open(disk_, "/objects", base::real_clock());
};

TEST_F(TableObjectTest, KeepsColumnsAndTypes) {
  EXPECT_EQ(table_text(store(*encode("a,b,c\n007,1.10,\n7,\"[1,2]\",\n"))),
            R"(a|b|c / "007" 1.10 null / 7 [1,2] null)");
  EXPECT_EQ(table_text(store(*encode("a,b\n"))), "a|b");
  EXPECT_EQ(table_text(store(*encode(""))), "");
}

TEST_F(TableObjectTest, FetchesOnlyTheWantedColumnsOfALargeTable) {
  std::vector<std::int64_t> numbers(40'000);
  std::iota(numbers.begin(), numbers.end(), 0);
  event::EventBatch rows(numbers.size());
  rows.set("n", event::Column::ints(numbers));
  rows.set("text",
           event::Column::constant(event::Value::string(std::string(40, 'x')), rows.rows()));
  TableObjectBuilder builder(query_.execution.memory, UINT64_MAX);
  ASSERT_TRUE(builder.begin({"n", "text"}));
  ASSERT_TRUE(builder.add(rows));
  const std::string bytes(*builder.finish());
  EXPECT_EQ(builder.rows(), numbers.size());

  const TablePtr table = store(bytes).value();
  ASSERT_GT(table->blocks(), 1U);
  std::vector<std::int64_t> found;
  for (std::size_t block = 0; block < table->blocks(); ++block) {
    const event::EventBatch batch = table->read(block, std::vector<std::size_t>{0}).value();
    ASSERT_EQ(batch.field_count(), 1U);
    std::ranges::copy((*batch.find("n"))->int_values(), std::back_inserter(found));
  }
  EXPECT_EQ(found, numbers);
  EXPECT_LT(disk_.bytes_read(), bytes.size() / 4);
  ASSERT_TRUE(disk_.remove("/objects/t"));
  EXPECT_THAT(table_text(table), StartsWith("not_found"));
}

TEST_F(TableObjectTest, NoticesEveryFlippedBitAndEveryTruncation) {
  const std::string intact = *encode("user,floor\namy,1\nbob,\n");
  for (std::size_t at = 0; at < intact.size(); ++at) {
    EXPECT_THAT(table_text(store(intact.substr(0, at))), StartsWith("corruption")) << at;
    for (unsigned bit = 0; bit < 8; ++bit) {
      std::string damaged = intact;
      damaged[at] = static_cast<char>(static_cast<unsigned char>(damaged[at]) ^ (1U << bit));
      const bool is_format = at + 1 == intact.size();
      EXPECT_THAT(table_text(store(damaged)), StartsWith(is_format ? "too_new" : "corruption"))
          << at;
    }
  }
  // The footer is intact, but its offsets are wrong.
  EXPECT_THAT(table_text(store("x" + intact)), StartsWith("corruption"));
  EXPECT_THAT(table_text(store(intact.substr(1))), StartsWith("corruption"));
}

TEST_F(TableObjectTest, StopsAtTheSizeLimitTheMemoryLimitAndCancellation) {
  const std::string csv = "a\n" + std::string(1000, 'x');
  EXPECT_THAT(outcome_of(encode(csv, 500)), ::testing::HasSubstr("lookups.max_table_size"));
  base::MemoryReservation others(query_.execution.memory);
  ASSERT_TRUE(others.resize(query_.execution.memory.limit_bytes() - 500));
  EXPECT_THAT(outcome_of(encode(csv)), StartsWith("out_of_budget"));
  query_.execution.cancellation.cancel();
  EXPECT_THAT(outcome_of(encode(csv)), StartsWith("cancelled"));
}

TEST_F(TableObjectTest, SharesAnIndexOnlyForTheSameVersionColumnsAndModes) {
  TableCache::of_process().set_capacity(std::size_t{1} << 20U);
  const std::string bytes = *encode("a,b\n1,2\n");
  base::MemoryReservation memory(query_.execution.memory);
  const auto load = [&](const std::string& key, const IndexSpec& spec) {
    return load_index(**store(bytes, key), spec, query_.execution, memory).value();
  };
  const IndexSpec spec{{0}, {MatchMode::kExact}, {1}};
  const auto first = load("v1", spec);
  EXPECT_EQ(load("v1", spec), first);
  EXPECT_EQ(memory.bytes(), 2 * first->memory_bytes);
  EXPECT_NE(load("v2", spec), first);
  EXPECT_NE(load("v1", {{0}, {MatchMode::kNoCase}, {1}}), first);
  EXPECT_NE(load("v1", {{1}, {MatchMode::kExact}, {1}}), first);
  EXPECT_NE(load("v1", {{0}, {MatchMode::kExact}, {0}}), first);
}

TEST(TableCache, EvictsTheLeastRecentlyUsed) {
  TableCache cache;
  cache.set_capacity(25'000);
  const auto add = [&](const char* key, std::size_t bytes) {
    cache.add(key, std::make_shared<std::string>(key), bytes);
  };
  const auto kept = [&] {
    std::string values;
    for (const char* key : {"a", "b", "c", "d"})
      if (const auto value = cache.find<std::string>(key)) values += *value;
    return values;
  };
  add("a", 10'000);
  add("b", 10'000);
  ASSERT_NE(cache.find<std::string>("a"), nullptr);
  add("c", 10'000);
  add("d", 30'000);
  EXPECT_EQ(kept(), "ac");
  cache.set_capacity(15'000);
  EXPECT_EQ(kept(), "c");
}

}  // namespace
}  // namespace lynxdb::lookups
