#include "cli/export/export_folder.h"

#include <fmt/format.h>
#include <zstd.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "data/event/time/time_format.h"
#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/text_search.h"
#include "platform/client/row_stream.h"
#include "query/files/byte_stream.h"

namespace lynxdb::cli {
namespace {

constexpr std::uint32_t kExportFolderVersion = 1;
constexpr std::size_t kExportDayFilesMax = 100'000;
constexpr std::uint64_t kExportFileBytesMax = 1U << 30U;
constexpr std::size_t kExportHeldBytes = 8U << 20U;

// An empty zstd frame and a skippable one, so that readers of the whole folder find no events here.
std::string as_export_state(std::string_view message) {
  std::string bytes("\x28\xb5\x2f\xfd\x20\x00\x01\x00\x00\x50\x2a\x4d\x18", 13);
  base::put_fixed(static_cast<std::uint32_t>(message.size()), bytes);
  return bytes.append(message);
}

Result<std::string> get_export_file(io::ObjectStore& store, std::string_view key) {
  return store.get(key, {0, std::min(TRY(store.head(key)).size_bytes, kExportFileBytesMax)});
}

// Empty if the file is missing or damaged.
template <typename State>
Result<State> load_export_state(io::ObjectStore& store, std::string_view key) {
  const Result<std::string> bytes = get_export_file(store, key);
  if (!bytes && bytes.error().code == ErrorCode::kNotFound) return State();
  if (!bytes) return bytes.error();
  const std::string message = bytes->substr(std::min(bytes->size(), as_export_state("").size()));
  State state;
  return *bytes == as_export_state(message) && state.ParseFromString(message) ? state : State();
}

std::string with_zstd(std::string_view text) {
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(),
                                                                     ZSTD_freeCCtx);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  std::string packed;
  packed.resize_and_overwrite(ZSTD_compressBound(text.size()), [&](char* out, std::size_t room) {
    const std::size_t size = ZSTD_compress2(context.get(), out, room, text.data(), text.size());
    LYNXDB_CHECK(ZSTD_isError(size) == 0);
    return size;
  });
  return packed;
}

void include_time(std::int64_t time_ns, export_state::File& file) {
  file.set_first_ns(file.has_first_ns() ? std::min(file.first_ns(), time_ns) : time_ns);
  file.set_last_ns(std::max(file.last_ns(), time_ns));
}

std::string period_key(Period period) { return fmt::format("{}-{}", period.from_ns, period.to_ns); }

// Senders can give several events the same identity, and each of them counts.
using EventIdentities = std::multiset<decltype(input::ExportLine::identity)>;

// A role may have hidden `_source` or `host` in one of two runs, so a missing one matches any.
EventIdentities::const_iterator find_similar_event(const EventIdentities& stored,
                                                   const input::ExportLine& line) {
  const auto [id, source, host] = line.identity;
  const auto fits = [](std::uint64_t a, std::uint64_t b) { return a == b || a == 0 || b == 0; };
  for (auto at = stored.lower_bound({id, 0, 0}); at != stored.end() && (*at)[0] == id; ++at)
    if (fits((*at)[1], source) && fits((*at)[2], host)) return at;
  return stored.end();
}

Error written_by_another_export(const std::string& key) {
  return {ErrorCode::kConflict, "another export is using this destination, and has written " + key,
          "let it finish, then run this command again"};
}

}  // namespace

Result<export_state::Manifest> ExportFolder::load_manifest(export_state::Manifest wanted) {
  wanted.set_version(kExportFolderVersion);
  const auto first = TRY(store_.list("", "", 1)).objects;
  if (first.empty() &&
      TRY(store_.put_new(input::kExportManifest, as_export_state(wanted.SerializeAsString()))))
    return wanted;
  auto stored = TRY(load_export_state<export_state::Manifest>(store_, input::kExportManifest));
  if (stored.version() == 0)
    return Error{ErrorCode::kConflict, "the destination has files, but no intact _export.zst",
                 "name a new or empty folder"};
  if (stored.version() > kExportFolderVersion)
    return Error{ErrorCode::kTooNew, "a newer version wrote this export", "upgrade LynxDB"};
  if (stored.search() == wanted.search() && stored.dialect() == wanted.dialect() &&
      stored.zone() == wanted.zone())
    return stored;
  // Days sort before the manifest, so this search found nothing, and may have had a typo.
  if (!first.empty() && first.front().key == input::kExportManifest && stored.unfinished().empty())
    return wanted;
  return Error{
      ErrorCode::kConflict,
      "the destination holds the export of another search, dialect or zone: " + stored.search(),
      fmt::format("name another folder, or repeat that search with --dialect {} --tz {}",
                  stored.dialect(), stored.zone())};
}

Result<> ExportFolder::save_manifest(const export_state::Manifest& manifest) {
  return store_.put(input::kExportManifest, as_export_state(manifest.SerializeAsString()));
}

std::string ExportFolder::file_key(std::uint32_t number) const {
  return fmt::format("{}{:06}.ndjson.zst", day_folder_, number);
}

Result<> ExportFolder::load_day(std::int64_t time_ns) {
  day_folder_ = event::format_time(time_ns, "%Y-%m-%d/");
  const auto saved = TRY(load_export_state<export_state::Day>(store_, day_folder_ + "_state.zst"));
  day_.Clear();
  std::size_t unchanged = 0;
  for (const auto& [key, size_bytes, modified_ns] :
       TRY(io::list_all(store_, day_folder_, kExportDayFilesMax))) {
    std::uint32_t number = 0;
    std::from_chars(key.data() + day_folder_.size(), key.data() + key.size(), number);
    if (key != file_key(number)) continue;
    export_state::File& file = (*day_.mutable_files())[number];
    if (saved.files().contains(number) && saved.files().at(number).size_bytes() == size_bytes) {
      file = saved.files().at(number);
      ++unchanged;
    } else {
      file.set_size_bytes(size_bytes);
      TRY(scan(number, [&](const input::ExportLine& line) { include_time(line.time_ns, file); }));
    }
  }
  if (unchanged == saved.files().size()) *day_.mutable_periods() = saved.periods();
  is_current_ = true;
  return {};
}

Result<> ExportFolder::scan(std::uint32_t number,
                            const std::function<void(const input::ExportLine&)>& visit) {
  auto packed = query::prefixed_stream(TRY(get_export_file(store_, file_key(number))), nullptr);
  const auto text = query::open_compressed(query::Compression::kZstd, std::move(packed), "it");
  client::RowStream lines([&](std::string_view line) -> Result<> {
    visit(TRY(input::to_export_line(line)));
    return {};
  });
  std::string piece(64U << 10U, '\0');
  while (true) {
    const Result<std::size_t> size = text->read(piece);
    if (size && *size == 0) return {};
    if (const Result<> read = size ? lines.add({piece.data(), *size}) : size.error(); !read)
      return Error{ErrorCode::kCorruption, file_key(number) + ": " + read.error().message,
                   "restore the file, or remove it to export what the server still has of it"};
  }
}

Result<> ExportFolder::add(Period period,
                           const std::function<Result<>(const OnExactLine&)>& fetch) {
  if (!is_current_) TRY(load_day(period.from_ns));
  EventIdentities stored;
  for (const auto& [number, file] : day_.files())
    if (file.first_ns() < period.to_ns && file.last_ns() >= period.from_ns)
      TRY(scan(number, [&](const input::ExportLine& line) {
        if (period.contains(line.time_ns)) stored.insert(line.identity);
      }));
  std::string lines;
  export_state::File file;
  const auto write = [&](const input::ExportLine& line) -> Result<> {
    lines += line.text;
    include_time(line.time_ns, file);
    if (lines.size() < file_bytes_) return {};
    return store(std::exchange(lines, ""), std::exchange(file, {}));
  };
  // An event that is only similar to a stored one is held back, because an exact match may follow.
  std::vector<input::ExportLine> held;
  std::size_t held_bytes = 0;
  const auto settle_held = [&]() -> Result<> {
    held_bytes = 0;
    for (const input::ExportLine& line : std::exchange(held, {})) {
      if (const auto similar = find_similar_event(stored, line); similar != stored.end())
        stored.erase(similar);
      else
        TRY(write(line));
    }
    return {};
  };
  TRY(fetch([&](std::string_view exact_line) -> Result<> {
    input::ExportLine line = TRY(input::to_export_line(exact_line));
    if (!period.contains(line.time_ns))
      return Error{ErrorCode::kInvalidArgument, "the search changes _time or removes it",
                   "leave _time as it is"};
    // Matching events have the same time, and events arrive in the order of their times.
    if (held_bytes >= kExportHeldBytes && line.time_ns != held.back().time_ns) TRY(settle_held());
    if (stored.extract(line.identity)) return {};
    if (find_similar_event(stored, line) == stored.end()) return write(line);
    held_bytes += line.text.size();
    held.push_back(std::move(line));
    return {};
  }));
  TRY(settle_held());
  return lines.empty() ? Result<>() : store(lines, file);
}

Result<> ExportFolder::store(std::string_view lines, export_state::File file) {
  std::uint32_t next = 1;
  for (const auto& [number, earlier] : day_.files()) next = std::max(next, number + 1);
  const std::string packed = with_zstd(lines);
  const std::string key = file_key(next);
  is_current_ = false;
  const bool is_retry = std::exchange(failed_key_, key) == key;
  // The store repeats a request whose response was lost, and then finds our own file.
  if (!TRY(store_.put_new(key, packed)) && TRY(get_export_file(store_, key)) != packed)
    return is_retry ? Error{ErrorCode::kUnavailable, "an earlier attempt has written " + key}
                    : written_by_another_export(key);
  failed_key_.clear();
  is_current_ = true;
  file.set_size_bytes(packed.size());
  (*day_.mutable_files())[next] = std::move(file);
  added_events_ += base::count_byte(lines, '\n');
  return {};
}

Result<> ExportFolder::finish(Period period, const export_state::Tally& tally) {
  std::map<std::string, std::uint64_t> sizes;
  for (const auto& [number, file] : day_.files()) sizes[file_key(number)] = file.size_bytes();
  for (const io::ObjectInfo& object : TRY(io::list_all(store_, day_folder_, kExportDayFilesMax)))
    if (sizes.contains(object.key) && sizes[object.key] != object.size_bytes)
      return written_by_another_export(object.key);
  (*day_.mutable_periods())[period_key(period)] = tally;
  return store_.put(day_folder_ + "_state.zst", as_export_state(day_.SerializeAsString()));
}

bool ExportFolder::has(Period period, const export_state::Tally& tally) const {
  const auto found = day_.periods().find(period_key(period));
  return found != day_.periods().end() && found->second.events() == tally.events() &&
         found->second.checksum() == tally.checksum();
}

}  // namespace lynxdb::cli
