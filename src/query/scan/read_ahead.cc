#include "query/scan/read_ahead.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "query/scan/unit_ranges.h"

namespace lynxdb::scan {
namespace {

// In row groups beyond those of the slices that have begun.
constexpr std::size_t kFirstReach = 16;
constexpr std::size_t kFirstReachForFew = 1;
constexpr std::size_t kReachGrowth = 3;
constexpr std::size_t kReachMax = 4 * RemoteSegments::kRequestsMax;
// One row group with rows says nothing about the next: it may be the needle.
constexpr int kWithRowsMin = 2;
constexpr std::uint64_t kWholeIndexBytesMax = std::uint64_t{1} << 20U;

bool wants_few(const query::ScanRequest& request) {
  return request.rows_wanted > 0 || request.passing_wanted > 0 ||
         (request.limit && request.limit->order.empty());
}

}  // namespace

FootersAhead::FootersAhead(SegmentOpener& opener, std::vector<metadata::SegmentPtr> segments,
                           FetchAccount& account, std::function<bool()> must_stop)
    : opener_(opener), segments_(std::move(segments)), account_(account) {
  if (opener.remote() != nullptr) fetches_.emplace(opener.remote()->pool(), std::move(must_stop));
}

void FootersAhead::advance_to(const metadata::SegmentEntry& segment) {
  if (!fetches_ || reached_ == segments_.size() || segments_[reached_]->id != segment.id) return;
  const std::size_t end = std::min(segments_.size(), ++reached_ + kReachMax);
  for (; planned_ < end; ++planned_) {
    const metadata::SegmentEntry& entry = *segments_[planned_];
    if (opener_.is_open(entry)) continue;
    fetches_->add([this, &entry]() -> Result<> {
      const FetchScope scope(account_, FetchScope::Reader::kAhead);
      TRY(opener_.open(entry));
      return {};
    });
  }
}

ReadAhead::ReadAhead(RemoteSegments& remote, const query::ScanRequest& request,
                     std::span<const Unit> units, std::span<const TimeSlice> slices,
                     FetchAccount& account, std::function<bool()> must_stop)
    : cache_(remote.cache()),
      request_(request),
      units_(units),
      account_(account),
      bytes_max_(remote.ahead_bytes_max()),
      items_(units.size()),
      reach_(wants_few(request) ? kFirstReachForFew : kFirstReach),
      fetches_(remote.pool(), std::move(must_stop)) {
  std::vector<bool> is_listed(units.size());
  for (const TimeSlice& slice : slices) {
    for (const std::uint32_t i : slice.units) {
      if (is_listed[i] || !is_remote(i)) continue;
      is_listed[i] = true;
      order_.push_back(i);
    }
    needed_by_.push_back(order_.size());
  }
}

bool ReadAhead::is_remote(std::uint32_t unit) const {
  return units_[unit].reader != nullptr && !units_[unit].is_staged;
}

void ReadAhead::begin_slice(std::size_t slice) {
  const base::MutexLock lock(mutex_);
  needed_ = std::max(needed_, needed_by_[slice]);
  // As long as events in memory suffice, the object store is left alone.
  if (needed_ > 0) advance();
}

void ReadAhead::scanned(std::uint32_t unit, bool had_rows) {
  if (!is_remote(unit)) return;
  const base::MutexLock lock(mutex_);
  set_bytes(unit, 0);
  if (std::exchange(items_[unit].is_scanned, true)) return;
  had_rows_ = static_cast<std::uint16_t>(had_rows_ << 1U | (had_rows ? 1U : 0U));
  // Who has found some of a few rows may be content with them: the next slice tells.
  reach_ = std::min(kReachMax, reach_ + (had_rows && wants_few(request_) ? 1 : kReachGrowth));
  if (!had_rows || !wants_few(request_)) advance();
}

void ReadAhead::come_back(std::uint32_t unit) {
  if (!is_remote(unit)) return;
  const base::MutexLock lock(mutex_);
  set_bytes(unit, 0);
  items_[unit] = {};
  late_.push_back(unit);
  advance_late();
}

void ReadAhead::passed(std::uint32_t unit) {
  const base::MutexLock lock(mutex_);
  set_bytes(unit, 0);
  items_[unit].is_scanned = true;
  advance_late();
}

void ReadAhead::advance_late() {
  for (; !late_.empty() && bytes_ < 2 * bytes_max_; late_.pop_front()) plan(late_.front(), true);
}

void ReadAhead::advance() {
  const bool with_rest = std::popcount(had_rows_) >= kWithRowsMin;
  // What is nearest comes first, even if first parts further on have taken all the room.
  for (; with_rest && rest_planned_ < planned_ && bytes_ < 2 * bytes_max_; ++rest_planned_)
    plan(order_[rest_planned_], true);
  const std::size_t end = std::min(order_.size(), needed_ + reach_);
  for (; planned_ < end && bytes_ < bytes_max_; ++planned_) plan(order_[planned_], with_rest);
}

void ReadAhead::set_bytes(std::uint32_t unit, std::uint64_t bytes) {
  Item& item = items_[unit];
  if (item.is_scanned) return;
  bytes_ = bytes_ - std::exchange(item.bytes, bytes) + bytes;
}

void ReadAhead::plan(std::uint32_t i, bool with_rest) {
  Item& item = items_[i];
  if (item.is_scanned || item.has_rest) return;
  item.has_rest = with_rest || !picks_rows(request_);
  const Unit& unit = units_[i];
  std::vector<io::ByteRange> ranges = column_ranges(unit, request_, item.has_rest);
  for (const io::ByteRange& index : index_ranges(unit, request_)) ranges.push_back(index);
  const std::uint64_t missing = cache_.missing_bytes(object_of(unit), ranges);
  if (missing == 0) return;
  set_bytes(i, std::max(item.bytes, missing));
  fetches_.add([this, i, with_rest = item.has_rest] { return fetch(i, with_rest); });
}

Result<> ReadAhead::fetch(std::uint32_t i, bool with_rest) {
  {
    const base::MutexLock lock(mutex_);
    if (items_[i].is_scanned) return {};
  }
  const Unit& unit = units_[i];
  FetchScope scope(account_, FetchScope::Reader::kAhead);
  if (std::vector<io::ByteRange> indexes = index_ranges(unit, request_); !indexes.empty()) {
    // Pages are asked for in several rounds, and lie all over an index: small ones come whole.
    std::erase_if(indexes, [](io::ByteRange index) { return index.size > kWholeIndexBytesMax; });
    const std::uint64_t index_bytes = cache_.missing_bytes(object_of(unit), indexes);
    TRY(cache_.fetch(object_of(unit), indexes, &scope));
    if (!TRY(indexes_leave_rows(unit, request_))) {
      const base::MutexLock lock(mutex_);
      set_bytes(i, index_bytes);
      return {};
    }
  }
  return cache_.fetch(object_of(unit), column_ranges(unit, request_, with_rest), &scope);
}

}  // namespace lynxdb::scan
