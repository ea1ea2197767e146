// An array that grows without moving what it has: to double one of many megabytes would take long,
// and twice its memory.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace lynxdb::base {

// As std::vector, where the names are the same. Elements stay where they are once there are more
// than kChunk; a shorter array is one piece of memory, and moves when it grows.
template <typename T>
class ChunkedArray {
 public:
  static constexpr std::size_t kChunk = 16U << 10U;

  std::size_t size() const { return size_; }
  std::size_t capacity() const { return capacity_; }
  T& operator[](std::size_t i) { return chunks_[i / kChunk][i % kChunk]; }
  const T& operator[](std::size_t i) const { return chunks_[i / kChunk][i % kChunk]; }
  // All elements, side by side; null when there are several chunks, or none.
  T* flat() { return chunks_.size() == 1 ? chunks_[0].get() : nullptr; }

  // Never fewer than there are.
  void resize(std::size_t size) {
    if (size > capacity_) grow(size);
    size_ = std::max(size, size_);
  }
  void push_back(T element) {
    resize(size_ + 1);
    (*this)[size_ - 1] = std::move(element);
  }

 private:
  // Elements beyond size_ are as they were made.
  void grow(std::size_t size) {
    if (capacity_ < kChunk) {
      capacity_ = std::min(kChunk, std::bit_ceil(size));
      auto first = std::make_unique<T[]>(capacity_);
      if (!chunks_.empty()) std::move(chunks_[0].get(), chunks_[0].get() + size_, first.get());
      chunks_.clear();
      chunks_.push_back(std::move(first));
    }
    for (; capacity_ < size; capacity_ += kChunk) chunks_.push_back(std::make_unique<T[]>(kChunk));
  }

  std::vector<std::unique_ptr<T[]>> chunks_;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;
};

}  // namespace lynxdb::base
