// Any bytes as a duration and as a size.
#include <cmath>
#include <cstdint>
#include <string_view>

#include "platform/base/check.h"
#include "query/spl2/syntax/measures.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  LYNXDB_CHECK(std::isfinite(lynxdb::spl2::read_seconds(text).value_or(0)));
  const double bytes = lynxdb::spl2::read_size_bytes(text).value_or(0);
  LYNXDB_CHECK(std::isfinite(bytes) && bytes == std::round(bytes));
  return 0;
}
