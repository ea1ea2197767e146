// The storage engine as the place where the server puts events.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "ingest/core/event_sink.h"
#include "ingest/core/index_limit.h"
#include "platform/base/generated_id.h"
#include "query/scan/store_source.h"
#include "storage/store/store.h"

namespace lynxdb::ingest {

// Takes the parts of a request, in their order, each of one partition; calls `done` once for each.
using AppendParts =
    std::function<void(std::vector<storage::AppendRequest> parts,
                       std::function<void(std::size_t part, Result<storage::Appended>)> done)>;

// Into the store itself. A request without a batch id is never seen again.
AppendParts append_to(storage::Store& store);

// Thread-safe. The store outlives it.
class StoreSink final : public EventSink {
 public:
  using ClusterState = std::function<metadata::StatePtr()>;

  // `makes_batch_ids`: requests without one get one, for what is behind `append` may try again.
  // With `cluster`, parts are encoded for their leaders (part_encoding.h).
  StoreSink(storage::Store& store, AppendParts append, bool makes_batch_ids = false,
            ClusterState cluster = {})
      : store_(store),
        append_(std::move(append)),
        makes_batch_ids_(makes_batch_ids),
        cluster_(std::move(cluster)),
        // This node sees the events of other leaders only once they are flushed.
        indexes_([&store] { return scan::known_indexes(store.read_view()); }, base::real_clock(),
                 std::chrono::minutes(cluster_ ? 10 : 0)) {}

  void append(IngestBatch batch, IngestDone done) override;
  bool gains_from_groups() const override { return cluster_ != nullptr; }
  bool has_ample_room() const override { return store_.has_ample_room(); }
  void append_together(std::vector<std::function<void()>> tasks) override;
  std::chrono::seconds retry_after() const override { return store_.retry_after(); }
  UpgradeStatus upgrade_status() const override;
  IndexLimit& index_limit() { return indexes_; }

 private:
  IndexLimit::Names admit(const IngestBatch& batch);
  // Leaves out the rows of `batch.expired`, and reports those of `refused`.
  void store(IngestBatch batch, std::vector<RefusedRows> refused, IngestDone done);

  storage::Store& store_;
  const AppendParts append_;
  const bool makes_batch_ids_;
  const ClusterState cluster_;
  base::IdGenerator ids_;
  IndexLimit indexes_;
};

}  // namespace lynxdb::ingest
