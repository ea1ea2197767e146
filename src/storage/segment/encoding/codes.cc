#include "storage/segment/encoding/codes.h"

#include <algorithm>
#include <array>

#include "platform/base/byte_block.h"
#include "storage/segment/encoding/bit_packing.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {
namespace {

constexpr std::uint8_t kPacked = 0;
constexpr std::uint8_t kRuns = 1;
constexpr std::uint8_t kPlanes = 2;

LYNXDB_INLINE std::uint32_t largest(std::span<const std::uint32_t> codes) {
  std::uint32_t most = 0;
  for (const std::uint32_t code : codes) most = std::max(most, code);
  return most;
}

std::uint32_t largest_plain(std::span<const std::uint32_t> codes) { return largest(codes); }

LYNXDB_TARGET_AVX2 std::uint32_t largest_avx2(std::span<const std::uint32_t> codes) {
  return largest(codes);
}

std::string packed_form(std::span<const std::uint32_t> codes) {
  std::uint32_t bits = 0;
  for (const std::uint32_t code : codes) bits |= code;
  // Beyond what may be had for nothing, codes take a bit even when all are 0.
  const unsigned width = std::max(bit_width(bits), codes.size() > kFreeValuesMax ? 1U : 0U);
  std::string out(1, static_cast<char>(kPacked));
  base::put_fixed(static_cast<std::uint8_t>(width), out);
  pack(std::vector<std::uint64_t>(codes.begin(), codes.end()), width, out);
  return out;
}

// Empty unless it is smaller than `bytes_max`.
std::string planes_form(std::span<const std::uint32_t> codes, std::size_t bytes_max) {
  if (bytes_max == 0 || codes.size() > kFreeValuesMax) return {};
  if (codes.size() > 2 * kPlaneTrial &&
      !planes_may_fit(codes.subspan(codes.size() / 2, kPlaneTrial), codes.size(), bytes_max))
    return {};
  const std::string planes = byte_planes_of(codes);
  return planes.size() < bytes_max ? static_cast<char>(kPlanes) + planes : std::string();
}

}  // namespace

Result<> unpack_at(const Payload& packed, unsigned width, std::size_t count,
                   std::span<const std::uint32_t> places, std::span<std::uint32_t> out) {
  // A whole group costs about as much as so many single values.
  constexpr std::size_t kSinglesPerGroup = 8;
  const auto values_from = [&](std::size_t first) { return std::min(kPackedGroup, count - first); };
  const auto group_from = [&](std::size_t first) {
    return packed.part(packed_bytes(first, width), packed_bytes(values_from(first), width));
  };
  std::size_t end = 0;
  for (const std::uint32_t place : places) {
    if (place < end) continue;
    end = (place / kPackedGroup + 1) * kPackedGroup;
    group_from(end - kPackedGroup).want();
  }
  std::array<std::uint32_t, kPackedGroup> values;
  for (std::size_t i = 0; i < places.size();) {
    const std::size_t first = places[i] / kPackedGroup * kPackedGroup;
    const std::size_t size = values_from(first);
    const std::string_view group = TRY(group_from(first).read());
    end = first + size;
    if (i + kSinglesPerGroup < places.size() && places[i + kSinglesPerGroup] < end) {
      unpack(group, width, std::span(values).first(size));
      for (; i < places.size() && places[i] < end; ++i) out[i] = values[places[i] - first];
    }
    for (; i < places.size() && places[i] < end; ++i)
      out[i] = static_cast<std::uint32_t>(packed_at(group, width, size, places[i] - first));
  }
  return {};
}

void put_codes(std::span<const std::uint32_t> codes, std::string& out,
               const NumberOptions& options) {
  std::string best = packed_form(codes);
  if (codes.size() <= kFreeValuesMax && count_runs(codes) <= codes.size() / 8) {
    std::string runs =
        runs_form(kRuns, codes, [](const auto& all, auto& to) { put_integers(all, to); });
    if (runs.size() < best.size()) best = std::move(runs);
  }
  if (options.allows_residuals()) {
    std::string planes = planes_form(codes, options.plane_bytes_max(codes.size(), best.size()));
    if (!planes.empty()) {
      options.version->require(ChunkVersion::kCompact);
      best = std::move(planes);
    }
  }
  out += best;
}

Result<Codes> Codes::parse(ChunkInput& in, std::size_t count, std::uint64_t limit) {
  Codes result;
  result.count_ = count;
  result.limit_ = limit;
  const auto form = in.fixed<std::uint8_t>();
  if (in.failed() || form > kPlanes) return corrupt("unknown form of codes");
  if (form == kPlanes) {
    result.planes_ = TRY(BytePlanes::parse(in, count, sizeof(std::uint32_t)));
    return result;
  }
  if (form == kPacked) {
    result.width_ = in.fixed<std::uint8_t>();
    if (result.width_ > 32) return corrupt("codes of impossible width");
    if (result.width_ == 0 && count > kFreeValuesMax) return corrupt("too many codes");
    result.packed_ = in.payload(packed_bytes(count, result.width_));
    if (in.failed()) return corrupt("codes end early");
    return result;
  }
  const std::uint64_t runs = in.varint();
  if (in.failed() || runs > count || count > kFreeValuesMax) {
    return corrupt("an impossible number of runs");
  }
  const std::vector<std::int64_t> values = TRY(Integers::take(in, runs));
  for (const std::int64_t value : values) {
    if (value < 0 || static_cast<std::uint64_t>(value) >= limit) {
      return corrupt("a code outside of its dictionary");
    }
    result.run_codes_.push_back(static_cast<std::uint32_t>(value));
  }
  result.run_ends_ = TRY(Integers::take_run_ends(in, runs, count));
  return result;
}

Result<std::vector<std::uint32_t>> Codes::checked(std::vector<std::uint32_t> codes) const {
  const std::uint32_t most = base::has_avx2() ? largest_avx2(codes) : largest_plain(codes);
  if (!codes.empty() && most >= limit_) return corrupt("a code outside of its dictionary");
  return codes;
}

Result<std::vector<std::uint32_t>> Codes::first_in_planes(std::size_t count) const {
  std::vector<std::uint32_t> codes(
      std::min(count_, (count + kPlanePage - 1) / kPlanePage * kPlanePage));
  for (std::size_t page = 0; page * kPlanePage < codes.size(); ++page) planes_->want_page(page);
  for (std::size_t page = 0; page * kPlanePage < codes.size(); ++page)
    TRY(planes_->decode_page(page, &codes[page * kPlanePage]));
  return checked(std::move(codes));
}

Result<std::vector<std::uint32_t>> Codes::at_in_planes(std::span<const std::uint32_t> rows) const {
  std::vector<std::uint32_t> codes(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i)
    if (i == 0 || rows[i] / kPlanePage != rows[i - 1] / kPlanePage)
      planes_->want_page(rows[i] / kPlanePage);
  std::array<std::uint32_t, kPlanePage> of_page;
  for (std::size_t i = 0; i < rows.size();) {
    const std::size_t page = rows[i] / kPlanePage;
    TRY(planes_->decode_page(page, of_page.data()));
    for (; i < rows.size() && rows[i] / kPlanePage == page; ++i)
      codes[i] = of_page[rows[i] % kPlanePage];
  }
  return checked(std::move(codes));
}

Result<std::vector<std::uint32_t>> Codes::first(std::size_t count) const {
  if (planes_) return first_in_planes(count);
  count = std::min(count_, (count + kPackedGroup - 1) / kPackedGroup * kPackedGroup);
  std::vector<std::uint32_t> codes(count);
  if (run_codes_.empty()) {
    unpack(TRY(packed_.part(0, packed_bytes(count, width_)).read()), width_, std::span(codes));
  } else {
    for (std::size_t run = 0, row = 0; row < count; ++run) {
      for (const std::size_t end = std::min<std::size_t>(run_ends_[run], count); row < end; ++row)
        codes[row] = run_codes_[run];
    }
  }
  return checked(std::move(codes));
}

Result<std::vector<std::uint32_t>> Codes::at(std::span<const std::uint32_t> rows) const {
  if (planes_) return at_in_planes(rows);
  std::vector<std::uint32_t> codes(rows.size());
  if (run_codes_.empty()) {
    TRY(unpack_at(packed_, width_, count_, rows, codes));
    return checked(std::move(codes));
  }
  std::size_t run = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    while (rows[i] >= run_ends_[run]) ++run;
    codes[i] = run_codes_[run];
  }
  return checked(std::move(codes));
}

Result<std::vector<std::uint32_t>> Codes::places_of(std::span<const std::uint32_t> wanted) const {
  constexpr std::size_t kComparedAtOnce = 128;
  const std::vector<std::uint32_t> codes = TRY(all());
  std::vector<std::uint32_t> places;
  for (std::size_t begin = 0; begin < count_; begin += kComparedAtOnce) {
    const auto some = std::span(codes).subspan(begin, std::min(kComparedAtOnce, count_ - begin));
    std::uint32_t found = 0;
    for (const std::uint32_t one : wanted)
      for (const std::uint32_t code : some) found += code == one ? 1 : 0;
    for (std::size_t at = begin; found > 0; ++at) {
      if (std::ranges::find(wanted, codes[at]) == wanted.end()) continue;
      places.push_back(static_cast<std::uint32_t>(at));
      --found;
    }
  }
  return places;
}

}  // namespace lynxdb::segment
