#include "query/scan/segment_opener.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <numeric>
#include <utility>
#include <vector>

#include "storage/segment/segment_head.h"
#include "storage/store/object_source.h"

namespace lynxdb::scan {
namespace {

constexpr std::size_t kNotedMax = 1000;
constexpr std::chrono::minutes kSuspectFor{10};
constexpr std::size_t kLocalSegmentsMax = 256;  // Each holds a file or a mapping.
constexpr std::size_t kRemoteSegmentsMax = 16'384;
constexpr std::size_t kReadersPerSegmentMax = 8;

// One reader of everything serves all later queries, so it is preferred where it costs little more.
bool loads_all(const segment::SegmentHead& head, std::size_t wanted, bool is_local) {
  constexpr std::uint64_t kFewChunks = 4096;
  std::uint64_t chunks = 0;
  for (const segment::DescriptionPage& page : head.footer().pages) chunks += page.chunks;
  return head.is_complete() || 2 * wanted >= head.footer().row_groups.size() ||
         (is_local && chunks <= kFewChunks);
}

}  // namespace

HeadPtr SegmentOpener::known(const metadata::SegmentEntry& entry) {
  base::MutexLock lock(mutex_);
  const auto found = recent_.find(entry.id);
  if (found == recent_.end() || found->value.object_key != entry.object_key) return nullptr;
  // Its disk failed it: perhaps it was for a moment.
  if (!found->value.head->source()->check()) return nullptr;
  recent_.touch(found);
  found->value.was_opened = true;
  return found->value.head;
}

Result<HeadPtr> SegmentOpener::open_anew(const metadata::SegmentEntry& entry) {
  auto bytes = TRY(open_bytes_(entry));
  if (bytes->size() != entry.size_bytes) {
    return Error{ErrorCode::kCorruption,
                 fmt::format("{} has {} bytes, the manifest says {}", entry.object_key,
                             bytes->size(), entry.size_bytes)};
  }
  auto head = TRY(segment::SegmentHead::open(std::move(bytes)));
  if (head->footer().rows != entry.rows) {
    return Error{ErrorCode::kCorruption,
                 fmt::format("{} has {} rows, the manifest says {}", entry.object_key,
                             head->footer().rows, entry.rows)};
  }
  return head;
}

// Two threads may open one segment at the same time: both heads are good, one is kept.
Result<HeadPtr> SegmentOpener::head(const metadata::SegmentEntry& entry) {
  if (auto cached = known(entry)) return cached;
  auto opened = open_anew(entry);
  base::MutexLock lock(mutex_);
  if (!opened) {
    if (opened.error().code == ErrorCode::kCorruption && unopened_.size() < kNotedMax)
      unopened_.insert(entry.object_key);
    return opened;
  }
  if (unopened_.erase(entry.object_key) > 0) damaged_.erase(entry.object_key);
  if (const auto old = recent_.find(entry.id); old != recent_.end()) drop(old);
  recent_.add(entry.id, {.object_key = entry.object_key, .head = *opened},
              (*opened)->memory_bytes());
  trim();
  return opened;
}

std::vector<ReaderPtr> SegmentOpener::readers_of(metadata::SegmentId id, const HeadPtr& head) {
  const base::MutexLock lock(mutex_);
  const auto found = recent_.find(id);
  if (found == recent_.end() || found->value.head != head) return {};
  return found->value.readers;
}

Result<ReaderPtr> SegmentOpener::open(const metadata::SegmentEntry& entry, const HeadPtr& head,
                                      std::span<const std::size_t> row_groups) {
  for (const ReaderPtr& reader : readers_of(entry.id, head)) {
    const auto has = [&](std::size_t i) { return reader->footer().row_groups[i].is_loaded(); };
    if (std::ranges::all_of(row_groups, has)) return reader;
  }
  const bool is_whole = loads_all(*head, row_groups.size(), remote_ == nullptr);
  Result<ReaderPtr> reader = is_whole ? segment::SegmentReader::open(head)
                                      : segment::SegmentReader::open(head, row_groups);
  const base::MutexLock lock(mutex_);
  const auto found = recent_.find(entry.id);
  if (found == recent_.end() || found->value.head != head) return reader;
  if (reader) {
    drop_readers(found->value, is_whole ? 0 : kReadersPerSegmentMax - 1);
    found->value.readers.push_back(*reader);
    reader_bytes_ += (*reader)->memory_bytes();
    trim();
  } else if (reader.error().code == ErrorCode::kCorruption) {
    drop(found);  // The head may hold a copy of the damaged page.
  }
  return reader;
}

Result<ReaderPtr> SegmentOpener::open(const metadata::SegmentEntry& entry) {
  const HeadPtr opened = TRY(head(entry));
  std::vector<std::size_t> all(opened->footer().row_groups.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  return open(entry, opened, all);
}

std::size_t SegmentOpener::cached_bytes() const {
  const base::MutexLock lock(mutex_);
  return recent_.cost() + reader_bytes_;
}

bool SegmentOpener::is_open(const metadata::SegmentEntry& entry) const {
  const base::MutexLock lock(mutex_);
  return recent_.contains(entry.id);
}

void SegmentOpener::close_all() {
  const base::MutexLock lock(mutex_);
  while (!recent_.empty()) drop(recent_.begin());
}

void SegmentOpener::release_unlisted(const metadata::Segments& listed) {
  std::vector<Open> released;  // Unmapping and removing files can be slow: not under the lock.
  std::set<std::uint64_t> released_ids;
  {
    const base::MutexLock lock(mutex_);
    for (auto next = recent_.begin(); next != recent_.end();) {
      const auto entry = next++;
      Open& open = entry->value;
      const auto is_shared = [](const ReaderPtr& reader) { return reader.use_count() > 1; };
      const bool is_used = std::exchange(open.was_opened, false) ||
                           open.head.use_count() > 1 + std::ssize(open.readers) ||
                           std::ranges::any_of(open.readers, is_shared);
      if (is_used || listed.contains(entry->key)) continue;
      released.push_back(open);
      released_ids.insert(entry->key.value());
      drop(entry);
    }
  }
  results_.forget(released_ids);
  if (!forget_bytes_) return;
  for (const Open& open : released) forget_bytes_(open.object_key);
}

// Readers go first, down to a quarter of the room: a long scan must not evict the heads.
void SegmentOpener::trim() {
  const std::size_t readers_max = std::max<std::size_t>(bytes_max_, 1U << 20U);
  const std::size_t bytes_max = std::max(kBytesMin, readers_max);
  for (auto open = recent_.end(); open != recent_.begin();) {
    const bool fits = reader_bytes_ <= readers_max && recent_.cost() + reader_bytes_ <= bytes_max;
    if (fits || reader_bytes_ <= readers_max / 4) break;
    drop_readers((--open)->value, 0);
  }
  const std::size_t count_max = remote_ == nullptr ? kLocalSegmentsMax : kRemoteSegmentsMax;
  while (recent_.size() > count_max || recent_.cost() + reader_bytes_ > bytes_max)
    drop(recent_.oldest());
}

void SegmentOpener::drop_readers(Open& open, std::size_t kept) {
  while (open.readers.size() > kept) {
    reader_bytes_ -= open.readers.front()->memory_bytes();
    open.readers.erase(open.readers.begin());
  }
}

void SegmentOpener::drop(Recent::iterator open) {
  drop_readers(open->value, 0);
  recent_.erase(open);
}

Error SegmentOpener::failed(Error error, std::string_view object_key, bool is_staged) {
  error = storage::segment_error(std::move(error), object_key);
  if (error.code != ErrorCode::kCorruption) return error;
  const base::MutexLock lock(mutex_);
  if (!is_staged && !storage::is_missing_object(error) && is_fetched_anew(object_key))
    return Error{ErrorCode::kUnavailable,
                 error.message + "; it is fetched again from the object store",
                 "if the query fails again, " + error.suggestion};
  if (damaged_.size() < kNotedMax) damaged_.try_emplace(std::string(object_key), error.message);
  return error;
}

// Whoever reads the same bytes as the first that failed fails soon after it.
bool SegmentOpener::is_fetched_anew(std::string_view object_key) {
  constexpr std::chrono::seconds kSameBytes{1};
  const auto now = clock_.monotonic();
  const auto known = forgotten_.find(object_key);
  if (known != forgotten_.end() && now - known->second < kSuspectFor)
    return now - known->second < kSameBytes;
  if (!forget_bytes_ || !forget_bytes_(object_key)) return false;
  std::erase_if(forgotten_, [&](const auto& one) { return now - one.second >= kSuspectFor; });
  forgotten_.insert_or_assign(std::string(object_key), now);
  return true;
}

std::set<std::string> SegmentOpener::suspects() const {
  std::set<std::string> keys;
  const base::MutexLock lock(mutex_);
  for (const auto& [key, message] : damaged_) keys.insert(key);
  for (const auto& [key, time] : forgotten_)
    if (clock_.monotonic() - time < kSuspectFor) keys.insert(key);
  return keys;
}

void SegmentOpener::note_damage(const std::string& object_key) {
  const base::MutexLock lock(mutex_);
  if (damaged_.size() < kNotedMax)
    damaged_.try_emplace(object_key, "segment " + object_key + " is damaged");
}

void SegmentOpener::forget_damage(const std::string& object_key) {
  if (forget_bytes_) forget_bytes_(object_key);
  const base::MutexLock lock(mutex_);
  const auto open = std::find_if(recent_.begin(), recent_.end(), [&](const Recent::Entry& entry) {
    return entry.value.object_key == object_key;
  });
  if (open != recent_.end()) drop(open);
  damaged_.erase(object_key);
  unopened_.erase(object_key);
  forgotten_.erase(object_key);
}

std::map<std::string, std::string> SegmentOpener::damaged() const {
  const base::MutexLock lock(mutex_);
  return damaged_;
}

}  // namespace lynxdb::scan
