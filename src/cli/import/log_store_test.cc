// Documents pass through as written, and a partial answer never counts as a slice.
#include "cli/import/log_store.h"

#include <gtest/gtest.h>

#include <vector>

namespace lynxdb::cli {
namespace {

const std::string kAllShards = R"({"_shards":{"total":2,"successful":2,"failed":0},)";
const std::string kOneCounted = kAllShards + R"("count":1})";
const std::string kOneHit =
    R"("hits":{"total":{"value":1},"hits":[{"_index":".ds-logs-web-2026.01.15-000003","_source":{)"
    "\n"
    R"("@timestamp":5,"n":1.10,"big":123456789012345678901},"fields":{"@timestamp":["T"]}}]}})";

Result<std::string> ingest_body(decltype(loki_store) make, const std::vector<std::string>& bodies) {
  std::size_t next = 0;
  const auto fetch = [&](const client::Request&) {
    return client::Response{.status = 200, .body = bodies.at(next++)};
  };
  const auto store = make({.fetch = fetch, .match = "x"});
  std::string records;
  TRY(store->read({0, kMillisecondNs}, [&](std::string_view more) {
    records += more;
    return Result<>();
  }));
  std::string body;
  return std::string(store->ingest_request(records, body).body);
}

TEST(LogStore, KeepsADocumentsNumbersAndNamesItsDataStream) {
  EXPECT_EQ(ingest_body(elastic_store, {kOneCounted, kOneCounted, kAllShards + kOneHit}).value(),
            R"({"index":{"_index":"logs-web"}})"
            "\n"
            R"({"lynxdb_timestamp":"T", "@timestamp":5,"n":1.10,"big":123456789012345678901})"
            "\n");
}

TEST(LogStore, NamesTheDataStreamOfARenamedBackingIndex) {
  for (const char* prefix : {"partial-", "restored-shrink-x1y2-"}) {
    std::string page = kAllShards + kOneHit;
    page.insert(page.find(".ds-"), prefix);
    EXPECT_TRUE(ingest_body(elastic_store, {kOneCounted, kOneCounted, page})
                    .value()
                    .starts_with(R"({"index":{"_index":"logs-web"}})"))
        << prefix;
  }
}

TEST(LogStore, TreatsPartialAnswersAsOutages) {
  for (const std::string& page : {kAllShards + R"("timed_out":true,)" + kOneHit,
                                  kAllShards + R"("_clusters":{"skipped":1},)" + kOneHit,
                                  R"({"_shards":{"total":2,"successful":1,"failed":1},)" + kOneHit,
                                  R"({"_shards":{"total":2,"successful":1,"failed":0},)" + kOneHit,
                                  kAllShards + R"("hits":{"total":{"value":1},"hits":[]}})"})
    EXPECT_EQ(ingest_body(elastic_store, {kOneCounted, kOneCounted, page}).error().code,
              ErrorCode::kUnavailable);
  EXPECT_EQ(ingest_body(loki_store, {R"({"warnings":["partial results"],"data":{"result":[]}})"})
                .error()
                .code,
            ErrorCode::kUnavailable);
}

// Answers with `status` while more than `limit_max` entries are asked for.
struct LimitedLoki {
  Result<std::int64_t> read() {
    Result<std::int64_t> end_ns = std::int64_t{0};
    while (end_ns && *end_ns == 0)
      end_ns = store->read({0, kMillisecondNs}, [](std::string_view) { return Result<>(); });
    return end_ns;
  }

  client::Response answer(const client::Request& request) {
    limits.push_back(std::stoi(request.path.substr(request.path.find("limit=") + 6)));
    if (limits.back() > limit_max) return {.status = status, .body = "any words"};
    return {.status = 200, .body = R"({"data":{"result":[]}})"};
  }

  int status = 0;
  int limit_max = 0;
  std::vector<int> limits{};
  std::unique_ptr<LogStore> store = loki_store(
      {.fetch = [this](const client::Request& request) { return answer(request); }, .match = "x"});
};

TEST(LogStore, AsksLokiForLessAfterARefusalAndLaterForMore) {
  for (const int status : {400, 413, 500}) {
    LimitedLoki loki{.status = status, .limit_max = 2000};
    ASSERT_TRUE(loki.read());
    EXPECT_EQ(loki.limits, (std::vector{5000, 2500, 1250}));
    loki.limit_max = 5000;
    for (int slice = 0; slice < 100; ++slice) ASSERT_TRUE(loki.read());
    EXPECT_EQ(loki.limits.back(), 5000);
  }
}

TEST(LogStore, KeepsLokisLimitIfALowerOneDoesNotHelp) {
  for (const int status : {400, 401, 429, 500, 503, 504}) {
    LimitedLoki loki{.status = status};
    EXPECT_FALSE(loki.read());
    loki.limit_max = 5000;
    ASSERT_TRUE(loki.read());
    EXPECT_EQ(loki.limits.back(), 5000) << status;
  }
}

TEST(LogStore, TakesOnlyWholeAnswersAndEntriesWithinTheSlice) {
  const std::string answer =
      R"({"data":{"result":[{"stream":{"a":"b"},"values":[["1","in"],["1000000","out"]]}]}})";
  EXPECT_EQ(ingest_body(loki_store, {answer}).value(),
            R"({"streams":[{"stream":{"a":"b"},"values":[["1","in"]]}]})");
  for (std::size_t size = 0; size < answer.size(); ++size)
    EXPECT_FALSE(ingest_body(loki_store, {answer.substr(0, size)}).has_value()) << size;
}

}  // namespace
}  // namespace lynxdb::cli
