#include <algorithm>
#include <array>
#include <limits>
#include <numeric>

#include "platform/base/hash.h"
#include "storage/segment/encoding/bit_packing.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/integers_format.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/residuals.h"

namespace lynxdb::segment {
namespace {

using Values = std::span<const std::int64_t>;

// Dictionaries larger than this are rarely smaller than frames, and finding out takes time.
constexpr std::size_t kDistinctMax = 1024;
constexpr unsigned kPatchRowBits = 10;  // Of a position within a block of 1024.

// --- Blocks --------------------------------------------------------------------------------------

// How to pack one block: values of up to `width` bits, and the bits above as patches.
struct Plan {
  unsigned width = 0;
  unsigned patch_width = 0;
  std::size_t patches = 0;
  std::size_t bits = 0;
};

Plan plan_for(std::span<const std::uint64_t> values) {
  // Neighbours are mostly of one width: with one counter each would wait for the one before.
  constexpr std::size_t kCounters = 4;
  std::array<std::array<std::uint16_t, 65>, kCounters> counted{};
  for (std::size_t i = 0; i < values.size(); ++i) ++counted[i % kCounters][bit_width(values[i])];
  std::array<std::size_t, 65> of_width{};
  for (const auto& counts : counted)
    for (std::size_t width = 0; width < counts.size(); ++width) of_width[width] += counts[width];
  unsigned widest = 64;
  while (widest > 0 && of_width[widest] == 0) --widest;
  Plan best{widest, 0, 0, values.size() * widest};
  std::size_t above = 0;
  for (unsigned width = widest; width-- > 0;) {
    above += of_width[width + 1];
    // Patches are put in one by one: many of them would cost more time than they save space.
    if (above > values.size() / 16) break;
    const std::size_t bits = values.size() * width + above * (kPatchRowBits + widest - width) + 16;
    if (bits < best.bits) best = {width, widest - width, above, bits};
  }
  return best;
}

void put_packed_block(std::span<const std::uint64_t> values, const Plan& plan, std::string& out) {
  if (plan.patches == 0) return pack(values, plan.width, out);
  const std::uint64_t mask =
      plan.width >= 64 ? ~std::uint64_t{0} : (std::uint64_t{1} << plan.width) - 1;
  std::vector<std::uint64_t> low(values.size());
  std::vector<std::uint64_t> rows;
  std::vector<std::uint64_t> high;
  for (std::size_t i = 0; i < values.size(); ++i) {
    low[i] = values[i] & mask;
    if (low[i] == values[i]) continue;
    rows.push_back(i);
    high.push_back(values[i] >> plan.width);
  }
  pack(low, plan.width, out);
  pack(rows, kPatchRowBits, out);
  pack(high, plan.patch_width, out);
}

void put_plan(const Plan& plan, std::string& out) {
  base::put_fixed(static_cast<std::uint8_t>(plan.width), out);
  base::put_fixed(static_cast<std::uint8_t>(plan.patch_width), out);
  base::put_fixed(static_cast<std::uint16_t>(plan.patches), out);
}

// Counted from the smallest one, in units of the greatest common divisor of all distances.
using Scaled = ScaledIntegers;

Scaled scaled(Values values) {
  Scaled result;
  std::int64_t least = values.front();
  for (const std::int64_t value : values) least = std::min(least, value);
  result.origin = static_cast<std::uint64_t>(least);
  result.values.resize(values.size());
  for (std::size_t i = 0; i < values.size(); ++i)
    result.values[i] = static_cast<std::uint64_t>(values[i]) - result.origin;
  std::uint64_t divisor = 0;
  for (const std::uint64_t distance : result.values) {
    if (divisor == 1) break;
    if (divisor == 0 || distance % divisor != 0) divisor = std::gcd(divisor, distance);
  }
  result.scale = std::max<std::uint64_t>(divisor, 1);
  if (result.scale != 1)
    for (std::uint64_t& distance : result.values) distance /= result.scale;
  return result;
}

// The distances within a block, from its base or from one value to the next.
struct BlockValues {
  std::uint64_t base = 0;
  std::uint64_t step = 0;
  std::vector<std::uint64_t> values;
};

void frame(std::span<const std::uint64_t> values, BlockValues& result) {
  std::uint64_t least = values.front();
  for (const std::uint64_t value : values) least = std::min(least, value);
  result.base = least;
  result.values.resize(values.size());
  for (std::size_t i = 0; i < values.size(); ++i) result.values[i] = values[i] - least;
}

void deltas(std::span<const std::uint64_t> values, BlockValues& result) {
  result.base = values.front();
  result.values.resize(values.size());
  std::int64_t least = values.size() > 1 ? std::numeric_limits<std::int64_t>::max() : 0;
  for (std::size_t i = 1; i < values.size(); ++i) {
    least = std::min(least, static_cast<std::int64_t>(values[i] - values[i - 1]));
  }
  const auto step = static_cast<std::uint64_t>(least);
  result.step = step;
  result.values[0] = 0;
  for (std::size_t i = 1; i < values.size(); ++i)
    result.values[i] = values[i] - values[i - 1] - step;
}

void split_block(const Scaled& from, std::size_t begin, std::uint8_t form, BlockValues& block) {
  const auto values =
      std::span(from.values).subspan(begin, std::min(kIntegerBlock, from.values.size() - begin));
  form == kDeltasForm ? deltas(values, block) : frame(values, block);
}

// Of many blocks a few tell which form is smaller.
std::uint8_t smaller_form(const Scaled& from) {
  constexpr std::size_t kBlocksTried = 4;
  const std::size_t blocks = (from.values.size() + kIntegerBlock - 1) / kIntegerBlock;
  const std::size_t stride = std::max<std::size_t>(blocks / kBlocksTried, 1) * kIntegerBlock;
  BlockValues block;
  const auto bytes_as = [&](std::uint8_t form) {
    std::size_t bytes = 0;
    for (std::size_t begin = 0; begin < from.values.size(); begin += stride) {
      split_block(from, begin, form, block);
      const Plan plan = plan_for(block.values);
      bytes += (form == kDeltasForm ? sizeof block.step : 0) +
               packed_bytes(block.values.size(), plan.width) +
               packed_bytes(plan.patches, kPatchRowBits) +
               packed_bytes(plan.patches, plan.patch_width);
    }
    return bytes;
  };
  return bytes_as(kDeltasForm) < bytes_as(kFramesForm) ? kDeltasForm : kFramesForm;
}

std::string blocks(const Scaled& from, std::uint8_t form) {
  std::string heads;
  std::string data;
  base::put_fixed(form, heads);
  base::put_fixed(from.origin, heads);
  base::put_varint(from.scale, heads);
  BlockValues block;
  for (std::size_t begin = 0; begin < from.values.size(); begin += kIntegerBlock) {
    split_block(from, begin, form, block);
    const Plan plan = plan_for(block.values);
    base::put_fixed(block.base, heads);
    if (form == kDeltasForm) base::put_fixed(block.step, heads);
    put_plan(plan, heads);
    put_packed_block(block.values, plan, data);
  }
  return heads + data;
}

// --- Other forms ---------------------------------------------------------------------------------

void put_simple(Values values, std::string& out);

// Empty when there are more than `distinct_max` values, or its codes alone take `bytes_max`.
std::string dictionary_form(Values values, std::size_t distinct_max, std::size_t bytes_max) {
  constexpr std::size_t kSlots = 4 * kDistinctMax;
  std::vector<std::uint16_t> slots(kSlots);  // Places in `found`, from 1.
  std::vector<std::int64_t> found;
  std::vector<std::uint64_t> codes;
  codes.reserve(values.size());
  for (const std::int64_t value : values) {
    std::size_t slot = base::mix64(static_cast<std::uint64_t>(value)) % kSlots;
    while (slots[slot] != 0 && found[slots[slot] - 1U] != value) slot = (slot + 1) % kSlots;
    if (slots[slot] == 0) {
      if (found.size() == distinct_max ||
          packed_bytes(values.size(), bit_width(found.size())) >= bytes_max)
        return {};
      found.push_back(value);
      slots[slot] = static_cast<std::uint16_t>(found.size());
    }
    codes.push_back(slots[slot] - 1U);
  }
  std::vector<std::int64_t> distinct = found;
  std::ranges::sort(distinct);
  for (std::int64_t& value : found)
    value = std::ranges::lower_bound(distinct, value) - distinct.begin();
  for (std::uint64_t& code : codes) code = static_cast<std::uint64_t>(found[code]);

  std::string out(1, static_cast<char>(kDictionaryForm));
  base::put_varint(distinct.size(), out);
  put_simple(distinct, out);
  const unsigned width = bit_width(distinct.size() - 1);
  base::put_fixed(static_cast<std::uint8_t>(width), out);
  pack(codes, width, out);
  return out;
}

bool is_constant(Values values) {
  return values.size() <= kFreeValuesMax &&
         std::all_of(values.begin(), values.end(),
                     [&](std::int64_t value) { return value == values.front(); });
}

std::string constant_form(Values values) {
  std::string out(1, static_cast<char>(kConstantForm));
  base::put_fixed(values.empty() ? 0 : values.front(), out);
  return out;
}

std::string simple_form(Values values) {
  if (is_constant(values)) return constant_form(values);
  const Scaled from = scaled(values);
  return blocks(from, smaller_form(from));
}

void put_simple(Values values, std::string& out) { out += simple_form(values); }

}  // namespace

void put_integers(Values values, std::string& out, const NumberOptions& options) {
  if (is_constant(values)) {
    out += constant_form(values);
    return;
  }
  const Scaled from = scaled(values);
  std::string best = blocks(from, smaller_form(from));
  // A run takes two numbers and a dictionary one for each entry: no gain in short runs of values.
  constexpr std::size_t kWorthTrying = 64;
  if (best.size() > kWorthTrying && values.size() <= kFreeValuesMax) {
    if (count_runs(values) <= values.size() / 4) {
      if (std::string runs = runs_form(kRunsForm, values, put_simple); runs.size() < best.size())
        best = std::move(runs);
    }
    // Frames are read faster: a dictionary must be worth it.
    const std::size_t bytes_max = best.size() / 10 * 9;
    std::string codes =
        dictionary_form(values, std::min(kDistinctMax, values.size() / 4), bytes_max);
    if (!codes.empty() && codes.size() < bytes_max) best = std::move(codes);
  }
  if (options.allows_residuals()) {
    if (const std::string residuals = encode_residuals(from, best.size(), options);
        !residuals.empty()) {
      options.version->require(ChunkVersion::kCompact);
      best = static_cast<char>(kResidualsForm) + residuals;
    }
  }
  out += best;
}

}  // namespace lynxdb::segment
