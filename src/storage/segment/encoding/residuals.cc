#include "storage/segment/encoding/residuals.h"

#include <algorithm>
#include <cstring>
#include <memory>

#include "storage/segment/encoding/bit_packing.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {
namespace {

constexpr std::uint8_t kOfSteps = 1;
constexpr std::uint8_t kZigzag = 2;
constexpr std::uint8_t kInPlanes = 4;

using ScaledValues = std::span<const std::uint64_t>;

// How scaled values become residuals.
struct Prediction {
  bool of_steps = false;
  bool zigzag = false;
  std::int64_t centre = 0;
  std::int64_t sign = 1;  // -1: all lie below the centre.

  std::uint64_t residual(std::int64_t number) const {
    const std::int64_t distance = (number - centre) * sign;
    const auto bits = static_cast<std::uint64_t>(distance);
    return zigzag ? bits << 1U ^ static_cast<std::uint64_t>(distance >> 63U) : bits;
  }
  // Of value i, which is not the first.
  std::int64_t number_at(ScaledValues values, std::size_t i) const {
    return static_cast<std::int64_t>(values[i] - (of_steps ? values[i - 1] : 0));
  }
};

std::vector<std::uint64_t> residuals_of(ScaledValues values, const Prediction prediction) {
  std::vector<std::uint64_t> residuals(values.size());
  for (std::size_t i = 1; i < values.size(); ++i)
    residuals[i] = prediction.residual(prediction.number_at(values, i));
  if (!prediction.of_steps) {
    residuals[0] = prediction.residual(static_cast<std::int64_t>(values[0]));
    return residuals;
  }
  for (std::size_t i = 0; i < values.size(); i += kIntegerBlock) residuals[i] = 0;
  return residuals;
}

struct SampledPrediction {
  Prediction prediction;
  std::vector<std::uint64_t> residuals{};
  std::size_t bits = SIZE_MAX;
};

// Tries the least and the greatest of the values or steps as the centre, and the median.
SampledPrediction best_centre(ScaledValues values, bool of_steps, std::int64_t least,
                              std::int64_t most) {
  constexpr std::size_t kSampleSize = 128;
  const Prediction plain{.of_steps = of_steps};
  std::vector<std::int64_t> sample;
  for (std::size_t i = 1; i < values.size(); i += values.size() / kSampleSize | 1U)
    sample.push_back(plain.number_at(values, i));
  const auto median = sample.begin() + std::ssize(sample) / 2;
  std::ranges::nth_element(sample, median);
  SampledPrediction best;
  for (const Prediction prediction :
       {Prediction{of_steps, false, least, 1}, Prediction{of_steps, false, most, -1},
        Prediction{of_steps, true, *median, 1}}) {
    // A zigzag spreads the numbers over more widths than its sum of bits shows.
    std::size_t bits = prediction.zigzag ? sample.size() / 2 : 0;
    for (const std::int64_t number : sample) bits += bit_width(prediction.residual(number));
    if (bits < best.bits) best = {.prediction = prediction, .bits = bits};
  }
  for (const std::int64_t number : sample)
    best.residuals.push_back(best.prediction.residual(number));
  return best;
}

// Nullopt if a residual might be too wide for a class.
std::optional<SampledPrediction> best_prediction(ScaledValues values) {
  std::uint64_t most = values[0];
  std::int64_t least_step = INT64_MAX;
  std::int64_t most_step = INT64_MIN;
  for (std::size_t i = 1; i < values.size(); ++i) {
    const auto step = static_cast<std::int64_t>(values[i] - values[i - 1]);
    most = std::max(most, values[i]);
    least_step = std::min(least_step, step);
    most_step = std::max(most_step, step);
  }
  // Steps span twice the range, and a zigzag doubles that.
  if (bit_width(most) + 2 > kClassWidthMax) return std::nullopt;
  SampledPrediction plain = best_centre(values, false, 0, static_cast<std::int64_t>(most));
  SampledPrediction steps = best_centre(values, true, least_step, most_step);
  // Steps blur what is frequent, so they must save a bit each.
  return steps.bits + steps.residuals.size() < plain.bits ? std::move(steps) : std::move(plain);
}

std::string residuals_head(const ScaledIntegers& integers, const Prediction& prediction,
                           bool in_planes) {
  std::string out;
  out.push_back(static_cast<char>((prediction.of_steps ? kOfSteps : 0) |
                                  (prediction.zigzag ? kZigzag : 0) | (in_planes ? kInPlanes : 0)));
  const std::uint64_t centre = integers.scale * static_cast<std::uint64_t>(prediction.centre);
  base::put_fixed(centre + (prediction.of_steps ? 0 : integers.origin), out);
  base::put_fixed(integers.scale * static_cast<std::uint64_t>(prediction.sign), out);
  for (std::size_t i = 0; prediction.of_steps && i < integers.values.size(); i += kIntegerBlock)
    base::put_fixed(integers.origin + integers.scale * integers.values[i], out);
  return out;
}

}  // namespace

std::string encode_residuals(const ScaledIntegers& integers, std::size_t packed_bytes,
                             const NumberOptions& options) {
  const ScaledValues values = integers.values;
  const std::size_t count = values.size();
  const std::size_t class_bytes_max = options.class_bytes_max(count, packed_bytes);
  if (count < 2 || count > kFreeValuesMax || class_bytes_max == 0) return {};
  const std::optional<SampledPrediction> sampled = best_prediction(values);
  if (!sampled) return {};
  const Prediction& prediction = sampled->prediction;

  std::string best;
  std::vector<std::uint64_t> residuals;
  if (plan_classes(sampled->residuals).total_bits * count <
      8 * class_bytes_max * sampled->residuals.size()) {
    residuals = residuals_of(values, prediction);
    best = residuals_head(integers, prediction, false);
    put_classes(residuals, plan_classes(residuals), best);
    if (best.size() >= class_bytes_max) best.clear();
  }

  const std::size_t plane_bytes_max =
      options.plane_bytes_max(count, best.empty() ? packed_bytes : best.size());
  if (plane_bytes_max == 0) return best;
  if (count > 2 * kPlaneTrial) {
    const auto trial = residuals_of(values.subspan(count / 2, kPlaneTrial), prediction);
    if (!planes_may_fit<std::uint64_t>(trial, count, plane_bytes_max)) return best;
  }
  if (residuals.empty()) residuals = residuals_of(values, prediction);
  std::string planes =
      residuals_head(integers, prediction, true) + byte_planes_of<std::uint64_t>(residuals);
  return planes.size() < plane_bytes_max ? std::move(planes) : std::move(best);
}

Result<Residuals> Residuals::parse(ChunkInput& in, std::size_t count) {
  Residuals result;
  result.count_ = count;
  result.flags_ = in.fixed<std::uint8_t>();
  result.centre_ = in.fixed<std::uint64_t>();
  result.unit_ = in.fixed<std::uint64_t>();
  if ((result.flags_ & kOfSteps) != 0)
    result.firsts_ = in.take((count + kIntegerBlock - 1) / kIntegerBlock * sizeof(std::uint64_t));
  if (in.failed()) return corrupt("integers end early");
  if (result.flags_ > (kOfSteps | kZigzag | kInPlanes)) return corrupt("unknown form of residuals");
  if ((result.flags_ & kInPlanes) != 0)
    result.planes_ = TRY(BytePlanes::parse(in, count, sizeof(std::uint64_t)));
  else
    result.classes_ = TRY(WidthClasses::parse(in, count));
  return result;
}

std::size_t Residuals::page_rows() const { return planes_ ? kPlanePage : kIntegerBlock; }

void Residuals::want_page(std::size_t page) const {
  planes_ ? planes_->want_page(page) : classes_->want_block(page);
}

bool Residuals::is_first(std::size_t row) const {
  return !firsts_.empty() && row % kIntegerBlock == 0;
}

std::uint64_t Residuals::first_of(std::size_t block) const {
  std::uint64_t first = 0;
  std::memcpy(&first, &firsts_[block * sizeof first], sizeof first);
  return first;
}

void Residuals::restore_block(std::size_t block, std::span<std::uint64_t> numbers) const {
  const std::uint64_t centre = centre_;
  const std::uint64_t unit = unit_;
  if ((flags_ & kZigzag) != 0)
    for (std::uint64_t& number : numbers) number = number >> 1U ^ (0 - (number & 1U));
  if ((flags_ & kOfSteps) == 0) {
    for (std::uint64_t& number : numbers) number = centre + unit * number;
    return;
  }
  std::uint64_t value = numbers[0] = first_of(block);
  for (std::uint64_t& number : numbers.subspan(1)) number = value += centre + unit * number;
}

Result<> Residuals::decode_page(std::size_t page, std::uint64_t* out) const {
  static_assert(kPlanePage % kIntegerBlock == 0);
  const std::size_t first = page * page_rows();
  const std::span numbers(out, std::min(page_rows(), count_ - first));
  TRY(planes_ ? planes_->decode_page(page, out) : classes_->decode_block(page, numbers));
  for (std::size_t at = 0; at < numbers.size(); at += kIntegerBlock) {
    restore_block((first + at) / kIntegerBlock,
                  numbers.subspan(at, std::min(kIntegerBlock, numbers.size() - at)));
  }
  return {};
}

Result<> Residuals::decode(std::span<std::int64_t> out) const {
  for (std::size_t page = 0; page * page_rows() < count_; ++page) want_page(page);
  for (std::size_t page = 0; page * page_rows() < count_; ++page)
    TRY(decode_page(page, reinterpret_cast<std::uint64_t*>(&out[page * page_rows()])));
  return {};
}

Result<std::vector<std::int64_t>> Residuals::at(std::span<const std::uint32_t> rows) const {
  std::vector<std::int64_t> result(rows.size());
  const auto numbers = std::make_unique_for_overwrite<std::uint64_t[]>(page_rows());
  std::size_t wanted_end = 0;
  for (const std::uint32_t row : rows) {
    if (row < wanted_end || is_first(row)) continue;
    want_page(row / page_rows());
    wanted_end = (row / page_rows() + 1) * page_rows();
  }
  std::size_t begin = 0;  // The rows that `numbers` holds.
  std::size_t end = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i] >= end && is_first(rows[i])) {
      result[i] = static_cast<std::int64_t>(first_of(rows[i] / kIntegerBlock));
      continue;
    }
    if (rows[i] >= end) {
      const std::size_t page = rows[i] / page_rows();
      TRY(decode_page(page, numbers.get()));
      begin = page * page_rows();
      end = begin + page_rows();
    }
    result[i] = static_cast<std::int64_t>(numbers[rows[i] - begin]);
  }
  return result;
}

}  // namespace lynxdb::segment
