#include "query/elastic/aggregations/metric.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "query/elastic/query/dates.h"
#include "query/elastic/query/sort_keys.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::elastic {
namespace {

constexpr std::size_t kPercentsMax = 100;
constexpr std::size_t kTopFieldsMax = 100;

// The cells of stats are the first five of extended_stats.
constexpr auto kStatsParts = std::to_array<std::string_view>(
    {"count", "min", "max", "avg", "sum", "sum_of_squares", "variance", "variance_sampling",
     "std_deviation", "std_deviation_sampling"});
constexpr std::size_t kPlainStatsParts = 5;

std::optional<double> number_in(const event::Value& value) {
  if (value.type() == event::Type::kTimestamp)
    return static_cast<double>(value.as_int() / kNsPerMs);
  if (value.type() == event::Type::kInt) return static_cast<double>(value.as_int());
  return value.type() == event::Type::kFloat ? std::optional(value.as_float()) : std::nullopt;
}

void write_figure(event::JsonWriter& out, std::string_view name, std::optional<double> figure) {
  out.member(name, figure ? event::ValueView::floating(*figure) : event::ValueView());
}

Result<std::string> metric_argument(const Json& body) {
  const Field field = TRY(Field::named(TRY(body.text("field"))));
  const bool counts = body.name == "cardinality" || body.name == "value_count";
  if (field.kind == Field::Kind::kTime)
    return std::string(counts || body.name == "min" || body.name == "max"
                           ? "_time"
                           : "floor(tonumber(_time) * 1000 + 0.001)");
  const Json* missing = body.find("missing");
  if (missing == nullptr) return field.expression;
  return fmt::format(
      "coalesce({}, {})", field.expression,
      counts ? spl2::in_quotes(TRY(missing->text())) : spl2::number_text(TRY(missing->number())));
}

// min and max would take text where there is nothing else, and count an expression for a condition.
std::vector<std::string> aggregates_of(std::string_view type, const std::string& argument) {
  const std::string number = argument == "_time" ? argument : "tonumber(" + argument + ")";
  if (type == "cardinality") return {"dc(" + argument + ")"};
  if (type == "value_count") return {"sum(mvcount(" + argument + "))"};
  if (type == "min" || type == "max") return {fmt::format("{}({})", type, number)};
  if (type == "avg" || type == "sum") return {fmt::format("{}({})", type, argument)};
  std::vector<std::string> all{"sum(mvcount(" + number + "))"};
  for (const char* function :
       {"min", "max", "avg", "sum", "sumsq", "varp", "var", "stdevp", "stdev"})
    all.push_back(fmt::format("{}({})", function, number));
  if (type == "stats") all.resize(kPlainStatsParts);
  return all;
}

Result<> read_percentiles(const Json& body, Metric& metric) {
  TRY(body.expect({"field", "missing", "percents", "keyed"}));
  metric.type = "tdigest_percentiles";
  metric.is_keyed = TRY(body.flag("keyed", true));
  if (const Json* percents = body.find("percents"))
    for (const Json& percent : percents->items()) metric.percents.push_back(TRY(percent.number()));
  else
    metric.percents = {1, 5, 25, 50, 75, 95, 99};
  std::ranges::sort(metric.percents);
  metric.percents.erase(std::unique(metric.percents.begin(), metric.percents.end()),
                        metric.percents.end());
  if (metric.percents.empty() || metric.percents.size() > kPercentsMax ||
      metric.percents.front() < 0 || metric.percents.back() > 100)
    return invalid(fmt::format("[percents] must be 1 to {} numbers from 0 to 100", kPercentsMax));
  const std::string argument = TRY(metric_argument(body));
  for (const double percent : metric.percents)
    metric.aggregates.push_back(fmt::format("perc({}, {})", argument, std::abs(percent)));
  return {};
}

std::optional<std::size_t> cell_of(const Metric& metric, std::string_view part) {
  std::size_t place = metric.aggregates.size();
  if (metric.kind == Metric::Kind::kPercentiles) {
    if (const Result<double> percent = Json{.scalar = std::string(part)}.number())
      place = std::ranges::find(metric.percents, *percent) - metric.percents.begin();
  } else if (metric.aggregates.size() > 1) {
    place = std::ranges::find(kStatsParts, part) - kStatsParts.begin();
  } else if (part.empty() || part == "value") {
    place = 0;
  }
  return place < metric.aggregates.size() ? std::optional(metric.first_cell + place) : std::nullopt;
}

bool is_deviation_bound(const Metric& metric, std::string_view part) {
  return metric.kind == Metric::Kind::kExtendedStats &&
         (part == "std_upper" || part == "std_lower");
}

void write_percentiles(event::JsonWriter& out, const Metric& metric, Cells cells) {
  out.name("values");
  metric.is_keyed ? out.begin_object() : out.begin_array();
  for (std::size_t i = 0; i < metric.percents.size(); ++i) {
    const std::optional<double> figure = number_in(cells[metric.first_cell + i]);
    if (metric.is_keyed) {
      write_figure(out, spl2::number_text(metric.percents[i]), figure);
      continue;
    }
    write_figure(out.begin_object().member("key", metric.percents[i]), "value", figure);
    out.end_object();
  }
  metric.is_keyed ? out.end_object() : out.end_array();
}

void write_deviations(event::JsonWriter& out, const Metric& metric, Cells cells) {
  write_figure(out, "variance_population", metric.figure("variance", cells));
  write_figure(out, "std_deviation_population", metric.figure("std_deviation", cells));
  out.name("std_deviation_bounds").begin_object();
  const std::optional<double> mean = metric.figure("avg", cells);
  for (const std::string kind : {"", "_population", "_sampling"}) {
    const std::optional<double> deviation =
        metric.figure(kind == "_sampling" ? "std_deviation_sampling" : "std_deviation", cells);
    const auto away = [&](double times) {
      return mean && deviation ? std::optional(*mean + times * *deviation) : std::nullopt;
    };
    write_figure(out, "upper" + kind, away(metric.sigma));
    write_figure(out, "lower" + kind, away(-metric.sigma));
  }
  out.end_object();
}

}  // namespace

bool Metric::is_type(std::string_view type) {
  constexpr auto kTypes =
      std::to_array<std::string_view>({"avg", "sum", "min", "max", "cardinality", "value_count",
                                       "stats", "extended_stats", "percentiles"});
  return std::ranges::find(kTypes, type) != kTypes.end();
}

Result<Metric> Metric::read(const std::string& name, const Json& body) {
  Metric metric{.name = name, .type = body.name};
  if (body.name == "percentiles") {
    metric.kind = Kind::kPercentiles;
    TRY(read_percentiles(body, metric));
    return metric;
  }
  if (body.name == "extended_stats") {
    TRY(body.expect({"field", "missing", "sigma"}));
    metric.kind = Kind::kExtendedStats;
    metric.sigma = TRY(body.number("sigma", metric.sigma));
  } else if (body.name == "cardinality") {
    TRY(body.expect({"field", "missing", "precision_threshold"}));
    metric.kind = Kind::kCount;
  } else {
    TRY(body.expect({"field", "missing"}));
    if (body.name == "stats") metric.kind = Kind::kStats;
    if (body.name == "sum" || body.name == "value_count") metric.kind = Kind::kCount;
  }
  metric.aggregates = aggregates_of(body.name, TRY(metric_argument(body)));
  return metric;
}

bool Metric::has_figure(std::string_view part) const {
  return is_deviation_bound(*this, part) || cell_of(*this, part).has_value();
}

std::optional<double> Metric::figure(std::string_view part, Cells cells) const {
  if (is_deviation_bound(*this, part)) {
    const std::optional<double> mean = figure("avg", cells);
    const std::optional<double> deviation = figure("std_deviation", cells);
    if (!mean || !deviation) return std::nullopt;
    return *mean + (part == "std_upper" ? sigma : -sigma) * *deviation;
  }
  const std::optional<std::size_t> place = cell_of(*this, part);
  const std::optional<double> number = place ? number_in(cells[*place]) : std::nullopt;
  const bool starts_at_zero = kind == Kind::kCount || part == "count" || part == "sum";
  return starts_at_zero ? number.value_or(0) : number;
}

void Metric::write(event::JsonWriter& out, Cells cells) const {
  out.begin_object();
  if (kind == Kind::kPercentiles) {
    write_percentiles(out, *this, cells);
  } else if (aggregates.size() == 1) {
    write_figure(out, "value", figure("", cells));
    if (cells[first_cell].type() == event::Type::kTimestamp)
      out.member("value_as_string", DateFormat().write(cells[first_cell].as_int()));
  } else {
    for (const std::string_view part : std::span(kStatsParts).first(aggregates.size()))
      write_figure(out, part, figure(part, cells));
    if (kind == Kind::kExtendedStats) write_deviations(out, *this, cells);
  }
  out.end_object();
}

Result<TopMetrics> TopMetrics::read(const std::string& name, const Json& body) {
  TRY(body.expect({"metrics", "sort", "size"}));
  const std::vector<SortKey> keys = TRY(read_sort_keys(*TRY(body.need("sort"))));
  if (keys.size() != 1) return invalid("[top_metrics] sorts by exactly one field");
  TopMetrics top{
      name, {}, {keys[0].field.expression}, keys[0].is_descending, TRY(body.count("size", 1))};
  for (const Json& metric : TRY(body.need("metrics"))->items()) {
    TRY(metric.expect({"field"}));
    top.field_names.push_back(TRY(metric.text("field")));
    top.expressions.push_back(TRY(Field::named(top.field_names.back())).expression);
  }
  if (top.size == 0 || top.size > kSizeMax || top.field_names.size() > kTopFieldsMax)
    return invalid(fmt::format("[top_metrics] takes a size from 1 to {}, and up to {} metrics",
                               kSizeMax, kTopFieldsMax));
  return top;
}

void TopMetrics::write(event::JsonWriter& out, std::span<const Row> rows,
                       const std::set<std::size_t>& number_columns) const {
  const auto write_value = [&](const event::Value& value) {
    value.type() == event::Type::kTimestamp ? out.string(DateFormat().write(value.as_int()))
                                            : out.value(value);
  };
  out.begin_object().name("top").begin_array();
  for (const Row& row : rows) {
    out.begin_object().name("sort").begin_array();
    write_value(row.front());
    out.end_array().name("metrics").begin_object();
    for (std::size_t i = 0; i < field_names.size(); ++i) {
      const event::Value& value = row[i + 1];
      out.name(field_names[i]);
      if (!number_columns.contains(i + 1) || number_in(value))
        write_value(value);
      else if (const Result<double> number = Json{.scalar = event::text(value)}.number())
        out.value(event::ValueView::floating(*number));
      else
        out.null();
    }
    out.end_object().end_object();
  }
  out.end_array().end_object();
}

}  // namespace lynxdb::elastic
