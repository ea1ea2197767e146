#include "server/loki/parameters.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>

#include "data/event/time/timestamp.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "query/logql/syntax/quantities.h"
#include "server/doors/door_words.h"
#include "server/query/http_queries.h"

namespace lynxdb::server {
namespace {

constexpr std::int64_t kLokiSecondNs = 1'000'000'000;
constexpr std::int64_t kLokiSecondsMax = 9'000'000'000;
constexpr std::int64_t kLokiTimeMaxNs = kLokiSecondsMax * kLokiSecondNs;
constexpr std::size_t kLokiTenantsMax = 100;

bool is_digit_run(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, base::is_digit);
}

std::int64_t digits_up_to(std::string_view digits, std::int64_t most) {
  std::int64_t value = most;  // Stays on overflow.
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return std::min(value, most);
}

std::optional<std::int64_t> epoch_time_ns(std::string_view text) {
  if (is_digit_run(text)) {
    return text.size() <= 10 ? digits_up_to(text, kLokiSecondsMax) * kLokiSecondNs
                             : digits_up_to(text, kLokiTimeMaxNs);
  }
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos) return std::nullopt;
  const std::string_view seconds = text.substr(0, point);
  std::string fraction(text.substr(point + 1));
  fraction.resize(std::max<std::size_t>(fraction.size(), 9), '0');
  if (!is_digit_run(seconds) || !is_digit_run(fraction)) return std::nullopt;
  fraction.resize(9);
  return digits_up_to(seconds, kLokiSecondsMax) * kLokiSecondNs +
         digits_up_to(fraction, kLokiSecondNs);
}

Error bad_loki_parameter(std::string_view name, std::string_view value, std::string remedy) {
  return {ErrorCode::kInvalidArgument,
          fmt::format(R"(invalid parameter {}: "{}")", name, value.substr(0, 100)),
          std::move(remedy)};
}

std::string loki_place(std::string_view text, std::size_t offset) {
  const std::string_view before = text.substr(0, offset);
  return fmt::format("line {}, col {}", std::ranges::count(before, '\n') + 1,
                     before.size() - (before.rfind('\n') + 1) + 1);  // npos + 1 is 0.
}

}  // namespace

std::optional<std::int64_t> read_loki_time_ns(std::string_view text) {
  if (text.starts_with('-') && epoch_time_ns(text.substr(1))) return 0;
  if (const std::optional<std::int64_t> time_ns = epoch_time_ns(text)) return time_ns;
  const std::optional<event::FoundTimestamp> found = event::iso_timestamp_at(text, {});
  if (!found || found->end != text.size()) return std::nullopt;
  return std::min(found->ns, kLokiTimeMaxNs);
}

std::optional<std::int64_t> read_loki_duration_ns(std::string_view text) {
  const std::optional<double> seconds = logql::read_number(text);
  if (!seconds) return logql::read_query_duration_ns(text);
  if (std::isnan(*seconds) || std::abs(*seconds) > static_cast<double>(kLokiSecondsMax))
    return std::nullopt;
  return std::llround(*seconds * 1e9);
}

LokiParameters::LokiParameters(const Request& request) {
  const auto add = [this](const Parameters& given) {
    for (const auto& [name, value] : given.all())
      if (!value.empty()) values_.add(name, value);
  };
  if (has_media_type(request, "application/x-www-form-urlencoded"))
    add(parse_query_string(request.body_view()));
  add(request.query);
}

std::vector<std::string_view> LokiParameters::all(std::string_view name) const {
  std::vector<std::string_view> found;
  for (const auto& [given, value] : values_.all())
    if (given == name) found.emplace_back(value);
  return found;
}

Result<std::int64_t> LokiParameters::time_ns(std::string_view name, std::int64_t default_ns) const {
  const std::string_view text = get(name);
  if (text.empty()) return default_ns;
  if (const std::optional<std::int64_t> read_ns = read_loki_time_ns(text)) return *read_ns;
  return bad_loki_parameter(name, text, "use RFC 3339, or seconds or nanoseconds since 1970");
}

Result<std::int64_t> LokiParameters::duration_ns(std::string_view name,
                                                 std::int64_t default_ns) const {
  const std::string_view text = get(name);
  if (text.empty()) return default_ns;
  const std::optional<std::int64_t> read_ns = read_loki_duration_ns(text);
  if (read_ns && *read_ns >= 0) return *read_ns;
  return bad_loki_parameter(name, text, "use a positive duration such as 30s, or seconds");
}

Result<std::size_t> LokiParameters::count(std::string_view name, std::size_t default_count) const {
  const std::string_view text = get(name);
  if (text.empty()) return default_count;
  const std::int64_t value =
      is_digit_run(text) ? digits_up_to(text, std::numeric_limits<std::int32_t>::max()) : 0;
  if (value > 0) return static_cast<std::size_t>(value);
  return bad_loki_parameter(name, text, "use a positive integer");
}

Result<std::size_t> LokiParameters::lines(std::string_view name,
                                          const spl2::LogqlOptions& options) const {
  const std::size_t asked = TRY(count(name, std::min<std::size_t>(100, options.lines_max)));
  if (asked <= options.lines_max) return asked;
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("max entries limit per query exceeded: {} is {}, the limit is {}", name,
                           asked, options.lines_max),
               "ask for fewer lines, or raise loki.max_lines"};
}

Result<bool> LokiParameters::is_forward() const {
  const std::string_view text = get("direction");
  if (base::equal_ignoring_case(text, "forward")) return true;
  if (text.empty() || base::equal_ignoring_case(text, "backward")) return false;
  return bad_loki_parameter("direction", text, "use forward or backward");
}

Result<LokiRange> LokiParameters::range(std::int64_t now_ns) const {
  const std::int64_t since_ns = TRY(duration_ns("since", 3600 * kLokiSecondNs));
  const std::int64_t end_ns = TRY(time_ns("end", now_ns));
  const std::int64_t start_ns =
      TRY(time_ns("start", std::max<std::int64_t>(std::min(end_ns, now_ns) - since_ns, 0)));
  if (start_ns <= end_ns) return LokiRange{start_ns, end_ns};
  return Error{ErrorCode::kInvalidArgument, "the end of the time range is before its start",
               "check the parameters start and end"};
}

Result<logql::Steps> LokiParameters::steps(const LokiRange& range) const {
  const std::int64_t length_ns = range.end_ns - range.start_ns;
  const std::int64_t default_s = std::max<std::int64_t>(length_ns / 250 / kLokiSecondNs, 1);
  const std::int64_t step_ns = TRY(duration_ns("step", default_s * kLokiSecondNs));
  if (step_ns == 0) return bad_loki_parameter("step", get("step"), "use a step above zero");
  if (length_ns / step_ns > logql::kStepsMax) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("the time range has {} steps, the limit is {}", length_ns / step_ns,
                             logql::kStepsMax),
                 "use a larger step or a shorter range"};
  }
  const std::int64_t padding_ns = (step_ns - range.end_ns % step_ns) % step_ns;
  if (padding_ns >= std::numeric_limits<std::int64_t>::max() - range.end_ns)
    return bad_loki_parameter("step", get("step"), "use a smaller step");
  return logql::Steps{range.start_ns - range.start_ns % step_ns, range.end_ns + padding_ns,
                      step_ns};
}

Result<query::LogqlScope> loki_scope(const Request& request, const spl2::LogqlOptions& options) {
  const std::string_view header = request.headers.get("X-Scope-OrgID");
  if (header.empty() && !options.scopes_tenants) return query::LogqlScope{options};
  std::vector<std::string> tenants;
  for (std::string_view rest = header; !rest.empty();)
    if (const std::string_view tenant = base::trim(base::take_until(rest, '|')); !tenant.empty())
      tenants.emplace_back(tenant);
  if (tenants.empty()) {
    return Error{ErrorCode::kForbidden, "no org id", "send the tenant in the header X-Scope-OrgID"}
        .caused_by(ErrorCause::kNoTenant);
  }
  if (tenants.size() > kLokiTenantsMax) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("X-Scope-OrgID names more than {} tenants", kLokiTenantsMax)};
  }
  if (std::ranges::find(tenants, "fake") != tenants.end()) tenants.emplace_back();
  return query::LogqlScope{options, std::move(tenants)};
}

ApiError loki_error(const Error& error, std::string_view text) {
  ApiError api = query_error(error);
  if (error.span && !text.empty()) {
    api.message =
        fmt::format("parse error at {}: {}", loki_place(text, error.span->offset), api.message);
  }
  if (error.cause == ErrorCause::kNoTenant) api.status = 401;
  if (error.code == ErrorCode::kConflict) api.status = 500;  // An ambiguous match between series.
  if (error.code == ErrorCode::kTimeout) {
    api.status = 504;
    api.suggestion = "narrow the time range, or raise query.sync_timeout";
  }
  return api;
}

Response loki_refusal(const Request& /*request*/, const ApiError& error) {
  return Response{.status = error.status,
                  .content_type = std::string(kPlainText),
                  .body = one_line(error) + '\n'};
}

}  // namespace lynxdb::server
