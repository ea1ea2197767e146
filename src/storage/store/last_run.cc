#include "storage/store/last_run.h"

#include <algorithm>

#include "storage/store/recovery.h"

namespace lynxdb::storage {

std::optional<std::int64_t> last_run_ns(io::FileSystem& files, const std::string& data_directory) {
  StoreOptions options;
  options.directory = data_directory;
  const std::string directory = wal_directory(options);
  const auto names = files.list(directory);
  if (!names) return std::nullopt;
  std::optional<std::int64_t> newest_ns;
  const auto note = [&](const std::string& path) {
    if (const auto file = files.status(path))
      newest_ns = std::max(newest_ns.value_or(file->modified_ns), file->modified_ns);
  };
  for (const std::string& name : *names) note(directory + "/" + name);
  note(data_directory + "/last-life");
  return newest_ns;
}

}  // namespace lynxdb::storage
