#include "ingest/follow/file_names.h"

#include <fnmatch.h>
#include <glob.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "platform/base/text.h"
#include "query/files/listing.h"

namespace lynxdb::follow {
namespace {

std::string glob_escaped(std::string_view path) { return base::backslashed(path, "*?[\\"); }

Result<std::string> absolute_pattern(const std::string& word) {
  TRY(query::refuse_url(word));
  namespace fs = std::filesystem;
  std::error_code ignored;
  const fs::file_status status = fs::status(word, ignored);
  if (word.empty() || word == "-" || fs::is_other(status))
    return Error{ErrorCode::kInvalidArgument, "cannot follow '" + word + "': not a regular file",
                 "to send a pipe, leave out --follow"};
  fs::path pattern = fs::exists(status) ? glob_escaped(word) : word;
  if (fs::is_directory(status) || word.ends_with('/')) pattern /= "*";
  const fs::path here = glob_escaped(fs::current_path(ignored).string());
  return (here / pattern).lexically_normal().string();
}

bool has_any_depth(const std::string& pattern) {
  return (pattern + "/").find("/**/") != std::string::npos;
}

bool fits(const std::string& pattern, const std::string& path) {
  return has_any_depth(pattern)
             ? query::path_matches(pattern, path, FNM_PERIOD)
             : ::fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME | FNM_PERIOD) == 0;
}

std::vector<std::string> paths_of(const std::string& pattern,
                                  std::vector<std::string>& unreadable) {
  std::vector<std::string> paths;
  if (!has_any_depth(pattern)) {
    glob_t found{};
    if (::glob(pattern.c_str(), GLOB_NOSORT, nullptr, &found) == 0)
      paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
    ::globfree(&found);
  } else if (Result<query::Listing> listing = query::list_places({pattern})) {
    for (query::ListedFile& file : listing->files)
      if (fits(pattern, file.path)) paths.push_back(std::move(file.path));
    if (listing->skipped.unreadable() > 0) unreadable.push_back(listing->skipped.text());
  } else if (listing.error().code != ErrorCode::kNotFound) {
    unreadable.push_back(listing.error().message);
  }
  return paths;
}

}  // namespace

Result<PathPatterns> PathPatterns::parse(const std::vector<std::string>& included,
                                         std::vector<std::string> excluded) {
  PathPatterns patterns;
  for (const std::string& word : included)
    patterns.included_.push_back(TRY(absolute_pattern(word)));
  for (std::string& word : excluded)
    if (word.find('/') != std::string::npos) word = TRY(absolute_pattern(word));
  patterns.excluded_ = std::move(excluded);
  return patterns;
}

PathPatterns::Matches PathPatterns::expand() const {
  Matches matches;
  for (const std::string& pattern : included_) {
    std::vector<std::string> paths = paths_of(pattern, matches.unreadable);
    if (paths.empty()) matches.unmatched.push_back(pattern);
    for (std::string& path : paths)
      if (!excludes(path)) matches.paths.push_back(std::move(path));
  }
  std::ranges::sort(matches.paths);
  return matches;
}

bool PathPatterns::matches(const std::string& path) const {
  return !excludes(path) && std::ranges::any_of(included_, [&](const std::string& pattern) {
    return fits(pattern, path);
  });
}

bool PathPatterns::excludes(const std::string& path) const {
  return std::ranges::any_of(excluded_, [&](const std::string& pattern) {
    const std::size_t skipped = pattern.starts_with('/') ? 0 : directory_of(path).size();
    return ::fnmatch(pattern.c_str(), path.c_str() + skipped, 0) == 0 ||
           (has_any_depth(pattern) && query::path_matches(pattern, path));
  });
}

std::string_view without_archive_suffix(std::string_view path) {
  const std::string_view plain = without_compression_suffix(path);
  for (const std::string_view suffix : {".zip", ".7z", ".rar", ".tar", ".tgz", ".Z", ".br", ".lz",
                                        ".lz4", ".lzma", ".lzo", ".sz", ".gpg", ".age", ".enc"})
    if (plain.ends_with(suffix))
      return without_compression_suffix(plain.substr(0, plain.size() - suffix.size()));
  return path;
}

std::string_view without_rotation_suffix(std::string_view path) {
  path = without_compression_suffix(path);
  const std::size_t last_letter = path.find_last_not_of("0123456789.-_");
  if (last_letter == std::string_view::npos || path[last_letter] == '/') return path;
  return path.substr(0, path.find_first_of(".-_", last_letter));
}

}  // namespace lynxdb::follow
