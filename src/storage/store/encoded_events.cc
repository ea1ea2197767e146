#include "storage/store/encoded_events.h"

#include <utility>

#include "data/event/batch_codec.h"
#include "platform/base/check.h"
#include "storage/store/memtable.h"

namespace lynxdb::storage {
namespace {

Error events_mismatch() { return {ErrorCode::kCorruption, "events do not fit the record"}; }

}  // namespace

Result<> check_events(const WalBatch& batch) {
  const std::uint64_t rows = TRY(event::encoded_rows(batch.payload));
  if (rows != batch.count) return events_mismatch();
  return {};
}

Result<segment::EventParts> decode_events(const WalBatch& batch,
                                          const replication::Payload& owner) {
  auto events = TRY(event::decode(batch.payload, owner));
  const event::ColumnPtr* time = events.find(event::kTime);
  if (events.rows() != batch.count || time == nullptr || (*time)->kind() != event::Kind::kTimestamp)
    return events_mismatch();
  return segment::split_sparse(std::move(events));
}

void decode_record(const replication::Payload& record, std::vector<TailBatchPtr>& out) {
  const auto batch = decode_wal_batch(*record);
  LYNXDB_CHECK(batch.has_value());
  const auto parts = decode_events(*batch, record);
  LYNXDB_CHECK(parts.has_value());
  Offset base = batch->base_offset;
  for (const EventsPtr& part : *parts) {
    out.push_back(make_tail_batch(batch->partition, base, part));
    base += part->rows();
  }
}

}  // namespace lynxdb::storage
