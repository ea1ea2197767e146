#include "storage/last_run.h"

#include <algorithm>

#include "storage/recovery.h"

namespace lynxdb::storage {

std::optional<std::int64_t> last_run_ns(io::FileSystem& files, const std::string& data_directory) {
  StoreOptions options;
  options.directory = data_directory;
  const std::string directory = wal_directory(options);
  if (const auto flushed = files.status(directory + "/dedup")) return flushed->modified_ns;
  const auto names = files.list(directory);
  if (!names) return std::nullopt;
  std::optional<std::int64_t> oldest_ns;
  for (const std::string& name : *names)
    if (const auto file = files.status(directory + "/" + name))
      oldest_ns = std::min(oldest_ns.value_or(file->modified_ns), file->modified_ns);
  return oldest_ns;
}

}  // namespace lynxdb::storage
