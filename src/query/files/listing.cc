#include "query/files/listing.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <memory>
#include <set>
#include <utility>

#include "platform/base/utf8.h"
#include "platform/s3/bucket_reader.h"
#include "query/files/input_file.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kSkippedNamesMax = 20;

struct PathStatus {
  std::string path;
  std::pair<dev_t, ino_t> id{};
  std::uint64_t size_bytes = 0;
  mode_t mode = 0;  // Of a link's target.
  int error = 0;
  bool is_link = false;
};

// `name_at`: where the part of `path` that is relative to `folder` begins.
PathStatus status_of(std::string path, int folder = AT_FDCWD, std::size_t name_at = 0) {
  struct stat status{};
  int failed = ::fstatat(folder, path.c_str() + name_at, &status, AT_SYMLINK_NOFOLLOW);
  const bool is_link = failed == 0 && S_ISLNK(status.st_mode);
  if (is_link) failed = ::fstatat(folder, path.c_str() + name_at, &status, 0);
  return {.path = std::move(path),
          .id = {status.st_dev, status.st_ino},
          .size_bytes = static_cast<std::uint64_t>(status.st_size),
          .mode = status.st_mode,
          .error = failed == 0 ? 0 : errno,
          .is_link = is_link};
}

std::vector<std::string> glob_matches(const std::string& pattern) {
  glob_t found{};
  std::vector<std::string> paths;
  if (::glob(pattern.c_str(), GLOB_NOSORT | GLOB_BRACE, nullptr, &found) == 0)
    paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  std::ranges::sort(paths);
  return paths;
}

std::string glob_literal(std::string_view path) {
  std::string pattern;
  for (const char c : path) {
    if (std::strchr("*?[]{}\\", c) != nullptr) pattern += '\\';
    pattern += c;
  }
  return pattern;
}

Error too_many_files(const std::string& place) {
  return {ErrorCode::kOutOfBudget, fmt::format("{}: more than {} files", place, kFilesMax),
          "read its folders one at a time"};
}

// Finds the files of one folder or pattern.
class FileSearch {
 public:
  FileSearch(const std::string& place, Listing& listing) : place_(place), listing_(listing) {}

  Result<> match(const std::string& pattern);
  // Takes every file below `root`, or what `pattern` matches in each folder.
  Result<> walk(const std::string& root, const std::string& pattern = "");
  // Moves what was found to the listing.
  void finish();

 private:
  Result<std::vector<PathStatus>> entries_of(const std::string& folder);
  Result<> take(PathStatus file);

  const std::string& place_;
  Listing& listing_;
  std::vector<PathStatus> found_;
  bool is_recursive_ = false;
};

Result<> FileSearch::take(PathStatus file) {
  if (listing_.files.size() + found_.size() >= kFilesMax) return too_many_files(place_);
  if (file.error == ENOENT || file.error == ELOOP)
    listing_.skipped.add(file.path, "a broken link");
  else if (file.error != 0)
    listing_.skipped.add_unreadable(file.path, std::strerror(file.error));
  else if (is_recursive_ && !S_ISREG(file.mode))
    listing_.skipped.add(file.path, "not a regular file");
  else
    found_.push_back(std::move(file));
  return {};
}

Result<> FileSearch::match(const std::string& pattern) {
  if (const std::size_t at = ("/" + pattern + "/").find("/**/"); at != std::string::npos) {
    const std::string rest = pattern.substr(std::min(at + 3, pattern.size()));
    if (at == 0) return walk("", rest);
    for (const std::string& root : glob_matches(pattern.substr(0, at)))
      if (S_ISDIR(status_of(root).mode)) TRY(walk(root, rest));
    return {};
  }
  std::vector<std::string> folders;
  for (std::string& path : glob_matches(pattern)) {
    PathStatus file = status_of(std::move(path));
    if (S_ISDIR(file.mode))
      folders.push_back(std::move(file.path));
    else
      TRY(take(std::move(file)));
  }
  if (is_recursive_) return {};
  const bool means_folders = found_.empty();
  for (const std::string& folder : folders) {
    if (means_folders)
      TRY(walk(folder));
    else
      listing_.skipped.add(folder, "a folder, which ** would include");
  }
  return {};
}

Result<std::vector<PathStatus>> FileSearch::entries_of(const std::string& folder) {
  std::vector<PathStatus> entries;
  const std::unique_ptr<DIR, int (*)(DIR*)> open(::opendir((folder + ".").c_str()), ::closedir);
  while (open != nullptr) {
    errno = 0;
    const dirent* const entry = ::readdir(open.get());
    if (entry == nullptr) break;
    const std::string_view name = entry->d_name;
    if (name == "." || name == "..") continue;
    if (entries.size() == kFilesMax) return too_many_files(place_);
    entries.push_back(status_of(folder + entry->d_name, ::dirfd(open.get()), folder.size()));
  }
  if (errno != 0) listing_.skipped.add_unreadable(folder, std::strerror(errno));
  std::ranges::sort(entries, {}, &PathStatus::path);
  return entries;
}

Result<> FileSearch::walk(const std::string& root, const std::string& pattern) {
  is_recursive_ = true;
  std::set<std::pair<dev_t, ino_t>> entered;
  // A link to a folder above the root is a loop, too.
  const std::string start = root.empty() ? "." : root;
  for (PathStatus up = status_of(start); up.error == 0 && entered.insert(up.id).second;)
    up = status_of(up.path + "/..");
  std::deque<PathStatus> waiting{{.path = root}};
  while (!waiting.empty()) {
    PathStatus folder = std::move(waiting.front());
    waiting.pop_front();
    if (!entered.insert(folder.id).second) {
      listing_.skipped.add(folder.path, "a link to a folder that is already visited");
      continue;
    }
    if (!folder.path.empty() && !folder.path.ends_with('/')) folder.path += '/';
    if (!pattern.empty()) TRY(match(glob_literal(folder.path) + pattern));
    std::vector<PathStatus> entries = TRY(entries_of(folder.path));
    for (PathStatus& entry : entries) {
      // Links wait, so that files get their real paths.
      if (S_ISDIR(entry.mode))
        waiting.insert(entry.is_link ? waiting.end() : waiting.begin(), PathStatus(entry));
      else if (pattern.empty())
        TRY(take(std::move(entry)));
    }
  }
  return {};
}

void FileSearch::finish() {
  // By bytes, whatever the locale: the order of rows depends on it.
  std::ranges::sort(found_, {}, &PathStatus::path);
  std::set<std::pair<dev_t, ino_t>> targets;
  struct stat output{};
  if (is_recursive_) {
    found_.erase(std::ranges::unique(found_, {}, &PathStatus::path).begin(), found_.end());
    if (std::ranges::any_of(found_, &PathStatus::is_link))
      for (const PathStatus& file : found_)
        if (!file.is_link) targets.insert(file.id);
    (void)::fstat(STDOUT_FILENO, &output);
  }
  for (PathStatus& file : found_) {
    if (is_recursive_ && file.is_link && !targets.insert(file.id).second) {
      listing_.skipped.add(file.path, "a link to a file that is already read");
    } else if (file.id == std::pair(output.st_dev, output.st_ino)) {
      listing_.skipped.add(file.path, "the output of this command");
    } else {
      if (!S_ISREG(file.mode)) listing_.size_bytes.reset();
      if (listing_.size_bytes) *listing_.size_bytes += file.size_bytes;
      listing_.files.push_back({.path = std::move(file.path)});
    }
  }
}

Result<> list_place(const std::string& place, Listing& listing) {
  const bool is_bucket = s3::is_bucket_url(place);
  const PathStatus status = is_bucket || place == "-" ? PathStatus() : status_of(place);
  const bool is_pattern = status.error != 0 && place.find_first_of("*?[{") != std::string::npos;
  if (!is_pattern && !S_ISDIR(status.mode)) {
    if (!is_bucket) TRY(InputFile::probe(place));
    const std::optional<std::uint64_t> size = InputFile::size_of(place);
    if (!size) listing.size_bytes.reset();
    if (listing.size_bytes) *listing.size_bytes += *size;
    listing.files.push_back({.path = place, .is_named = true});
    return {};
  }
  const std::size_t files_before = listing.files.size();
  FileSearch search(place, listing);
  TRY(is_pattern ? search.match(place) : search.walk(place));
  search.finish();
  if (is_pattern && listing.files.size() == files_before)
    return Error{ErrorCode::kNotFound, "no file matches " + place, listing.skipped.text()};
  return {};
}

}  // namespace

void SkippedFiles::add(std::string_view name, std::string_view why) {
  if (++count_ <= kSkippedNamesMax)
    names_.push_back(printable_name(fmt::format("{} ({})", name, why)));
}

void SkippedFiles::add_unreadable(std::string_view name, std::string_view why) {
  ++count_;
  ++unreadable_;
  names_.insert(names_.begin(), printable_name(fmt::format("{} ({})", name, why)));
  if (names_.size() > kSkippedNamesMax) names_.pop_back();
}

std::string SkippedFiles::text() const {
  if (count_ == 0) return "";
  std::string text = fmt::format("skipped {} file{}: ", count_, count_ == 1 ? "" : "s");
  for (const std::string& name : names_) text += (&name == names_.data() ? "" : ", ") + name;
  if (count_ > names_.size()) text += fmt::format(" and {} more", count_ - names_.size());
  return text;
}

Result<Listing> list_places(const std::vector<std::string>& places) {
  Listing listing;
  for (const std::string& place : places) TRY(list_place(place, listing));
  if (listing.files.empty() && !places.empty())
    return Error{ErrorCode::kNotFound, "no files in " + places.front(), listing.skipped.text()};
  return listing;
}

std::string printable_name(std::string_view name) {
  const bool is_utf8 = base::is_utf8(name);
  std::string text;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7f || (byte > 0x7f && !is_utf8))
      text += fmt::format("%{:02X}", byte);
    else
      text += c;
  }
  return text;
}

}  // namespace lynxdb::query
