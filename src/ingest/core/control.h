// Where pipelines and quotas act: after parsing and before the sink, for every protocol.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "ingest/core/event_sink.h"
#include "ingest/core/expiry.h"
#include "ingest/core/origin.h"
#include "ingest/core/refusal.h"
#include "platform/metrics/histogram.h"

namespace lynxdb::ingest {

// Thread-safe. Neither step may add, remove or reorder rows, or change the ids of a batch: those
// identify a retry, whatever the definitions are by then.
class Control {
 public:
  virtual ~Control() = default;

  // Runs the pipelines. May change `batch`, and fill in `is_processed` and `dropped`.
  virtual std::optional<Refusal> process(IngestBatch& batch, const Origin& origin) = 0;
  // Charges the quotas for what is left to store. May add to `dropped`.
  virtual std::optional<Refusal> admit(IngestBatch& batch, const Origin& origin) = 0;
  // For listeners that apply a key's quota by pausing its connections.
  virtual bool must_pause(std::string_view key) = 0;
  // Whether process() may now wait for the cluster or the object store.
  virtual bool may_wait() const = 0;

  // From the arrival of a request until its events are durable. Filled by the Ingester.
  metrics::LatencyHistogram acknowledgements;
};

struct Prepared {
  std::optional<Refusal> refusal{};  // If set, nothing of the batch may be stored.
  std::vector<ExpiredRow> expired{};
};

// Applies pipelines, retention and quotas, in that order, to rows that have their ids. Unless it
// refuses the batch, pass that to Ingester::append().
Prepared prepare_batch(Ingester& ingester, IngestBatch& batch, const Origin& origin,
                       std::int64_t receipt_ns);

}  // namespace lynxdb::ingest
