// The part of Tracker that recognises copies of tracked files under any name. Two logs can begin
// with the same bytes, so equal content is not enough, and a file in doubt is read.
#include <algorithm>
#include <cstdlib>
#include <utility>

#include "ingest/follow/rotated_names.h"
#include "ingest/follow/tracker.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::follow {
namespace {

constexpr std::size_t kComparedBytes = 8192;
constexpr std::size_t kOriginalsComparedMax = 16;

bool has_timestamp(std::string_view line) {
  constexpr std::size_t kUnixTimeDigits = 10;
  std::size_t digits = 0;
  for (const char c : line) {
    digits = base::is_digit(c) ? digits + 1 : 0;
    if (digits == kUnixTimeDigits) return true;
  }
  return has_time_of_day(line);
}

// One timestamp may be the build time in a banner.
bool is_more_than_banner(std::string_view start) {
  if (start.size() < kHeadBytes) return false;
  if (start.size() == kComparedBytes) return true;
  std::size_t stamped = 0;
  while (!start.empty())
    if (has_timestamp(base::take_until(start, '\n'))) ++stamped;
  return stamped > 1;
}

// A copy is written in one go. Logs that receive the same lines begin together, and grow.
bool has_times_of_copy(const std::string& path, const FileInfo& info, const TrackedFile& original) {
  constexpr std::int64_t kSlowCopyNsPerByte = 1000;
  const std::int64_t born_ns = birth_time_ns(path);
  const std::int64_t writing_ns = info.modified_ns - born_ns - kFileTimeSlackNs;
  if (born_ns == 0 || std::cmp_greater(writing_ns / kSlowCopyNsPerByte, info.size_bytes))
    return false;
  const std::int64_t begun_ns = std::min(birth_time_ns(original.path), original.info->modified_ns);
  return original.is_compressed ||
         (begun_ns != 0 && std::abs(born_ns - begun_ns) > kFileTimeSlackNs);
}

// Whether `original` begins with all of `file`. kNotFound if it has changed since the scan.
Result<bool> repeats(LogFile& file, const std::string& start, const TrackedFile& original) {
  // A reader of its own, so that the original's decompressor keeps its place.
  std::unique_ptr<LogFile> opened;
  if (!original.path.empty() || original.file == nullptr)
    opened = TRY(LogFile::open(original.path, original.position.id));
  LogFile& source = opened != nullptr ? *opened : *original.file;
  if (TRY(source.read(0, start.size())) == start) {
    const std::uint64_t length = TRY(file.length());
    const auto copied = TRY(file.tail(length));
    if (copied == TRY(source.tail(length))) return true;
  }
  if (!source.is_compressed() && !TRY(source.continues(original.position)))
    return Error{ErrorCode::kNotFound, "the original was truncated"};
  return false;
}

}  // namespace

// By its name, or because it was compared with a file of that log and has not changed since.
bool Tracker::is_known_copy(const Found& found, const Position& original) const {
  const auto copy = copies_.find(found.info.id);
  if (copy != copies_.end() && copy->second.family == original.family) return true;
  return has_backup_suffix(found.path) &&
         classify_name(file_name_of(found.path), file_name_of(original.family)) ==
             NameKind::kExtended;
}

// The copy is not tracked. It is examined again when it changes, and read from its start if it then
// differs.
Result<bool> Tracker::set_aside_if_copy(const Found& found, LogFile& file,
                                        const std::string& head) {
  std::optional<std::string> start;
  std::size_t compared = 0;
  for (const TrackedFile& original : files_) {
    const Position& position = original.position;
    if (!original.is_wanted || !original.info ||
        !(position.head.starts_with(head) || head.starts_with(position.head)) ||
        found.path == position.source)
      continue;
    const bool is_known = is_known_copy(found, position);
    if (!is_known && !file.is_compressed() && !has_times_of_copy(found.path, found.info, original))
      continue;
    if (!start) start = TRY(file.read(0, kComparedBytes));
    if (!is_known && !is_more_than_banner(*start)) continue;
    if (++compared > kOriginalsComparedMax) break;
    const Result<bool> is_copy = repeats(file, *start, original);
    if (!is_copy.has_value() && is_copy.error().code == ErrorCode::kNotFound)
      return is_copy.error();
    if (!is_copy.has_value() || !*is_copy) continue;
    const bool is_new =
        copies_.insert_or_assign(found.info.id, KnownCopy{found.info, position.family}).second;
    const std::string text =
        "skipping " + found.path + ", which looks like a copy of " + position.source;
    if (is_new) (is_known ? options_.inform : options_.warn)(text);
    return true;
  }
  return false;
}

}  // namespace lynxdb::follow
