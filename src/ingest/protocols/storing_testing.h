// A store in memory behind a door, to see the events that its records become.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <string>
#include <vector>

#include "ingest/core/records.h"
#include "ingest/core/testing/memory_sink.h"

namespace lynxdb::protocols {

using ingest::testing::kNow;

class StoringTest : public ::testing::Test {
 protected:
  ingest::RecordsOutcome store(const ingest::Records& records) {
    const auto told = std::make_shared<std::promise<ingest::RecordsOutcome>>();
    std::future<ingest::RecordsOutcome> outcome = told->get_future();
    ingest::store_records(ingester_, records, {},
                          [told](const ingest::RecordsOutcome& it) { told->set_value(it); });
    return outcome.get();
  }
  // "" = absent.
  void expect(const std::string& field, const std::vector<std::string>& values) {
    EXPECT_EQ(sink_.values(field), values) << field;
  }
  std::vector<std::int64_t> times() const {
    std::vector<std::int64_t> all;
    for (const event::EventBatch& batch : sink_.batches())
      for (const std::int64_t ns : (*batch.find(event::kTime))->int_values()) all.push_back(ns);
    return all;
  }

  base::ManualClock clock_{kNow};
  ingest::testing::MemorySink sink_;
  ingest::Ingester ingester_{sink_, clock_, {}, 1};
};

}  // namespace lynxdb::protocols
