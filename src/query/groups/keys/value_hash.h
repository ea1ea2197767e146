// Hashes of text forms: 500, 500.0 and "500" have one. Nodes exchange them in the states of dc.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "data/event/column.h"
#include "platform/base/hash.h"
#include "query/groups/keys/canonical.h"

namespace lynxdb::query {

inline std::uint64_t value_hash(std::int64_t v) {
  // mix64(0) is 0; an offset keeps small ints, the likeliest of all, well spread.
  return base::mix64(static_cast<std::uint64_t>(v) + 0x9e3779b97f4a7c15ULL);
}

inline std::uint64_t value_hash(std::string_view text) {
  if (const auto number = canonical_int(text)) return value_hash(*number);
  return base::xxh3(text);
}

std::uint64_t float_hash(double v, std::uint8_t fraction_digits);

// Of null: 0.
std::uint64_t value_hash(event::ValueView scalar);

// The hash of several keys, one after the other from 0.
inline std::uint64_t with_key_hash(std::uint64_t before, std::uint64_t key) {
  return (before ^ key) * 0x9e3779b97f4a7c15ULL + (before >> 29U);
}

// Takes row i of `key`, which holds no lists, into hashes[i] by with_key_hash().
void add_key_hashes(const event::Column& key, std::span<std::uint64_t> hashes);

}  // namespace lynxdb::query
