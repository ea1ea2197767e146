// perc: linear interpolation between ranks (n-1)*N/100, or Splunk's nearest rank. Up to 10,000
// values of a group are kept, and further ones counted in a sketch (quantile_sketch.h). An exact
// percentile keeps all values instead, unless they repeat so much that counting them takes less.
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <utility>

#include "query/execution/interrupted.h"
#include "query/groups/aggregates/makers.h"
#include "query/groups/aggregates/packed_values.h"
#include "query/groups/aggregates/quantile_sketch.h"
#include "query/groups/aggregates/visit.h"
#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {
namespace {

struct Percentile {
  double percent;
  bool is_nearest_rank;

  explicit Percentile(const spl2::Aggregate& aggregate)
      : percent(aggregate.percentile), is_nearest_rank(aggregate.as_splunk) {}

  double rank_among(std::uint64_t count) const {
    const auto last = static_cast<double>(count - 1);
    return is_nearest_rank ? std::min(std::floor((last + 1) * percent / 100), last)
                           : last * percent / 100;
  }
};

// The values of one group; those that came since the last look at the sketch wait in a buffer, so
// that the cells of one group are visited many at a time while they are in the cache.
class Distribution {
 public:
  explicit Distribution(bool stays_exact) : stays_exact_(stays_exact) {}

  // False, with nothing done, where memory may grow.
  bool add_in_place(double v) {
    if (values_.size() == values_.capacity()) return false;
    values_.push_back(v);
    return true;
  }

  void add(double v) {
    if (!is_exact() || repeats_much()) flush();
    values_.push_back(v);
  }

  void merge(const Distribution& other) {
    values_.insert(values_.end(), other.values_.begin(), other.values_.end());
    if (is_exact() && !other.sketch_ && !repeats_much()) return;
    flush();
    if (other.sketch_) sketch_->merge(*other.sketch_);
  }

  Value percentile(const Percentile& p) const {
    if (!is_exact() || is_read_while_it_grows()) flush();
    const std::uint64_t count = sketch_ ? sketch_->count() : values_.size();
    if (count == 0) return {};
    const double rank = p.rank_among(count);
    return Value::floating(sketch_ ? sketch_->at_rank(rank) : exact_at(rank));
  }

  double relative_error() const {
    if (!is_exact()) flush();
    return sketch_ ? sketch_->relative_error() : 0;
  }

  void encode(std::string& out) const {
    if (!is_exact() || values_.size() + 1 == kPackedValuesTag) flush();
    put_varint(sketch_ ? 0 : values_.size() + 1, out);
    if (sketch_) return sketch_->encode(out);
    for (const double v : values_) put_float(v, out);
  }

  Result<> decode(std::string_view& bytes) {
    const std::uint64_t size = TRY(get_varint(bytes));
    if (size == 0) {
      sketch_ = std::make_unique<QuantileSketch>(stays_exact_);
      return sketch_->decode(bytes);
    }
    if (size == kPackedValuesTag) {
      values_ = TRY(unpack_values(bytes));
      return {};
    }
    if (size - 1 > bytes.size()) return corrupt_state();
    for (std::uint64_t i = 1; i < size; ++i) values_.push_back(TRY(get_float(bytes)));
    return {};
  }

  std::size_t heap_bytes() const {
    return values_.capacity() * sizeof(double) + (sketch_ ? sketch_->memory_bytes() : 0);
  }

 private:
  static constexpr std::size_t kBufferedMax = 4096;

  // A cell of the sketch takes about as much memory as so many values.
  static constexpr std::size_t kValuesPerCell = 16;

  bool is_exact() const { return !sketch_ && (stays_exact_ || values_.size() <= kGroupValuesMax); }

  // Looks only when the values have grown fourfold, because it sorts them.
  bool repeats_much() {
    if (values_.size() <= kGroupValuesMax || values_.size() >> looked_at_bits_ == 0) return false;
    looked_at_bits_ = static_cast<std::uint8_t>(std::bit_width(values_.size()) + 1);
    std::ranges::sort(values_);
    std::size_t distinct = 1;
    for (std::size_t i = 1; i < values_.size(); ++i)
      distinct += values_[i] != values_[i - 1] ? 1 : 0;
    return distinct * kValuesPerCell < values_.size();
  }

  // A running percentile would select among all values for each row. The sketch follows it.
  bool is_read_while_it_grows() const {
    if (values_.size() <= kGroupValuesMax) return false;
    const auto size = static_cast<std::uint32_t>(values_.size());
    const std::uint32_t before = std::exchange(size_when_read_, size);
    return before != 0 && before != size;
  }

  double exact_at(double rank) const {
    if (values_.size() == 1) return values_[0];
    std::vector<double>& values = values_;
    const auto below = static_cast<std::ptrdiff_t>(rank);
    std::nth_element(values.begin(), values.begin() + below, values.end());
    const double low = values[static_cast<std::size_t>(below)];
    const double fraction = rank - static_cast<double>(below);
    if (fraction == 0) return low;
    const double high = *std::min_element(values.begin() + below + 1, values.end());
    return low + (high - low) * fraction;
  }

  // Brings all values into the sketch, which exists afterwards.
  void flush() const {
    const bool first = !sketch_;
    if (first) sketch_ = std::make_unique<QuantileSketch>(stays_exact_);
    sketch_->add(values_);
    values_.clear();
    if (!first) return;
    values_.shrink_to_fit();
    values_.reserve(kBufferedMax);
  }

  // Where values are kept is no part of the state: looking at it may move them.
  mutable std::vector<double> values_;
  mutable std::unique_ptr<QuantileSketch> sketch_;
  mutable std::uint32_t size_when_read_ = 0;
  std::uint8_t looked_at_bits_ = 0;
  bool stays_exact_;
};

class PercentileStates final : public AggregateStates {
 public:
  explicit PercentileStates(const spl2::Aggregate& aggregate)
      : percentile_(aggregate), is_exact_(aggregate.is_exact) {}

  Distribution empty_state() const { return Distribution(is_exact_); }

  void resize(std::size_t groups) override {
    while (states_.size() < groups) states_.push_back(empty_state());
  }

  void update(std::span<const std::uint32_t> groups, const event::Column* argument,
              const RowOrigin& origin) override {
    const StatesAhead ahead(states_, groups);
    const auto add = [&, states = states_.data(), groups](std::size_t i, auto v)
                         __attribute__((always_inline)) {
                           ahead.at(i);
                           Distribution& state = states[groups[i]];
                           const double value = static_cast<double>(v) + 0.0;
                           if (!state.add_in_place(value)) [[unlikely]]
                             add_and_account(state, value);
                         };
    visit_numbers(*argument, origin.first, groups.size(), add, add);
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    const auto& from = static_cast<const PercentileStates&>(other);
    for (std::size_t g = 0; g < from.states_.size() && !interrupted(); ++g) {
      Distribution& state = states_[mapping[g]];
      const std::size_t before = state.heap_bytes();
      state.merge(from.states_[g]);
      heap_bytes_ += state.heap_bytes() - before;
    }
  }

  Value at(std::size_t group, const Percentile& p) const { return states_[group].percentile(p); }
  Value current(std::size_t group) const override { return at(group, percentile_); }

  Result<> check_exact(std::size_t group) const override {
    if (!is_exact_ || states_[group].relative_error() == 0) return {};
    return Error{ErrorCode::kInvalidArgument,
                 "the view has only an estimate of this percentile for a large bucket",
                 "ask for an estimate, as with p50() or p95(), or read the events"};
  }

  void hint_at_estimates(std::span<const std::uint32_t> groups, Hints& hints) const override {
    double error = 0;
    for (const std::uint32_t group : groups)
      error = std::max(error, states_[group].relative_error());
    if (error == 0) return;
    hints.add_estimate(fmt::format(
        "percentiles of more than {} values are estimates, within {} % of the exact value",
        kGroupValuesMax, std::ceil(error * 1000) / 10));
  }

  void encode(std::size_t group, std::string& out) const override { states_[group].encode(out); }
  Result<> decode_append(std::string_view& bytes) override {
    Distribution state = empty_state();
    TRY(state.decode(bytes));
    heap_bytes_ += state.heap_bytes();
    states_.push_back(std::move(state));
    return {};
  }

  std::size_t groups() const override { return states_.size(); }
  std::size_t memory_bytes() const override {
    return states_.capacity() * sizeof(Distribution) + heap_bytes_;
  }

 private:
  __attribute__((noinline)) void add_and_account(Distribution& state, double value) {
    const std::size_t before = state.heap_bytes();
    state.add(value);
    heap_bytes_ += state.heap_bytes() - before;
  }

  const Percentile percentile_;
  const bool is_exact_;
  std::vector<Distribution> states_;
  std::size_t heap_bytes_ = 0;  // Of all states; wraps harmlessly when one shrinks.
};

// Another percentile of the same values. It is encoded as if it had states of its own.
class OtherPercentileStates final : public AggregateStates {
 public:
  OtherPercentileStates(const spl2::Aggregate& aggregate, const PercentileStates& owner)
      : percentile_(aggregate), owner_(owner) {}

  void resize(std::size_t) override {}
  void update(std::span<const std::uint32_t>, const event::Column*, const RowOrigin&) override {}
  void merge(const AggregateStates&, std::span<const std::uint32_t>) override {}

  Value current(std::size_t group) const override { return owner_.at(group, percentile_); }
  void hint_at_estimates(std::span<const std::uint32_t> groups, Hints& hints) const override {
    owner_.hint_at_estimates(groups, hints);
  }

  void encode(std::size_t group, std::string& out) const override { owner_.encode(group, out); }
  Result<> decode_append(std::string_view& bytes) override {
    return owner_.empty_state().decode(bytes);
  }
  std::size_t groups() const override { return owner_.groups(); }
  std::size_t memory_bytes() const override { return 0; }

 private:
  const Percentile percentile_;
  const PercentileStates& owner_;
};

}  // namespace

StatesPtr make_shared_states(const spl2::Aggregate& aggregate, const AggregateStates& owner) {
  return std::make_unique<OtherPercentileStates>(aggregate,
                                                 static_cast<const PercentileStates&>(owner));
}

StatesPtr make_percentile_states(const spl2::Aggregate& aggregate) {
  return std::make_unique<PercentileStates>(aggregate);
}

}  // namespace lynxdb::query
