// One record of the log for the batches of several partitions, which share their events
// (storage/store/shared_events.h).
//
//   shared := count:varint batch:string * count events
//
// Each `batch` is a batch record whose payload is a slice: "LXS" first_row:varint. The partitions
// ascend, and the slices follow each other and cover all rows.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/replication/types.h"
#include "platform/base/result.h"
#include "storage/store/shared_events.h"
#include "storage/store/wal/wal_record.h"

namespace lynxdb::storage {

// The payload of a slice's record.
void put_slice(std::uint64_t first_row, std::string& out);
// Errors: kCorruption, also if the batch is no slice of its `shared`.
Result<std::uint64_t> first_row_of(const WalBatch& batch);

// Whether these records of slices may be written as one.
bool are_all_slices(std::span<const std::string_view> records, const SharedEvents& events);
std::string encode_shared_record(std::span<const std::string_view> records,
                                 const SharedEvents& events);
// The batches borrow from `bytes`. Errors: kCorruption.
Result<std::vector<WalBatch>> decode_shared_record(std::string_view bytes);
// One of them. `known`: the record's events, if they are at hand. Errors: kCorruption.
Result<WalBatch> decode_slice_of(std::string_view bytes, metadata::PartitionId partition,
                                 SharedEventsPtr known);
// Their partitions, without a look at the events. Errors: kCorruption.
Result<std::vector<metadata::PartitionId>> partitions_in_shared_record(std::string_view bytes);
// What a record of any type holds: one entry, a shared record's batches, or nothing for a sync
// mark. Errors: kCorruption.
Result<std::vector<WalRecord>> decode_wal_records(std::uint8_t type, std::string_view bytes);

// An ordinary batch record with a copy of the slice's events. Errors: kCorruption.
Result<replication::Payload> standalone_record(const WalBatch& slice);
// Gives a slice such a record, and leaves other batches alone. Errors: kCorruption.
Result<> make_standalone(replication::Batch& batch);

}  // namespace lynxdb::storage
