#include "cli/doctor/local_node.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "cli/crash_report.h"
#include "cli/status/readable.h"
#include "node/repair/stopped_node.h"
#include "platform/base/clock.h"
#include "platform/io/directory_lock.h"

namespace lynxdb::cli::doctor {
namespace {

Check check_peer(const node::ProbedNode& peer) {
  if (peer.answer && peer.answer->is_joining)
    return {"peers", Verdict::kWarning, peer.name + " is running without the cluster's metadata"};
  if (peer.answer) return {"peers", Verdict::kOk, peer.name + " is running"};
  if (peer.is_listening)
    return {"peers", Verdict::kWarning, peer.name + " is listening, but its state is unknown"};
  return {"peers", Verdict::kWarning,
          peer.name + (peer.is_stopped ? " is stopped" : " cannot be reached")};
}

void check_recent_crash(const std::string& directory, std::vector<Check>& checks) {
  constexpr double kRecentSeconds = 7 * 86'400;
  const std::string path = directory + "/" + kCrashFile;
  const auto file = io::posix().status(path);
  if (!file) return;
  const double seconds =
      static_cast<double>(base::real_clock().wall_ns() - file->modified_ns) / 1e9;
  if (seconds < kRecentSeconds)
    checks.push_back({"crash", Verdict::kWarning,
                      fmt::format("the server crashed {} ago; see {}, and report it with `lynxdb "
                                  "doctor --bundle`",
                                  status::readable_seconds(std::max(seconds, 0.0)), path)});
}

void check_stopped_node(Report& report) {
  const auto is_outage = [](const Check& check) {
    return check.name == "s3" && check.verdict == Verdict::kFailed;
  };
  if (std::ranges::any_of(report.checks, is_outage))
    return report.checks.push_back(
        {"node", Verdict::kSkipped, "not inspected: fix the object store first"});
  const auto found = node::inspect_stopped_node(*report.config);
  if (!found)
    return report.checks.push_back(
        {"node", Verdict::kWarning, "not inspected: " + with_hint(found.error())});
  for (const node::ProbedNode& peer : found->peers) report.checks.push_back(check_peer(peer));
  // Before the cluster gives anything up, this node may bring it back.
  report.repair = node::repair_stopped_node(*found);
  const bool can_start = report.repair->command == "server";
  report.checks.push_back(
      {"node", can_start ? Verdict::kWarning : Verdict::kFailed, report.repair->problem});
}

}  // namespace

std::vector<DataFile> files_below(const std::string& directory) {
  namespace fs = std::filesystem;
  constexpr std::size_t kFilesMax = 500'000;
  std::vector<DataFile> files;
  std::error_code failed;
  fs::recursive_directory_iterator next(directory, fs::directory_options::skip_permission_denied,
                                        failed);
  for (; !failed && next != fs::end(next) && files.size() < kFilesMax; next.increment(failed)) {
    std::error_code no_file;
    const std::uint64_t size = next->file_size(no_file);
    if (!no_file) files.push_back({next->path().string(), size});
  }
  return files;
}

Check check_disk_limits(const config::StorageConfig& storage, const io::DiskSpace& disk,
                        std::uint64_t own_bytes) {
  const std::uint64_t reserved = disk.total_bytes / 100 * (100 - storage.disk_high_percent);
  const std::uint64_t room = std::max(disk.free_bytes + own_bytes, reserved) - reserved;
  const auto size = [](std::uint64_t bytes) {
    return status::readable_bytes(static_cast<double>(bytes));
  };
  const std::string detail = fmt::format(
      "the disk has {} for storage.staging_max_bytes ({}) and storage.segment_cache_size ({})",
      size(room), size(storage.staging_max_bytes), size(storage.segment_cache_bytes));
  if (storage.staging_max_bytes + storage.segment_cache_bytes <= room)
    return {"disk_limits", Verdict::kOk, detail};
  return {"disk_limits", Verdict::kWarning,
          fmt::format("{}, so {}; enlarge the disk or lower them", detail,
                      storage.staging_max_bytes > room ? "an S3 outage stops writes early"
                                                       : "the cache will have to shrink")};
}

void check_local_node(Report& report) {
  const config::ServerConfig& config = *report.config;
  if (config.data_dir.empty()) return;
  if (const auto disk = io::disk_space(config.data_dir);
      disk && !config.storage.s3_bucket.empty()) {
    std::uint64_t own_bytes = 0;
    for (const char* name : {"/cache", "/staging", "/wal"})
      for (const DataFile& file : files_below(config.data_dir + name)) own_bytes += file.size_bytes;
    report.checks.push_back(check_disk_limits(config.storage, *disk, own_bytes));
  }
  check_recent_crash(config.data_dir, report.checks);
  const bool has_answer = !report.server.health.empty();
  const Result<bool> is_running = io::DirectoryLock::is_held(config.data_dir);
  if (is_running && !*is_running) {
    // The answer is from a peer, or this machine only has a copy of the configuration.
    if (!has_answer || (config.cluster.enabled && node::has_node_data(config.data_dir)))
      check_stopped_node(report);
  } else if (!has_answer) {
    report.checks.push_back(
        {"node", Verdict::kWarning,
         is_running ? "a process is using data_dir, but could not be asked: see the `server` row, "
                      "or stop the process and run doctor again"
                    : is_running.error().message + "; run doctor as the server's user"});
  }
}

}  // namespace lynxdb::cli::doctor
