#include "cli/ingest/bundle_journal.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "platform/base/random_id.h"

namespace lynxdb::cli {
namespace {

constexpr const char* kBundleLogSuffix = ".bundles";

bool append_records(int descriptor, std::span<const BundleJournal::Record> records) {
  return ::write(descriptor, records.data(), records.size_bytes()) ==
         static_cast<ssize_t>(records.size_bytes());
}

Error write_failure(const std::string& path) {
  return {ErrorCode::kIo, "cannot write " + path, "free some space on its disk"};
}

}  // namespace

BundleJournal::BundleJournal(std::string directory) : directory_(std::move(directory)) {
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(directory_, missing))
    if (entry.path().extension() == kBundleLogSuffix) load(entry.path());
}

BundleJournal::~BundleJournal() {
  for (const Log& log : logs_)
    if (log.descriptor >= 0) ::close(log.descriptor);
}

void BundleJournal::load(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDWR | O_APPEND | O_CLOEXEC);
  if (descriptor < 0) return;
  logs_.push_back({path, descriptor});
  if (::flock(descriptor, LOCK_SH | LOCK_NB) != 0) return;
  Record record;
  off_t size = 0;
  ssize_t n = 0;
  for (; (n = ::read(descriptor, &record, sizeof record)) == sizeof record; size += n) {
    EarlierBundle& bundle = bundles_[record.bundle];
    bundle.log = logs_.size() - 1;
    bundle.is_committed |= record.type == Record::Type::kCommitted;
    if (record.type == Record::Type::kFile) files_.emplace(record.key, EarlierFile{record});
    if (record.type != Record::Type::kForgotten) continue;
    const auto [first, last] = files_.equal_range(record.key);
    const auto forgotten = std::find_if(
        first, last, [&](const auto& file) { return file.second.record.bundle == record.bundle; });
    if (forgotten != last) files_.erase(forgotten);
  }
  // A torn record would shift those that are appended.
  if (n > 0 && ::ftruncate(descriptor, size) != 0)
    ::close(std::exchange(logs_.back().descriptor, -1));
  ::flock(logs_.back().descriptor, LOCK_UN);
}

const BundleJournal::Record* BundleJournal::take_earlier(std::uint64_t key) {
  for (auto [file, last] = files_.equal_range(key); file != last; ++file)
    if (!std::exchange(file->second.is_taken, true)) return &file->second.record;
  return nullptr;
}

Result<> BundleJournal::add(std::span<const Record> files) {
  Log& own = logs_.front();
  if (own.path.empty() && !directory_.empty() && !files.empty()) {
    own.path = directory_ + "/" + base::random_id() + kBundleLogSuffix;
    std::error_code read_only;
    std::filesystem::create_directories(directory_, read_only);
    own.descriptor = ::open(own.path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    ::flock(own.descriptor, LOCK_EX);
  }
  if (own.descriptor < 0 || append_records(own.descriptor, files)) return {};
  return write_failure(own.path);
}

// If this is lost, the server recognises the bundle.
void BundleJournal::commit(std::uint64_t bundle) {
  const auto earlier = bundles_.find(bundle);
  const Record record{.type = Record::Type::kCommitted, .bundle = bundle};
  append_records(logs_[earlier == bundles_.end() ? 0 : earlier->second.log].descriptor,
                 {&record, 1});
}

Result<> BundleJournal::forget_missing(std::uint64_t bundle) {
  std::vector<Record> missing;
  std::erase_if(files_, [&](const auto& entry) {
    const EarlierFile& file = entry.second;
    if (file.is_taken || file.record.bundle != bundle) return false;
    missing.emplace_back(file.record).type = Record::Type::kForgotten;
    return true;
  });
  const Log& log = logs_[bundles_.at(bundle).log];
  if (missing.empty() || append_records(log.descriptor, missing)) return {};
  return write_failure(log.path);
}

void BundleJournal::complete() {
  std::vector<std::vector<Record>> taken(logs_.size());
  std::vector<bool> has_others(logs_.size());
  for (const auto& [key, file] : files_) {
    const std::size_t log = bundles_.at(file.record.bundle).log;
    if (file.is_taken)
      taken[log].emplace_back(file.record).type = Record::Type::kForgotten;
    else
      has_others[log] = true;
  }
  for (std::size_t log = 0; log < logs_.size(); ++log) {
    if (log > 0 && taken[log].empty()) continue;
    if (has_others[log])
      append_records(logs_[log].descriptor, taken[log]);
    else
      ::unlink(logs_[log].path.c_str());
  }
}

}  // namespace lynxdb::cli
