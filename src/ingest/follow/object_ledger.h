// Decides which objects of a bucket are new (docs/formats/progress.md).
//
// Neither keys nor dates tell the order of arrival, so every scan lists the whole prefix, and every
// loaded object is remembered: the latest in memory, and the others in 256 files, by their hash.
// Each scan tidies one of these, and forgets the objects that have been gone for 30 days.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "platform/base/clock.h"
#include "platform/io/file.h"
#include "platform/s3/bucket_reader.h"
#include "progress.pb.h"

namespace lynxdb::follow {

// Belongs to one thread. After kIo it must be opened again.
class ObjectLedger {
 public:
  struct Options {
    std::string path;
    std::int64_t since_ns = 0;  // Of a new ledger, which never loads older objects.
    std::function<bool(const std::string& key)> wants;
    std::function<void(const std::string&)> warn;
    std::size_t remembered_max = 100'000;  // In memory, and also looked up on disk at once.
    std::size_t due_max = 50'000;
  };
  using Progress = progress::Object;
  struct Scan {
    std::vector<s3::BucketObject> due;  // The oldest `due_max`, oldest first.
    bool has_more = false;
    std::size_t pages = 0;
  };

  // Errors: kIo, kCorruption, kTooNew.
  static Result<ObjectLedger> open(Options options, io::FileSystem& files,
                                   const base::Clock& clock);

  // Errors: those of the listing, which can be repeated, and those of open().
  Result<Scan> scan(s3::BucketReader& bucket);
  Progress progress_of(const s3::BucketObject& object) const;
  // Whether another version of the object is among those in memory.
  bool is_overwritten(const Progress& progress) const;
  // Durable, and never moves an object backwards. An unfinished object stays due whatever its age.
  Result<> record(const Progress& progress);
  // Also leaves the object out of scans for a pause, which doubles each time up to an hour.
  Result<> postpone(const Progress& progress);
  std::size_t unfinished() const { return unfinished_; }
  std::size_t remembered() const { return entries_.size(); }

 private:
  struct Entry {
    Progress progress;
    base::Clock::Monotonic retry_at{};
    std::uint8_t failures = 0;
    bool is_listed = false;
  };
  using Id = std::pair<std::uint64_t, std::uint64_t>;
  using DayCounts = std::map<std::int64_t, std::uint64_t>;
  struct Listing;

  ObjectLedger(Options options, io::FileSystem& files, const base::Clock& clock)
      : options_(std::move(options)), files_(&files), clock_(&clock) {}
  Result<> rewrite();
  void observe(s3::BucketObject object, Listing& listing);
  void add_due(s3::BucketObject object, Scan& scan) const;
  std::string shard_path(const Id& id) const;
  Result<progress::Progress> read_shard(const Id& id) const;
  Result<> look_up(Listing& listing) const;
  Result<> move_to_shards(std::vector<Id> ids);
  Result<> forget_gone(const Listing& listing) const;
  Result<> settle(Listing& listing);

  Options options_;
  io::FileSystem* files_;
  const base::Clock* clock_;
  bool has_file_ = false;  // Not until the first scan of a new ledger.
  // Release 0.11 only counted the objects before its horizon. The first scan takes them as loaded.
  std::int64_t horizon_ns_ = 0;
  DayCounts forgotten_;
  std::map<Id, Entry> entries_;
  std::size_t unfinished_ = 0;
  std::uint8_t tidied_shard_ = 0;
};

}  // namespace lynxdb::follow
