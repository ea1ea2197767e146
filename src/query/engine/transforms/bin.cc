#include <optional>
#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/buckets/number_bucket.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/time_value.h"

namespace lynxdb::query {
namespace {

constexpr std::int64_t kHourNs = 3'600'000'000'000;

// Lists element by element.
template <typename Function>
event::ColumnPtr bucket_of_each(const event::Column& column, const Function& function) {
  event::ColumnBuilder out;
  for (std::size_t row = 0; row < column.size(); ++row) {
    const event::ValueView value = column.view(row);
    if (value.type() != event::Type::kList) {
      out.append(function(value));
      continue;
    }
    std::vector<event::Value> elements;
    for (std::size_t i = 0; i < value.list_size(); ++i)
      elements.push_back(function(value.list_at(i)));
    out.append(event::Value::list(std::move(elements)));
  }
  return out.finish();
}

event::ColumnPtr binned_times(const event::Column& column, const spl2::TimeSpan& span,
                              const event::TimeZone& zone) {
  if (column.kind() == event::Kind::kTimestamp) {
    const std::span<const std::int64_t> times = column.int_values();
    std::vector<std::int64_t> floored(times.begin(), times.end());
    floor_times(floored, span, zone);
    return event::Column::timestamps(std::move(floored), column.null_bitmap());
  }
  return bucket_of_each(column, [&](event::ValueView value) {
    const std::optional<std::int64_t> ns = time_from_value(value);
    return ns ? event::Value::timestamp(floor_time(*ns, span, zone)) : event::Value();
  });
}

event::ColumnPtr binned_numbers(const event::Column& column, const NumberBuckets& buckets) {
  if (event::ColumnPtr bounds = buckets.floor(column)) return bounds;
  return bucket_of_each(column, [&](event::ValueView value) {
    if (value.type() == event::Type::kString)
      value = event::parse_number(value.as_string()).value_or(event::ValueView());
    return buckets.floor(value);
  });
}

}  // namespace

Result<TransformPtr> make_bin(const spl2::BinCommand& command) {
  const event::TimeZone zone = TRY(zone_named(command.zone));
  const spl2::TimeSpan span = command.time_span.value_or(spl2::TimeSpan{kHourNs, 0, "1h"});
  std::optional<NumberBuckets> numbers;
  if (command.number_span) numbers.emplace(*command.number_span, command.number_span_is_int);
  return make_transform([=](event::EventBatch batch) {
    const event::ColumnPtr column = resolve_field(batch, command.field);
    batch.set(command.output.empty() ? command.field : command.output,
              numbers ? binned_numbers(*column, *numbers) : binned_times(*column, span, zone),
              true);
    return batch;
  });
}

}  // namespace lynxdb::query
