#include "query/scan/segment_opener.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>
#include <vector>

#include "storage/store/object_source.h"

namespace lynxdb::scan {
namespace {

constexpr std::size_t kNotedMax = 1000;
constexpr std::chrono::minutes kSuspectFor{10};

}  // namespace

std::shared_ptr<const segment::SegmentReader> SegmentOpener::known(
    const metadata::SegmentEntry& entry) {
  base::MutexLock lock(mutex_);
  const auto found = by_id_.find(entry.id);
  if (found == by_id_.end() || found->second->object_key != entry.object_key) return nullptr;
  // Its disk failed it: perhaps it was for a moment.
  if (!found->second->reader->check_source()) return nullptr;
  recent_.splice(recent_.begin(), recent_, found->second);
  found->second->was_opened = true;
  return found->second->reader;
}

Result<std::shared_ptr<const segment::SegmentReader>> SegmentOpener::open_anew(
    const metadata::SegmentEntry& entry) {
  auto bytes = TRY(open_bytes_(entry));
  if (bytes->size() != entry.size_bytes) {
    return Error{ErrorCode::kCorruption,
                 fmt::format("{} has {} bytes, the manifest says {}", entry.object_key,
                             bytes->size(), entry.size_bytes)};
  }
  auto reader = TRY(segment::SegmentReader::open(std::move(bytes)));
  if (reader->footer().rows != entry.rows) {
    return Error{ErrorCode::kCorruption,
                 fmt::format("{} has {} rows, the manifest says {}", entry.object_key,
                             reader->footer().rows, entry.rows)};
  }
  return reader;
}

// Two threads may open one segment at the same time: both readers are good, one is kept.
Result<std::shared_ptr<const segment::SegmentReader>> SegmentOpener::open(
    const metadata::SegmentEntry& entry) {
  if (auto reader = known(entry)) return reader;
  auto opened = open_anew(entry);
  base::MutexLock lock(mutex_);
  if (!opened) {
    if (opened.error().code == ErrorCode::kCorruption && unopened_.size() < kNotedMax)
      unopened_.insert(entry.object_key);
    return opened;
  }
  const auto reader = *std::move(opened);
  if (unopened_.erase(entry.object_key) > 0) damaged_.erase(entry.object_key);
  if (const auto old = by_id_.find(entry.id); old != by_id_.end()) drop(old->second);
  std::size_t chunks = 0;
  for (const segment::RowGroup& group : reader->footer().row_groups) chunks += group.columns.size();
  recent_.push_front(
      {.id = entry.id, .object_key = entry.object_key, .reader = reader, .chunks = chunks});
  by_id_[entry.id] = recent_.begin();
  chunks_ += chunks;
  while (is_overfull()) drop(std::prev(recent_.end()));
  return reader;
}

bool SegmentOpener::is_open(const metadata::SegmentEntry& entry) const {
  const base::MutexLock lock(mutex_);
  return by_id_.contains(entry.id);
}

void SegmentOpener::close_all() {
  const base::MutexLock lock(mutex_);
  while (!recent_.empty()) drop(recent_.begin());
}

void SegmentOpener::release_unlisted(const metadata::Segments& listed) {
  std::vector<Open> released;  // Unmapping and removing files can be slow: not under the lock.
  {
    const base::MutexLock lock(mutex_);
    for (auto next = recent_.begin(); next != recent_.end();) {
      const auto open = next++;
      const bool is_used = std::exchange(open->was_opened, false) || open->reader.use_count() > 1;
      if (is_used || listed.contains(open->id)) continue;
      released.push_back(*open);
      drop(open);
    }
  }
  if (!forget_bytes_) return;
  for (const Open& open : released) forget_bytes_(open.object_key);
}

bool SegmentOpener::is_overfull() const {
  return recent_.size() > kReadersMax &&
         (remote_ == nullptr || recent_.size() > kRemoteReadersMax || chunks_ > kRemoteChunksMax);
}

void SegmentOpener::drop(std::list<Open>::iterator open) {
  chunks_ -= open->chunks;
  by_id_.erase(open->id);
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
  const auto open = std::ranges::find(recent_, object_key, &Open::object_key);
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
