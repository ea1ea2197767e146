#include "cli/ingest/ingest_journal.h"

#include <fmt/format.h>
#include <sys/file.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include "platform/base/clock.h"
#include "platform/base/random_id.h"

namespace lynxdb::cli {
namespace {

using progress::Progress;
using progress::SentFile;

// As long as a server remembers batch ids (ingest.dedup_window).
constexpr std::chrono::nanoseconds kRemembered = std::chrono::hours(24);
constexpr const char* kDirectoryLock = "/.lock";  // Held while journals are read or replaced.

std::string journal_name(const SentFile& first) { return fmt::format("{:016x}", first.key()); }

// Null if the file cannot be opened or locked.
std::shared_ptr<std::FILE> lock_file(const std::string& path, const char* mode, int how) {
  std::FILE* const opened = std::fopen(path.c_str(), mode);
  if (opened == nullptr) return nullptr;
  const std::shared_ptr<std::FILE> file(opened, [](std::FILE* open) { std::fclose(open); });
  return ::flock(::fileno(opened), how) == 0 ? file : nullptr;
}

}  // namespace

Result<> IngestJournal::edit_idle(const std::function<bool(const std::string&, Progress&)>& edit) {
  const Lock directory =
      directory_ ? lock_file(*directory_ + kDirectoryLock, "ae", LOCK_EX) : nullptr;
  if (!directory) return {};
  io::FileSystem& files = io::posix();
  for (const std::string& name : TRY(files.list(*directory_))) {
    const std::string path = *directory_ + "/" + name;
    const Lock idle = name.starts_with('.') ? nullptr : lock_file(path, "r+e", LOCK_EX | LOCK_NB);
    const Result<io::FileStatus> status = files.status(path);
    if (!idle || !status) continue;
    if (name.ends_with(".tmp") ||
        base::real_clock().wall_ns() - status->modified_ns > kRemembered.count()) {
      TRY(files.remove(path));
      continue;
    }
    const bool is_bundles = name.ends_with(".bundles");
    Result<std::optional<Progress>> loaded = progress::load(
        files, path, is_bundles ? progress::read_old_bundles : progress::read_old_journal,
        "delete it; the files of that interrupted run will then be sent from their start");
    if (!loaded && unreadable_.try_emplace(name, loaded.error()).second && warn_)
      warn_(loaded.error().message + "; if it is from an interrupted run, that cannot be resumed");
    if (!loaded || !*loaded) continue;
    std::optional<Progress>& journal = *loaded;
    for (SentFile& file : *journal->mutable_sent())
      if (file.key() == 0) file.set_key(std::strtoull(name.c_str(), nullptr, 16));
    if (!edit(path, *journal)) continue;
    // 0.11.0 would truncate a file with that extension, whatever its format.
    const std::string saved = is_bundles ? path.substr(0, path.rfind('.')) : path;
    if (!journal->sent().empty()) TRY(progress::replace(files, saved, *journal));
    if (journal->sent().empty() || is_bundles) TRY(files.remove(path));
  }
  return {};
}

Result<> IngestJournal::load() {
  return edit_idle([&](const std::string&, Progress& journal) {
    for (const std::uint64_t bundle : journal.committed_bundles()) earlier_bundles_[bundle] = true;
    for (const SentFile& file : journal.sent()) {
      earlier_bundles_.try_emplace(file.bundle(), false);
      earlier_.emplace(file.key(), EarlierFile{file});
    }
    return false;
  });
}

IngestJournal::Earlier IngestJournal::take(std::uint64_t key) {
  Earlier found;
  for (auto [entry, last] = earlier_.equal_range(key); entry != last; ++entry) {
    auto& [file, is_taken] = entry->second;
    std::optional<SentFile>& same = file.bundle() == 0 ? found.alone : found.bundled;
    if (is_taken || (same && (file.bundle() != 0 || file.run() != same->run()))) continue;
    is_taken = true;
    (same ? *same : same.emplace()).MergeFrom(file);  // Each attempt may have added an end.
  }
  return found;
}

bool IngestJournal::forget(Progress& journal, bool taken_ones, std::uint64_t bundle) const {
  const auto is_meant = [&](const SentFile& file) {
    const auto [first, last] = earlier_.equal_range(file.key());
    return (bundle == 0 || file.bundle() == bundle) &&
           std::any_of(first, last, [&](const auto& entry) {
             const auto& [known, is_taken] = entry.second;
             return is_taken == taken_ones && known.run() == file.run() &&
                    known.bundle() == file.bundle() && known.position() == file.position();
           });
  };
  auto& sent = *journal.mutable_sent();
  const int before = sent.size();
  sent.erase(std::remove_if(sent.begin(), sent.end(), is_meant), sent.end());
  return sent.size() < before;
}

// 0.11.0 looks for a journal under each file's key. Finding this format at the first file makes it
// fail, instead of sending everything again under new ids.
Result<> IngestJournal::create(const Progress& first) {
  const std::string named = *directory_ + "/" + journal_name(first.sent(0));
  TRY(io::posix().create_directories(*directory_));
  TRY(edit_idle([&](const std::string& path, Progress&) { return path == named; }));
  const Lock directory = lock_file(*directory_ + kDirectoryLock, "ae", LOCK_EX);
  own_path_ = io::posix().status(named) ? *directory_ + "/" + base::random_id() : named;
  if (directory) {
    TRY(progress::replace(io::posix(), own_path_, first));
    own_lock_ = lock_file(own_path_, "r+e", LOCK_EX);
  }
  return own_lock_ ? Result<>() : Error{ErrorCode::kIo, "cannot lock a file in " + *directory_};
}

Result<> IngestJournal::add(std::span<const SentFile> files) {
  Progress more;
  for (const SentFile& file : files) {
    if (file.key() == 0) continue;
    // Sending it under new ids would store its beginning twice.
    if (const auto own = unreadable_.find(journal_name(file)); own != unreadable_.end())
      return own->second;
    *more.add_sent() = file;
  }
  if (more.sent().empty()) return {};
  if (own_lock_) return progress::append(io::posix(), own_path_, more);
  if (const Result<> created = directory_ ? create(more) : Result<>(); !created)
    directory_ = created.error();
  if (!directory_ && warn_)
    std::exchange(warn_, nullptr)("this run cannot be resumed: " + directory_.error().message);
  return {};
}

Result<> IngestJournal::commit(std::uint64_t bundle, bool lacks_missing) {
  if (!earlier_bundles_.contains(bundle)) {
    Progress more;
    more.add_committed_bundles(bundle);
    return own_lock_ ? progress::append(io::posix(), own_path_, more) : Result<>();
  }
  if (was_committed(bundle)) return {};
  return edit_idle([&](const std::string&, Progress& journal) {
    if (std::ranges::count(journal.sent(), bundle, &SentFile::bundle) == 0) return false;
    if (lacks_missing) forget(journal, false, bundle);
    journal.add_committed_bundles(bundle);
    return true;
  });
}

Result<> IngestJournal::complete() {
  if (!earlier_.empty())
    TRY(edit_idle([&](const std::string&, Progress& journal) { return forget(journal, true, 0); }));
  return own_lock_ ? io::posix().remove(own_path_) : Result<>();
}

}  // namespace lynxdb::cli
