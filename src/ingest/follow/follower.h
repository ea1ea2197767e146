// Turns growing files into batches that can be delivered exactly once.
//
//   while (running) { follower.poll(); send(follower.pending()); follower.acknowledge(); }
//
// poll() saves new batches, with their ids, in the same atomic write as the positions after them.
// After a crash the same batches are pending again, and the server recognises those it has.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "ingest/follow/batch_reader.h"
#include "ingest/follow/state.h"
#include "ingest/follow/tracker.h"
#include "platform/base/clock.h"
#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::follow {

// Belongs to one thread. The caller keeps other processes out of the state directory.
class Follower {
 public:
  struct Options {
    std::string state_path;
    Tracker::Options files;
    ReadOptions reading{};
    std::function<Labels(const std::string& source)> labels_of{};
  };

  // `state_files` holds the state; logs are always real files. Errors: kIo, kCorruption.
  static Result<std::unique_ptr<Follower>> open(Options options, io::FileSystem& state_files,
                                                const base::Clock& clock);

  // Looks for rotations and new files and, unless batches are pending, reads about 4 MB. True if
  // more can be read at once. Errors: kIo if the state cannot be saved; send nothing until a later
  // call succeeds.
  Result<bool> poll();
  const std::vector<Batch>& pending() const { return pending_; }
  // The server has answered for the first `count` pending batches.
  void acknowledge(std::size_t count);
  Result<> save();

 private:
  Follower(Options options, io::FileSystem& state_files, const base::Clock& clock, State state);
  bool collect();
  Result<std::size_t> read_from(TrackedFile& tracked);
  Flush flush_for(const TrackedFile& tracked, const FileInfo& info) const;

  const Options options_;
  io::FileSystem& state_files_;
  const base::Clock& clock_;
  const std::int64_t since_ns_;
  Tracker tracker_;
  std::vector<Batch> pending_;
  std::size_t turn_ = 0;  // The file to read next.
  bool is_saved_ = false;
};

}  // namespace lynxdb::follow
