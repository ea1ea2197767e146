// range: the largest number minus the smallest; int when both are ints and it fits, else float.
#include <algorithm>
#include <array>
#include <cmath>

#include "query/execution/interrupted.h"
#include "query/expression/nodes/values.h"
#include "query/groups/aggregates/makers.h"
#include "query/groups/aggregates/visit.h"
#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {
namespace {

int compare(ValueView a, ValueView b) {
  const int order = sort_compare(a, b);
  if (order != 0 || a.type() == b.type()) return order;
  return a.type() == Type::kInt ? -1 : 1;
}

struct State {
  ValueView min;  // Numbers, so nothing is borrowed.
  ValueView max;

  bool has_only(Type type) const { return min.type() == type && max.type() == type; }

  void add(std::int64_t v) {
    if (!has_only(Type::kInt)) return add(ValueView::integer(v), ValueView::integer(v));
    if (v < min.as_int()) min = ValueView::integer(v);
    if (v > max.as_int()) max = ValueView::integer(v);
  }

  void add(double v) {
    v += 0.0;  // One zero only.
    if (!has_only(Type::kFloat)) return add(ValueView::floating(v), ValueView::floating(v));
    if (v < min.as_float()) min = ValueView::floating(v);
    if (v > max.as_float()) max = ValueView::floating(v);
  }

  void add(ValueView low, ValueView high) {
    if (low.is_null()) return;
    if (min.is_null() || compare(low, min) < 0) min = low;
    // Among equals an int wins here, too.
    if (max.is_null() || sort_compare(high, max) > 0 ||
        (sort_compare(high, max) == 0 && high.type() == Type::kInt))
      max = high;
  }
};

template <typename T>
std::array<T, 2> bounds_of(std::span<const T> values) {
  std::array bounds = {values[0], values[0]};
  for (const T v : values) bounds = {std::min(bounds[0], v), std::max(bounds[1], v)};
  return bounds;
}

// Times count as epoch seconds, which a float holds to the microsecond: further digits of their
// difference are noise.
double distance_between(double low, double high) {
  constexpr double kEpochMin = 1e8;
  constexpr double kEpochMax = 4e9;
  constexpr double kMicrosPerSecond = 1e6;
  if (low < kEpochMin || high > kEpochMax) return high - low;
  return std::round((high - low) * kMicrosPerSecond) / kMicrosPerSecond;
}

class RangeStates final : public AggregateStates {
 public:
  void resize(std::size_t groups) override { states_.resize(groups); }

  void update(std::span<const std::uint32_t> groups, const event::Column* argument,
              const RowOrigin& origin) override {
    if (states_.size() == 1 && !groups.empty() && !argument->null_bitmap().any() &&
        add_bounds(*argument, origin.first, groups.size()))
      return;
    const StatesAhead ahead(states_, groups);
    const auto add = [&](std::size_t i, auto v) {
      ahead.at(i);
      states_[groups[i]].add(v);
    };
    visit_numbers(*argument, origin.first, groups.size(), add, add);
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    const auto& from = static_cast<const RangeStates&>(other);
    for (std::size_t g = 0; g < from.states_.size() && !interrupted(); ++g)
      states_[mapping[g]].add(from.states_[g].min, from.states_[g].max);
  }

  Value current(std::size_t group) const override {
    const State& state = states_[group];
    if (state.min.is_null()) return {};
    std::int64_t whole = 0;
    if (state.min.type() == Type::kInt && state.max.type() == Type::kInt &&
        !__builtin_sub_overflow(state.max.as_int(), state.min.as_int(), &whole))
      return Value::integer(whole);
    return Value::floating(
        distance_between(number_as_double(state.min), number_as_double(state.max)));
  }

  void encode(std::size_t group, std::string& out) const override {
    put_scalar(states_[group].min, out);
    put_scalar(states_[group].max, out);
  }
  Result<> decode_append(std::string_view& bytes) override {
    State state;
    state.min = TRY(get_number(bytes));
    state.max = TRY(get_number(bytes));
    if (state.min.is_null() != state.max.is_null()) return corrupt_state();
    states_.push_back(state);
    return {};
  }

  std::size_t groups() const override { return states_.size(); }
  std::size_t memory_bytes() const override { return states_.capacity() * sizeof(State); }

 private:
  // To the only group. False, with nothing done, for a column of other values than numbers or
  // times.
  bool add_bounds(const event::Column& column, std::size_t first, std::size_t rows) {
    State& state = states_[0];
    if (column.kind() == event::Kind::kFloat) {
      for (const double v : bounds_of(column.float_values().subspan(first, rows))) state.add(v);
    } else if (column.kind() == event::Kind::kInt) {
      for (const std::int64_t v : bounds_of(column.int_values().subspan(first, rows))) state.add(v);
    } else if (column.kind() == event::Kind::kTimestamp) {
      for (const std::int64_t ns : bounds_of(column.int_values().subspan(first, rows)))
        state.add(event::epoch_seconds(ns));
    } else {
      return false;
    }
    return true;
  }

  static Result<ValueView> get_number(std::string_view& bytes) {
    const ValueView value = TRY(get_scalar(bytes));
    if (!value.is_null() && value.type() != Type::kInt && value.type() != Type::kFloat)
      return corrupt_state();
    return value;
  }

  std::vector<State> states_;
};

}  // namespace

StatesPtr make_range_states() { return std::make_unique<RangeStates>(); }

}  // namespace lynxdb::query
