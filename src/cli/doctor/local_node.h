// Checks of the node on this machine.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/doctor/report.h"
#include "platform/io/disk_space.h"

namespace lynxdb::cli::doctor {

struct DataFile {
  std::string path;
  std::uint64_t size_bytes = 0;
};
// The readable files below `directory`, up to a few hundred thousand.
std::vector<DataFile> files_below(const std::string& directory);

// Whether the cache and pending uploads fit on the disk, of which they now use `own_bytes`.
Check check_disk_limits(const config::StorageConfig& storage, const io::DiskSpace& disk,
                        std::uint64_t own_bytes);

// Adds that check and any recent crash. If the node is stopped, also inspects it, and proposes a
// repair. The report must have its configuration and the server's answers.
void check_local_node(Report& report);

}  // namespace lynxdb::cli::doctor
