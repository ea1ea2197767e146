// trendline: a simple, weighted or exponential moving average of the last N numbers.
#include <deque>
#include <utility>

#include "query/engine/operators/operators.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

class TrendlineOperator final : public Operator {
 public:
  TrendlineOperator(OperatorPtr input, spl2::TrendlineCommand command, Execution& execution)
      : input_(std::move(input)), command_(std::move(command)), execution_(execution) {}

  Result<std::optional<event::EventBatch>> next() override {
    TRY(execution_.cancellation.check());
    std::optional<event::EventBatch> batch = TRY(input_->next());
    if (!batch) return batch;
    const event::ColumnPtr values = resolve_field(*batch, command_.field);
    event::ColumnBuilder averages;
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      const event::ValueView number = event::to_number(values->view(row));
      if (!number.is_null())
        add(number.type() == event::Type::kInt ? static_cast<double>(number.as_int())
                                               : number.as_float());
      if (number.is_null() || window_.size() < command_.period)
        averages.append_null();
      else
        averages.append_float(average());
    }
    batch->set(command_.output, averages.finish(), true);
    return batch;
  }

 private:
  void add(double number) {
    const double weight = 2 / static_cast<double>(command_.period + 1);
    exponential_ = window_.empty() ? number : exponential_ + (number - exponential_) * weight;
    window_.push_back(number);
    if (window_.size() > command_.period) window_.pop_front();
  }

  // Summed anew for each row: a running sum would keep the rounding error of a large value.
  double average() const {
    if (command_.kind == "ema") return exponential_;
    const double step = command_.kind == "wma" ? 1 : 0;
    double weight = 1;
    double weights = 0;
    double sum = 0;
    for (const double number : window_) {
      sum += number * weight;
      weights += weight;
      weight += step;
    }
    return sum / weights;
  }

  OperatorPtr input_;
  const spl2::TrendlineCommand command_;
  Execution& execution_;
  std::deque<double> window_;
  double exponential_ = 0;
};

}  // namespace

OperatorPtr make_trendline(OperatorPtr input, const spl2::TrendlineCommand& command,
                           Execution& execution) {
  return std::make_unique<TrendlineOperator>(std::move(input), command, execution);
}

}  // namespace lynxdb::query
