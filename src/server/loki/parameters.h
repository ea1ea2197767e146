// The parameters, tenants and responses of Loki's query API.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/engine/logql/translate.h"
#include "query/logql/series/series.h"
#include "server/http/errors.h"
#include "server/http/message.h"

namespace lynxdb::server {

inline constexpr std::string_view kLokiBase = "/loki/api/v1/";

// RFC 3339, seconds with a fraction, an integer of at most ten digits (seconds), or a longer one
// (nanoseconds). Numbers are clamped to the years 1970 to 2255.
std::optional<std::int64_t> read_loki_time_ns(std::string_view text);
// A number of seconds, or a duration such as `2000ms` or `1d`.
std::optional<std::int64_t> read_loki_duration_ns(std::string_view text);

struct LokiRange {
  std::int64_t start_ns = 0;
  std::int64_t end_ns = 0;  // Not before the start.
};

// Those of a form-encoded body, then those of the query string. An empty parameter counts as
// absent. Errors: kInvalidArgument, which names the parameter.
class LokiParameters {
 public:
  explicit LokiParameters(const Request& request);

  std::string_view get(std::string_view name) const { return values_.get(name); }
  std::vector<std::string_view> all(std::string_view name) const;

  Result<std::int64_t> time_ns(std::string_view name, std::int64_t default_ns) const;
  // Never negative.
  Result<std::int64_t> duration_ns(std::string_view name, std::int64_t default_ns) const;
  // At least 1.
  Result<std::size_t> count(std::string_view name, std::size_t default_count) const;
  // A count of lines: 100 by default, and at most loki.max_lines.
  Result<std::size_t> lines(std::string_view name, const spl2::LogqlOptions& options) const;
  // From `direction`.
  Result<bool> is_forward() const;
  // From `start`, `end` and `since`; by default the last hour.
  Result<LokiRange> range(std::int64_t now_ns) const;
  // From `step`, with `range` widened to multiples of it.
  Result<logql::Steps> steps(const LokiRange& range) const;

 private:
  Parameters values_;
};

// The tenants of X-Scope-OrgID (`a|b`), where `fake`, Loki's name for its only tenant, includes
// events without one. Without that header all events, or with loki.scope_by_tenant an error that
// loki_error() turns into 401.
Result<query::LogqlScope> loki_scope(const Request& request, const spl2::LogqlOptions& options);

// With Loki's status. The error's span, if any, becomes a line and column of `text`.
ApiError loki_error(const Error& error, std::string_view text = {});
// One line of plain text, which Grafana displays. Fits Route::refusal.
Response loki_refusal(const Request& request, const ApiError& error);

}  // namespace lynxdb::server
