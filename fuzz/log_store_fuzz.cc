// Any bytes as the responses of Loki or Elasticsearch to an import, one on each line.
#include <algorithm>
#include <cstdint>
#include <string_view>

#include "cli/import/log_store.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  for (const auto make : {cli::loki_store, cli::elastic_store}) {
    std::string_view rest(reinterpret_cast<const char*>(data), size);
    const auto store = make({.fetch = [&](const client::Request&) -> Result<client::Response> {
      const std::string line(rest.substr(0, rest.find('\n')));
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
      if (line == "large") return Error{ErrorCode::kOutOfBudget, "too large"};
      return client::Response{.status = line.starts_with('!') ? 400 : 200, .body = line};
    }});
    const cli::Period period{0, cli::kHourInNs};
    Result<std::int64_t> end_ns = period.from_ns;
    while (end_ns.has_value() && *end_ns == period.from_ns)
      end_ns = store->read(period, [](std::string_view records) {
        LYNXDB_CHECK(records.empty() || records.ends_with("}\n"));
        return Result<>();
      });
    LYNXDB_CHECK(!end_ns.has_value() || (*end_ns > period.from_ns && *end_ns <= period.to_ns));
    (void)store->count(period);
  }
  return 0;
}
