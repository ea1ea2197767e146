// earliest and latest: the non-null value at the lowest and highest `_time`. Of events with one
// time the one that was stored earlier is earlier. Rows without a time do not count.
//
// first and last: the same in pipeline order, which is the order of batches and of the rows in
// them, whoever worked on which batch.
#include <optional>
#include <type_traits>

#include "query/execution/interrupted.h"
#include "query/expression/nodes/time_value.h"
#include "query/groups/aggregates/makers.h"
#include "query/groups/aggregates/scalar_store.h"
#include "query/groups/aggregates/visit.h"
#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {
namespace {

// When an event happened, as far as it can be told. `order` and `row` are those of the pipeline,
// complemented when it runs from new to old, so that a smaller one is always the earlier event.
struct Moment {
  std::int64_t time_ns = 0;
  std::uint64_t order = 0;
  std::uint32_t row = 0;
  friend auto operator<=>(const Moment&, const Moment&) = default;

  void encode(std::string& out) const {
    put_fixed(static_cast<std::uint64_t>(time_ns), out);
    put_fixed(order, out);
    put_varint(row, out);
  }
  Result<> decode(std::string_view& bytes) {
    time_ns = static_cast<std::int64_t>(TRY(get_fixed(bytes)));
    order = TRY(get_fixed(bytes));
    row = static_cast<std::uint32_t>(TRY(get_varint(bytes)));
    return {};
  }
};

struct Position {
  std::uint64_t sequence = 0;
  std::uint32_t row = 0;
  friend auto operator<=>(const Position&, const Position&) = default;

  void encode(std::string& out) const {
    put_varint(sequence, out);
    put_varint(row, out);
  }
  Result<> decode(std::string_view& bytes) {
    sequence = TRY(get_varint(bytes));
    row = static_cast<std::uint32_t>(TRY(get_varint(bytes)));
    return {};
  }
};

// `When`: Moment or Position.
template <typename When, bool kLatest, bool kTiesByText = false>
class ChronologicalStates final : public AggregateStates {
 public:
  void resize(std::size_t groups) override {
    store_.resize(groups);
    moments_.resize(groups);
  }

  void update(std::span<const std::uint32_t> groups, const Column* argument,
              const RowOrigin& origin) override {
    if constexpr (std::is_same_v<When, Moment>)
      update_by_time(groups, argument, origin);
    else
      update_by_position(groups, *argument, origin);
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    const auto& from = static_cast<const ChronologicalStates&>(other);
    for (std::size_t g = 0; g < from.groups() && !interrupted(); ++g)
      consider(mapping[g], from.moments_[g], from.store_.view(g));
  }

  Value current(std::size_t group) const override { return store_.view(group).to_value(); }

  void encode(std::size_t group, std::string& out) const override {
    moments_[group].encode(out);
    put_scalar(store_.view(group), out);
  }
  Result<> decode_append(std::string_view& bytes) override {
    When moment;
    TRY(moment.decode(bytes));
    const ValueView value = TRY(get_scalar(bytes));
    resize(groups() + 1);
    moments_.back() = moment;
    store_.set(groups() - 1, value);
    return {};
  }

  std::size_t groups() const override { return moments_.size(); }
  std::size_t memory_bytes() const override {
    return moments_.capacity() * sizeof(When) + store_.memory_bytes();
  }

 private:
  void update_by_position(std::span<const std::uint32_t> groups, const Column& argument,
                          const RowOrigin& origin) {
    if (argument.kind() == Kind::kList || argument.kind() == Kind::kMixed)
      return visit_values(argument, origin.first, groups.size(),
                          [&](std::size_t i, ValueView value) {
                            consider(groups[i], {origin.sequence, origin.row(i)}, value);
                          });
    if (argument.kind() == Kind::kNull) return;
    // From the end at which the winners are: the values of the others are not looked at.
    for (std::size_t step = 0; step < groups.size(); ++step) {
      const std::size_t i = kLatest ? groups.size() - 1 - step : step;
      const Position position{origin.sequence, origin.row(i)};
      const Position best = moments_[groups[i]];
      if ((kLatest ? position < best : position > best) &&
          store_.cell(groups[i]).type != Type::kNull)
        continue;
      consider(groups[i], position, argument.view(origin.first + i));
    }
  }

  void update_by_time(std::span<const std::uint32_t> groups, const Column* argument,
                      const RowOrigin& origin) {
    const event::ColumnPtr no_times =
        origin.time == nullptr ? Column::nulls(argument->size()) : nullptr;
    const Column& times = origin.time == nullptr ? *no_times : *origin.time;
    const bool plain = times.kind() == Kind::kTimestamp && !times.null_bitmap().any();
    if (plain && !kTiesByText && argument->kind() != Kind::kList &&
        argument->kind() != Kind::kMixed)
      return update_scalars(groups, *argument, origin);
    visit_values(*argument, origin.first, groups.size(), [&](std::size_t i, ValueView value) {
      const std::size_t row = origin.first + i;
      const auto time =
          plain ? std::optional(times.int_values()[row]) : time_from_value(times.view(row));
      if (kTiesByText)
        consider(groups[i], {time.value_or(INT64_MIN)}, value);
      else if (time)
        consider(groups[i], moment(*time, origin, i), value);
    });
  }

  // From the end at which the winners stand, so that most rows lose by their time alone.
  void update_scalars(std::span<const std::uint32_t> groups, const Column& argument,
                      const RowOrigin& origin) {
    const std::int64_t* const times = origin.time->int_values().data() + origin.first;
    const bool is_backwards = !groups.empty() && (times[0] < times[groups.size() - 1]) == kLatest;
    for (std::size_t step = 0; step < groups.size(); ++step) {
      const std::size_t i = is_backwards ? groups.size() - 1 - step : step;
      const std::int64_t best = moments_[groups[i]].time_ns;
      if ((kLatest ? times[i] < best : times[i] > best) &&
          store_.cell(groups[i]).type != Type::kNull)
        continue;
      consider(groups[i], moment(times[i], origin, i), argument.view(origin.first + i));
    }
  }

  static Moment moment(std::int64_t time_ns, const RowOrigin& origin, std::size_t i) {
    if (origin.newest_first) return {time_ns, ~origin.sequence, ~origin.row(i)};
    return {time_ns, origin.sequence, origin.row(i)};
  }

  // Elements of a list are of one moment: the first one is earliest, the last one latest.
  void consider(std::size_t group, const When& moment, ValueView value) {
    if (value.is_null()) return;
    const bool empty = store_.cell(group).type == Type::kNull;
    if (!empty && (kLatest ? moment < moments_[group] : moment >= moments_[group])) return;
    const bool is_tie = kTiesByText && moment == moments_[group] && value.type() == Type::kString &&
                        store_.cell(group).type == Type::kString;
    if (is_tie && value.as_string() <= store_.view(group).as_string()) return;
    moments_[group] = moment;
    store_.set(group, value);
  }

  ScalarStore store_;
  std::vector<When> moments_;
};

}  // namespace

StatesPtr make_earliest_states() { return std::make_unique<ChronologicalStates<Moment, false>>(); }
StatesPtr make_latest_states() { return std::make_unique<ChronologicalStates<Moment, true>>(); }
StatesPtr make_newest_states() {
  return std::make_unique<ChronologicalStates<Moment, true, true>>();
}
StatesPtr make_first_states() { return std::make_unique<ChronologicalStates<Position, false>>(); }
StatesPtr make_last_states() { return std::make_unique<ChronologicalStates<Position, true>>(); }

}  // namespace lynxdb::query
