// Where the server puts events: the storage engine, or a list in memory for tests.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/event_batch.h"
#include "ingest/core/index_owner.h"
#include "ingest/core/placement.h"
#include "platform/base/result.h"

namespace lynxdb::base {
class LimitHits;
class ThreadPool;
}  // namespace lynxdb::base

namespace lynxdb::ingest {

struct Ingested;

// Of a batch whose id does not include its tenant (sink/tenant_claims.h).
struct SharedId {
  std::string tenant{};
  base::ThreadPool* workers = nullptr;  // Set by Ingester.
};

// A sink logs IngestBatch::content_crc XOR this (docs/formats/wal.md).
inline constexpr std::uint32_t kChecksumMask = 0x99999999U;

// The content that came with an event's id.
struct EventVersion {
  std::uint64_t digest = 0;  // 0: only the id counts.
  // Other content under a known id is stored too. Otherwise the first event with the id stays
  // alone.
  bool is_additional = false;
};

// The events of one request. Stored as a whole or not at all, but for events that never can be.
struct IngestBatch {
  // Every row has `_time`, `_raw`, `_index` and `_id`; strings may be borrowed from the request's
  // body, which the columns keep alive.
  event::EventBatch batch;
  // The client's key that makes a retry safe; "" = none.
  std::string batch_id;
  // crc32c of what the client sent. `batch` holds times and ids made on receipt: it differs between
  // a request and its retry.
  std::uint32_t content_crc = 0;
  std::uint32_t wire_crc = 0;  // See Origin.
  // Ids that the client gave to single events: empty, or one for each row ("" = none). A row whose
  // id is stored already is left out.
  std::vector<std::string> event_ids;
  // Rows that are too old to be stored; ascending. They come all the same: a batch whose id is
  // known is answered as the first time, whatever has expired since, or counts as expired no
  // longer.
  std::vector<std::uint32_t> expired{};
  // Others of the same request are stored already: this one is not refused for want of room.
  bool continues = false;
  // Set before `batch` is changed by anything that a retry may meet differently, such as a
  // pipeline. If it is absent, the sink takes it from `batch`.
  std::optional<Placement> placement{};
  std::optional<SharedId> shared_id{};
  std::shared_ptr<const IndexOwner> index_owner{};  // Null: the empty tenant.
  base::LimitHits* limit_hits = nullptr;            // Told during append() if an index is refused.
  std::vector<EventVersion> event_versions{};       // Empty, or one for each of `event_ids`.
  // Without a batch id: if some partitions store their rows and others fail, the append succeeds
  // and lists the failed rows.
  bool may_fail_in_part = false;

  // The rest is between Control and Ingester; a sink finds `dropped` added to `expired`.
  std::vector<std::uint32_t> dropped{};  // Acknowledged, but not stored; ascending.
  bool is_processed = false;             // A pipeline has changed `batch`.
  // An earlier attempt may have dropped other rows than this one.
  bool may_drop = false;
  // Empty, or the name of the API key that sent each row. Valid during prepare_batch().
  std::vector<std::string_view> row_keys{};
  // Called with the sink's answer, or with null if it failed. Must be quick.
  std::vector<std::function<void(const Ingested*)>> on_outcome{};
};

// Events that cannot be stored, for one reason.
struct RefusedRows {
  std::string why;
  std::vector<std::uint32_t> rows;  // Of the batch; ascending.
  std::optional<Error> failure{};   // See IngestBatch::may_fail_in_part.
};

struct Ingested {
  bool is_retry = false;  // Of a batch that was stored before.
  // How many of its events are stored; of a retry, how many its first try has stored.
  std::uint64_t stored = 0;
  std::vector<std::uint32_t> duplicate_rows;  // Left out because of their event id; ascending.
  std::vector<RefusedRows> refused;           // Left out; all others are stored.
  // Those of `duplicate_rows` whose EventVersion may differ from that of the stored event.
  std::vector<std::uint32_t> conflicting_rows{};
};

// Some defaults depend on it.
struct UpgradeStatus {
  std::int64_t left_level_7_ns = 0;  // When the store left feature level 7; 0 if it never had it.
  bool has_level_11 = true;
};

// Called once, on any thread, within append() or later. Must be quick.
using IngestDone = std::function<void(Result<Ingested>)>;

// Thread-safe.
class EventSink {
 public:
  virtual ~EventSink() = default;

  // `done` gets a value when the events are durable and every later query sees them. Errors:
  //   kConflict     the batch id was used for other content
  //   kOutOfBudget  all events are of indexes too many
  //   kOverloaded   too much is waiting, or the disk is filling: retry after retry_after()
  //   kUnavailable  nothing can be stored now. If the append had begun, the outcome is unknown
  virtual void append(IngestBatch batch, IngestDone done) = 0;
  // Whether requests should wait for each other, to be passed to append_together().
  virtual bool gains_from_groups() const { return false; }
  // Whether an append may now come from a thread that must not wait, through append_together().
  virtual bool has_ample_room() const { return false; }
  // Runs tasks that call append(), and lets those appends share messages and writes. The tasks must
  // not wait for their outcomes.
  virtual void append_together(std::vector<std::function<void()>> tasks) {
    for (auto& task : tasks) std::exchange(task, nullptr)();
  }
  virtual UpgradeStatus upgrade_status() const { return {}; }
  virtual std::chrono::seconds retry_after() const { return std::chrono::seconds(1); }
};

}  // namespace lynxdb::ingest
