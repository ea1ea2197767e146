// The part of Tracker that decides whether an unknown file is new or continues a known one.
#include <algorithm>
#include <utility>

#include "data/input/binary_files.h"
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
bool looks_binary(std::string_view start) {
  if (input::binary_file(start)) return true;
  std::size_t runs = 0;
  for (std::size_t i = 1; i < start.size(); ++i)
    if (start[i] == '\0' && start[i - 1] != '\0') ++runs;
  return runs > 2 && input::guess_encoding(start) == input::Encoding::kUtf8;
}

}  // namespace

void Tracker::admit_new_files(Listing& listing) {
  std::map<FileId, FileInfo> dismissed;
  std::vector<Found*> unknown;
  for (auto& [id, found] : listing) {
    if (found.is_taken || found.info.size_bytes == 0) continue;
    if (directory_of(found.family) == options_.ignored_directory) continue;
    const auto before = dismissed_.find(id);
    if (before != dismissed_.end() && before->second == found.info && !found.is_matched)
      dismissed.insert(*before);
    else
      unknown.push_back(&found);
  }
  std::ranges::sort(unknown, {}, [](const Found* found) {
    return std::pair(found->info.modified_ns, std::string_view(found->path));
  });
  // A file that is being compressed is still there under its old name.
  std::erase_if(unknown, [&](const Found* found) {
    const std::string plain(without_compression_suffix(found->path));
    const auto info = plain == found->path ? std::nullopt : regular_file_at(plain);
    return info && listing.contains(info->id);
  });

  const auto examine = [&](Found& found, auto decide) {
    const auto attempt = [&]() -> Result<bool> {
      const std::unique_ptr<LogFile> file = TRY(LogFile::open(found.path, found.info.id));
      const std::string head = TRY(file->head());
      return head.empty() ? Result<bool>(true) : (this->*decide)(found, *file, head);
    };
    const Result<bool> is_settled = attempt();
    if (!is_settled.has_value() && !found.source.empty()) report(found.path, is_settled.error());
    found.is_taken = !is_settled.has_value() || *is_settled;
  };
  if (!gone_.empty())
    for (Found* found : unknown) examine(*found, &Tracker::resume);
  for (Found* found : unknown) {
    if (found->is_taken) continue;
    if (found->is_matched || (!found->source.empty() && found->info.modified_ns >= since_ns_))
      examine(*found, &Tracker::admit);
    else
      dismissed.emplace(found->info.id, found->info);
  }
  dismissed_ = std::move(dismissed);
}

// True if the file takes over the position of one that disappeared.
Result<bool> Tracker::resume(const Found& found, LogFile& file, const std::string& head) {
  auto best = gone_.end();
  for (auto position = gone_.begin(); position != gone_.end(); ++position) {
    // A few equal bytes say little about files with unrelated names.
    const bool is_related = found.path.starts_with(stem_of(position->family)) ||
                            position->family == found.family || position->offset >= kHeadBytes;
    if (!is_related || !head.starts_with(position->head)) continue;
    if (best != gone_.end() && position->offset < best->offset) continue;
    if (TRY(file.continues(*position))) best = position;
  }
  if (best == gone_.end()) return false;
  Position position = std::move(*best);
  gone_.erase(best);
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
    return false;
  }
  if (looks_binary(TRY(file.read(0, kTailBytes)))) {
    warn_once("skipping " + found.path + ", which is not text");
    return false;
  }
  for (TrackedFile& tracked : files_) {
    if (!heads_agree(head, tracked.position.head)) continue;
    Result<bool> is_copy = may_be_copy(found, file, tracked);
    release(tracked);
    if (TRY(std::move(is_copy))) return false;
  }
  Position position{.source = found.source, .family = found.family, .head = head};
  // copytruncate: lines written after the copy was made may have been read before the truncation.
  // The copy is then shorter than the position, and has nothing new.
  for (const Position& old : gone_) {
    constexpr std::int64_t kSlackNs = 1'000'000'000;
    if (old.family != found.family || found.path == old.source || old.id == found.info.id ||
        !heads_agree(head, old.head) || found.info.modified_ns - kSlackNs > old.modified_ns)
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
  if (!is_same_family && !found.path.starts_with(stem_of(position.family))) return false;
  const std::optional<FileInfo> info = regular_file_at(original.path);
  if (!info || info->id != position.id)
    return file.is_compressed() ? Result<bool>(true) : file.continues(position);
  if (original.is_compressed) return false;
  const bool is_rotation = is_same_family && !original.is_rotated &&
                           without_rotation_suffix(found.path) != found.path &&
                           without_rotation_suffix(original.path) == original.path;
  const std::chrono::nanoseconds age(clock_.wall_ns() - found.info.modified_ns);
  if (!is_rotation && std::chrono::abs(age) >= kSettleTime) return false;
  if (!is_rotation && file.is_compressed()) return true;  // It may be incomplete.
  LogFile& source = *TRY(acquire(original));
  const std::uint64_t length = TRY(file.length());
  if (TRY(file.tail(length)) == TRY(source.tail(length))) return true;
  // Last, because the original may have been truncated since this scan verified it.
  return !TRY(source.continues(position));
}

void Tracker::track(const Found& found, const LogFile& file, Position position) {
  position.id = found.info.id;
  position.gone_ns = 0;
  const bool is_wanted = options_.patterns.matches(position.source);
  TrackedFile& tracked = files_.emplace_back(TrackedFile{.position = std::move(position),
                                                         .path = found.path,
                                                         .info = found.info,
                                                         .changed_at = clock_.monotonic(),
                                                         .is_wanted = is_wanted,
                                                         .is_rotated = !found.is_matched,
                                                         .is_compressed = file.is_compressed()});
  has_changed_ = true;
  if (!tracked.is_compressed && acquire(tracked).has_value()) release(tracked);
}

}  // namespace lynxdb::follow
