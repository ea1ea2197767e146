// Arithmetic, comparisons and set operators, with their rules for matching series.
#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <unordered_set>
#include <utility>
#include <vector>

#include "query/logql/series/operators.h"
#include "query/logql/syntax/arithmetic.h"
#include "query/logql/syntax/names.h"

namespace lynxdb::logql {
namespace {

constexpr std::uint32_t kNoSeries = UINT32_MAX;

// A comparison without `bool` gives `kept` or nothing.
std::optional<double> operation_result(const BinaryOperation& operation, double a, double b,
                                       double kept) {
  const double value = syntax::operator_result(operation.op, a, b);
  if (!syntax::is_comparison(operation.op) || operation.returns_bool) return value;
  return value != 0 ? std::optional(kept) : std::nullopt;
}

// Series match if they get the same number. An empty label equals a missing one.
Result<std::vector<std::uint32_t>> match_keys_of(const BinaryOperation& operation,
                                                 const Frame& side, Frame& keys) {
  return side.map_series(
      [&](Labels& labels) {
        if (operation.matching) apply_grouping(*operation.matching, labels);
        std::erase_if(labels, [](const Label& label) { return label.value.empty(); });
      },
      keys);
}

Result<Frame> combine_sets(const BinaryOperation& operation, const Frame& left,
                           const Frame& right) {
  // `or` adds to the left side what is only on the right; the others filter the left side.
  const bool is_or = operation.op == BinaryOp::kOr;
  const Frame& filtered = is_or ? right : left;
  const Frame& other = is_or ? left : right;
  Frame keys = left.empty_like();
  const auto filtered_keys = TRY(match_keys_of(operation, filtered, keys));
  const auto other_keys = TRY(match_keys_of(operation, other, keys));
  Frame out = left.empty_like();
  const auto of_other = is_or ? TRY(other.map_series([](Labels&) {}, out)) : other_keys;
  const auto of_filtered = TRY(filtered.map_series([](Labels&) {}, out));
  std::vector<std::size_t> seen_at(keys.series().size(), SIZE_MAX);
  for (std::size_t step = 0; step < left.step_count(); ++step) {
    for (const Sample& sample : other.at(step)) {
      seen_at[other_keys[sample.series]] = step;
      if (is_or) out.add(step, of_other[sample.series], sample.value);
    }
    for (const Sample& sample : filtered.at(step))
      if ((seen_at[filtered_keys[sample.series]] == step) == (operation.op == BinaryOp::kAnd))
        out.add(step, of_filtered[sample.series], sample.value);
    TRY(out.settle());
  }
  return out;
}

// Pairs each series of the "many" side with the one that matches it on the other.
class SeriesJoin {
 public:
  SeriesJoin(const BinaryOperation& operation, const Frame& left, const Frame& right)
      : operation_(operation),
        is_swapped_(operation.many == BinaryOperation::Many::kRight),
        many_(is_swapped_ ? right : left),
        one_(is_swapped_ ? left : right),
        keys_(left.empty_like()),
        out_(left.empty_like()),
        results_(many_.series().size(), {kNoSeries, kNoSeries}) {}

  Result<Frame> run() {
    many_keys_ = TRY(match_keys_of(operation_, many_, keys_));
    one_keys_ = TRY(match_keys_of(operation_, one_, keys_));
    partners_.resize(keys_.series().size());
    for (std::size_t step = 0; step < many_.step_count(); ++step) {
      TRY(note_partners(step));
      TRY(join(step));
      TRY(out_.settle());
    }
    return std::move(out_);
  }

 private:
  struct Partner {
    std::size_t step = SIZE_MAX;
    Sample sample{};
  };

  bool is_one_to_one() const { return operation_.many == BinaryOperation::Many::kNeither; }

  Error ambiguous(std::uint32_t key, bool is_left, std::string remedy) const {
    return {ErrorCode::kConflict,
            fmt::format("several series on the {} side of an operator match {}",
                        is_left ? "left" : "right", series_name(keys_.series()[key])),
            std::move(remedy)};
  }

  Result<> note_partners(std::size_t step) {
    for (const Sample& sample : one_.at(step)) {
      const std::uint32_t key = one_keys_[sample.series];
      if (partners_[key].step == step)
        return ambiguous(key, is_swapped_, "aggregate that side by the matching labels");
      partners_[key] = {step, sample};
    }
    return {};
  }

  Result<> join(std::size_t step) {
    std::unordered_set<std::uint32_t> taken;
    for (const Sample& sample : many_.at(step)) {
      const std::uint32_t key = many_keys_[sample.series];
      if (partners_[key].step != step) continue;
      const Sample& partner = partners_[key].sample;
      const std::uint32_t result = result_of(sample.series, partner.series);
      if (!taken.insert(is_one_to_one() ? key : result).second)
        return ambiguous(key, !is_swapped_,
                         is_one_to_one() ? "allow that with group_left"
                                         : "do not overwrite the labels that tell them apart");
      const double a = is_swapped_ ? partner.value : sample.value;
      const double b = is_swapped_ ? sample.value : partner.value;
      if (const auto value = operation_result(operation_, a, b, a)) out_.add(step, result, *value);
    }
    return {};
  }

  std::uint32_t result_of(std::uint32_t series, std::uint32_t partner) {
    auto& [last_partner, result] = results_[series];
    if (std::exchange(last_partner, partner) == partner) return result;
    Labels labels = labels_of_series(many_.series()[series]);
    if (is_one_to_one() && operation_.matching) apply_grouping(*operation_.matching, labels);
    const Labels of_partner = labels_of_series(one_.series()[partner]);
    for (const std::string& name : operation_.included)
      set_series_label(labels, name, label_value(of_partner, name));
    result = out_.series().number_of(series_of_labels(std::move(labels)));
    return result;
  }

  const BinaryOperation& operation_;
  const bool is_swapped_;
  const Frame& many_;
  const Frame& one_;
  Frame keys_;
  Frame out_;
  std::vector<std::uint32_t> many_keys_;
  std::vector<std::uint32_t> one_keys_;
  std::vector<Partner> partners_;  // By key.
  // By series of `many_`: its last partner, and the series that the two gave.
  std::vector<std::pair<std::uint32_t, std::uint32_t>> results_;
};

}  // namespace

Result<Frame> combine_series(const BinaryOperation& operation, const Frame& left,
                             const Frame& right) {
  if (operation.op >= BinaryOp::kAnd) return combine_sets(operation, left, right);
  return SeriesJoin(operation, left, right).run();
}

Result<Frame> combine_with_number(const BinaryOperation& operation, const Frame& input,
                                  double number, bool is_number_left) {
  Frame out = input.empty_like();
  const std::vector<std::uint32_t> same = TRY(input.map_series([](Labels&) {}, out));
  for (std::size_t step = 0; step < input.step_count(); ++step) {
    for (const auto& [series, value] : input.at(step)) {
      const auto result = is_number_left ? operation_result(operation, number, value, value)
                                         : operation_result(operation, value, number, value);
      if (result) out.add(step, same[series], *result);
    }
    TRY(out.settle());
  }
  return out;
}

}  // namespace lynxdb::logql
