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
#include <string_view>
#include <utility>
#include <vector>

#include "ingest/follow/batch_reader.h"
#include "ingest/follow/batch_times.h"
#include "ingest/follow/file_names.h"
#include "ingest/follow/generations.h"
#include "ingest/follow/log_file.h"
#include "ingest/follow/nearby_files.h"
#include "ingest/follow/state.h"
#include "platform/base/clock.h"

namespace lynxdb::follow {

// How long a file that was rotated or deleted must be unchanged to count as finished.
inline constexpr std::chrono::seconds kSettleTime{5};
inline constexpr std::chrono::minutes kIdleCloseTime{5};
inline constexpr std::chrono::days kGoneKeptTime{7};

struct TrackedFile {
  Position position;
  std::string path{};                   // Empty if it is only reachable through `file`.
  std::unique_ptr<LogFile> file{};      // Null while closed.
  std::optional<FileInfo> info{};       // When `position` was last verified.
  base::Clock::Monotonic changed_at{};  // When `info` changed.
  base::Clock::Monotonic grown_at{};
  base::Clock::Monotonic found_at{};
  bool is_wanted = true;  // False if the patterns of this run leave it out.
  bool is_rotated = false;
  bool is_superseded = false;  // Rotated, or matched although its log has a newer file.
  bool is_compressed = false;
  bool has_invalid_bytes = false;    // That was reported.
  bool is_failing = false;           // The last read failed.
  std::optional<Flush> exhausted{};  // Reading this way yields nothing until the file changes.
  std::optional<base::Clock::Monotonic> held_since{};  // Waiting for the rest of an event.
  Layout layout{};
  query::RotationOrder order{};  // Of `path`.
  std::string damage{};          // Why it cannot be read on, until it changes.
  BatchTimes times{};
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
    bool has_named_encoding = false;  // Then zeros do not make a file binary.
  };

  Tracker(Options options, const base::Clock& clock, std::int64_t since_ns,
          std::vector<Position> positions);

  // Brings files() up to date. Problems with single files are warnings.
  void scan();
  std::vector<TrackedFile>& files() { return files_; }
  std::vector<Position> positions() const;
  // Whether scans have changed positions() since the last call.
  bool take_changed() { return std::exchange(has_changed_, false); }

  // Whether a file of the family has disappeared and may yet be found.
  bool is_seeking(const std::string& family) const;

  // Opens the file if necessary. Follow it with release(), which enforces the limit.
  Result<LogFile*> acquire(TrackedFile& tracked);
  void release(TrackedFile& tracked);
  void close(TrackedFile& tracked);
  // Warns once for as long as the problem recurs in every scan.
  void report(const std::string& path, const Error& error);
  // What cannot be read at present, in words.
  std::vector<std::string> unreadable() const;

 private:
  struct Found {
    std::string path;
    FileInfo info;
    bool is_matched = false;  // By a pattern, rather than lying next to such a file.
    bool is_taken = false;
    bool is_inferred = false;  // A search gave it its family.
    std::string family{};
    std::string source{};  // Empty if it is neither matched nor a rotation of a matched file.
  };
  using Listing = std::map<FileId, Found>;

  struct GoneFile {
    Position position;
    std::optional<base::Clock::Monotonic> sought_until{};
    std::string warning{};  // For when it is not found; empty if it cannot have had unread lines.
  };

  // For the files of one log, after a sign of rotation.
  struct Search {
    std::string family;
    std::string source;
    base::Clock::Monotonic planned_at{};
    base::Clock::Monotonic due_at{};
    std::int64_t last_read_ns = 0;  // As in LogHistory.
    bool has_gap = false;           // The same.
    bool has_run = false;
    bool is_followed = false;             // The file at the log's path is being read.
    bool has_deleted_file = false;        // That is still open.
    bool follows_pause = false;           // Planned when there had been no scan for a while.
    std::set<FileId> doubtful{};          // Already reported.
    std::vector<std::string> archives{};  // Not reported yet; see Verdict::kArchive.
  };
  using Histories = std::map<std::string, LogHistory>;               // By the log's path.
  using MovedLinks = std::multimap<std::string, const LogHistory*>;  // By the masked family.

  // A file that is not read because it only repeats a tracked one.
  struct KnownCopy {
    FileInfo info;
    std::string family;      // The original's.
    bool is_current = true;  // No file has disappeared since they were compared.
  };

  void report_unreadable(const std::string& text);
  void warn_once(const std::string& text);
  void add_to(Listing& listing, const std::string& path, bool is_matched) const;
  void add_directory(Listing& listing, const std::string& directory,
                     const std::function<bool(const std::string&)>& wants) const;
  void add_moved_files(Listing& listing) const;
  void add_rotated_files(Listing& listing) const;
  Result<bool> refresh(TrackedFile& tracked, Listing& listing);
  Result<bool> verify(TrackedFile& tracked, const FileInfo& info);
  static void update_rotation(TrackedFile& tracked, bool is_matched);
  static bool note_rotated_path(TrackedFile& tracked);
  void retire_archived_files();
  void forget_old_positions();

  void admit_new_files(Listing& listing);
  std::vector<Found*> unknown_files(Listing& listing) const;
  template <typename Decide>
  void examine(Found& found, Decide decide);
  void resume_all(std::vector<Found*> files);
  static bool may_continue(const Found& found, const Position& position);
  Result<bool> resume(const Found& found, LogFile& file, const std::string& head);
  Result<bool> admit(const Found& found, LogFile& file, const std::string& head);
  Result<bool> may_be_copy(const Found& found, LogFile& file, TrackedFile& original);
  Result<bool> set_aside_if_copy(const Found& found, LogFile& file, const std::string& head);
  bool is_known_copy(const Found& found, const Position& original) const;
  void track(const Found& found, const LogFile& file, Position position);

  void lose(TrackedFile& tracked, const std::optional<FileInfo>& last, bool is_replaced);
  Search& plan_search(const std::string& family, const std::string& source);
  void notice_new_files(const Listing& listing);
  Histories histories() const;
  void search(Listing& listing);
  void find_continuations(const std::vector<NearbyFile>& nearby,
                          const std::set<std::string>& directories, Listing& listing);
  void find_generations(const std::vector<NearbyFile>& nearby, Listing& listing);
  bool adopt_if_once_followed(Found& found,
                              const std::map<std::string, const LogHistory*>& by_mask) const;
  bool adopt_if_generation(Found& found, Histories& logs, const MovedLinks& links,
                           std::string_view owner, bool may_warn);
  void note_doubt(const Found& found, const LogHistory& log, bool is_archive);
  void report_archives();
  void give_up_searches(base::Clock::Monotonic scan_began);

  const Options options_;
  const base::Clock& clock_;
  const std::int64_t since_ns_;
  std::vector<TrackedFile> files_;
  std::vector<GoneFile> gone_;            // Oldest first. Their content may turn up again.
  std::map<FileId, FileInfo> dismissed_;  // Not examined again until they or `gone_` change.
  std::map<FileId, KnownCopy> copies_;
  std::map<std::string, Search> searches_;  // By the log's path.
  std::map<std::string, Found> unread_;     // The matched files that the last scan did not know.
  std::vector<Found> waiting_;              // Found by a search, but not admitted yet.
  std::set<std::string> unreadable_;        // Since the last scan began.
  std::set<std::string> warned_;
  std::set<std::string> warned_before_;
  std::optional<base::Clock::Monotonic> scanned_at_;  // When the previous scan began.
  std::size_t open_files_ = 0;
  bool has_changed_ = false;
};

}  // namespace lynxdb::follow
