#include "storage/segment/encoding/payload.h"

#include <algorithm>
#include <span>

namespace lynxdb::segment {

Payload ChunkInput::payload(std::uint64_t size) {
  const std::size_t number = payloads_++;
  if (number / 8 >= moved_.size() ||
      ((static_cast<unsigned char>(moved_[number / 8]) >> (number % 8)) & 1U) == 0) {
    const std::string_view bytes = take(size);
    if (plan_ != nullptr) plan_->payloads.push_back({bytes});
    return Payload(bytes);
  }
  if (failed() || size > body_->size() - taken_) {
    fail();
    return {};
  }
  taken_ += size;
  return {*body_, {taken_ - size, size}};
}

void ChunkInput::keep_in_head(std::size_t first, std::size_t bytes_max) {
  if (plan_ == nullptr) return;
  const std::span payloads = std::span(plan_->payloads).subspan(first);
  std::size_t bytes = 0;
  for (const SplitPlan::Entry& payload : payloads) bytes += payload.bytes.size();
  if (bytes <= bytes_max) std::ranges::fill(payloads, SplitPlan::Entry());
}

}  // namespace lynxdb::segment
