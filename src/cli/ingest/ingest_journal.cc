#include "cli/ingest/ingest_journal.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "platform/base/random_id.h"

namespace lynxdb::cli {
namespace {

namespace fs = std::filesystem;

// As long as a server remembers batch ids (ingest.dedup_window).
constexpr std::chrono::hours kRemembered{24};
constexpr std::size_t kRunDigits = 32;
constexpr std::size_t kEndBytes = 8;

// "" when there is no home.
std::string journal_directory() {
  const char* state = std::getenv("XDG_STATE_HOME");
  if (state != nullptr && *state != '\0') return std::string(state) + "/lynxdb/ingest";
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home == '\0') return "";
  return std::string(home) + "/.local/state/lynxdb/ingest";
}

// What is left of runs that nobody went on with.
std::string without_old(std::string directory) {
  std::error_code failed;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, failed)) {
    const auto written = entry.last_write_time(failed);
    if (!failed && fs::file_time_type::clock::now() - written > kRemembered)
      fs::remove(entry.path(), failed);
  }
  return directory;
}

std::string journal_path(std::uint64_t key) {
  return fmt::format("{}/{:016x}", IngestJournal::directory(), key);
}

}  // namespace

IngestJournal::IngestJournal(std::int64_t begun_ns)
    : run_(fmt::format("{:016x}{}", begun_ns, base::random_id().substr(16))) {}

std::int64_t IngestJournal::begun_ns() const {
  std::int64_t ns = 0;
  std::from_chars(run_.data(), run_.data() + 16, ns, 16);
  return ns;
}

IngestJournal::IngestJournal(IngestJournal&& other) noexcept
    : run_(std::move(other.run_)),
      path_(std::exchange(other.path_, "")),
      descriptor_(std::exchange(other.descriptor_, -1)),
      resumes_(other.resumes_),
      ends_(std::move(other.ends_)) {}

IngestJournal::~IngestJournal() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

const std::string& IngestJournal::directory() {
  static const std::string path = without_old(journal_directory());
  return path;
}

std::uint64_t IngestJournal::key_of(std::string_view identity, std::string_view how) {
  return identity.empty() ? 0 : base::xxh3(fmt::format("{}:{}", identity, how));
}

std::set<std::uint64_t> IngestJournal::existing_keys() {
  std::set<std::uint64_t> keys;
  std::error_code missing;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory(), missing))
    keys.insert(std::strtoull(entry.path().filename().c_str(), nullptr, 16));
  return keys;
}

IngestJournal IngestJournal::open(std::uint64_t key, std::int64_t begun_ns) {
  IngestJournal journal(begun_ns);
  if (key == 0 || directory().empty()) return journal;
  std::error_code failed;
  fs::create_directories(directory(), failed);
  if (failed) return journal;
  journal.path_ = journal_path(key);
  journal.descriptor_ = ::open(journal.path_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (journal.descriptor_ < 0 || ::flock(journal.descriptor_, LOCK_EX | LOCK_NB) != 0 ||
      !journal.read_or_write())
    journal.path_.clear();
  return journal;
}

bool IngestJournal::read_or_write() {
  std::array<char, kRunDigits> run{};
  if (::pread(descriptor_, run.data(), run.size(), 0) == static_cast<ssize_t>(run.size())) {
    run_.assign(run.data(), run.size());
    resumes_ = true;
    read_ends();
    return true;
  }
  return ::pwrite(descriptor_, run_.data(), run_.size(), 0) == static_cast<ssize_t>(run_.size());
}

// Each is a number of kEndBytes; one that was cut short was never sent.
void IngestJournal::read_ends() {
  std::array<char, kEndBytes> bytes{};
  for (off_t at = kRunDigits;
       ::pread(descriptor_, bytes.data(), bytes.size(), at) == static_cast<ssize_t>(bytes.size());
       at += kEndBytes)
    ends_.push_back(base::ByteReader({bytes.data(), bytes.size()}).fixed<std::uint64_t>());
  std::ranges::sort(ends_);
}

void IngestJournal::add_end(std::uint64_t line) {
  if (path_.empty() || std::ranges::binary_search(ends_, line)) return;
  std::string bytes;
  base::put_fixed(line, bytes);
  const auto at = static_cast<off_t>(kRunDigits + ends_.size() * kEndBytes);
  if (::pwrite(descriptor_, bytes.data(), bytes.size(), at) != static_cast<ssize_t>(bytes.size()))
    return;
  ends_.insert(std::ranges::upper_bound(ends_, line), line);
}

// The lines themselves are in it: a file that was changed meanwhile has other batches.
std::string IngestJournal::batch_id(std::uint64_t line, std::string_view body) const {
  return fmt::format("cli-{}-{}-{:016x}", run_, line, base::xxh3(body));
}

void IngestJournal::complete(std::uint64_t key) { ::unlink(journal_path(key).c_str()); }

}  // namespace lynxdb::cli
