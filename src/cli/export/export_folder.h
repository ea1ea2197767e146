// The files of an export (docs/formats/export-folder.md).
//
// Event files are only added. Each takes its day's next number, with put_new(), and holds only
// events that no earlier file has. So neither a crash nor a second writer can double an event.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "cli/import/log_store.h"
#include "data/input/exact_format.h"
#include "export_state.pb.h"
#include "platform/io/object_store.h"

namespace lynxdb::cli {

// Takes a line of an exact export, without its line feed.
using OnExactLine = std::function<Result<>(std::string_view line)>;

// Belongs to one thread. Holds the text of one file, and 64 bytes for each stored event of the
// period that is added. Errors: those of the store, and kCorruption for a damaged file.
class ExportFolder {
 public:
  // `store` must outlive it.
  explicit ExportFolder(io::ObjectStore& store, std::size_t file_bytes = 128U << 20U)
      : store_(store), file_bytes_(file_bytes) {}

  // The stored manifest, or `wanted` if the folder is unused. An empty one is claimed with it.
  // Further errors: kConflict if it holds anything but an export of the same search, and kTooNew.
  Result<export_state::Manifest> load_manifest(export_state::Manifest wanted);
  Result<> save_manifest(const export_state::Manifest& manifest);

  // Chooses the day, in UTC, for the calls below.
  Result<> load_day(std::int64_t time_ns);
  // Stores those of the fetched events that the day lacks. It may be repeated after any error.
  // Further errors: those of `fetch`, kInvalidArgument for an event outside `period`, and
  // kConflict if another writer was faster.
  Result<> add(Period period, const std::function<Result<>(const OnExactLine&)>& fetch);
  // Records that all events of `tally` have been added. Further errors: kConflict if another writer
  // has replaced a file, which only a store without conditional writes allows.
  Result<> finish(Period period, const export_state::Tally& tally);
  // Whether that was recorded, and no file has been lost since.
  bool has(Period period, const export_state::Tally& tally) const;

  std::uint64_t added_events() const { return added_events_; }

 private:
  std::string file_key(std::uint32_t number) const;
  Result<> scan(std::uint32_t number, const std::function<void(const input::ExportLine&)>& visit);
  Result<> store(std::string_view lines, export_state::File file);

  io::ObjectStore& store_;
  const std::size_t file_bytes_;
  std::string day_folder_;
  export_state::Day day_;
  bool is_current_ = false;  // `day_` lists every file.
  std::string failed_key_;   // Of the last write that failed, which may still arrive.
  std::uint64_t added_events_ = 0;
};

}  // namespace lynxdb::cli
