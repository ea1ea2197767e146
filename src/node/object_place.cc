#include "node/object_place.h"

#include <algorithm>
#include <set>
#include <string>

#include <fmt/format.h>

#include "consensus/metadata/live_objects.h"
#include "platform/io/whole_file.h"
#include "storage/backup/manifest.h"

namespace lynxdb::node {
namespace {

constexpr std::uint64_t kPlaceBytesMax = 8192;

std::string place_of(const config::ServerConfig& config) {
  const config::StorageConfig& storage = config.storage;
  if (storage.s3_bucket.empty())
    return storage.object_store.empty() ? "data_dir" : storage.object_store;
  return fmt::format("bucket {} of {}, prefix '{}'", storage.s3_bucket,
                     storage.s3_endpoint.empty() ? "AWS" : storage.s3_endpoint, storage.s3_prefix);
}

std::string note_path(const config::ServerConfig& config) {
  return config.data_dir + "/object-store";
}

}  // namespace

bool is_known_place(io::FileSystem& files, const config::ServerConfig& config) {
  if (config.data_dir.empty()) return false;
  const auto read = io::read_file(files, note_path(config), kPlaceBytesMax);
  // Taking a used place for a new one would recreate it where its disk is not mounted.
  if (!read) return read.error().code != ErrorCode::kNotFound;
  return *read == place_of(config) + "\n";
}

Result<bool> has_segments(io::ObjectStore& objects, const metadata::State& state) {
  const metadata::LiveObjects live = metadata::live_objects(state);
  std::set<std::string_view> keys;
  for (const metadata::SegmentPtr& object : live.objects) keys.insert(object->object_key);
  std::string after;
  for (auto next = keys.begin(); next != keys.end(); next = keys.upper_bound(after)) {
    // Skips ahead, past the objects of other clusters.
    after = std::max(after, std::string(next->substr(0, next->size() - 1)));
    const io::ObjectPage page = TRY(objects.list(backup::kSegmentPrefix, after));
    for (const io::ObjectInfo& object : page.objects)
      if (keys.contains(object.key)) return true;
    if (!page.more || page.objects.empty()) break;
    after = page.objects.back().key;
  }
  return keys.empty();
}

Result<> check_object_place(io::FileSystem& files, io::ObjectStore& objects,
                            const config::ServerConfig& config, const metadata::State& state) {
  const std::string path = note_path(config);
  const std::string place = place_of(config);
  const auto read = io::read_file(files, path, kPlaceBytesMax);
  if (!read && read.error().code != ErrorCode::kNotFound) return read.error();
  if (read && *read == place + "\n") return {};
  // Versions that kept no note had one place for good, or there are no segments yet.
  const std::string before = read ? read->substr(0, read->find('\n')) : "data_dir";
  const auto has_some = before == place ? Result<bool>(true) : has_segments(objects, state);
  if (!has_some && !read) return {};  // Of an earlier version, and its store is away.
  if (!TRY(has_some)) {
    const std::string old = before == "data_dir" ? config.data_dir + "/objects" : before;
    return Error{
        ErrorCode::kInvalidArgument,
        fmt::format("the object store ({}) has none of this server's segments: they are in "
                    "{}",
                    place, old),
        "copy everything (segments/, manifests/) to the new location, or revert the setting"};
  }
  return io::replace_file(files, path, place + "\n");
}

}  // namespace lynxdb::node
