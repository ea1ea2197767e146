#include "query/groups/keys/decimal_units.h"

#include <algorithm>
#include <array>
#include <bit>

#include "platform/base/byte_block.h"

namespace lynxdb::query {
namespace {

LYNXDB_INLINE void scale_to_units(std::span<const double> values, double scale,
                                  std::uint32_t* units) {
  constexpr auto kLimit = static_cast<double>(DecimalUnits::kNone);
  for (std::size_t i = 0; i < values.size(); ++i) {
    const double scaled = values[i] * scale + 0.5;
    const double positive = scaled > 0 ? scaled : 0;
    const auto whole = static_cast<std::int32_t>(positive < kLimit ? positive : kLimit);
    const bool is_exact = std::bit_cast<std::uint64_t>(static_cast<double>(whole) / scale) ==
                          std::bit_cast<std::uint64_t>(values[i]);
    units[i] = is_exact ? static_cast<std::uint32_t>(whole) : DecimalUnits::kNone;
  }
}

void units_plain(std::span<const double> values, double scale, std::uint32_t* units) {
  scale_to_units(values, scale, units);
}

LYNXDB_TARGET_AVX2 void units_avx2(std::span<const double> values, double scale,
                                   std::uint32_t* units) {
  scale_to_units(values, scale, units);
}

}  // namespace

void DecimalUnits::learn(std::span<const double> values) {
  constexpr std::size_t kSampleMin = 32;
  std::array<std::uint32_t, 128> units{};
  if (values.size() < kSampleMin) return;
  has_learnt_ = true;
  const std::span<const double> sample = values.first(std::min(values.size(), units.size()));
  std::size_t most = sample.size() / 2;
  for (const double scale : {1.0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6}) {
    units_plain(sample, scale, units.data());
    const std::size_t fitting =
        sample.size() - static_cast<std::size_t>(std::ranges::count(units, kNone));
    if (fitting <= most) continue;
    units_per_one_ = scale;
    most = fitting + sample.size() / 16;  // A few odd ones are not worth another digit.
  }
}

bool DecimalUnits::find(std::span<const double> values, std::uint32_t* units) {
  if (!has_learnt_) learn(values);
  if (units_per_one_ == 0) return false;
  (base::has_avx2() ? units_avx2 : units_plain)(values, units_per_one_, units);
  return true;
}

}  // namespace lynxdb::query
