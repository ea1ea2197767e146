// stdev, stdevp, var and varp from exact sums of the values and of their squares: merging needs no
// order, and the one cancelling subtraction is made with about 106 bits.
#include <cmath>

#include "query/execution/interrupted.h"
#include "query/groups/aggregates/binned_squares.h"
#include "query/groups/aggregates/exact_sum.h"
#include "query/groups/aggregates/makers.h"
#include "query/groups/aggregates/visit.h"
#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {
namespace {

using Pair = ExactSum::Pair;

// Double-double arithmetic after T. J. Dekker, "A floating-point technique for extending the
// available precision" (1971): each pair is an unevaluated sum hi + lo.
Pair two_sum(double a, double b) {
  const double sum = a + b;
  const double other = sum - a;
  return {sum, (a - (sum - other)) + (b - other)};
}

Pair square(Pair a) {
  const double hi = a.hi * a.hi;
  return two_sum(hi, std::fma(a.hi, a.hi, -hi) + 2 * a.hi * a.lo);
}

Pair divide(Pair a, double b) {
  const double hi = a.hi / b;
  return two_sum(hi, (std::fma(-hi, b, a.hi) + a.lo) / b);
}

double subtract(Pair a, Pair b) {
  const Pair hi = two_sum(a.hi, -b.hi);
  return hi.hi + (hi.lo + (a.lo - b.lo));
}

Pair scaled(Pair a, int exponent) {
  return {std::ldexp(a.hi, exponent), std::ldexp(a.lo, exponent)};
}

Pair add_pairs(Pair a, Pair b) {
  const Pair hi = two_sum(a.hi, b.hi);
  return two_sum(hi.hi, hi.lo + (a.lo + b.lo));
}

// The squares of values from here on, or their sum, may be beyond the range of a float: they are
// kept in units of 2^1024.
constexpr int kFarExponent = 512;
constexpr double kFar = 0x1p448;

struct State {
  std::uint64_t count = 0;
  double min = 0;
  double max = 0;
  ExactSum sum;
  ExactSum squares;
  std::unique_ptr<ExactSum> far_squares;  // Null while there are none.

  std::size_t heap_bytes() const {
    const std::size_t far = far_squares ? sizeof(ExactSum) + far_squares->heap_bytes() : 0;
    return sum.heap_bytes() + squares.heap_bytes() + far;
  }

  ExactSum& far() {
    if (!far_squares) far_squares = std::make_unique<ExactSum>();
    return *far_squares;
  }

  void add(std::int64_t v) {
    widen(static_cast<double>(v), static_cast<double>(v));
    ++count;
    sum.add(v);
    squares.add_square(v);
  }

  void add(double v) {
    widen(v, v);
    ++count;
    sum.add(v);
    if (std::fabs(v) >= kFar)
      far().add_square(std::ldexp(v, -kFarExponent));
    else
      squares.add_square(v);
  }

  void merge(const State& other) {
    if (other.count == 0) return;
    widen(other.min, other.max);
    count += other.count;
    sum.merge(other.sum);
    squares.merge(other.squares);
    if (other.far_squares) far().merge(*other.far_squares);
  }

  // Call before `count` grows.
  void widen(double low, double high) {
    min = count == 0 ? low : std::min(min, low);
    max = count == 0 ? high : std::max(max, high);
  }
};

class VarianceStates final : public AggregateStates {
 public:
  VarianceStates(Variance variance, bool one_is_zero)
      : variance_(variance), one_is_zero_(one_is_zero) {}

  void resize(std::size_t groups) override { states_.resize(groups); }

  void update(std::span<const std::uint32_t> groups, const event::Column* argument,
              const RowOrigin& origin) override {
    if (argument->kind() == event::Kind::kFloat && groups.size() <= BinnedSquares::kValuesMax &&
        states_.size() * BinnedSquares::kExponents <= groups.size())
      return add_in_bins(groups, *argument, origin.first);
    const bool are_many = states_.size() > kCachedStates;
    const auto add = [&](std::size_t i, auto v) {
      if (are_many && i + kRowsAhead < groups.size()) prefetch(groups.subspan(i));
      add_one(states_[groups[i]], v);
    };
    visit_numbers(*argument, origin.first, groups.size(), add, add);
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    const auto& from = static_cast<const VarianceStates&>(other);
    for (std::size_t g = 0; g < from.states_.size() && !interrupted(); ++g) {
      State& state = states_[mapping[g]];
      const std::size_t before = state.heap_bytes();
      state.merge(from.states_[g]);
      heap_bytes_ += state.heap_bytes() - before;
    }
  }

  Value current(std::size_t group) const override {
    const State& state = states_[group];
    const bool population =
        variance_ == Variance::kStdevPopulation || variance_ == Variance::kVariancePopulation;
    if (state.count == 1 && one_is_zero_) return Value::floating(0);
    if (state.count < (population ? 1U : 2U)) return {};
    const auto n = static_cast<double>(state.count);
    const bool root = variance_ == Variance::kStdev || variance_ == Variance::kStdevPopulation;
    const bool far = state.far_squares != nullptr;
    const double squares = far ? far_deviations(state) : squared_deviations(state);
    const double variance = squares / (population ? n : n - 1);
    const double result = root ? std::sqrt(variance) : variance;
    if (!far) return Value::floating(result);
    return Value::floating(std::ldexp(result, root ? kFarExponent : 2 * kFarExponent));
  }

  void encode(std::size_t group, std::string& out) const override {
    const State& state = states_[group];
    put_varint(state.count, out);
    if (state.count == 0) return;
    put_float(state.min, out);
    put_float(state.max, out);
    state.sum.encode(out);
    state.squares.encode(out);
    out.push_back(state.far_squares ? 1 : 0);
    if (state.far_squares) state.far_squares->encode(out);
  }

  Result<> decode_append(std::string_view& bytes) override {
    State state;
    state.count = TRY(get_varint(bytes));
    if (state.count != 0) {
      state.min = TRY(get_float(bytes));
      state.max = TRY(get_float(bytes));
      TRY(state.sum.decode(bytes));
      TRY(state.squares.decode(bytes));
      if (TRY(get_varint(bytes)) != 0) TRY(state.far().decode(bytes));
    }
    heap_bytes_ += state.heap_bytes();
    states_.push_back(std::move(state));
    return {};
  }

  std::size_t groups() const override { return states_.size(); }
  std::size_t memory_bytes() const override {
    return states_.capacity() * sizeof(State) + heap_bytes_;
  }

 private:
  static constexpr std::size_t kCachedStates = 1024;
  static constexpr std::size_t kRowsAhead = 16;

  // A state spans three lines of memory, and points to its squares.
  void prefetch(std::span<const std::uint32_t> next_groups) const {
    const State& far = states_[next_groups[kRowsAhead]];
    __builtin_prefetch(&far.count, 1);
    __builtin_prefetch(&far.squares, 1);
    __builtin_prefetch(&far.far_squares, 1);
    states_[next_groups[kRowsAhead / 2]].squares.prefetch_heap();
  }

  template <typename Number>
  void add_one(State& state, Number v) {
    const std::size_t before = state.heap_bytes();
    state.add(v);
    heap_bytes_ += state.heap_bytes() - before;
  }

  void add_in_bins(std::span<const std::uint32_t> groups, const event::Column& floats,
                   std::size_t first) {
    BinnedSquares bins(states_.size());
    visit_internal::non_null(floats, floats.float_values(), first, groups.size(),
                             [&, states = states_.data()](std::size_t i, double v) {
                               State& state = states[groups[i]];
                               if (state.count == 0 || !bins.add(groups[i], v)) [[unlikely]]
                                 return add_one(state, v);
                               if (v < state.min || v > state.max) [[unlikely]]
                                 state.widen(v, v);
                               ++state.count;
                             });
    for (std::size_t group = 0; group < states_.size(); ++group) {
      State& state = states_[group];
      const std::size_t before = state.heap_bytes();
      bins.add_to(group, state.sum, state.squares);
      heap_bytes_ += state.heap_bytes() - before;
    }
  }

  static double squared_deviations(const State& state) {
    // Large ints may lie so close together that 106 bits of their squares say nothing.
    if (const auto sum = state.sum.parts(); sum && !sum->floats)
      return squared_deviations(state, sum->ints);
    // Equal values have no deviation; 106 bits would leave a trace of one.
    if (state.min == state.max) return 0;
    const Pair mean_part = divide(square(state.sum.to_pair()), static_cast<double>(state.count));
    return std::max(0.0, subtract(state.squares.to_pair(), mean_part));
  }

  // In units of 2^1024, with values whose squares are beyond the range of a float.
  static double far_deviations(const State& state) {
    if (state.min == state.max) return 0;
    const Pair sum = scaled(state.sum.to_pair(), -kFarExponent);
    const Pair squares =
        add_pairs(state.far_squares->to_pair(), scaled(state.squares.to_pair(), -2 * kFarExponent));
    const double rest = subtract(squares, divide(square(sum), static_cast<double>(state.count)));
    return rest < 0 ? 0 : rest;  // A sum beyond the range stays what it is: no number.
  }

  // Of ints: around the int next to the mean, and from there around the mean itself.
  static double squared_deviations(const State& state, Int128 sum) {
    const auto count = static_cast<Int128>(state.count);
    const auto centre = static_cast<std::int64_t>(sum / count);
    const auto rest = static_cast<double>(sum - centre * count);
    const double around = ExactSum::squares_around(centre, state.count, sum, state.squares);
    return std::max(0.0, around - rest * rest / static_cast<double>(state.count));
  }

  const Variance variance_;
  const bool one_is_zero_;
  std::vector<State> states_;
  std::size_t heap_bytes_ = 0;
};

}  // namespace

StatesPtr make_variance_states(Variance variance, bool one_is_zero) {
  return std::make_unique<VarianceStates>(variance, one_is_zero);
}

}  // namespace lynxdb::query
