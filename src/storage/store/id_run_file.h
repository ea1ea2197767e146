// A sorted, immutable file of retry ids (docs/formats/retry-ids.md). Only its index, 2.5 bytes for
// each id, is in memory, and it rules out nearly all unknown ids without a read.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/io/file.h"
#include "storage/store/dedup_window.h"
#include "storage/store/store.h"

namespace lynxdb::storage {

// Ids that were appended before this time have expired.
std::int64_t ids_known_since_ns(const StoreOptions& options);

// Turns a key of `partition` into the one that a run holds, and back.
DedupKey run_key(DedupKey key, PartitionId partition);

std::string encode_id_run(std::vector<KnownId> ids);
// Adds the ids of a run whose checksum was right.
void decode_id_run(std::string_view bytes, std::vector<KnownId>& ids);

// Thread-safe.
class IdRunFile {
 public:
  // Errors: kNotFound, kCorruption, kIo.
  static Result<std::shared_ptr<const IdRunFile>> open(io::FileSystem& files,
                                                       const std::string& path);

  // Adds the ids whose keys have one of these `lows`. Errors: kIo.
  Result<> find(const std::vector<std::uint64_t>& lows, std::vector<KnownId>& found) const;
  std::size_t memory_bytes() const { return (4 * starts_.size()) + (2 * prints_.size()); }

 private:
  std::unique_ptr<io::File> file_;
  std::uint64_t first_low_ = 0;
  unsigned shared_bits_ = 0;           // All lows begin with so many bits of the first.
  std::uint64_t ids_at_ = 0;           // In the file.
  std::vector<std::uint32_t> starts_;  // Of each bucket, and the end of the last.
  std::vector<std::uint16_t> prints_;  // The lowest bits of each id's key.
};

// The runs that one state of the metadata lists.
struct IdRunFiles {
  std::map<std::string, std::shared_ptr<const IdRunFile>> by_name;
  std::map<PartitionId, Offset> ends;  // They have the ids below these offsets.
  std::uint64_t revision = 0;          // Of the runs' records, when all were last loaded.
  bool is_partial = false;             // A node that began without a log has yet to download some.

  Offset end_of(PartitionId id) const { return ends.contains(id) ? ends.at(id) : 0; }
  // What they know of the request's ids, if it was appended at `since_ns` or later. Errors: kIo;
  // kUnavailable if partial.
  Result<DedupWindows> find(const AppendRequest& request, std::int64_t since_ns) const;
};
using IdRunFilesPtr = std::shared_ptr<const IdRunFiles>;

}  // namespace lynxdb::storage
