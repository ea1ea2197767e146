// For tests: the events that the records of a door become.
#pragma once

#include <future>
#include <string>
#include <string_view>
#include <vector>

#include "ingest/core/records.h"
#include "ingest/core/testing/memory_sink.h"
#include "platform/base/clock.h"

namespace lynxdb::protocols::testing {

class Stored {
 public:
  explicit Stored(const ingest::Records& records, ingest::Origin origin = {}) {
    std::promise<ingest::RecordsOutcome> told;
    const base::ManualClock clock(ingest::testing::kNow);
    ingest::Ingester ingester(sink_, clock, {}, 1);
    ingest::store_records(ingester, records, std::move(origin),
                          [&told](const ingest::RecordsOutcome& one) { told.set_value(one); });
    outcome_ = told.get_future().get();
  }

  const ingest::RecordsOutcome& outcome() const { return outcome_; }
  // Of each event, as text; "" where it has none.
  std::vector<std::string> all(std::string_view field) const { return sink_.values(field); }
  std::string first(std::string_view field) const { return all(field).at(0); }

 private:
  ingest::testing::MemorySink sink_;
  ingest::RecordsOutcome outcome_;
};

}  // namespace lynxdb::protocols::testing
