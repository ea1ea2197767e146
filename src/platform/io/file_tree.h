// The names of a file system in memory, with the errors that POSIX gives. Not thread-safe.
#pragma once

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::io {

inline std::string parent_path(const std::string& path) {
  return std::filesystem::path(path).parent_path().string();
}

template <typename Content>
struct FileTree {
  std::map<std::string, std::shared_ptr<Content>> files;
  std::set<std::string> directories;

  static bool always_exists(const std::string& path) {
    return path.empty() || path == "/" || path == ".";
  }

  static Error missing(const std::string& operation, const std::string& path) {
    return {ErrorCode::kNotFound, operation + " " + path + ": No such file or directory"};
  }

  bool is_directory(const std::string& path) const {
    return always_exists(path) || directories.contains(path);
  }

  Result<std::shared_ptr<Content>> find(const std::string& operation,
                                        const std::string& path) const {
    const auto known = files.find(path);
    if (known == files.end()) return missing(operation, path);
    return known->second;
  }

  Result<> check_creatable(const std::string& path) const {
    if (files.contains(path)) return Error{ErrorCode::kConflict, "open " + path + ": File exists"};
    return is_directory(parent_path(path)) ? Result<>() : missing("open", path);
  }

  Result<> create_directories(std::string path) {
    for (; !always_exists(path); path = parent_path(path)) {
      if (files.contains(path))
        return Error{ErrorCode::kIo, "create directory " + path + ": Not a directory"};
      directories.insert(path);
    }
    return {};
  }

  Result<std::vector<std::string>> list(const std::string& directory) const {
    if (!is_directory(directory)) return missing("list", directory);
    std::vector<std::string> names;
    // Everything in a directory stands together; only deeper paths lie between.
    const std::string prefix = always_exists(directory) ? directory : directory + "/";
    const auto add = [&](const std::string& path) {
      if (parent_path(path) == directory) names.push_back(std::filesystem::path(path).filename());
      return path.starts_with(prefix);
    };
    for (auto at = files.lower_bound(prefix); at != files.end() && add(at->first);) ++at;
    for (auto at = directories.lower_bound(prefix); at != directories.end() && add(*at);) ++at;
    std::ranges::sort(names);
    return names;
  }
};

}  // namespace lynxdb::io
