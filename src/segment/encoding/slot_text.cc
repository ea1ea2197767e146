#include "segment/encoding/slot_text.h"

namespace lynxdb::segment::slot_text {

constexpr std::array<std::uint32_t, kFourDigits> kDigitsOf = [] {
  std::array<std::uint32_t, kFourDigits> all{};
  for (std::uint32_t n = 0; n < all.size(); ++n)
    all[n] = n / 1000 | n / 100 % 10 << 8U | n / 10 % 10 << 16U | n % 10 << 24U;
  return all;
}();

}  // namespace lynxdb::segment::slot_text
