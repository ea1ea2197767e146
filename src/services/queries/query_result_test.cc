// A page holds and counts only the values that its events have, and prints them as they came.
#include "services/queries/query_result.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "query/execution/testing/batch_source.h"

namespace lynxdb::queries {
namespace {

// Each event has one of 500 fields, whose types change.
class WidePageTest : public ::testing::Test {
 protected:
  static constexpr std::size_t kBatchEvents = 1000;

  static event::EventBatch wide_events() {
    constexpr std::size_t kFields = 500;
    event::EventBatch batch(kBatchEvents);
    for (std::size_t field = 0; field < kFields; ++field) {
      event::ColumnBuilder values;
      for (std::size_t row = 0; row < kBatchEvents; ++row) {
        if (row == field)
          values.append_string(fmt::format("on-{}", row));
        else
          values.append(row == field + kFields ? event::Value::floating(2.5) : event::Value());
      }
      batch.set(fmt::format("f{:03}", field), values.finish());
    }
    return batch;
  }

  RowPage read(std::size_t batches, std::uint64_t offset, std::uint64_t limit,
               bool is_table = false) {
    const auto open = [this, batches](const auto&, const auto&, auto&) -> Result<query::SourcePtr> {
      return query::SourcePtr(
          std::make_shared<query::testing::BatchSource>(std::vector(batches, events_)));
    };
    const auto all =
        std::make_shared<const spl2::Query>(std::get<spl2::Query>(spl2::parse("*", {})));
    running_ = query::start(all, {}, open).value();
    return read_page(*running_, offset, limit, 0, is_table ? nullptr : &memory_, nullptr, is_table)
        .value();
  }
  std::string printed(const RowPage& page, ResultFormat format) const {
    return page_text(page, *running_, format, {}).value();
  }

  const event::EventBatch events_ = wide_events();
  const std::shared_ptr<query::QueryPools> pools_ = std::make_shared<query::QueryPools>(8U << 20U);
  AnswerMemory memory_{pools_};
  std::unique_ptr<query::RunningQuery> running_;
};

TEST_F(WidePageTest, EmptyCellsCountNeitherForTheSizeLimitNorForThePool) {
  const std::size_t batches = (kAnswerBytesMax / events_.memory_bytes()) + 3;
  RowPage page = read(batches, 0, 50'000);
  EXPECT_EQ(page.rows, batches * kBatchEvents);
  EXPECT_FALSE(page.has_more);
  EXPECT_THAT(page.hints, ::testing::IsEmpty());
  const std::uint64_t rows = page.rows;
  const KeptResult kept = keep_page(std::move(page), query::ResultType::kEvents, "");
  EXPECT_LT(kept.bytes, 100 * rows);
  EXPECT_THAT(kept.json(1499, 2).value(),
              ::testing::HasSubstr(R"("events":[{"f499":"on-499"},{"f000":2.5}])"));
}

TEST_F(WidePageTest, EmptyCellsCountWhereTheyArePrinted) {
  const std::size_t batches = (kAnswerBytesMax / events_.memory_bytes()) + 3;
  const RowPage page = read(batches, 0, 50'000, /*is_table=*/true);
  EXPECT_LT(page.rows, batches * kBatchEvents);
  EXPECT_TRUE(page.has_more);
}

TEST_F(WidePageTest, PrintsWhatItsEventsWouldPrint) {
  const RowPage page = read(2, 300, 1000);
  RowPage plain;
  plain.batches = {events_.slice(300, 700), events_.slice(0, 300)};
  for (const ResultFormat format : {ResultFormat::kNdjson, ResultFormat::kCsv, ResultFormat::kRaw})
    EXPECT_EQ(printed(page, format), printed(plain, format));
}

}  // namespace
}  // namespace lynxdb::queries
