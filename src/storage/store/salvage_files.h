// Committed records that a replica had to take out of its log because the partition continued
// without them. Each range is one file in `salvage/`, in the format of the write-ahead log, and
// stays until an operator restores or discards it (docs/formats/wal.md).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "consensus/replication/types.h"
#include "platform/base/result.h"
#include "platform/io/file.h"
#include "storage/store/wal/wal_record.h"

namespace lynxdb::storage {

struct SalvageFile {
  metadata::PartitionId partition;
  metadata::LeaderEpoch epoch = 0;  // Of its last batch.
  metadata::OffsetRange offsets;

  std::string name() const;
  friend bool operator==(const SalvageFile&, const SalvageFile&) = default;
};

// list() is thread-safe; the rest is for one thread. `files` must outlive it. Errors: kIo.
class SalvageFiles {
 public:
  // Returns at least one batch, starting at the given offset.
  using ReadLog = std::function<Result<std::vector<replication::Batch>>(metadata::OffsetRange)>;
  // The batch borrows from the record.
  using Visit = std::function<Result<>(const WalBatch&, const replication::Payload& record)>;

  SalvageFiles(io::FileSystem& files, const std::string& data_directory)
      : files_(files), directory_(data_directory + "/salvage") {}

  const std::string& directory() const { return directory_; }

  // Saves the batches of `log` that end above `from`; there must be one. The file appears complete
  // or not at all, and saving the same batches again replaces it. Errors: also those of `read`.
  Result<SalvageFile> save(metadata::PartitionId partition, metadata::OffsetRange log,
                           metadata::Offset from, const ReadLog& read);
  Result<std::vector<SalvageFile>> list() const;
  // Errors: also kCorruption, including a file that ends early, and those of `visit`.
  Result<> read(const SalvageFile& file, const Visit& visit) const;
  // A power loss does not bring it back.
  Result<> remove(const SalvageFile& file);
  // Deletes what an interrupted save() or remove() left behind.
  Result<> remove_leftover();

 private:
  std::string path_of(const SalvageFile& file) const { return directory_ + "/" + file.name(); }
  std::string temporary_path() const { return directory_ + "/unfinished"; }

  io::FileSystem& files_;
  std::string directory_;
};

}  // namespace lynxdb::storage
