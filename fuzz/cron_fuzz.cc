// Any bytes as a cron expression. The ticks of one that parses ascend, on whole minutes.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "platform/base/check.h"
#include "services/catalog/cron.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto cron = lynxdb::catalog::Cron::parse(text, "Europe/Berlin");
  std::int64_t tick_ns = 1'792'887'000'000'000'000;  // Shortly before the clocks go back.
  for (int i = 0; cron && i < 3 && tick_ns != INT64_MAX; ++i) {
    const std::int64_t next_ns = cron->next(tick_ns);
    LYNXDB_CHECK(next_ns > tick_ns && (next_ns == INT64_MAX || next_ns % 60'000'000'000 == 0));
    tick_ns = next_ns;
  }
  return 0;
}
