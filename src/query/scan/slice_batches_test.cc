// Rows and their order do not depend on how much memory their batches may take.
#include "query/scan/slice_batches.h"

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

#include "query/execution/spill.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan {
namespace {

// Long lines in plain and grouped segments and in the tail, all overlapping and with many ties.
class LongLines : public ::testing::Test {
 protected:
  LongLines() {
    std::mt19937 random(5);
    std::size_t n = 0;
    const auto batch = [&] {
      std::string lines;
      for (int i = 0; i < 600; ++i) {
        const std::string more = ",\"f" + std::to_string(random() % 20) + "\":1,\"pad\":\"" +
                                 std::to_string(random()) + std::string(2000, 'x') + "\"";
        lines += stored_testing::line(-static_cast<std::int64_t>(random() % 7), n++, more);
      }
      return stored_testing::parse(lines);
    };
    stored_.flushed(batch());
    stored_.flushed(batch(), "main", 3);
    stored_.unflushed(batch());
  }

  struct Scanned {
    std::vector<std::int64_t> numbers;
    std::size_t largest_bytes = 0;
  };
  Scanned scan_all(base::MemoryPool* pool, const query::ScanRequest& request) {
    query::SpillSpace no_disk("", 0);
    query::Execution execution(stored_testing::kRoomyBytes, no_disk, nullptr, pool);
    event::ScanCounters counters;
    const query::SourcePtr source = open_store_source(stored_.view(), stored_.opener(), {"main"},
                                                      request, execution, counters, KeepOrder::kNo)
                                        .value();
    Scanned scanned;
    while (const std::optional<event::EventBatch> batch = source->next().value()) {
      scanned.largest_bytes = std::max(scanned.largest_bytes, batch->memory_bytes());
      for (std::size_t row = 0; row < batch->rows(); ++row)
        scanned.numbers.push_back((*batch->find("n"))->view(row).as_int());
    }
    return scanned;
  }

  stored_testing::Stored stored_{1000};
};

TEST_F(LongLines, AFullPoolMakesBatchesSmallAndKeepsTheirOrder) {
  base::MemoryPool pool(64U << 20U);
  base::MemoryReservation others(pool);
  ASSERT_TRUE(others.resize(pool.limit_bytes()));
  query::ScanRequest request;
  request.all_fields = true;
  for (const std::uint64_t limit : {0U, 1500U}) {
    if (limit > 0) request.limit = query::ScanLimit{.rows = limit};
    const Scanned roomy = scan_all(nullptr, request);
    const Scanned crowded = scan_all(&pool, request);
    EXPECT_GE(roomy.numbers.size(), limit > 0 ? limit : 1800U);
    EXPECT_EQ(crowded.numbers, roomy.numbers);
    EXPECT_GT(roomy.largest_bytes, 3U << 20U);
    EXPECT_LT(crowded.largest_bytes, 5U << 19U);
  }
  EXPECT_EQ(pool.used_bytes(), others.bytes());
  EXPECT_EQ(pool.decoding().used_bytes(), 0U);
}

TEST_F(LongLines, QueriesAnswerTheSameWithLittleMemory) {
  for (const char* text : {"*", "n > 100 | head 1000", "* | stats first(n), last(n), dc(pad)",
                           "* | sort -n | head 700 | eval size=len(pad) | table n, size"}) {
    event::ScanCounters counters;
    const auto small = stored_testing::ask(stored_, text, counters, 12U << 20U);
    EXPECT_TRUE(small.rows == stored_testing::rows_of(stored_, text)) << text;
  }
}

}  // namespace
}  // namespace lynxdb::scan
