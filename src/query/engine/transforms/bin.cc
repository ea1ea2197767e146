#include <optional>
#include <utility>

#include "query/engine/transforms/transforms.h"
#include "query/expression/buckets/number_bucket.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/time_value.h"

namespace lynxdb::query {
namespace {

constexpr std::int64_t kHourNs = 3'600'000'000'000;

class BinTransform final : public Transform {
 public:
  BinTransform(const spl2::BinCommand& command, const event::TimeZone& zone)
      : command_(command),
        output_(command.output.empty() ? command.field : command.output),
        zone_(zone) {
    if (command.time_span)
      time_span_ = *command.time_span;
    else
      time_span_.ns = kHourNs;
    if (command.number_span) numbers_.emplace(*command.number_span, command.number_span_is_int);
  }

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    const event::ColumnPtr column = resolve_field(batch, command_.field);
    batch.set(output_, numbers_ ? number_buckets(*column) : time_buckets(column), true);
    return batch;
  }

 private:
  event::ColumnPtr time_buckets(const event::ColumnPtr& column) const {
    if (column->kind() == event::Kind::kTimestamp) {
      const std::span<const std::int64_t> times = column->int_values();
      std::vector<std::int64_t> floored(times.begin(), times.end());
      floor_times(floored, time_span_, zone_);
      return event::Column::timestamps(std::move(floored), column->null_bitmap());
    }
    return map(*column, [&](event::ValueView value) {
      const std::optional<std::int64_t> ns = time_from_value(value);
      return ns ? event::Value::timestamp(floor_time(*ns, time_span_, zone_)) : event::Value();
    });
  }

  event::ColumnPtr number_buckets(const event::Column& column) const {
    if (event::ColumnPtr bounds = numbers_->floor(column)) return bounds;
    return map(column, [&](event::ValueView value) { return number_bucket(value); });
  }

  event::Value number_bucket(event::ValueView value) const {
    if (value.type() == event::Type::kString)
      value = event::parse_number(value.as_string()).value_or(event::ValueView());
    return numbers_->floor(value);
  }

  // Lists element by element.
  template <typename Function>
  static event::ColumnPtr map(const event::Column& column, Function&& function) {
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

  spl2::BinCommand command_;
  std::string output_;
  spl2::TimeSpan time_span_;
  event::TimeZone zone_;
  std::optional<NumberBuckets> numbers_;
};

}  // namespace

Result<TransformPtr> make_bin(const spl2::BinCommand& command) {
  const event::TimeZone zone = TRY(zone_named(command.zone));
  return TransformPtr(std::make_shared<BinTransform>(command, zone));
}

}  // namespace lynxdb::query
