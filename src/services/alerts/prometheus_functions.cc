#include "services/alerts/prometheus_functions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "data/event/value.h"
#include "query/logql/syntax/quantities.h"
#include "query/logql/templates/time_layout.h"

namespace lynxdb::alerts {
namespace {

namespace go = logql::templates;

// Four significant digits and a metric prefix, which is among kPrefixes[least] to [most].
std::string with_prefix_between(double number, std::size_t least, std::size_t most) {
  constexpr std::array<std::string_view, 17> kPrefixes = {
      "y", "z", "a", "f", "p", "n", "u", "m", "", "k", "M", "G", "T", "P", "E", "Z", "Y"};
  std::size_t prefix = 8;
  for (; std::abs(number) >= 1000 && prefix < most; ++prefix) number /= 1000;
  for (; number != 0 && std::abs(number) < 1 && prefix > least; --prefix) number *= 1000;
  return fmt::format("{:.4g}{}", number, kPrefixes[prefix]);
}

std::string with_metric_prefix(double number) { return with_prefix_between(number, 0, 16); }

std::string with_binary_prefix(double number) {
  constexpr std::array<std::string_view, 9> kPrefixes = {"",   "ki", "Mi", "Gi", "Ti",
                                                         "Pi", "Ei", "Zi", "Yi"};
  std::size_t prefix = 0;
  for (; std::abs(number) >= 1024 && prefix + 1 < kPrefixes.size(); ++prefix) number /= 1024;
  return fmt::format("{:.4g}{}", number, kPrefixes[prefix]);
}

std::string as_percentage(double ratio) { return fmt::format("{:.4g}%", ratio * 100); }

std::string as_duration(double seconds) {
  if (std::abs(seconds) < 60 || std::abs(seconds) > 1e18) return with_metric_prefix(seconds) + "s";
  const auto whole = static_cast<std::int64_t>(std::abs(seconds));
  std::string text = seconds < 0 ? "-" : "";
  if (whole >= 86400) text += fmt::format("{}d ", whole / 86400);
  if (whole >= 3600) text += fmt::format("{}h ", whole / 3600 % 24);
  return text + fmt::format("{}m {}s", whole / 60 % 60, whole % 60);
}

constexpr double kTimeSecondsMax = 9e9;

go::Time time_of_seconds(double seconds) {
  const std::int64_t ms = static_cast<std::int64_t>(seconds * 1e9) / 1'000'000;
  const std::int64_t fraction_ms = ((ms % 1000) + 1000) % 1000;
  return {(ms - fraction_ms) / 1000, static_cast<std::int32_t>(fraction_ms * 1'000'000)};
}

std::string as_timestamp(double seconds) {
  if (std::abs(seconds) > kTimeSecondsMax) return logql::number_text(seconds);
  return go::format_time("2006-01-02 15:04:05.999 -0700 MST", time_of_seconds(seconds));
}

Result<double> number_argument(const go::Call& call) {
  const go::Value& value = call.arguments[0];
  if (const auto* text = std::get_if<std::string_view>(&value))
    if (const std::optional<double> number = logql::read_number(*text)) return *number;
  if (const auto* whole = std::get_if<go::Integer>(&value))
    return static_cast<double>(whole->value);
  if (const auto* real = std::get_if<double>(&value)) return *real;
  return go::render_error("expected a number");
}

template <std::string (*Write)(double)>
go::Returned humanize_with(const go::Call& call) {
  const double number = TRY(number_argument(call));
  return call.keep(std::isfinite(number) ? Write(number) : logql::number_text(number));
}

go::Returned humanize_column(const go::Call& call) {
  const auto* const text = std::get_if<std::string_view>(call.arguments.data());
  if (text == nullptr) return humanize_with<with_metric_prefix>(call);
  const std::optional<event::ValueView> parsed = event::parse_number(*text);
  if (!parsed || parsed->is_null()) return call.arguments[0];
  const double number = parsed->type() == event::Type::kInt ? static_cast<double>(parsed->as_int())
                                                            : parsed->as_float();
  return call.keep(with_prefix_between(number, 4, 14));  // From p to E.
}

go::Returned number_or_nan(const go::Call& call) {
  const Result<double> number = number_argument(call);
  return go::Value{number ? *number : std::nan("")};
}

go::Returned seconds_as_time(const go::Call& call) {
  const double seconds = TRY(number_argument(call));
  if (std::abs(seconds) <= kTimeSecondsMax) return go::Value{time_of_seconds(seconds)};
  return go::render_error("the number is not a time");
}

go::Returned duration_as_seconds(const go::Call& call) {
  const std::optional<std::int64_t> ns = logql::read_query_duration_ns(call.text(0));
  if (!ns) return go::render_error("expected a duration");
  return go::Value{static_cast<double>(*ns) / 1e9};
}

go::Returned unchanged_text(const go::Call& call) { return call.arguments[0]; }

go::Returned call_logql_function(std::string_view name, std::span<const go::Value> arguments,
                                 const go::Call& call) {
  return go::find_function(name)->body({arguments, call.input, call.scratch});
}

go::Returned replace_by_regex(const go::Call& call) {
  const std::array arguments = {call.arguments[0], call.arguments[2], call.arguments[1]};
  return call_logql_function("regexReplaceAll", arguments, call);
}

go::Returned matches_regex(const go::Call& call) {
  return go::Value{go::is_true(TRY(call_logql_function("count", call.arguments, call)))};
}

go::Returned without_port(const go::Call& call) {
  const std::string_view address = call.text(0);
  const std::size_t colon = address.rfind(':');
  const std::string_view host = address.substr(0, colon);
  if (colon != std::string_view::npos && host.starts_with('[') && host.ends_with(']'))
    return go::Value{host.substr(1, host.size() - 2)};
  return go::Value{host.find(':') == std::string_view::npos ? host : address};
}

// Keeps the port, and the whole of an IP address.
go::Returned without_domain(const go::Call& call) {
  const std::string_view address = call.text(0);
  const std::string_view host = address.substr(0, address.rfind(':'));
  if (host.find(':') != std::string_view::npos ||
      host.find_first_not_of("0123456789.") == std::string_view::npos)
    return go::Value{address};
  return call.keep(
      fmt::format("{}{}", host.substr(0, host.find('.')), address.substr(host.size())));
}

// A path in Prometheus' web page.
template <int Tab>
go::Returned expression_link(const go::Call& call) {
  const go::Value query = TRY(call_logql_function("urlquery", call.arguments, call));
  return call.keep(
      fmt::format("/graph?g0.expr={}&g0.tab={}", std::get<std::string_view>(query), Tab));
}

std::vector<go::Function> make_prometheus_functions() {
  std::vector<go::Function> functions = {
      {"humanize", "a", humanize_with<with_metric_prefix>},
      {"humanize1024", "a", humanize_with<with_binary_prefix>},
      {"humanizeDuration", "a", humanize_with<as_duration>},
      {"humanizePercentage", "a", humanize_with<as_percentage>},
      {"humanizeTimestamp", "a", humanize_with<as_timestamp>},
      {"graphLink", "s", expression_link<0>},
      {"tableLink", "s", expression_link<1>},
      {"parseDuration", "s", duration_as_seconds},
      {"safeHtml", "s", unchanged_text},
      {"stripDomain", "s", without_domain},
      {"toFloat", "a", number_or_nan},
      {"toTime", "a", seconds_as_time},
      {"match", "ss", matches_regex},
      {"reReplaceAll", "sss", replace_by_regex},
      {"stripPort", "s", without_port},
      {"toLower", "s", go::find_function("lower")->body},
      {"toUpper", "s", go::find_function("upper")->body},
      {"urlQueryEscape", "s", go::find_function("urlquery")->body}};
  for (const char* name : {"and", "or", "not", "eq", "ne", "lt", "le", "gt", "ge", "len", "index",
                           "slice", "print", "printf", "println", "html", "urlquery", "title"})
    functions.push_back(*go::find_function(name));
  return functions;
}

}  // namespace

std::span<const go::Function> prometheus_functions() {
  static const std::vector<go::Function> functions = make_prometheus_functions();
  return functions;
}

constinit const go::Function kHumanizeColumn = {"humanize", "a", humanize_column};

}  // namespace lynxdb::alerts
