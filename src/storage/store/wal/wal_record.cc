#include "storage/store/wal/wal_record.h"

#include <cstring>
#include <limits>
#include <type_traits>

#include <fmt/format.h>

#include "platform/base/check.h"
#include "platform/base/field_codec.h"

namespace lynxdb::storage {
namespace {

// Of a batch's head.
constexpr std::size_t kLeaderEpochAt = sizeof(std::uint32_t);
constexpr std::size_t kBaseOffsetAt = kLeaderEpochAt + sizeof(metadata::LeaderEpoch);

Error impossible(std::string_view what) {
  return Error{ErrorCode::kCorruption, fmt::format("impossible {}", what)};
}

metadata::PartitionId take_partition(base::ByteReader& in) {
  return metadata::PartitionId(in.fixed<std::uint32_t>());
}

Result<WalRecord> whole_record(const base::ByteReader& in, WalRecord record,
                               std::string_view what) {
  if (in.failed() || in.remaining() != 0) return impossible(what);
  return record;
}

void fixed_head_fields(auto& io, base::MaybeConst<WalBatch> auto& batch) {
  io.fixed(batch.leader_epoch, batch.base_offset, batch.count, batch.part, batch.content_crc,
           batch.appended_ns);
}

std::uint8_t put(const WalBatch& batch, std::string& out) {
  encode_head(batch, out);
  out += batch.payload;
  return kBatchRecord;
}

std::uint8_t put(const WalEpochBegan& record, std::string& out) {
  base::FieldWriter{out}.fixed(record.partition.value(), record.leader_epoch, record.start);
  return kEpochBeganRecord;
}

std::uint8_t put(const WalTruncated& record, std::string& out) {
  base::FieldWriter{out}.fixed(record.partition.value(), record.end);
  return kTruncatedRecord;
}

std::uint8_t put(const WalReset& record, std::string& out) {
  base::FieldWriter{out}.fixed(record.partition.value(), record.start);
  put_epochs(record.epochs, out);
  out += record.dedup;
  return kResetRecord;
}

std::uint8_t put(const WalRemoved& record, std::string& out) {
  base::put_fixed(record.partition.value(), out);
  return kRemovedRecord;
}

}  // namespace

void encode_head(const WalBatch& batch, std::string& out) {
  base::FieldWriter io{out};
  io.fixed(batch.partition.value());
  fixed_head_fields(io, batch);
  io(batch.batch_id, batch.event_keys.size());
  for (const DedupKey& key : batch.event_keys) io.fixed(key.high, key.low);
}

void put_place(metadata::LeaderEpoch epoch, metadata::Offset base_offset, std::string& batch) {
  LYNXDB_CHECK(batch.size() >= kBaseOffsetAt + sizeof(base_offset));
  std::memcpy(batch.data() + kLeaderEpochAt, &epoch, sizeof(epoch));
  std::memcpy(batch.data() + kBaseOffsetAt, &base_offset, sizeof(base_offset));
}

std::uint8_t encode(const WalRecord& record, std::string& out) {
  return std::visit([&](const auto& one) { return put(one, out); }, record);
}

void put_epochs(const std::vector<replication::EpochStart>& epochs, std::string& out) {
  base::put_varint(epochs.size(), out);
  for (const replication::EpochStart& epoch : epochs)
    base::FieldWriter{out}.fixed(epoch.epoch, epoch.start);
}

std::vector<replication::EpochStart> take_epochs(base::ByteReader& in) {
  std::vector<replication::EpochStart> epochs;
  const std::uint64_t count = in.varint();
  if (count > in.remaining() / (sizeof(std::uint32_t) + sizeof(std::uint64_t))) in.fail();
  for (std::uint64_t i = 0; i < count && !in.failed(); ++i) {
    const replication::EpochStart epoch{in.fixed<std::uint32_t>(), in.fixed<std::uint64_t>()};
    const bool ascends =
        epochs.empty() || (epoch.epoch > epochs.back().epoch && epoch.start > epochs.back().start);
    if (epoch.epoch == 0 || !ascends) in.fail();
    epochs.push_back(epoch);
  }
  return epochs;
}

Result<WalBatch> decode_wal_batch(std::string_view bytes) {
  base::ByteReader in(bytes);
  WalBatch batch;
  batch.partition = take_partition(in);
  base::FieldReader io{in};
  fixed_head_fields(io, batch);
  batch.batch_id = in.string();
  const std::uint64_t keys = in.varint();
  if (keys > in.remaining() / sizeof(DedupKey)) in.fail();
  for (std::uint64_t i = 0; i < keys && !in.failed(); ++i)
    batch.event_keys.push_back(
        {.high = in.fixed<std::uint64_t>(), .low = in.fixed<std::uint64_t>()});
  batch.payload = in.take(in.remaining());
  const bool possible =
      batch.count > 0 &&
      batch.base_offset <= std::numeric_limits<std::uint64_t>::max() - batch.count;
  if (in.failed() || !possible) return impossible("batch");
  return batch;
}

Result<WalRecord> decode_wal_record(std::uint8_t type, std::string_view bytes) {
  if (type == kBatchRecord) return WalRecord(TRY(decode_wal_batch(bytes)));
  base::ByteReader in(bytes);
  const metadata::PartitionId partition = take_partition(in);
  switch (type) {
    case kEpochBeganRecord:
      return whole_record(
          in, WalEpochBegan{partition, in.fixed<std::uint32_t>(), in.fixed<std::uint64_t>()},
          "beginning of an epoch");
    case kTruncatedRecord:
      return whole_record(in, WalTruncated{partition, in.fixed<std::uint64_t>()}, "truncation");
    case kResetRecord:
      return whole_record(
          in,
          WalReset{partition, in.fixed<std::uint64_t>(), take_epochs(in), in.take(in.remaining())},
          "reset");
    case kRemovedRecord:
      return whole_record(in, WalRemoved{partition}, "removal");
    default:
      return Error{ErrorCode::kCorruption, fmt::format("unknown type of record {}", type)};
  }
}

}  // namespace lynxdb::storage
