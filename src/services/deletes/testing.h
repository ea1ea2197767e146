// For tests: a real store on a disk that breaks on command, with the eraser's loops run by hand.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "query/scan/segment_opener.h"
#include "services/deletes/steps.h"
#include "services/deletes/text_finder.h"
#include "storage/store/object_source.h"
#include "storage/store/testing.h"

namespace lynxdb::deletes::testing {

using storage::testing::kNow;
using storage::testing::kSecond;

// Events whose id begins with it are the ones to delete. The filter contains it too.
inline constexpr std::string_view kSecret = "hunter2";

// Set-up steps abort if they fail.
struct ErasingNode : storage::testing::TestNode {
  using Files = std::map<std::string, std::string>;

  // Starts on an empty disk, or on a copy of another node's files.
  explicit ErasingNode(const Files& files = {}) {
    options.clock = &clock;
    options.flush.row_group_rows = 2;
    options.compaction.l0_threshold = 3;
    options.keeps_house = [this] { return is_in_charge.load(); };
    disk.set_wall_ns(kNow);
    for (const auto& [path, bytes] : files) {
      disk.create_directories(path.substr(0, path.rfind('/'))).value();
      disk.set_contents(path, bytes);
    }
    start();
    if (files.empty())
      metadata->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).value();
  }
  ~ErasingNode() { stop(); }

  void start() {
    open().value();
    segments.emplace([this](const metadata::SegmentEntry& entry) {
      return Result<std::shared_ptr<segment::ByteSource>>(storage::object_source(*objects, entry));
    });
    parts.emplace(
        EraserParts{.store = *store, .metadata = *metadata, .segments = *segments, .clock = clock});
    parts->log = [this](base::Severity, std::string_view line) { logged.emplace_back(line); };
    cleanup.emplace(*parts, hooks);
    driver.emplace(*parts, hooks);
  }
  void stop() {
    driver.reset();
    cleanup.reset();
    segments.reset();
    close();
  }

  void pass(std::chrono::seconds time) {
    clock.advance(time);
    disk.set_wall_ns(clock.wall_ns());
  }
  void append(const std::vector<std::string>& ids, std::int64_t time_ns = kNow,
              const std::string& index = "main") {
    store->append_and_wait(storage::testing::request(storage::testing::events(ids, time_ns, index)))
        .value();
  }
  void flush(const std::vector<std::string>& ids, std::int64_t time_ns = kNow,
             const std::string& index = "main") {
    append(ids, time_ns, index);
    store->flush_now().value();
  }
  void commit(const metadata::RecordChange& change) { change_records(*metadata, {change}).value(); }

  metadata::DeleteFilter filter_for(std::string_view word = kSecret) const {
    return {.index = "main",
            .text = "| search " + std::string(word),
            .now_ns = clock.wall_ns(),
            .ends = flushed_offsets(*metadata->state())};
  }
  // Records a delete as the API does.
  void request_delete(const metadata::DeleteFilter& filter, std::chrono::seconds undo_time = {},
                      const std::string& id = "d") {
    commit(metadata::put_delete({.id = id,
                                 .filter = filter,
                                 .cluster_id = metadata->state()->cluster_id,
                                 .erase_at_ns = clock.wall_ns() + (undo_time.count() * kSecond)}));
  }
  metadata::Delete entry(std::string_view id = "d") const {
    return find_delete(*metadata->state(), id).value();
  }

  void step() {
    cleanup->step();
    driver->step();
    pass(std::chrono::seconds(1));
  }
  // False if the delete is stuck in an earlier phase.
  bool run_until(metadata::DeletePhase phase, std::string_view id = "d") {
    for (int i = 0; i < 25 && entry(id).phase < phase; ++i) step();
    return entry(id).phase == phase;
  }

  Files files(const std::string& path = "data") {
    if (!disk.status(path)->is_directory) return {{path, disk.contents(path)}};
    Files all;
    const std::vector<std::string> names = disk.list(path).value();
    for (const std::string& name : names) all.merge(files(path + "/" + name));
    return all;
  }
  // Includes the files that could not be decoded, which might have it.
  std::set<std::string> files_with(std::string_view text = kSecret) {
    std::set<std::string> names;
    find_text_in_path(disk, "data", text, [&](const FileFinding& file) {
      if (file.has_text || !file.undecoded.empty()) names.insert(file.name);
    }).value();
    return names;
  }

  base::ManualClock clock{kNow};
  std::atomic<bool> is_in_charge{true};
  std::vector<std::string> logged;
  std::vector<std::string> finished;
  EraserHooks hooks{
      .withdraw_results = [] {},
      .check_alerts = [] { return Result<>(); },
      .flush = [this] { return store->flush_now(); },
      .on_finished = [this](const metadata::Delete& done) { finished.push_back(done.id); }};
  std::optional<scan::SegmentOpener> segments;
  std::optional<EraserParts> parts;
  std::optional<NodeCleanup> cleanup;
  std::optional<DeleteDriver> driver;
};

}  // namespace lynxdb::deletes::testing
