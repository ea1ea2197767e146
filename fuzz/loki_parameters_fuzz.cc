// Any query string gives a range and steps within their limits, or an error.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "platform/base/check.h"
#include "server/loki/line_patterns.h"
#include "server/loki/parameters.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string_view lines[] = {text, text.substr(size / 2)};
  LYNXDB_CHECK(server::line_filter_patterns(lines, [] { return Result<>(); }).has_value());

  server::Request request;
  request.query = server::parse_query_string(text);
  const server::LokiParameters parameters(request);
  const Result<std::size_t> limit = parameters.lines("limit", {});
  LYNXDB_CHECK(!limit || (*limit >= 1 && *limit <= spl2::LogqlOptions().lines_max));
  const Result<server::LokiRange> range = parameters.range(1'700'000'000'000'000'000);
  if (!range) return 0;
  LYNXDB_CHECK(0 <= range->start_ns && range->start_ns <= range->end_ns);
  const Result<logql::Steps> steps = parameters.steps(*range);
  if (!steps) return 0;
  LYNXDB_CHECK(steps->start_ns <= range->start_ns && range->end_ns <= steps->end_ns);
  LYNXDB_CHECK((steps->end_ns - steps->start_ns) / steps->step_ns <= logql::kStepsMax + 2);
  return 0;
}
