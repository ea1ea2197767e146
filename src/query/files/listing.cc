#include "query/files/listing.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <fnmatch.h>
#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "data/input/exact_format.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "platform/s3/bucket_reader.h"
#include "query/files/input_file.h"
#include "query/files/rotation_order.h"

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
  RotationOrder order{};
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

// `skipped`, unless it is null, gets the folders that cannot be read.
std::vector<std::string> glob_matches(const std::string& pattern, SkippedFiles* skipped) {
  thread_local SkippedFiles* told = nullptr;  // glob() passes no context.
  told = skipped;
  const auto on_error = [](const char* folder, int error) {
    if (told != nullptr && error != ENOENT && error != ENOTDIR && error != ELOOP)
      told->add_unreadable(folder, std::strerror(error));
    return 0;
  };
  glob_t found{};
  std::vector<std::string> paths;
  if (::glob(pattern.c_str(), GLOB_NOSORT | GLOB_BRACE, on_error, &found) == 0)
    paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  told = nullptr;
  std::ranges::sort(paths);
  return paths;
}

std::string glob_literal(std::string_view path) { return base::backslashed(path, "*?[]{}\\"); }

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
  // A walk reports the folders itself.
  SkippedFiles* const skipped = is_recursive_ ? nullptr : &listing_.skipped;
  if (const std::size_t at = ("/" + pattern + "/").find("/**/"); at != std::string::npos) {
    const std::string rest = pattern.substr(std::min(at + 3, pattern.size()));
    if (at == 0) return walk("", rest);
    for (const std::string& root : glob_matches(pattern.substr(0, at), skipped))
      if (S_ISDIR(status_of(root).mode)) TRY(walk(root, rest));
    return {};
  }
  std::vector<std::string> folders;
  for (std::string& path : glob_matches(pattern, skipped)) {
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
  // The hidden folders of an export hold its lock and its unfinished files.
  if (std::ranges::contains(entries, folder + std::string(input::kExportManifest),
                            &PathStatus::path))
    std::erase_if(entries, [&](const auto& entry) { return entry.path[folder.size()] == '.'; });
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
  // Whatever the locale: the order of rows depends on it.
  for (PathStatus& file : found_) file.order = RotationOrder::of(file.path);
  std::ranges::sort(found_, {},
                    [](const PathStatus& file) { return std::tie(file.order, file.path); });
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
  TRY(refuse_url(place));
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

std::string_view url_scheme(std::string_view word) {
  const std::string_view scheme = word.substr(0, word.find("://"));
  const bool is_scheme =
      scheme.size() < word.size() &&
      std::ranges::all_of(
          scheme, [](char c) { return base::is_alphanumeric(c) || c == '+' || c == '-'; });
  return is_scheme ? scheme : std::string_view();
}

// The rest of the URL is not shown, because it may hold a password.
Result<> refuse_url(std::string_view place) {
  const std::string_view scheme = url_scheme(place);
  if (scheme.empty() || s3::is_bucket_url(place)) return {};
  const char* advice =
      "use a path or s3://BUCKET/PREFIX, or pipe the logs in from a client of that service";
  if (scheme == "file") advice = "use the path without file://";
  if (scheme.starts_with("http")) advice = "pipe it in: curl -fsS URL | lynxdb ...";
  if (scheme == "kafka")
    advice = "use a shipper such as Vector, or pipe it in: kcat -C -b BROKER -t TOPIC | lynxdb ...";
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("{}:// URLs are not supported as input", scheme), advice};
}

bool path_matches(std::string_view pattern, std::string_view path, int flags) {
  if (pattern == "**") return true;
  const std::size_t slash = path.find('/');
  const bool has_folder = slash != std::string_view::npos;
  if (pattern.starts_with("**/"))
    return path_matches(pattern.substr(3), path, flags) ||
           (has_folder && path_matches(pattern, path.substr(slash + 1), flags));
  const std::string first(pattern.substr(0, pattern.find('/')));
  if (::fnmatch(first.c_str(), std::string(path.substr(0, slash)).c_str(), flags) != 0)
    return false;
  if (first.size() == pattern.size()) return !has_folder;
  return has_folder &&
         path_matches(pattern.substr(first.size() + 1), path.substr(slash + 1), flags);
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
