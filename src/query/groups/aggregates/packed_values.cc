#include "query/groups/aggregates/packed_values.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {
namespace {

constexpr std::array kPackingScales = {1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6};

bool packs_exactly(double value, double scale) {
  constexpr double kExactUnitsMax = 1e15;
  return std::abs(value * scale) < kExactUnitsMax && std::round(value * scale) / scale == value;
}

}  // namespace

void pack_percentile_state(std::string& state) {
  std::string_view bytes = state;
  const Result<std::uint64_t> tag = get_varint(bytes);
  if (!tag || *tag < 2 || *tag >= kPackedValuesTag) return;
  std::vector<double> values;
  while (values.size() + 1 < *tag) {
    const Result<double> value = get_float(bytes);
    if (!value) return;
    values.push_back(*value);
  }
  const auto* const scale = std::ranges::find_if(kPackingScales, [&](double each) {
    return std::ranges::all_of(values, [each](double v) { return packs_exactly(v, each); });
  });
  if (scale == kPackingScales.end()) return;
  std::ranges::sort(values);
  state.clear();
  put_varint(kPackedValuesTag, state);
  put_varint(static_cast<std::uint64_t>(scale - kPackingScales.begin()), state);
  std::uint64_t previous = 0;
  for (auto run = values.begin(); run != values.end();) {
    const auto end = std::upper_bound(run, values.end(), *run);
    const auto units = static_cast<std::uint64_t>(std::llround(*run * *scale));
    put_varint(static_cast<std::uint64_t>(end - run), state);
    put_varint(units - previous, state);
    previous = units;
    run = end;
  }
  put_varint(0, state);
}

Result<std::vector<double>> unpack_values(std::string_view& bytes) {
  const std::uint64_t decimals = TRY(get_varint(bytes));
  if (decimals >= kPackingScales.size()) return corrupt_state();
  std::vector<double> values;
  std::uint64_t units = 0;
  while (const std::uint64_t count = TRY(get_varint(bytes))) {
    if (count > kGroupValuesMax - values.size()) return corrupt_state();
    units += TRY(get_varint(bytes));
    values.insert(values.end(), count,
                  static_cast<double>(static_cast<std::int64_t>(units)) / kPackingScales[decimals]);
  }
  return values;
}

}  // namespace lynxdb::query
