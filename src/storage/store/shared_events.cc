#include "storage/store/shared_events.h"

#include <algorithm>
#include <ranges>
#include <tuple>
#include <utility>

namespace lynxdb::storage {

SharedEvents::SharedEvents(std::string bytes, EncodedSize size)
    : bytes_(std::make_shared<const std::string>(std::move(bytes))), size_(size) {}

SharedEventsPtr SharedEvents::encode(const event::EventBatch& batch) {
  std::string bytes;
  const EncodedSize size = put_events(batch, segment::Compression::kZstd, bytes);
  return std::make_shared<const SharedEvents>(std::move(bytes), size);
}

Result<SharedEventsPtr> SharedEvents::of(std::string bytes) {
  const EncodedSize size = TRY(check_encoded_events(bytes));
  if (size.rows == 0) return Error{ErrorCode::kCorruption, "shared events without rows"};
  return std::make_shared<const SharedEvents>(std::move(bytes), size);
}

std::size_t SharedEvents::plain_bytes(std::uint64_t rows) const {
  if (rows >= size_.rows) return size_.plain_bytes;
  return static_cast<std::size_t>(size_.plain_bytes * rows / size_.rows);
}

Result<event::EventBatch> SharedEvents::slice(std::uint64_t first_row, std::uint64_t rows) const {
  if (first_row > size_.rows || rows > size_.rows - first_row)
    return Error{ErrorCode::kCorruption, "a slice lies outside its events"};
  std::shared_ptr<const event::EventBatch> all;
  {
    const base::MutexLock lock(mutex_);
    if (decoded_ == nullptr)
      decoded_ = std::make_shared<const event::EventBatch>(TRY(take_events(*bytes_, bytes_)));
    all = decoded_;
  }
  return all->slice(static_cast<std::size_t>(first_row), static_cast<std::size_t>(rows));
}

std::vector<std::size_t> order_by_shared_events(std::span<const SliceOwner> owners) {
  std::vector<const SharedEvents*> seen{nullptr};
  std::vector<std::tuple<std::ptrdiff_t, std::uint32_t, std::size_t>> keys;
  keys.reserve(owners.size());
  for (const SliceOwner& owner : owners) {
    const std::ptrdiff_t group = std::ranges::find(seen, owner.events) - seen.begin();
    if (group == std::ssize(seen)) seen.push_back(owner.events);
    keys.emplace_back(group, group == 0 ? 0 : owner.partition.value(), keys.size());
  }
  std::ranges::sort(keys);
  return {std::from_range, std::views::elements<2>(keys)};
}

}  // namespace lynxdb::storage
