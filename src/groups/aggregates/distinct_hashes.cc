#include "groups/aggregates/distinct_hashes.h"

#include <bit>
#include <utility>

#include "groups/keys/byte_codec.h"

namespace lynxdb::query {

void DistinctHashes::reserve(std::size_t hashes) {
  if (hashes <= room()) return;
  const std::size_t old_size = slots().size();
  const std::size_t size = std::max<std::size_t>(4, std::bit_ceil((hashes * 8 + 4) / 5));
  const auto old = std::exchange(slots_, std::make_unique<std::uint64_t[]>(size));
  mask_ = static_cast<std::uint32_t>(size - 1);
  // To the front first: whether a slot is used is a branch that goes wrong half of the time.
  std::size_t used = 0;
  for (const std::uint64_t hash : std::span(old.get(), old_size)) {
    old[used] = hash;
    used += hash != 0 ? 1 : 0;
  }
  for (const std::uint64_t hash : std::span(old.get(), used)) {
    std::size_t slot = hash & mask_;
    while (slots_[slot] != 0) slot = (slot + 1) & mask_;
    slots_[slot] = hash;
  }
}

void DistinctHashes::become_sketch() {
  sketch_ = std::make_unique<HyperLogLog>();
  for (const std::uint64_t hash : slots())
    if (hash != 0) sketch_->add(hash);
  slots_.reset();
  mask_ = 0;
  size_ = 0;
}

void DistinctHashes::merge(const DistinctHashes& other, std::size_t exact_max) {
  if (other.sketch_) {
    if (!sketch_) become_sketch();
    return sketch_->merge(*other.sketch_);
  }
  // Hashes come in the order of slots: they would pile up at the front of a table that grows later.
  if (!sketch_) reserve(std::min<std::size_t>(size_ + other.size_, exact_max + 1));
  for (const std::uint64_t hash : other.slots())
    if (hash != 0) add(hash, exact_max);
}

void DistinctHashes::encode(std::string& out) const {
  put_varint(sketch_ ? 0 : size_ + 1, out);
  if (sketch_) return sketch_->encode(out);
  for (const std::uint64_t hash : slots())
    if (hash != 0) put_fixed(hash, out);
}

Result<> DistinctHashes::decode(std::string_view& bytes, std::size_t exact_max) {
  const std::uint64_t size = TRY(get_varint(bytes));
  if (size == 0) {
    become_sketch();
    return sketch_->decode(bytes);
  }
  if (size - 1 > std::min(exact_max, bytes.size() / sizeof(std::uint64_t))) return corrupt_state();
  reserve(size - 1);
  for (std::uint64_t i = 1; i < size; ++i) add(TRY(get_fixed(bytes)), exact_max);
  return {};
}

}  // namespace lynxdb::query
