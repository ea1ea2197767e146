// Events that are older than the retention when they come are refused, whoever brings them: queries
// would never find them, and who sends them again after raising the retention has them once.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ingest/core/ingester.h"

namespace lynxdb::ingest {

struct ExpiredRow {
  std::uint32_t row = 0;
  std::int64_t since_ns = 0;  // How long ago it expired.
};

// Marks the rows of `batch` that had expired at `receipt_ns`, and by trusted time, and returns
// them, ascending. Rows that are more than event::kClockAheadMaxNs ahead would outlive
// their retention, and get `receipt_ns` as their time.
std::vector<ExpiredRow> mark_expired(Ingester& ingester, IngestBatch& batch,
                                     std::int64_t receipt_ns);
// The others.
std::vector<std::uint32_t> fresh_rows(const IngestBatch& batch);

// A retry is answered as its first try, though events have expired since, or the retention has
// another length. `rows`: how many the batch had beside the `expired`. Takes out of
// `expired` what the first try stored, and returns how many of `rows` it did not.
std::uint64_t match_first_try(const Ingested& stored, std::size_t rows,
                              std::vector<ExpiredRow>& expired);

// For the sender of one event, without and with the remedy, and of a request.
std::string expiry_reason(const IngestLimits& limits);
std::string expiry_refusal(const IngestLimits& limits, std::int64_t time_ns);
std::string expiry_hint(std::uint64_t expired, const IngestLimits& limits);
// The same of events that match_first_try() did not find.
std::string first_try_refusal();
std::string first_try_hint(std::uint64_t events);

}  // namespace lynxdb::ingest
