// dc and estdc: how many distinct text forms; exact up to a limit per group, then HyperLogLog.
//
// Values are kept as 64-bit hashes: ints collide never, other texts in one of 37 million groups of
// a million.
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "execution/interrupted.h"
#include "groups/aggregates/distinct_hashes.h"
#include "groups/aggregates/makers.h"
#include "groups/aggregates/visit.h"
#include "groups/keys/decimal_units.h"
#include "groups/keys/value_hash.h"

namespace lynxdb::query {
namespace {

using event::Column;
using event::Kind;
using event::Value;
using event::ValueView;

// Hashes on their way to their groups: many at a time, so that their slots come from memory
// together.
struct WaitingHashes {
  static constexpr std::size_t kMax = 128;

  std::uint64_t hashes[kMax];
  std::uint32_t groups[kMax];
};

class DistinctStates final : public AggregateStates {
 public:
  DistinctStates(std::size_t exact_max, bool hints) : exact_max_(exact_max), hints_(hints) {}

  void resize(std::size_t groups) override {
    if (groups < sets_.size()) {
      added_.clear();
      added_decimals_.clear();
    }
    sets_.resize(groups);
  }

  void update(std::span<const std::uint32_t> groups, const Column* argument,
              const RowOrigin& origin) override {
    WaitingHashes waiting;
    std::size_t size = 0;
    const auto add = [&](std::size_t i, std::uint64_t hash) {
      waiting.hashes[size] = hash;
      waiting.groups[size] = groups[i];
      if (++size == WaitingHashes::kMax) add_all(waiting, std::exchange(size, 0));
    };
    const auto add_value = [&](std::size_t i, auto v) { add(i, value_hash(v)); };
    const std::size_t rows = groups.size();
    if (argument->kind() == Kind::kInt) {
      visit_internal::non_null(*argument, argument->int_values(), origin.first, rows, add_value);
    } else if (argument->kind() == Kind::kString) {
      visit_internal::non_null(*argument, argument->string_values(), origin.first, rows, add_value);
    } else if (argument->kind() == Kind::kDictionary) {
      visit_entries(*argument, origin.first, rows, add);
    } else if (argument->kind() == Kind::kFloat && sets_.size() == 1) {
      visit_new_floats(*argument, origin.first, rows, add);
    } else if (argument->kind() == Kind::kFloat) {
      visit_internal::non_null(*argument, argument->float_values(), origin.first, rows,
                               [&, digits = argument->fraction_digits()](std::size_t i, double v) {
                                 add(i,
                                     float_hash(v, digits.empty() ? 0 : digits[origin.first + i]));
                               });
    } else {
      visit_values(*argument, origin.first, rows, add_value);
    }
    add_all(waiting, size);
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    const auto& from = static_cast<const DistinctStates&>(other);
    for (std::size_t g = 0; g < from.sets_.size() && !interrupted(); ++g) {
      DistinctHashes& set = sets_[mapping[g]];
      const std::size_t before = set.heap_bytes();
      set.merge(from.sets_[g], exact_max_);
      heap_bytes_ += set.heap_bytes() - before;
      if (set.heap_bytes() >= kLargeSetBytes && interrupted_now()) return;
    }
  }

  using AggregateStates::finish;
  event::ColumnPtr finish(std::span<const std::uint32_t> groups, Hints& hints) const override {
    std::vector<std::int64_t> counts;
    counts.reserve(groups.size());
    for (const std::uint32_t group : groups) {
      counts.push_back(count(group));
      hint_at_estimate(group, hints);
    }
    return Column::ints(std::move(counts));
  }
  Value current(std::size_t group) const override { return Value::integer(count(group)); }
  void hint_at_estimate(std::size_t group, Hints& hints) const override {
    if (!hints_ || !sets_[group].is_estimate()) return;
    hints.add(fmt::format("dc(): counts above {} are estimates, with a standard error of 0.29 %",
                          exact_max_));
  }

  void encode(std::size_t group, std::string& out) const override { sets_[group].encode(out); }
  Result<> decode_append(std::string_view& bytes) override {
    DistinctHashes set;
    TRY(set.decode(bytes, exact_max_));
    heap_bytes_ += set.heap_bytes();
    sets_.push_back(std::move(set));
    return {};
  }

  std::size_t groups() const override { return sets_.size(); }
  std::size_t memory_bytes() const override {
    return sets_.capacity() * sizeof(DistinctHashes) + heap_bytes_ +
           hashes_.capacity() * sizeof(std::uint64_t) + added_.capacity() +
           added_decimals_.capacity();
  }

 private:
  static constexpr std::size_t kLargeSetBytes = 1U << 20U;  // Takes a millisecond to merge.
  static constexpr std::uint32_t kDecimalsMax = (2U << 20U) - 2;

  std::int64_t count(std::size_t group) const {
    return static_cast<std::int64_t>(sets_[group].count(exact_max_));
  }

  // Each entry is hashed when a row has it for the first time: batches of one source often share
  // their dictionary. Not worth it for one that is far larger than the rows and may not come again.
  template <typename Add>
  void visit_entries(const Column& argument, std::size_t first, std::size_t rows, Add&& add) {
    const bool comes_again = argument.dictionary() == dictionary_;
    if (!comes_again) {
      dictionary_ = argument.dictionary();
      hashes_.clear();
      added_.clear();
    }
    const std::span<const std::string_view> texts = dictionary_->string_values();
    const auto visit = [&](auto&& f) {
      visit_internal::non_null(argument, argument.codes(), first, rows, f);
    };
    if (!comes_again && texts.size() / 4 > rows)
      return visit([&](std::size_t i, std::uint32_t code) { add(i, value_hash(texts[code])); });
    if (sets_.size() == 1) {
      added_.resize(texts.size());
      new_entries_.resize(rows);
      std::uint8_t* const added = added_.data();
      std::uint32_t* const entries = new_entries_.data();
      std::size_t size = 0;
      visit([&](std::size_t, std::uint32_t code) {
        entries[size] = code;
        size += 1U - std::exchange(added[code], std::uint8_t{1});
      });
      for (std::size_t i = 0; i < size; ++i) add(0, value_hash(texts[entries[i]]));
      return;
    }
    hashes_.resize(texts.size());
    visit([&](std::size_t i, std::uint32_t code) {
      if (hashes_[code] == 0) hashes_[code] = value_hash(texts[code]);
      add(i, hashes_[code]);
    });
  }

  // Of the only group. A float is hashed by its text, and printing it takes far longer than seeing
  // that it came before.
  template <typename Add>
  void visit_new_floats(const Column& argument, std::size_t first, std::size_t rows, Add&& add) {
    constexpr std::size_t kAtOnce = 256;
    const std::span<const std::uint8_t> digits = argument.fraction_digits();
    for (std::size_t begin = first; begin < first + rows; begin += kAtOnce) {
      const auto values =
          argument.float_values().subspan(begin, std::min(kAtOnce, first + rows - begin));
      std::uint32_t units[kAtOnce];
      if (!units_.find(values, units)) std::fill_n(units, kAtOnce, DecimalUnits::kNone);
      if (added_decimals_.empty()) added_decimals_.resize(1);
      const std::uint8_t* const added = added_decimals_.data();
      const std::size_t beyond = added_decimals_.size() - 1;
      const auto digits_at = [&](std::size_t i) -> std::uint8_t {
        return digits.empty() ? 0 : digits[begin + i];
      };
      std::uint8_t unknown[kAtOnce];
      std::size_t size = 0;
      for (std::size_t i = 0; i < values.size(); ++i) {
        unknown[size] = static_cast<std::uint8_t>(i);
        size += added[std::min<std::size_t>(units[i], beyond)] != digits_at(i) + 1 ? 1 : 0;
      }
      for (const std::size_t i : std::span(unknown, size)) {
        if (argument.null_bitmap().test(begin + i)) continue;
        add(0, float_hash(values[i], digits_at(i)));
        if (units[i] >= kDecimalsMax) continue;
        if (units[i] + 1 >= added_decimals_.size())
          added_decimals_.resize(std::bit_ceil(units[i] + 2));
        added_decimals_[units[i]] = digits_at(i) + 1;
      }
    }
  }

  void add_all(WaitingHashes& waiting, std::size_t size) {
    DistinctHashes* const sets = sets_.data();
    if (sets_.size() == 1 && sets->is_estimate())
      return sets->add_to_estimate({waiting.hashes, size});
    for (std::size_t i = 0; i < size; ++i) sets[waiting.groups[i]].prefetch(waiting.hashes[i]);
    std::size_t missing = 0;
    for (std::size_t i = 0; i < size; ++i) {
      const std::uint64_t hash = waiting.hashes[missing] = waiting.hashes[i];
      const std::uint32_t group = waiting.groups[missing] = waiting.groups[i];
      missing += sets[group].surely_has(hash) ? 0 : 1;
    }
    for (std::size_t i = 0; i < missing; ++i) {
      DistinctHashes& set = sets[waiting.groups[i]];
      const std::size_t before = set.heap_bytes();
      set.add(waiting.hashes[i], exact_max_);
      heap_bytes_ += set.heap_bytes() - before;
    }
  }

  const std::size_t exact_max_;
  const bool hints_;
  std::vector<DistinctHashes> sets_;
  std::size_t heap_bytes_ = 0;  // Of all sets; wraps harmlessly when one shrinks.
  // Of the entries of the dictionary that came last: their hashes (0: not known yet), and whether
  // the first group has them.
  event::ColumnPtr dictionary_;
  std::vector<std::uint64_t> hashes_;
  std::vector<std::uint8_t> added_;
  std::vector<std::uint32_t> new_entries_;  // Scratch of visit_entries.
  // By the units of a float that the first group has: its fraction digits plus 1. The last stays 0.
  std::vector<std::uint8_t> added_decimals_;
  DecimalUnits units_;
};

}  // namespace

StatesPtr make_dc_states(std::size_t exact_max, bool hints) {
  return std::make_unique<DistinctStates>(exact_max, hints);
}

}  // namespace lynxdb::query
