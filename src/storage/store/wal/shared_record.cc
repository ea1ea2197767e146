#include "storage/store/wal/shared_record.h"

#include <algorithm>
#include <memory>
#include <ranges>
#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/rare_path.h"

namespace lynxdb::storage {
namespace {

constexpr std::string_view kSliceMagic = "LXS";

Error impossible_shared_record() { return {ErrorCode::kCorruption, "impossible shared record"}; }

Result<std::uint64_t> take_slice(const WalBatch& batch, const SharedEvents& events) {
  base::ByteReader in(batch.payload);
  const bool is_slice = in.take(kSliceMagic.size()) == kSliceMagic;
  const std::uint64_t first_row = in.varint();
  if (!is_slice || in.failed() || in.remaining() != 0 || first_row > events.rows() ||
      batch.count > events.rows() - first_row)
    return Error{ErrorCode::kCorruption, "a record is no slice of its shared events"};
  return first_row;
}

// Errors unless they cover `events` in order.
Result<std::vector<WalBatch>> decode_slices(std::span<const std::string_view> records,
                                            const SharedEvents& events) {
  std::vector<WalBatch> batches;
  batches.reserve(records.size());
  std::uint64_t next_row = 0;
  for (const std::string_view record : records) {
    WalBatch batch = TRY(decode_wal_batch(record));
    const bool ascends = batches.empty() || batches.back().partition < batch.partition;
    if (!ascends || TRY(take_slice(batch, events)) != next_row) return impossible_shared_record();
    next_row += batch.count;
    batches.push_back(std::move(batch));
  }
  if (next_row != events.rows()) return impossible_shared_record();
  return batches;
}

metadata::PartitionId partition_of_slice(std::string_view record) {
  return metadata::PartitionId(base::ByteReader(record).fixed<std::uint32_t>());
}

Result<std::vector<std::string_view>> take_slice_records(base::ByteReader& in) {
  std::vector<std::string_view> records;
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
    records.push_back(in.string());
  if (in.failed()) return impossible_shared_record();
  return records;
}

}  // namespace

void put_slice(std::uint64_t first_row, std::string& out) {
  out += kSliceMagic;
  base::put_varint(first_row, out);
}

Result<std::uint64_t> first_row_of(const WalBatch& batch) {
  if (batch.shared == nullptr) return impossible_shared_record();
  return take_slice(batch, *batch.shared);
}

bool are_all_slices(std::span<const std::string_view> records, const SharedEvents& events) {
  return decode_slices(records, events).has_value();
}

std::string encode_shared_record(std::span<const std::string_view> records,
                                 const SharedEvents& events) {
  constexpr std::size_t kVarintBytesMax = 10;
  std::size_t size = kVarintBytesMax + events.bytes().size();
  for (const std::string_view record : records) size += kVarintBytesMax + record.size();
  std::string bytes;
  bytes.reserve(size);
  base::put_varint(records.size(), bytes);
  for (const std::string_view record : records) base::put_string(record, bytes);
  bytes += events.bytes();
  return bytes;
}

Result<std::vector<WalBatch>> decode_shared_record(std::string_view bytes) {
  base::ByteReader in(bytes);
  const std::vector<std::string_view> records = TRY(take_slice_records(in));
  const SharedEventsPtr events = TRY(SharedEvents::of(std::string(in.take(in.remaining()))));
  std::vector<WalBatch> batches = TRY(decode_slices(records, *events));
  for (WalBatch& batch : batches) batch.shared = events;
  return batches;
}

Result<WalBatch> decode_slice_of(std::string_view bytes, metadata::PartitionId partition,
                                 SharedEventsPtr known) {
  base::ByteReader in(bytes);
  const std::vector<std::string_view> records = TRY(take_slice_records(in));
  const auto record = std::ranges::find(records, partition, partition_of_slice);
  if (record == records.end()) return impossible_shared_record();
  WalBatch batch = TRY(decode_wal_batch(*record));
  batch.shared = std::move(known);
  if (batch.shared == nullptr)
    batch.shared = TRY(SharedEvents::of(std::string(in.take(in.remaining()))));
  return batch;
}

Result<std::vector<metadata::PartitionId>> partitions_in_shared_record(std::string_view bytes) {
  base::ByteReader in(bytes);
  const std::vector<std::string_view> records = TRY(take_slice_records(in));
  return records | std::views::transform(partition_of_slice) | std::ranges::to<std::vector>();
}

Result<std::vector<WalRecord>> decode_wal_records(std::uint8_t type, std::string_view bytes) {
  std::vector<WalRecord> records;
  if (type == kSyncMarkRecord) return records;
  if (type != kSharedRecord) {
    records.push_back(TRY(decode_wal_record(type, bytes)));
    return records;
  }
  records.append_range(TRY(decode_shared_record(bytes)) | std::views::as_rvalue);
  return records;
}

Result<replication::Payload> standalone_record(const WalBatch& slice) {
  base::reached<"log: a slice gets a record of its own">();
  const std::uint64_t first_row = TRY(first_row_of(slice));
  const event::EventBatch rows = TRY(slice.shared->slice(first_row, slice.count));
  std::string record;
  encode_head(slice, record);
  put_events(rows, segment::Compression::kZstd, record);
  return std::make_shared<const std::string>(std::move(record));
}

Result<> make_standalone(replication::Batch& batch) {
  if (batch.shared == nullptr) return {};
  WalBatch slice = TRY(decode_wal_batch(*batch.payload));
  slice.shared = shared_events_of(batch);
  batch.payload = TRY(standalone_record(slice));
  batch.shared = nullptr;
  return {};
}

}  // namespace lynxdb::storage
