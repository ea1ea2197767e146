// The part of Tracker that decides whether an unknown file is new or continues a known one.
#include <algorithm>
#include <tuple>
#include <utility>

#include "data/input/binary_files.h"
#include "ingest/follow/rotated_names.h"
#include "ingest/follow/tracker.h"
#include "platform/base/hash.h"

namespace lynxdb::follow {
namespace {

bool heads_agree(std::string_view a, std::string_view b) {
  return a.starts_with(b) || b.starts_with(a);
}

// "/var/log/app" for "/var/log/app.log".
std::string_view stem_of(std::string_view path) {
  return path.substr(0, path.find('.', directory_of(path).size() + 1));
}

// A crash or a truncation leaves one run of NULs in a log; files such as wtmp have many.
bool looks_binary(std::string_view start, bool has_named_encoding) {
  if (has_named_encoding ? input::binary_file(start) : input::sure_binary_file(start)) return true;
  std::size_t runs = 0;
  for (std::size_t i = 1; i < start.size(); ++i)
    if (start[i] == '\0' && start[i - 1] != '\0') ++runs;
  return runs > 2 && !has_named_encoding && input::guess_encoding(start).is_utf8();
}

// Such as `app.1.log` or `2026-01-31-app.log` beside `app.log`.
bool is_named_after(std::string_view path, std::string_view log_path) {
  return directory_of(path) == directory_of(log_path) &&
         classify_name(file_name_of(path), file_name_of(log_path)) >= NameKind::kNumbered;
}

// `app.log.1` for `app.log.1.gz`.
std::optional<FileInfo> uncompressed_twin(const std::string& path) {
  const std::string plain(without_compression_suffix(path));
  return plain == path ? std::nullopt : regular_file_at(plain);
}

}  // namespace

template <typename Decide>
void Tracker::examine(Found& found, Decide decide) {
  const auto attempt = [&]() -> Result<bool> {
    const std::unique_ptr<LogFile> file = TRY(LogFile::open(found.path, found.info.id));
    const std::string head = TRY(file->head());
    return head.empty() ? Result<bool>(true) : (this->*decide)(found, *file, head);
  };
  const Result<bool> is_settled = attempt();
  if (!is_settled.has_value() && !found.source.empty()) report(found.path, is_settled.error());
  if (!is_settled.has_value() && found.is_inferred) waiting_.push_back(found);
  // Without a source it was only a guess, and a search may still have a use for it.
  found.is_taken = is_settled.has_value() ? *is_settled : !found.source.empty();
}

void Tracker::admit_new_files(Listing& listing) {
  for (Found& waiting : std::exchange(waiting_, {})) {
    const std::optional<FileInfo> info = regular_file_at(waiting.path);
    if (!info || info->id != waiting.info.id || listing[info->id].is_taken) continue;
    waiting.info = *info;
    listing[info->id] = std::move(waiting);
  }
  std::erase_if(dismissed_, [&](const auto& before) {
    const auto entry = listing.find(before.first);
    return entry == listing.end() || entry->second.info != before.second ||
           entry->second.is_matched;
  });
  std::erase_if(copies_, [&](const auto& copy) {
    const auto entry = listing.find(copy.first);
    return entry == listing.end() || entry->second.is_taken ||
           entry->second.info != copy.second.info;
  });
  resume_all(unknown_files(listing));
  search(listing);

  std::vector<Found*> unknown = unknown_files(listing);
  // Logs come before their rotated files, which may be copies of them.
  std::set<std::string_view> known_logs;
  if (unknown.size() > 1) {
    for (const GoneFile& gone : gone_) known_logs.insert(gone.position.source);
    for (const TrackedFile& tracked : files_) known_logs.insert(tracked.position.source);
  }
  std::ranges::sort(unknown, {}, [&](const Found* found) {
    const bool is_rotated = found->is_inferred || has_backup_suffix(found->path) ||
                            without_rotation_suffix(found->path) != found->path;
    return std::tuple(is_rotated, !known_logs.contains(found->path), found->info.modified_ns,
                      std::string_view(found->path));
  });
  for (Found* found : unknown) {
    // A file that is being compressed is still there under its old name.
    const std::optional<FileInfo> plain = uncompressed_twin(found->path);
    if (plain && listing.contains(plain->id)) continue;
    if (found->is_matched || found->info.modified_ns >= since_ns_)
      examine(*found, &Tracker::admit);
    else
      dismissed_.emplace(found->info.id, found->info);
  }
}

std::vector<Tracker::Found*> Tracker::unknown_files(Listing& listing) const {
  const auto is_set_aside = [this](FileId id) {
    const auto copy = copies_.find(id);
    return dismissed_.contains(id) || (copy != copies_.end() && copy->second.is_current);
  };
  std::vector<Found*> unknown;
  for (auto& [id, found] : listing)
    if (!found.is_taken && !found.source.empty() && found.info.size_bytes > 0 &&
        directory_of(found.family) != options_.ignored_directory && !is_set_aside(id))
      unknown.push_back(&found);
  return unknown;
}

void Tracker::resume_all(std::vector<Found*> files) {
  if (gone_.empty()) return;
  // Of several copies, the newest has the most lines.
  std::ranges::sort(files, std::ranges::greater(), [this](const Found* found) {
    const bool is_copy = copies_.contains(found->info.id) || has_backup_suffix(found->path);
    return std::tuple(
        found->is_matched && !is_copy && without_rotation_suffix(found->path) == found->path,
        found->info.modified_ns, std::string_view(found->path));
  });
  for (Found* found : files) {
    // `app.log.gz` can be complete beside a new `app.log`.
    const std::string plain(without_compression_suffix(found->path));
    const bool may_be_incomplete =
        uncompressed_twin(found->path) && birth_time_ns(plain) <= birth_time_ns(found->path);
    if (!found->is_taken && !may_be_incomplete) examine(*found, &Tracker::resume);
  }
}

// Whether equal content would show that the file continues `position`. Unrelated logs can begin
// with the same banner or header.
bool Tracker::may_continue(const Found& found, const Position& position) {
  if (found.family == position.family) return true;
  if (found.is_matched)
    return found.path.starts_with(stem_of(position.family)) || position.offset >= kHeadBytes ||
           is_named_after(found.path, position.family);
  const bool is_distinctive = position.offset >= kHeadBytes || has_time_of_day(position.head);
  const NameKind kind = classify_name(file_name_of(found.path), file_name_of(position.family));
  const std::int64_t born_ns = birth_time_ns(found.path);
  if (found.info.id == position.id && (is_distinctive || born_ns <= position.modified_ns))
    return true;
  if (is_distinctive && kind == NameKind::kRotation) return true;
  // A copy is younger than the lines in it.
  if (born_ns != 0 && born_ns < position.modified_ns) return false;
  return is_distinctive ||
         (kind != NameKind::kOther && directory_of(found.path) == directory_of(position.family));
}

// True if the file takes over the position of one that disappeared.
Result<bool> Tracker::resume(const Found& found, LogFile& file, const std::string& head) {
  const auto known_bytes = [](const Position& position) {
    return std::pair(position.offset, position.head.size());
  };
  auto best = gone_.end();
  for (auto gone = gone_.begin(); gone != gone_.end(); ++gone) {
    const Position& position = gone->position;
    // A copy of a short file can lack lines that were seen in it, but not read yet.
    const bool is_shorter =
        !found.is_matched && position.offset > 0 && position.head.starts_with(head);
    if ((!is_shorter && !head.starts_with(position.head)) || !may_continue(found, position))
      continue;
    if (best != gone_.end() && known_bytes(position) < known_bytes(best->position)) continue;
    Position expected = position;
    expected.head = head;
    if (TRY(file.continues(expected))) best = gone;
  }
  if (best == gone_.end()) return false;
  Position position = std::move(best->position);
  gone_.erase(best);
  position.head = head;
  if (!file.is_compressed() || position.packed_bytes != found.info.size_bytes)
    position.packed_bytes = 0;
  if (found.is_matched && !options_.patterns.matches(position.source)) position.source = found.path;
  options_.inform("continuing " + position.source + " in " + found.path);
  track(found, file, std::move(position));
  return true;
}

// False if the file has to wait.
Result<bool> Tracker::admit(const Found& found, LogFile& file, const std::string& head) {
  if (files_.size() >= options_.files_max) {
    warn_once("following " + std::to_string(files_.size()) +
              " files, which is the limit; further files wait until some are deleted");
    if (found.is_inferred) waiting_.push_back(found);
    return false;
  }
  if (looks_binary(TRY(file.read(0, kTailBytes)), options_.has_named_encoding)) {
    warn_once("skipping " + found.path + ", which is not text");
    return false;
  }
  for (TrackedFile& tracked : files_) {
    if (!heads_agree(head, tracked.position.head)) continue;
    Result<bool> is_copy = may_be_copy(found, file, tracked);
    release(tracked);
    if (TRY(std::move(is_copy))) return false;
  }
  if (TRY(set_aside_if_copy(found, file, head))) return false;
  Position position{.source = found.source,
                    .family = found.family,
                    .head = head,
                    .modified_ns = found.info.modified_ns};
  // copytruncate: lines written after the copy was made may have been read before the truncation.
  // The copy is then shorter than the position, and has nothing new. So is an earlier backup.
  for (const GoneFile& gone : gone_) {
    const Position& old = gone.position;
    if (found.path == old.source || old.id == found.info.id || !heads_agree(head, old.head) ||
        found.info.modified_ns - kFileTimeSlackNs > old.modified_ns ||
        (old.family != found.family && !is_known_copy(found, old)))
      continue;
    const std::uint64_t length = TRY(file.length());
    if (length >= old.offset) continue;
    position.offset = length;
    position.tail_crc = base::crc32c(TRY(file.tail(length)).value_or(""));
  }
  options_.inform("following " + found.path);
  track(found, file, std::move(position));
  return true;
}

// Whether the file could take over the position of `original` in a later scan.
Result<bool> Tracker::may_be_copy(const Found& found, LogFile& file, TrackedFile& original) {
  const Position& position = original.position;
  const bool is_same_family = found.family == position.family;
  const bool is_named_copy = !original.is_superseded && is_named_after(found.path, position.family);
  if (!is_same_family && !is_named_copy && !found.path.starts_with(stem_of(position.family)))
    return false;
  const std::optional<FileInfo> info = regular_file_at(original.path);
  if (!info || info->id != position.id)
    return file.is_compressed() ? Result<bool>(true) : file.continues(position);
  if (original.is_compressed && !found.is_inferred) return false;
  // `worker-2.log` may be another process's log that has only the same banner so far.
  const bool is_distinctive = found.info.size_bytes >= kHeadBytes && has_time_of_day(position.head);
  const bool is_sure_copy =
      is_named_copy &&
      (is_distinctive || classify_name(file_name_of(found.path), file_name_of(position.family)) ==
                             NameKind::kRotation);
  const bool is_rotation = found.is_inferred || is_sure_copy ||
                           (is_same_family && !original.is_rotated &&
                            without_rotation_suffix(found.path) != found.path &&
                            without_rotation_suffix(original.path) == original.path);
  const std::chrono::nanoseconds age(clock_.wall_ns() - found.info.modified_ns);
  if (!is_rotation && std::chrono::abs(age) >= kSettleTime) return false;
  if (!is_rotation && file.is_compressed()) return true;  // It may be incomplete.
  LogFile& source = *TRY(acquire(original));
  const std::uint64_t length = TRY(file.length());
  const auto copied = TRY(file.tail(length));
  if (copied == TRY(source.tail(length))) return true;
  // Last, because the original may have been truncated since this scan verified it.
  return !TRY(source.continues(position));
}

void Tracker::track(const Found& found, const LogFile& file, Position position) {
  position.id = found.info.id;
  position.gone_ns = 0;
  const bool is_wanted = options_.patterns.matches(position.source);
  TrackedFile& tracked =
      files_.emplace_back(TrackedFile{.position = std::move(position),
                                      .path = found.path,
                                      .info = found.info,
                                      .changed_at = clock_.monotonic(),
                                      .found_at = clock_.monotonic(),
                                      .is_wanted = is_wanted,
                                      .is_compressed = file.is_compressed(),
                                      .order = query::RotationOrder::of(found.path)});
  update_rotation(tracked, found.is_matched);
  note_rotated_path(tracked);
  has_changed_ = true;
  if (!tracked.is_compressed && acquire(tracked).has_value()) release(tracked);
}

}  // namespace lynxdb::follow
