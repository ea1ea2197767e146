// The part of Tracker that keeps up with known files.
#include "ingest/follow/tracker.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "platform/base/check.h"

namespace lynxdb::follow {
namespace {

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
      gone_.push_back({.position = std::move(position)});
      continue;
    }
    const bool is_wanted = options_.patterns.matches(position.source);
    std::string path = position.rotated_path;
    files_.push_back({.position = std::move(position),
                      .path = std::move(path),
                      .found_at = clock.monotonic(),
                      .is_wanted = is_wanted});
  }
}

std::vector<Position> Tracker::positions() const {
  std::vector<Position> all;
  for (const GoneFile& gone : gone_)
    if (gone.warning.empty()) all.push_back(gone.position);
  for (const TrackedFile& tracked : files_) all.push_back(tracked.position);
  // Saved as if they existed, so that the warning survives a restart.
  for (const GoneFile& gone : gone_)
    if (!gone.warning.empty()) all.emplace_back(gone.position).gone_ns = 0;
  // The log's own directory is searched anyway.
  for (Position& position : all)
    if (directory_of(position.rotated_path) == directory_of(position.family))
      position.rotated_path.clear();
  return all;
}

bool Tracker::is_seeking(const std::string& family) const {
  return std::ranges::any_of(gone_, [&](const GoneFile& gone) {
    return gone.sought_until && gone.position.family == family;
  });
}

void Tracker::scan() {
  const base::Clock::Monotonic began = clock_.monotonic();
  warned_before_ = std::exchange(warned_, {});
  unreadable_.clear();
  // Or a damaged file would be reported each time that it grows.
  for (const TrackedFile& tracked : files_)
    if (!tracked.damage.empty()) warned_.insert(tracked.damage);
  Listing listing;
  const PathPatterns::Matches matches = options_.patterns.expand();
  for (const std::string& pattern : matches.unmatched)
    warn_once("no readable file matches " + pattern + "; waiting for one");
  for (const std::string& text : matches.unreadable) report_unreadable(text);
  for (const std::string& path : matches.paths) add_to(listing, path, true);
  add_moved_files(listing);

  for (TrackedFile& tracked : files_) {
    const std::optional<FileInfo> last = tracked.info;
    const Result<bool> is_there = refresh(tracked, listing);
    if (!is_there.has_value()) report(tracked.position.source, is_there.error());
    if (!is_there.has_value() || *is_there) {
      if (const auto found = listing.find(tracked.position.id); found != listing.end())
        found->second.is_taken = true;
      release(tracked);
      continue;
    }
    const auto found = listing.find(tracked.position.id);
    lose(tracked, last, found != listing.end() && found->second.is_matched);
  }
  std::erase_if(files_, [](const TrackedFile& tracked) { return tracked.position.gone_ns != 0; });
  add_rotated_files(listing);
  notice_new_files(listing);
  admit_new_files(listing);
  give_up_searches(began);
  retire_archived_files();
  forget_old_positions();
  scanned_at_ = began;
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
    if (!listing.contains(tracked.position.id) && tracked.file != nullptr)
      add_to(listing, tracked.file->current_path(), false);
    if (listing.contains(tracked.position.id)) continue;
    directories.emplace(directory_of(tracked.position.family));
    if (!tracked.position.rotated_path.empty())
      directories.emplace(directory_of(tracked.position.rotated_path));
  }
  for (const std::string& directory : directories) add_directory(listing, directory, nullptr);
}

// Also gives each file that is not taken its family and source.
void Tracker::add_rotated_files(Listing& listing) const {
  std::map<std::string, std::string, std::less<>> sources;  // By family.
  const auto note = [&](const std::string& family, const std::string& source) {
    // Following `worker-1` does not mean following `worker-2`.
    if (without_rotation_suffix(source) != source) return;
    const auto [entry, is_new] = sources.try_emplace(family, source);
    if (!is_new && file_name_of(source) == file_name_of(family)) entry->second = source;
  };
  for (auto& [id, found] : listing) {
    if (found.is_taken || !found.is_matched) continue;
    found.family = without_rotation_suffix(real_path(found.path));
    found.source = found.path;
    note(found.family, found.source);
  }
  for (const TrackedFile& tracked : files_)
    if (tracked.is_wanted) note(tracked.position.family, tracked.position.source);
  for (const GoneFile& gone : gone_)
    if (options_.patterns.matches(gone.position.source))
      note(gone.position.family, gone.position.source);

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
  if (found != nullptr && found->is_taken) return false;
  const std::string_view path = found == nullptr ? std::string_view() : found->path;
  const bool has_moved = tracked.path != path;
  if (has_moved) tracked.path = path;
  if (has_moved || tracked.order.age.empty()) tracked.order = query::RotationOrder::of(path);
  const bool is_matched = found != nullptr && found->is_matched;
  if (is_matched && !tracked.is_wanted) {
    tracked.position.source = found->path;
    tracked.is_wanted = true;
  }
  const bool was_superseded = tracked.is_superseded;
  update_rotation(tracked, is_matched);
  if (tracked.is_superseded != was_superseded) tracked.exhausted.reset();
  const bool is_news = has_moved && tracked.is_rotated && tracked.is_wanted;
  if (is_news) plan_search(tracked.position.family, tracked.position.source);
  const FileInfo info = found != nullptr ? found->info : TRY(tracked.file->info());
  if (tracked.info != info && !TRY(verify(tracked, info))) return false;
  has_changed_ |= note_rotated_path(tracked);
  return true;
}

// Of a file that changed. False if it has other content now.
Result<bool> Tracker::verify(TrackedFile& tracked, const FileInfo& info) {
  Position& position = tracked.position;
  const std::optional<FileInfo> before = std::exchange(tracked.info, std::nullopt);
  // A few bytes, such as a table's header, may also begin another file that reuses the inode.
  const bool is_vague = position.head.size() < kHeadBytes;
  if (is_vague && tracked.is_rotated && !before && position.modified_ns != 0 &&
      birth_time_ns(tracked.path) > position.modified_ns)
    return false;
  LogFile& file = *TRY(acquire(tracked));
  if (!TRY(file.continues(position))) return false;
  if (std::string head = TRY(file.head());
      head != position.head && head.starts_with(position.head)) {
    position.head = std::move(head);
    has_changed_ = true;
  }
  tracked.is_compressed = file.is_compressed();
  tracked.is_superseded |= tracked.is_compressed;
  if (tracked.is_compressed) close(tracked);
  // Or a later generation, after rotations that left no other sign.
  if (is_vague && !tracked.is_superseded &&
      (info.size_bytes != position.offset || info.modified_ns != position.modified_ns))
    plan_search(position.family, position.source).has_gap = true;
  tracked.info = info;
  tracked.damage.clear();
  tracked.changed_at = clock_.monotonic();
  if (before && info.size_bytes > before->size_bytes) tracked.grown_at = tracked.changed_at;
  tracked.exhausted.reset();
  return true;
}

void Tracker::update_rotation(TrackedFile& tracked, bool is_matched) {
  const Position& position = tracked.position;
  const auto is_at = [&](const std::string& path) {
    const std::optional<FileInfo> info = regular_file_at(path);
    return info ? std::optional(info->id == position.id) : std::nullopt;
  };
  tracked.is_rotated =
      !is_matched || (tracked.path != position.source && is_at(position.source) != true);
  tracked.is_superseded = tracked.is_rotated || tracked.is_compressed ||
                          (tracked.path != position.family && is_at(position.family) == false);
}

// True if it changed.
bool Tracker::note_rotated_path(TrackedFile& tracked) {
  Position& position = tracked.position;
  if (tracked.path.empty()) return false;
  const bool is_elsewhere = tracked.is_rotated && tracked.path != position.family;
  const std::string_view path = is_elsewhere ? tracked.path : std::string_view();
  if (position.rotated_path == path) return false;
  position.rotated_path = path;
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
  if (tracked.file == nullptr) return;
  LYNXDB_CHECK(open_files_ > 0);
  --open_files_;
  tracked.file.reset();
}

// An archive that is never cleaned up must not use up the limit on files.
void Tracker::retire_archived_files() {
  if (files_.size() <= options_.files_max / 2) return;
  for (TrackedFile& tracked : files_) {
    Position& position = tracked.position;
    if (position.packed_bytes == 0 || position.rotated_path.empty() ||
        directory_of(position.rotated_path) == directory_of(position.family) ||
        options_.patterns.matches(tracked.path) ||
        clock_.monotonic() - tracked.changed_at < kIdleCloseTime)
      continue;
    close(tracked);
    position.gone_ns = clock_.wall_ns();
    gone_.push_back({.position = position});
    has_changed_ = true;
  }
  std::erase_if(files_, [](const TrackedFile& tracked) { return tracked.position.gone_ns != 0; });
}

void Tracker::forget_old_positions() {
  const std::int64_t oldest_ns = clock_.wall_ns() - std::chrono::nanoseconds(kGoneKeptTime).count();
  std::erase_if(gone_, [&](const GoneFile& gone) { return gone.position.gone_ns < oldest_ns; });
  if (gone_.size() > options_.files_max)
    gone_.erase(gone_.begin(), gone_.end() - static_cast<std::ptrdiff_t>(options_.files_max));
}

void Tracker::report(const std::string& path, const Error& error) {
  // The next scan finds a file that was renamed in the meantime.
  if (error.code != ErrorCode::kNotFound)
    report_unreadable("cannot read " + path + ": " + error.message);
}

void Tracker::report_unreadable(const std::string& text) {
  unreadable_.insert(text);
  warn_once(text);
}

std::vector<std::string> Tracker::unreadable() const {
  std::set<std::string> all = unreadable_;
  for (const TrackedFile& tracked : files_)
    if (!tracked.damage.empty()) all.insert(tracked.damage);
  return {all.begin(), all.end()};
}

void Tracker::warn_once(const std::string& text) {
  if (warned_.insert(text).second && !warned_before_.contains(text)) options_.warn(text);
}

}  // namespace lynxdb::follow
