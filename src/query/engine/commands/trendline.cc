// trendline: a simple, weighted or exponential moving average of the last N numbers.
#include <fmt/format.h>

#include <charconv>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/engine/plan/command_descriptor.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"

namespace lynxdb::query {
namespace {

struct TrendlineOptions {
  std::string kind;  // sma, wma or ema.
  std::uint64_t period = 0;
  std::string field;
  std::string output;
};

class TrendlineOperator final : public Operator {
 public:
  TrendlineOperator(OperatorPtr input, TrendlineOptions command, Execution& execution)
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
  const TrendlineOptions command_;
  Execution& execution_;
  std::deque<double> window_;
  double exponential_ = 0;
};

class TrendlineDescriptor final
    : public DescriptorWith<TrendlineOptions, spl2::UsualTraits::kAnnotates> {
 public:
  std::string text() const override {
    return fmt::format("trendline {}{}({}) AS {}", arguments.kind, arguments.period,
                       spl2::list_name(arguments.field), spl2::list_name(arguments.output));
  }
  Visible visible_to_parser() const override { return Visible::kColumns; }

  spl2::FieldUse fields() const override {
    return {.reads = std::vector{arguments.field},
            .output = Output::kAdds,
            .writes = {arguments.output}};
  }

  Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& /*context*/,
                                     Execution& execution) const override {
    return OperatorPtr(std::make_unique<TrendlineOperator>(std::move(input), arguments, execution));
  }
};

bool parse_trendline_command(spl2::Context& context, std::string_view /*word*/,
                             std::vector<spl2::Command>& commands) {
  constexpr std::uint64_t kPeriodMax = 10'000;
  spl2::Cursor& cursor = context.cursor;
  do {
    const spl2::Span span = context.token_span();
    const std::string word = spl2::to_lower(cursor.peek_word());
    TrendlineOptions command;
    command.kind = word.substr(0, 3);
    const char* const end = word.data() + word.size();
    const bool has_period =
        std::from_chars(word.data() + command.kind.size(), end, command.period).ptr == end;
    if ((command.kind != "sma" && command.kind != "wma" && command.kind != "ema") || !has_period ||
        command.period < 2 || command.period > kPeriodMax)
      return context.fail(span, "expected sma, wma or ema with a period from 2 to 10000",
                          "trendline sma5(field)");
    cursor.seek(cursor.position() + word.size());
    if (!cursor.accept('(')) return context.fail_here("expected '('");
    if (!read_field(context, command.field)) return false;
    if (!cursor.accept(')')) return context.fail_here("expected ')'");
    command.output = fmt::format("{}({})", word, command.field);
    if (!parse_alias(context, command.output)) return false;
    append_descriptor(context, commands, "trendline",
                      make_descriptor<TrendlineDescriptor>(std::move(command)));
    cursor.accept(',');
  } while (!context.at_command_end());
  return true;
}

}  // namespace

extern constexpr CommandWords kTrendlineWords = {
    {"trendline", parse_trendline_command, false, "sma5(f) [AS g] ...", "sma2(a)",
     "adds a moving average: sma, wma or ema"},
};

}  // namespace lynxdb::query
