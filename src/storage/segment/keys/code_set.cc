#include "storage/segment/keys/code_set.h"

#include <algorithm>
#include <numeric>
#include <span>

namespace lynxdb::segment::keys {
namespace {

constexpr unsigned kRadixBits = 11;
constexpr std::uint32_t kRadix = 1U << kRadixBits;

// Overwrites `codes`.
void radix_sort(std::span<std::uint32_t> codes, std::span<std::uint32_t> out) {
  std::array<std::array<std::uint32_t, kRadix>, 3> next{};
  for (const std::uint32_t code : codes) {
    ++next[0][code % kRadix];
    ++next[1][code / kRadix % kRadix];
    ++next[2][code / kRadix / kRadix];
  }
  for (auto& counts : next) std::exclusive_scan(counts.begin(), counts.end(), counts.begin(), 0U);
  for (const std::uint32_t code : codes) out[next[0][code % kRadix]++] = code;
  for (const std::uint32_t code : out) codes[next[1][code / kRadix % kRadix]++] = code;
  for (const std::uint32_t code : codes) out[next[2][code / kRadix / kRadix]++] = code;
}

}  // namespace

std::vector<std::uint32_t> CodeSet::sorted() {
  std::vector<std::uint32_t> result(codes_.size());
  if (!codes_.empty()) radix_sort(codes_, result);
  result.erase(std::unique(result.begin(), result.end()), result.end());
  clear();
  return result;
}

void CodeSet::clear() {
  recent_.fill(0);
  recent_[0] = 1;  // The slot of 0, where 1 does not belong.
  codes_.clear();
}

}  // namespace lynxdb::segment::keys
