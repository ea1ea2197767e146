#include "storage/segment/encoding/width_classes.h"

#include <algorithm>
#include <cstring>

#include "storage/segment/encoding/bit_packing.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {
namespace {

constexpr std::size_t kClassesMax = 1U << kClassBitsMax;
constexpr std::size_t kClassBlockBytesMax = kIntegerBlock * kClassWidthMax / 8;
// With room for the last load or store.
using ClassBlockBytes = std::array<char, kClassBlockBytesMax + sizeof(std::uint64_t)>;

// The widths that occur, ascending, and how many numbers have at most each.
struct WidthCounts {
  std::vector<std::uint8_t> widths;
  std::vector<std::size_t> up_to;
};

WidthCounts count_widths(std::span<const std::uint64_t> numbers) {
  std::array<std::size_t, kClassWidthMax + 1> counts{};
  for (const std::uint64_t number : numbers) ++counts[bit_width(number)];
  WidthCounts result;
  std::size_t seen = 0;
  for (std::size_t width = 0; width < counts.size(); ++width) {
    if (counts[width] == 0) continue;
    result.widths.push_back(static_cast<std::uint8_t>(width));
    result.up_to.push_back(seen += counts[width]);
  }
  return result;
}

}  // namespace

// best[k][i] is the cheapest way to store the numbers of up to widths[i] bits in k + 1 classes.
ClassPlan plan_classes(std::span<const std::uint64_t> numbers) {
  struct Choice {
    std::size_t bits = 0;
    std::size_t below = 0;  // The width of the class before, which may be the same.
  };
  const auto [widths, up_to] = count_widths(numbers);
  const std::size_t last = widths.size() - 1;
  std::array<std::array<Choice, kClassWidthMax + 1>, kClassesMax> best;
  for (std::size_t i = 0; i <= last; ++i) best[0][i] = {up_to[i] * widths[i], i};
  for (std::size_t k = 1; k < kClassesMax; ++k) {
    for (std::size_t i = 0; i <= last; ++i) {
      Choice choice{best[k - 1][i].bits, i};
      for (std::size_t below = 0; below < i; ++below) {
        const std::size_t bits = best[k - 1][below].bits + (up_to[i] - up_to[below]) * widths[i];
        if (bits < choice.bits) choice = {bits, below};
      }
      best[k][i] = choice;
    }
  }
  ClassPlan plan{.total_bits = SIZE_MAX};
  for (unsigned bits = 1; bits <= kClassBitsMax; ++bits) {
    const std::size_t total = best[(1U << bits) - 1][last].bits + bits * numbers.size();
    if (total < plan.total_bits) plan = {.bits = bits, .total_bits = total};
  }
  for (std::size_t k = 1U << plan.bits, i = last; k-- > 0; i = best[k][i].below)
    plan.widths[k] = widths[i];
  return plan;
}

void put_classes(std::span<const std::uint64_t> numbers, const ClassPlan& plan, std::string& out) {
  base::put_fixed(static_cast<std::uint8_t>(plan.bits), out);
  std::array<std::uint8_t, kClassWidthMax + 1> class_of{};
  for (std::size_t k = 0; k < 1U << plan.bits; ++k) base::put_fixed(plan.widths[k], out);
  for (std::size_t k = 1U << plan.bits; k-- > 0;)
    std::fill_n(class_of.begin(), plan.widths[k] + 1, static_cast<std::uint8_t>(k));
  std::array<std::uint64_t, kIntegerBlock> classes;
  ClassBlockBytes bytes;
  for (std::size_t first = 0; first < numbers.size(); first += kIntegerBlock) {
    const std::size_t size = std::min(kIntegerBlock, numbers.size() - first);
    std::size_t end = 0;
    std::uint64_t waiting = 0;  // Bits that make no whole byte yet.
    unsigned waiting_bits = 0;
    for (std::size_t i = 0; i < size; ++i) {
      classes[i] = class_of[bit_width(numbers[first + i])];
      waiting |= numbers[first + i] << waiting_bits;
      waiting_bits += plan.widths[classes[i]];
      std::memcpy(&bytes[end], &waiting, sizeof waiting);
      end += waiting_bits / 8;
      waiting >>= waiting_bits & ~7U;
      waiting_bits %= 8;
    }
    pack(std::span(classes).first(size), plan.bits, out);
    base::put_string({bytes.data(), end + (waiting_bits > 0 ? 1 : 0)}, out);
  }
}

Result<WidthClasses> WidthClasses::parse(ChunkInput& in, std::size_t count) {
  WidthClasses result;
  ClassPlan& plan = result.plan_;
  plan.bits = in.fixed<std::uint8_t>();
  if (plan.bits == 0 || plan.bits > kClassBitsMax)
    return corrupt("an impossible number of width classes");
  for (std::size_t k = 0; k < 1U << plan.bits; ++k) {
    plan.widths[k] = in.fixed<std::uint8_t>();
    if (plan.widths[k] > kClassWidthMax) return corrupt("a width class that is too wide");
  }
  for (std::size_t first = 0; first < count; first += kIntegerBlock) {
    Block& block = result.blocks_.emplace_back();
    block.classes = in.payload(packed_bytes(std::min(kIntegerBlock, count - first), plan.bits));
    block.numbers = in.payload(in.varint());
    if (in.failed() || block.numbers.size() > kClassBlockBytesMax)
      return corrupt("a block of width classes of impossible size");
  }
  return result;
}

Result<> WidthClasses::decode_block(std::size_t block, std::span<std::uint64_t> out) const {
  const std::string_view stored = TRY(blocks_[block].numbers.read());
  std::array<std::uint32_t, kIntegerBlock> classes;
  unpack(TRY(blocks_[block].classes.read()), plan_.bits, std::span(classes).first(out.size()));
  ClassBlockBytes bytes;
  std::fill_n(std::ranges::copy(stored, bytes.begin()).out, sizeof(std::uint64_t), 0);
  const auto widths = plan_.widths;
  std::array<std::uint64_t, kClassesMax> masks;
  for (std::size_t k = 0; k < kClassesMax; ++k) masks[k] = (std::uint64_t{1} << widths[k]) - 1;
  std::size_t bit = 0;
  for (std::size_t i = 0; i < out.size(); ++i) {
    std::uint64_t word = 0;
    // Damaged classes may ask for more bits than there are.
    std::memcpy(&word, &bytes[std::min(bit / 8, stored.size())], sizeof word);
    out[i] = word >> (bit % 8) & masks[classes[i]];
    bit += widths[classes[i]];
  }
  if ((bit + 7) / 8 != stored.size()) return corrupt("numbers that do not fill their block");
  return {};
}

}  // namespace lynxdb::segment
