// now, strftime, strptime, time_bucket, relative_time.
#include <array>
#include <utility>

#include "data/event/time/time_expression.h"
#include "data/event/time/time_format.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/function.h"
#include "query/expression/nodes/nodes.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

namespace {

// The third argument, which is taken away: UTC when there is none.
Result<event::TimeZone> take_zone(FunctionArguments& arguments, const FunctionContext& context) {
  constexpr std::size_t kZone = 2;
  if (arguments.size() <= kZone) return event::TimeZone();
  const std::optional<Value> name = constant_argument(arguments, kZone);
  if (!name || name->is_null())
    return context.at_argument(kZone,
                               {ErrorCode::kInvalidArgument, "expected a time zone in quotes",
                                "\"Europe/Berlin\" or \"+02:00\""});
  arguments.pop_back();
  return context.at_argument(kZone, zone_named(event::text(*name)));
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): as the table of functions has it.
Result<ExpressionPtr> build_now(FunctionArguments, const FunctionContext& context) {
  return make_literal(Value::timestamp(context.now_ns));
}

// Reads the first argument of a function as a time.
struct TimeArgument {
  explicit TimeArgument(const FunctionContext& context)
      : now_ns(context.now_ns), rounds(context.rules.rounds_epoch_seconds()) {}

  std::optional<std::int64_t> operator()(ValueView value) const {
    if (rounds && value.type() == event::Type::kFloat)
      return rounded_timestamp_of_seconds(value.as_float());
    return time_of(value, now_ns);
  }

  std::int64_t now_ns;
  bool rounds;
};

bool shows_fraction(std::string_view format) {
  return event::format_time(0, format) != event::format_time(999'999'999, format);
}

// Events come in the order of time, so most have the second of the one before.
ColumnPtr times_as_text(const Column& column, std::string_view format,
                        const event::TimeZone& zone) {
  if (column.kind() != Kind::kTimestamp || column.null_bitmap().any()) return nullptr;
  constexpr std::int64_t kSecond = 1'000'000'000;
  const std::span<const std::int64_t> times = column.int_values();
  ColumnBuilder texts;
  std::vector<std::uint32_t> of_row(times.size());
  std::string text;
  for (std::size_t row = 0; row < times.size(); ++row) {
    if (row == 0 || times[row] / kSecond != times[row - 1] / kSecond || times[row] < 0 ||
        times[row - 1] < 0) {
      if (interrupted()) return Column::nulls(times.size());
      text.clear();
      event::append_time(times[row], format, text, zone);
      append_made(text, texts);
    }
    of_row[row] = static_cast<std::uint32_t>(texts.size() - 1);
  }
  return event::take(texts.finish(), of_row);
}

Result<ExpressionPtr> build_strftime(FunctionArguments arguments, const FunctionContext& context) {
  const event::TimeZone zone = TRY(take_zone(arguments, context));
  const auto row = [zone, read = TimeArgument(context)](RowValues values, ColumnBuilder& out) {
    const std::optional<std::int64_t> time = read(values[0]);
    if (!time) return out.append_null();
    std::string scratch;
    std::string text;
    event::append_time(*time, text_of(values[1], scratch), text, zone);
    append_made(text, out);
  };
  RowFunction function{.row = row};
  const std::optional<Value> format = constant_argument(arguments, 1);
  if (format && format->type() == event::Type::kString && !shows_fraction(format->as_string()))
    function.whole = [zone, format](const Column& column) {
      return times_as_text(column, format->as_string(), zone);
    };
  return make_call(std::move(arguments), std::move(function));
}

Result<ExpressionPtr> build_strptime(FunctionArguments arguments, const FunctionContext& context) {
  const event::TimeZone zone = TRY(take_zone(arguments, context));
  const auto row = [zone](RowValues values, ColumnBuilder& out) {
    std::string text_scratch;
    std::string format_scratch;
    const std::optional<std::int64_t> time = event::parse_time(
        text_of(values[0], text_scratch), text_of(values[1], format_scratch), zone);
    out.append(time ? ValueView::timestamp(*time) : ValueView());
  };
  return make_call(std::move(arguments), {.row = row});
}

ColumnPtr buckets_of_column(const Column& column, const spl2::TimeSpan& span,
                            const event::TimeZone& zone) {
  if (column.kind() != Kind::kTimestamp) return nullptr;
  std::vector<std::int64_t> times(column.int_values().begin(), column.int_values().end());
  floor_times(times, span, zone);
  return Column::timestamps(std::move(times), column.null_bitmap());
}

Result<ExpressionPtr> build_time_bucket(FunctionArguments arguments,
                                        const FunctionContext& context) {
  const event::TimeZone zone = TRY(take_zone(arguments, context));
  const std::optional<Value> text = constant_argument(arguments, 1);
  if (!text)
    return context.at_argument(1,
                               {ErrorCode::kInvalidArgument, "time_bucket() needs a constant span",
                                "time_bucket(_time, \"5m\")"});
  if (text->is_null()) return make_literal({});
  const spl2::TimeSpan span = TRY(context.at_argument(1, parse_time_span(event::text(*text))));
  RowFunction function;
  function.row = [span, zone, read = TimeArgument(context)](RowValues values, ColumnBuilder& out) {
    const std::optional<std::int64_t> time = read(values[0]);
    out.append(time ? ValueView::timestamp(floor_time(*time, span, zone)) : ValueView());
  };
  function.whole = [span, zone](const Column& column) {
    return buckets_of_column(column, span, zone);
  };
  return make_call(std::move(arguments), std::move(function));
}

Result<ExpressionPtr> build_relative_time(FunctionArguments arguments,
                                          const FunctionContext& context) {
  if (const std::optional<Value> text = constant_argument(arguments, 1); text && !text->is_null()) {
    auto time = event::parse_time_expression(event::text(*text), context.now_ns);
    if (!time) time.error().suggestion = R"("-1d@d", "-15m" or "@h")";
    TRY(context.at_argument(1, std::move(time)));
  }
  const auto row = [read = TimeArgument(context)](RowValues values, ColumnBuilder& out) {
    const std::optional<std::int64_t> time = read(values[0]);
    if (!time) return out.append_null();
    std::string scratch;
    const auto moved = event::try_time_expression(text_of(values[1], scratch), *time);
    out.append(moved ? ValueView::timestamp(*moved) : ValueView());
  };
  return make_call(std::move(arguments), {.row = row});
}

constexpr std::array kTimeFunctions = {
    Function{"now", 0, 0, build_now},
    Function{"time", 0, 0, build_now},
    Function{"strftime", 2, 3, build_strftime},
    Function{"strptime", 2, 3, build_strptime},
    Function{"time_bucket", 2, 3, build_time_bucket},
    Function{"relative_time", 2, 2, build_relative_time},
};

}  // namespace

std::span<const Function> time_functions() { return kTimeFunctions; }

}  // namespace lynxdb::query
