// Matches the files on disk with saved positions, through renames, truncation, copies and
// compression.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "ingest/follow/batch_reader.h"
#include "ingest/follow/file_names.h"
#include "ingest/follow/log_file.h"
#include "ingest/follow/state.h"
#include "platform/base/clock.h"

namespace lynxdb::follow {

// How long a file that was rotated or deleted must be unchanged to count as finished.
inline constexpr std::chrono::seconds kSettleTime{5};

struct TrackedFile {
  Position position;
  std::string path{};                   // Empty if it is only reachable through `file`.
  std::unique_ptr<LogFile> file{};      // Null while closed.
  std::optional<FileInfo> info{};       // When `position` was last verified.
  base::Clock::Monotonic changed_at{};  // When `info` changed.
  bool is_wanted = true;                // False if the patterns of this run leave it out.
  bool is_rotated = false;
  bool is_compressed = false;
  std::optional<Flush> exhausted{};  // Reading this way yields nothing until the file changes.
  Layout layout{};
};

// Belongs to one thread.
class Tracker {
 public:
  struct Options {
    PathPatterns patterns;
    std::string ignored_directory{};  // A real path with its final slash.
    std::size_t files_max = 10'000;
    std::size_t open_files_max = 256;
    std::function<void(const std::string&)> warn{};
    std::function<void(const std::string&)> inform{};
  };

  Tracker(Options options, const base::Clock& clock, std::int64_t since_ns,
          std::vector<Position> positions);

  // Brings files() up to date. Problems with single files are warnings.
  void scan();
  std::vector<TrackedFile>& files() { return files_; }
  std::vector<Position> positions() const;
  // Whether scans have changed positions() since the last call.
  bool take_changed() { return std::exchange(has_changed_, false); }

  // Opens the file if necessary. Follow it with release(), which enforces the limit.
  Result<LogFile*> acquire(TrackedFile& tracked);
  void release(TrackedFile& tracked);
  // Warns once for as long as the problem recurs in every scan.
  void report(const std::string& path, const Error& error);

 private:
  struct Found {
    std::string path;
    FileInfo info;
    bool is_matched = false;  // By a pattern, rather than lying next to such a file.
    bool is_taken = false;
    std::string family{};
    std::string source{};  // Empty if it is neither matched nor a rotation of a matched file.
  };
  using Listing = std::map<FileId, Found>;

  void warn_once(const std::string& text);
  void add_to(Listing& listing, const std::string& path, bool is_matched) const;
  void add_directory(Listing& listing, const std::string& directory,
                     const std::function<bool(const std::string&)>& wants) const;
  void add_moved_files(Listing& listing) const;
  void add_rotated_files(Listing& listing) const;
  Result<bool> refresh(TrackedFile& tracked, Listing& listing);
  void close(TrackedFile& tracked);
  void forget_old_positions();

  void admit_new_files(Listing& listing);
  Result<bool> resume(const Found& found, LogFile& file, const std::string& head);
  Result<bool> admit(const Found& found, LogFile& file, const std::string& head);
  Result<bool> may_be_copy(const Found& found, LogFile& file, TrackedFile& original);
  void track(const Found& found, const LogFile& file, Position position);

  const Options options_;
  const base::Clock& clock_;
  const std::int64_t since_ns_;
  std::vector<TrackedFile> files_;
  std::vector<Position> gone_;            // Oldest first. Their content may turn up again.
  std::map<FileId, FileInfo> dismissed_;  // Not examined again until they or `gone_` change.
  std::set<std::string> warned_;
  std::set<std::string> warned_before_;
  std::size_t open_files_ = 0;
  bool has_changed_ = false;
};

}  // namespace lynxdb::follow
