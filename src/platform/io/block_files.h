// The disk tier of the range cache: a file for each request (block_file_format.h), which a restart
// finds again. Nothing is synced and everything is checked: a block that a crash or a disk damaged
// is dropped, and fetched anew by whoever needs it.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/base/thread.h"
#include "platform/io/block_index.h"
#include "platform/io/file.h"

namespace lynxdb::io {

// Thread-safe. The directory belongs to it alone. All ranges are whole pages.
class BlockFiles {
 public:
  using Object = RangeCache::Object;
  struct Options {
    std::uint64_t bytes_max = 0;
    std::size_t files_max = 0;
    bool skips_long_scans = false;  // A reader stops writing once it would evict its own files.
  };

  // Takes over the files that are there, newest first, and removes those that it cannot use or that
  // exceed the limits. Beyond a few, it does so in the background. Errors: kIo.
  static Result<std::unique_ptr<BlockFiles>> open(FileSystem& file_system, std::string directory,
                                                  Options options);
  ~BlockFiles() { is_closing_ = true; }
  // Nothing is written meanwhile, because the directory's size is not known yet.
  bool is_loading() const { return is_loading_; }

  // The parts of `range` that it has, with their offsets. Removes files that prove damaged.
  std::vector<std::pair<std::uint64_t, std::string>> read(Object object, ByteRange range,
                                                          std::uint64_t reader) EXCLUDES(mutex_);
  std::vector<ByteRange> missing(Object object, const std::vector<ByteRange>& ranges) const
      EXCLUDES(mutex_);
  // See BlockIndex::refresh().
  void refresh(Object object, const std::vector<ByteRange>& ranges) EXCLUDES(mutex_);
  // Best effort: a full or failing disk only means that the block is not kept.
  void write(Object object, std::uint64_t offset, std::string_view bytes, std::uint64_t reader)
      EXCLUDES(mutex_);
  std::set<std::string> keys() const EXCLUDES(mutex_);
  void forget(std::string_view key) EXCLUDES(mutex_);

  // Enforced at once, by every write, and by trim(), which makes room as other files grow.
  void set_ceiling(DiskCeiling ceiling) EXCLUDES(mutex_, ceiling_mutex_);
  void trim() EXCLUDES(mutex_, ceiling_mutex_);
  // Why the disk cannot be measured, or "". No block is added meanwhile. Never waits for the disk.
  std::string measure_failure() const EXCLUDES(ceiling_mutex_);

  std::uint64_t bytes() const EXCLUDES(mutex_);
  std::size_t files() const EXCLUDES(mutex_);
  std::uint64_t damaged() const EXCLUDES(mutex_);  // Dropped since open().

 private:
  BlockFiles(FileSystem& file_system, std::string directory, Options options);

  Result<> start_loading() EXCLUDES(mutex_);
  void load(std::uint64_t number) EXCLUDES(mutex_);
  std::string path_of(std::uint64_t number) const;
  // Whether a new block is worth writing. Decides whether it is protected.
  bool admit(Object object, BlockIndex::Block& block) EXCLUDES(mutex_);
  void drop(BlockIndex::Handle block) REQUIRES(mutex_);
  void make_room(std::uint64_t bytes) REQUIRES(mutex_);
  // Drops blocks until `bytes` more fit below the ceiling. False if they still do not.
  bool give_way(std::uint64_t bytes) EXCLUDES(mutex_, ceiling_mutex_);

  FileSystem& file_system_;
  const std::string directory_;
  const Options options_;
  mutable base::Mutex ceiling_mutex_;
  DiskCeiling ceiling_ GUARDED_BY(ceiling_mutex_);
  std::string measure_failure_ GUARDED_BY(ceiling_mutex_);
  mutable base::Mutex mutex_;
  BlockIndex index_ GUARDED_BY(mutex_);
  std::uint64_t next_number_ GUARDED_BY(mutex_) = 0;
  std::uint64_t damaged_ GUARDED_BY(mutex_) = 0;
  std::set<std::string> forgotten_ GUARDED_BY(mutex_);  // While loading.
  std::atomic<bool> is_loading_{false};
  std::atomic<bool> is_closing_{false};
  base::Thread loader_;  // Last: it uses all of the above.
};

}  // namespace lynxdb::io
