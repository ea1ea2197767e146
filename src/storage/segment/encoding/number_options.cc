#include "storage/segment/encoding/number_options.h"

#include <algorithm>

namespace lynxdb::segment {
namespace {

// Less does not repay the time of trying, nor for planes that of setting up their decompression.
constexpr std::size_t kClassSavedBitsMin = std::size_t{8} * 128;
constexpr std::size_t kPlaneSavedBitsMin = std::size_t{8} * 512;

std::size_t bytes_after_saving(std::size_t bytes, std::size_t percent, std::size_t bits) {
  return bytes - std::min(bytes, std::max(bytes * percent / 100, bits / 8));
}

}  // namespace

std::size_t NumberOptions::plane_bytes_max(std::size_t count, std::size_t packed_bytes) const {
  switch (use) {
    case NumberUse::kSearched:
      return 0;
    case NumberUse::kScanned:
      return bytes_after_saving(packed_bytes, 50, std::max(3 * count, kPlaneSavedBitsMin));
    case NumberUse::kRendered:
      return bytes_after_saving(packed_bytes, 25, std::max(2 * count, kPlaneSavedBitsMin));
  }
  return 0;
}

std::size_t NumberOptions::class_bytes_max(std::size_t count, std::size_t packed_bytes) const {
  return bytes_after_saving(packed_bytes, use == NumberUse::kScanned ? 25 : 10,
                            std::max(2 * count, kClassSavedBitsMin));
}

}  // namespace lynxdb::segment
