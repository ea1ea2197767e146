// sum, avg and sumsq: exact sums (exact_sum.h), rounded once.
#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include "platform/base/chunked_array.h"
#include "query/execution/interrupted.h"
#include "query/groups/aggregates/exact_sum.h"
#include "query/groups/aggregates/makers.h"
#include "query/groups/aggregates/split_sums.h"
#include "query/groups/aggregates/visit.h"
#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {
namespace {

enum class SumKind { kSum, kAvg, kSumOfSquares };

// One group: half a line of memory while its values are all ints, or all floats that 128 bits can
// add up. Others have an ExactSum.
struct alignas(32) SumState {
  enum Form : std::uint32_t { kInts, kFloats, kExact };

  Int128 sum = 0;  // Of floats: in units of 2^-64.
  std::uint64_t count = 0;
  Form form = kInts;
  std::uint32_t exact = 0;  // Which of them.
};

// States that stay in the cache; more are fetched this many rows ahead.
constexpr std::size_t kCachedSums = 4096;
constexpr std::size_t kSumsAhead = 20;
static_assert(kCachedSums <= base::ChunkedArray<SumState>::kChunk);

template <SumKind kKind>
class SumStates final : public AggregateStates {
 public:
  void resize(std::size_t groups) override { states_.resize(groups); }

  void update(std::span<const std::uint32_t> groups, const event::Column* argument,
              const RowOrigin& origin) override {
    if constexpr (kKind != SumKind::kSumOfSquares)
      if (!origin.weights.empty()) return add_weighted(groups, *argument, origin);
    const bool is_plain = !argument->null_bitmap().any();
    if (is_plain && argument->kind() == event::Kind::kInt)
      return add_all(groups, argument->int_values().data() + origin.first);
    if (is_plain && argument->kind() == event::Kind::kFloat)
      return add_floats(groups, argument->float_values().subspan(origin.first, groups.size()));
    if (argument->kind() == event::Kind::kFloat && splits_floats())
      return add_present_floats(groups, *argument, origin.first);
    const StatesAhead ahead(states_, groups);
    const auto add_row = [&](std::size_t i, auto v) {
      ahead.at(i);
      add(states_[groups[i]], v);
    };
    visit_numbers(*argument, origin.first, groups.size(), add_row, add_row);
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    const auto& from = static_cast<const SumStates&>(other);
    const StatesAhead ahead(states_, mapping);
    for (std::size_t g = 0; g < from.states_.size() && !interrupted(); ++g) {
      ahead.at(g);
      const SumState& share = from.states_[g];
      if (share.count == 0) continue;
      SumState& state = states_[mapping[g]];
      if (!merge_short(state, share)) [[unlikely]]
        merge_exactly(state, from, share);
      state.count += share.count;
    }
  }

  using AggregateStates::finish;
  event::ColumnPtr finish(std::span<const std::uint32_t> groups, Hints& hints) const override {
    if constexpr (kKind == SumKind::kAvg) return AggregateStates::finish(groups, hints);
    std::vector<std::int64_t> sums(groups.size());
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const SumState& state = states_[groups[i]];
      sums[i] = static_cast<std::int64_t>(state.sum);
      if (state.form != SumState::kInts || state.count == 0 || sums[i] != state.sum)
        return AggregateStates::finish(groups, hints);
    }
    return event::Column::ints(std::move(sums));
  }

  Value current(std::size_t group) const override {
    const SumState& state = states_[group];
    if (state.count == 0) return {};
    return with_sum(state, [&](const ExactSum& sum) {
      if constexpr (kKind == SumKind::kAvg)
        return Value::floating(sum.divided_by(static_cast<double>(state.count)));
      if (const auto whole = sum.as_int()) return Value::integer(*whole);
      return Value::floating(sum.to_double());
    });
  }

  void encode(std::size_t group, std::string& out) const override {
    const SumState& state = states_[group];
    put_varint(state.count, out);
    if (state.count != 0) with_sum(state, [&](const ExactSum& sum) { sum.encode(out); });
  }
  Result<> decode_append(std::string_view& bytes) override {
    SumState state;
    state.count = TRY(get_varint(bytes));
    if (state.count != 0) {
      ExactSum sum;
      TRY(sum.decode(bytes));
      keep(state, std::move(sum));
    }
    states_.push_back(state);
    return {};
  }

  std::size_t groups() const override { return states_.size(); }
  std::size_t memory_bytes() const override {
    return states_.capacity() * sizeof(SumState) + exact_.capacity() * sizeof(ExactSum) +
           heap_bytes_;
  }

 private:
  void add_weighted(std::span<const std::uint32_t> groups, const event::Column& argument,
                    const RowOrigin& origin) {
    const auto add_row = [&](std::size_t i, auto v) {
      add_times(states_[groups[i]], v,
                static_cast<std::uint64_t>(origin.weights[origin.first + i]));
    };
    visit_numbers(argument, origin.first, groups.size(), add_row, add_row);
  }

  template <typename V>
  __attribute__((noinline)) void add_times(SumState& state, V v, std::uint64_t times) {
    bool is_added = false;
    if constexpr (std::is_integral_v<V>)
      is_added = state.form == SumState::kInts && add_to(state.sum, static_cast<Int128>(v) * times);
    if (!is_added) {
      // A product of floats would be rounded; doubling is exact.
      ExactSum power;
      power.add(v);
      for (std::uint64_t rest = times; rest != 0; rest >>= 1U) {
        if ((rest & 1U) != 0) change(state, [&](ExactSum& sum) { sum.merge(power); });
        ExactSum copy;
        copy.merge(power);
        power.merge(copy);
      }
    }
    state.count += times;
  }

  bool splits_floats() const {
    return kKind != SumKind::kSumOfSquares && states_.size() <= SplitSums::kGroupsMax;
  }

  void add_floats(std::span<const std::uint32_t> groups, std::span<const double> values) {
    constexpr std::size_t kValuesPerGroupMin = 16;
    if (!splits_floats()) return add_all(groups, values.data());
    SplitSums sums;
    for (std::size_t begin = 0; begin < groups.size(); begin += SplitSums::kValuesMax) {
      const auto some =
          groups.subspan(begin, std::min(SplitSums::kValuesMax, groups.size() - begin));
      if (some.size() < kValuesPerGroupMin * states_.size() ||
          !sums.compute(some, &values[begin], states_.size())) {
        add_all(some, &values[begin]);
        continue;
      }
      for (std::size_t g = 0; g < states_.size(); ++g) {
        if (sums.count(g) == 0) continue;
        const std::uint64_t count = states_[g].count + sums.count(g);
        for (const double part : sums.parts(g)) add(states_[g], part);
        states_[g].count = count;
      }
    }
  }

  void add_present_floats(std::span<const std::uint32_t> groups, const event::Column& floats,
                          std::size_t first) {
    std::array<std::uint32_t, SplitSums::kValuesMax> own_groups;
    std::array<double, SplitSums::kValuesMax> values;
    std::size_t size = 0;
    const auto add_them = [&] {
      add_floats({own_groups.data(), size}, {values.data(), size});
      size = 0;
    };
    visit_internal::non_null(floats, floats.float_values(), first, groups.size(),
                             [&](std::size_t i, double v) {
                               own_groups[size] = groups[i];
                               values[size] = v;
                               if (++size == values.size()) add_them();
                             });
    add_them();
  }

  template <typename V>
  void add_all(std::span<const std::uint32_t> groups, const V* values) {
    if (states_.size() == 1) return add_to_only_group(std::span(values, groups.size()));
    if (states_.size() <= kCachedSums) {
      SumState* const states = states_.flat();
      for (std::size_t i = 0; i < groups.size(); ++i) add(states[groups[i]], values[i]);
      return;
    }
    // One fetch for each addition: the processor drops those that come in a burst.
    for (std::size_t i = 0; i < groups.size(); ++i) {
      __builtin_prefetch(&states_[groups[std::min(i + kSumsAhead, groups.size() - 1)]], 1);
      add(states_[groups[i]], values[i]);
    }
  }

  // In registers, as far as the short form does.
  template <typename V>
  void add_to_only_group(std::span<const V> values) {
    std::size_t i = 0;
    SumState state = states_[0];
    for (; i < values.size() && add_short(state, values[i]); ++i) ++state.count;
    states_[0] = state;
    for (; i < values.size(); ++i) add(states_[0], values[i]);
  }

  template <typename V>
  __attribute__((always_inline)) void add(SumState& state, V v) {
    if (!add_short(state, v)) [[unlikely]]
      add_exactly(state, v);
    ++state.count;
  }

  // False, with nothing done, where the short form does not do.
  static bool add_short(SumState& state, std::int64_t v) {
    if (state.form != SumState::kInts) return false;
    if constexpr (kKind == SumKind::kSumOfSquares)
      return add_to(state.sum, static_cast<Int128>(v) * v);
    state.sum += v;  // 2^64 additions cannot overflow.
    return true;
  }
  static bool add_short(SumState& state, double v) {
    if constexpr (kKind == SumKind::kSumOfSquares) return false;
    Int128 fixed = 0;
    if (!becomes(state, SumState::kFloats) || !ExactSum::to_fixed(v, fixed)) return false;
    return add_to(state.sum, fixed);
  }
  static bool merge_short(SumState& state, const SumState& share) {
    return share.form != SumState::kExact && becomes(state, share.form) &&
           add_to(state.sum, share.sum);
  }
  static bool add_to(Int128& sum, Int128 v) {
    Int128 total = 0;
    if (__builtin_add_overflow(sum, v, &total)) return false;
    sum = total;
    return true;
  }
  // Whether the state has that form; one without values may take any.
  static bool becomes(SumState& state, SumState::Form form) {
    if (state.form == form) [[likely]]
      return true;
    if (state.count != 0 || state.form == SumState::kExact) return false;
    state.form = form;
    return true;
  }

  template <typename V>
  __attribute__((noinline)) void add_exactly(SumState& state, V v) {
    change(state, [&](ExactSum& sum) {
      if constexpr (kKind == SumKind::kSumOfSquares)
        sum.add_square(v);
      else
        sum.add(v);
    });
  }
  void merge_exactly(SumState& state, const SumStates& from, const SumState& share) {
    change(state, [&](ExactSum& sum) {
      from.with_sum(share, [&](const ExactSum& other) { sum.merge(other); });
    });
  }

  // Calls change(ExactSum&) with the sum of the group, which has one of its own from then on.
  template <typename Change>
  void change(SumState& state, Change&& change) {
    if (state.form != SumState::kExact) {
      exact_.push_back(ExactSum(state.count == 0 ? ExactSum::Parts() : parts_of(state)));
      state = {.count = state.count,
               .form = SumState::kExact,
               .exact = static_cast<std::uint32_t>(exact_.size() - 1)};
    }
    ExactSum& sum = exact_[state.exact];
    const std::size_t before = sum.heap_bytes();
    change(sum);
    heap_bytes_ += sum.heap_bytes() - before;
  }

  void keep(SumState& state, ExactSum sum) {
    const std::optional<ExactSum::Parts> parts = sum.parts();
    if (parts && (parts->ints == 0 || !parts->floats)) {
      state.form = parts->floats ? SumState::kFloats : SumState::kInts;
      state.sum = parts->floats ? parts->fixed : parts->ints;
      return;
    }
    state.form = SumState::kExact;
    state.exact = static_cast<std::uint32_t>(exact_.size());
    heap_bytes_ += sum.heap_bytes();
    exact_.push_back(std::move(sum));
  }

  static ExactSum::Parts parts_of(const SumState& state) {
    if (state.form == SumState::kInts) return {.ints = state.sum};
    return {.fixed = state.sum, .floats = true};
  }
  template <typename Use>
  auto with_sum(const SumState& state, Use&& use) const {
    if (state.form == SumState::kExact) return use(exact_[state.exact]);
    return use(ExactSum(parts_of(state)));
  }

  base::ChunkedArray<SumState> states_;
  std::vector<ExactSum> exact_;  // Of the groups that need one.
  std::size_t heap_bytes_ = 0;   // Of these.
};

}  // namespace

StatesPtr make_sum_states() { return std::make_unique<SumStates<SumKind::kSum>>(); }
StatesPtr make_avg_states() { return std::make_unique<SumStates<SumKind::kAvg>>(); }
StatesPtr make_sumsq_states() { return std::make_unique<SumStates<SumKind::kSumOfSquares>>(); }

}  // namespace lynxdb::query
