#include "platform/io/object_walk.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

namespace lynxdb::io {
namespace {

// As many as a key can have, so that a loop of links ends.
constexpr int kDepthMax = 450;

struct Walk {
  FileSystem& file_system;
  const std::string& root;
  std::string_view prefix;
  std::string_view after;
  std::size_t limit;
  ObjectPage page{};

  bool wants_file(std::string_view key) const { return key.starts_with(prefix) && key > after; }

  // Whether there may be wanted keys that begin with `key`.
  bool wants_directory(std::string_view key) const {
    if (!key.starts_with(prefix) && !prefix.starts_with(key)) return false;
    return key > after || after.starts_with(key);
  }

  // What is wanted of a directory, by key; nothing when it went away meanwhile. The key of a
  // directory ends in '/', which puts it where its objects belong.
  Result<std::map<std::string, FileStatus>> entries(const std::string& directory) const {
    std::map<std::string, FileStatus> found;
    auto names = file_system.list(
        directory.empty() ? root : root + "/" + directory.substr(0, directory.size() - 1));
    if (!names && names.error().code == ErrorCode::kNotFound) return found;
    for (const std::string& name : TRY(std::move(names))) {
      const std::string key = directory + name;
      if (!wants_file(key) && !wants_directory(key + "/")) continue;
      if (!check_object_key(key)) continue;  // Not one of ours.
      const Result<FileStatus> status = file_system.status(root + "/" + key);
      if (!status && status.error().code == ErrorCode::kNotFound) continue;
      if (!status) return status.error();
      if (status->is_directory ? wants_directory(key + "/") : wants_file(key))
        found.emplace(status->is_directory ? key + "/" : key, *status);
    }
    return found;
  }

  // `directory` is "" or ends in '/'.
  Result<> visit(const std::string& directory, int depth) {
    if (depth > kDepthMax) return {};
    for (const auto& [key, status] : TRY(entries(directory))) {
      if (page.more) return {};
      if (status.is_directory) {
        TRY(visit(key, depth + 1));
      } else if (page.objects.size() == limit) {
        page.more = true;
      } else {
        page.objects.push_back({key, status.size_bytes, status.modified_ns});
      }
    }
    return {};
  }
};

}  // namespace

Result<ObjectPage> walk_objects(FileSystem& file_system, const std::string& directory,
                                std::string_view prefix, std::string_view after,
                                std::size_t limit) {
  Walk walk{file_system, directory, prefix, after, limit};
  TRY(walk.visit("", 0));
  return std::move(walk.page);
}

}  // namespace lynxdb::io
