// The part of Tracker that keeps up with known files.
#include "ingest/follow/tracker.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

namespace lynxdb::follow {
namespace {

constexpr std::chrono::minutes kIdleCloseTime{5};
constexpr std::chrono::days kGoneKeptTime{7};

std::string real_path(const std::string& path) {
  std::error_code failed;
  const std::filesystem::path real = std::filesystem::canonical(path, failed);
  return failed ? path : real.string();
}

}  // namespace

Tracker::Tracker(Options options, const base::Clock& clock, std::int64_t since_ns,
                 std::vector<Position> positions)
    : options_(std::move(options)), clock_(clock), since_ns_(since_ns) {
  for (Position& position : positions) {
    if (position.gone_ns != 0) {
      gone_.push_back(std::move(position));
      continue;
    }
    const bool is_wanted = options_.patterns.matches(position.source);
    files_.push_back({.position = std::move(position), .is_wanted = is_wanted});
  }
}

std::vector<Position> Tracker::positions() const {
  std::vector<Position> all = gone_;
  for (const TrackedFile& tracked : files_) all.push_back(tracked.position);
  return all;
}

void Tracker::scan() {
  warned_before_ = std::exchange(warned_, {});
  Listing listing;
  const PathPatterns::Matches matches = options_.patterns.expand();
  for (const std::string& pattern : matches.unmatched)
    warn_once("no readable file matches " + pattern + "; waiting for one");
  for (const std::string& path : matches.paths) add_to(listing, path, true);
  add_moved_files(listing);

  std::set<std::string> directories;
  for (TrackedFile& tracked : files_) {
    const Result<bool> is_there = refresh(tracked, listing);
    if (!is_there.has_value()) report(tracked.position.source, is_there.error());
    if (!is_there.has_value() || *is_there) {
      if (const auto found = listing.find(tracked.position.id); found != listing.end())
        found->second.is_taken = true;
      release(tracked);
      continue;
    }
    close(tracked);
    tracked.position.gone_ns = clock_.wall_ns();
    gone_.push_back(tracked.position);
    directories.emplace(directory_of(tracked.position.family));
    dismissed_.clear();
    has_changed_ = true;
  }
  std::erase_if(files_, [](const TrackedFile& tracked) { return tracked.position.gone_ns != 0; });
  // A copy of what just disappeared can have any name.
  for (const std::string& directory : directories) add_directory(listing, directory, nullptr);
  add_rotated_files(listing);
  admit_new_files(listing);
  forget_old_positions();
}

void Tracker::add_to(Listing& listing, const std::string& path, bool is_matched) const {
  if (const std::optional<FileInfo> info = regular_file_at(path))
    listing.try_emplace(info->id, Found{.path = path, .info = *info, .is_matched = is_matched});
}

void Tracker::add_directory(Listing& listing, const std::string& directory,
                            const std::function<bool(const std::string&)>& wants) const {
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(directory, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    const std::string path = entry->path().string();
    if (!wants || wants(path)) add_to(listing, path, false);
  }
}

void Tracker::add_moved_files(Listing& listing) const {
  std::set<std::string> directories;
  for (const TrackedFile& tracked : files_) {
    if (!listing.contains(tracked.position.id)) add_to(listing, tracked.path, false);
    if (!listing.contains(tracked.position.id))
      directories.emplace(directory_of(tracked.position.family));
  }
  for (const std::string& directory : directories) add_directory(listing, directory, nullptr);
}

// Also gives each file that is not taken its family and source.
void Tracker::add_rotated_files(Listing& listing) const {
  std::map<std::string, std::string, std::less<>> sources;  // By family.
  const auto note = [&](const std::string& family, const std::string& source) {
    // Following `worker-1` does not mean following `worker-2`.
    if (without_rotation_suffix(source) == source) sources.try_emplace(family, source);
  };
  for (auto& [id, found] : listing) {
    if (found.is_taken || !found.is_matched) continue;
    found.family = without_rotation_suffix(real_path(found.path));
    found.source = found.path;
    note(found.family, found.source);
  }
  for (const TrackedFile& tracked : files_)
    if (tracked.is_wanted) note(tracked.position.family, tracked.position.source);
  for (const Position& position : gone_)
    if (options_.patterns.matches(position.source)) note(position.family, position.source);

  std::set<std::string> directories;
  for (const auto& [family, source] : sources) directories.emplace(directory_of(family));
  for (const std::string& directory : directories)
    add_directory(listing, directory, [&](const std::string& path) {
      const std::string_view family = without_rotation_suffix(path);
      return family != path && sources.contains(family);
    });
  for (auto& [id, found] : listing) {
    if (found.is_taken || found.is_matched) continue;
    found.family = without_rotation_suffix(found.path);
    const auto source = sources.find(found.family);
    if (source != sources.end() && !options_.patterns.excludes(found.path))
      found.source = source->second;
  }
}

// False if the file is gone or has other content now.
Result<bool> Tracker::refresh(TrackedFile& tracked, Listing& listing) {
  const auto entry = listing.find(tracked.position.id);
  const Found* found = entry == listing.end() ? nullptr : &entry->second;
  if (found == nullptr && tracked.file == nullptr) return false;
  tracked.path = found == nullptr ? "" : found->path;
  const bool is_matched = found != nullptr && found->is_matched;
  if (is_matched && !tracked.is_wanted) {
    tracked.position.source = found->path;
    tracked.is_wanted = true;
  }
  tracked.is_rotated = !is_matched || (tracked.path != tracked.position.source &&
                                       without_rotation_suffix(tracked.path) != tracked.path);
  const FileInfo info = found != nullptr ? found->info : TRY(tracked.file->info());
  if (tracked.info == info) return true;
  tracked.info.reset();
  if (!TRY(TRY(acquire(tracked))->continues(tracked.position))) return false;
  tracked.is_compressed = tracked.file->is_compressed();
  if (tracked.is_compressed) close(tracked);
  tracked.info = info;
  tracked.changed_at = clock_.monotonic();
  tracked.exhausted.reset();
  return true;
}

Result<LogFile*> Tracker::acquire(TrackedFile& tracked) {
  if (tracked.file == nullptr) {
    tracked.file = TRY(LogFile::open(tracked.path, tracked.position.id));
    ++open_files_;
  }
  return tracked.file.get();
}

// An open file can be read to its end even if it is deleted.
void Tracker::release(TrackedFile& tracked) {
  if (tracked.file == nullptr) return;
  const std::chrono::nanoseconds idle(clock_.monotonic() - tracked.changed_at);
  const bool is_finished = tracked.exhausted == Flush::kEverything;
  bool is_done = !tracked.is_wanted || (tracked.is_compressed && is_finished);
  if (tracked.path.empty()) {
    const bool is_deleted = tracked.info && tracked.info->is_deleted;
    is_done = is_done || (is_finished && (is_deleted || idle >= kIdleCloseTime));
  } else {
    // Reopening a compressed file means decompressing it again.
    is_done = is_done || (open_files_ > options_.open_files_max && !tracked.is_compressed) ||
              (tracked.exhausted && idle >= kIdleCloseTime);
  }
  if (is_done) close(tracked);
}

void Tracker::close(TrackedFile& tracked) {
  if (tracked.file != nullptr) --open_files_;
  tracked.file.reset();
}

void Tracker::forget_old_positions() {
  const std::int64_t oldest_ns = clock_.wall_ns() - std::chrono::nanoseconds(kGoneKeptTime).count();
  std::erase_if(gone_, [&](const Position& position) { return position.gone_ns < oldest_ns; });
  if (gone_.size() > options_.files_max)
    gone_.erase(gone_.begin(), gone_.end() - static_cast<std::ptrdiff_t>(options_.files_max));
}

void Tracker::report(const std::string& path, const Error& error) {
  // The next scan finds a file that was renamed in the meantime.
  if (error.code != ErrorCode::kNotFound) warn_once("cannot read " + path + ": " + error.message);
}

void Tracker::warn_once(const std::string& text) {
  if (warned_.insert(text).second && !warned_before_.contains(text)) options_.warn(text);
}

}  // namespace lynxdb::follow
