#include "query/groups/aggregates/distinct_hashes.h"

#include <bit>
#include <utility>

#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {

std::size_t DistinctHashes::size() const {
  if (const auto* table = std::get_if<Table>(&kept_)) return table->size;
  return slots().size() - static_cast<std::size_t>(std::ranges::count(slots(), 0U));
}

std::uint64_t DistinctHashes::count(std::size_t exact_max) const {
  const auto* sketch = std::get_if<Sketch>(&kept_);
  return sketch != nullptr ? std::max<std::uint64_t>((*sketch)->estimate(), exact_max + 1) : size();
}

void DistinctHashes::reserve(std::size_t hashes) {
  auto* const table = std::get_if<Table>(&kept_);
  if (hashes <= (table != nullptr ? table->room() : slots().size())) return;
  const std::size_t size = std::bit_ceil((hashes * 8 + 4) / 5);
  Table larger{.slots = std::make_unique<std::uint64_t[]>(size),
               .mask = static_cast<std::uint32_t>(size - 1)};
  // To the front first: whether a slot is used is a branch that goes wrong half of the time.
  std::uint64_t* const old = table != nullptr ? table->slots.get() : std::get<Few>(kept_).data();
  std::size_t used = 0;
  for (const std::uint64_t hash : slots()) {
    old[used] = hash;
    used += hash != 0 ? 1 : 0;
  }
  for (const std::uint64_t hash : std::span(old, used)) larger.add(hash);
  kept_ = std::move(larger);
}

HyperLogLog& DistinctHashes::become_sketch() {
  if (!is_estimate()) {
    auto sketch = std::make_unique<HyperLogLog>();
    for (const std::uint64_t hash : slots())
      if (hash != 0) sketch->add(hash);
    kept_ = std::move(sketch);
  }
  return *std::get<Sketch>(kept_);
}

void DistinctHashes::merge(const DistinctHashes& other, std::size_t exact_max) {
  if (other.is_estimate()) return become_sketch().merge(*std::get<Sketch>(other.kept_));
  // Hashes come in the order of slots: they would pile up at the front of a table that grows later.
  if (!is_estimate() && std::holds_alternative<Table>(other.kept_))
    reserve(std::min(size() + other.size(), exact_max + 1));
  // Whether a slot is used, and whether its hash is new, are branches that would often go wrong.
  std::array<std::uint64_t, 64> missing;
  for (std::span<const std::uint64_t> rest = other.slots(); !rest.empty();) {
    const std::span<const std::uint64_t> some = rest.first(std::min(rest.size(), missing.size()));
    rest = rest.subspan(some.size());
    std::size_t used = 0;
    for (const std::uint64_t hash : some) {
      missing[used] = hash;
      used += hash != 0 ? 1 : 0;
    }
    std::size_t count = 0;
    for (const std::uint64_t hash : std::span(missing).first(used)) {
      missing[count] = hash;
      count += surely_has(hash) ? 0 : 1;
    }
    for (const std::uint64_t hash : std::span(missing).first(count)) add(hash, exact_max);
  }
}

void DistinctHashes::encode(std::string& out) const {
  put_varint(is_estimate() ? 0 : size() + 1, out);
  if (is_estimate()) return std::get<Sketch>(kept_)->encode(out);
  for (const std::uint64_t hash : slots())
    if (hash != 0) put_fixed(hash, out);
}

Result<> DistinctHashes::decode(std::string_view& bytes, std::size_t exact_max) {
  const std::uint64_t size = TRY(get_varint(bytes));
  if (size == 0) return become_sketch().decode(bytes);
  if (size - 1 > std::min(exact_max, bytes.size() / sizeof(std::uint64_t))) return corrupt_state();
  reserve(size - 1);
  for (std::uint64_t i = 1; i < size; ++i) add(TRY(get_fixed(bytes)), exact_max);
  return {};
}

}  // namespace lynxdb::query
