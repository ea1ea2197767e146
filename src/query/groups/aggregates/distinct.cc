// dc and estdc: how many distinct text forms; exact up to a limit per group, then HyperLogLog.
//
// Values are kept as 64-bit hashes: ints collide never, other texts in one of 37 million groups of
// a million. Floats are hashed by their text, and printing them takes far longer than all else. So
// the decimals of a single group are only counted, for as long as no hash can be one of theirs.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "query/execution/interrupted.h"
#include "query/groups/aggregates/decimal_set.h"
#include "query/groups/aggregates/distinct_hashes.h"
#include "query/groups/aggregates/makers.h"
#include "query/groups/aggregates/visit.h"
#include "query/groups/keys/value_hash.h"

namespace lynxdb::query {
namespace {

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
      if (groups > 0) hash_decimals();
      added_.clear();
      decimals_ = {};
      counts_decimals_ = groups == 0;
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
    const bool are_own_floats = argument->kind() == Kind::kFloat && sets_.size() == 1;
    if (!are_own_floats && argument->kind() != Kind::kNull) hash_decimals();
    if (argument->kind() == Kind::kInt) {
      visit_internal::non_null(*argument, argument->int_values(), origin.first, rows, add_value);
    } else if (argument->kind() == Kind::kString) {
      visit_internal::non_null(*argument, argument->string_values(), origin.first, rows, add_value);
    } else if (argument->kind() == Kind::kDictionary) {
      visit_entries(*argument, origin.first, rows, add);
    } else if (are_own_floats) {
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
    hash_decimals_beyond_limit();
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    const auto& from = static_cast<const DistinctStates&>(other);
    if (from.sets_.empty()) return;
    merge_decimals(from, mapping[0]);
    for (std::size_t g = 0; g < from.sets_.size() && !interrupted(); ++g) {
      DistinctHashes& set = sets_[mapping[g]];
      const std::size_t before = set.heap_bytes();
      set.merge(from.sets_[g], exact_max_);
      heap_bytes_ += set.heap_bytes() - before;
      if (set.heap_bytes() >= kLargeSetBytes && interrupted_now()) return;
    }
    hash_decimals_beyond_limit();
  }

  using AggregateStates::finish;
  event::ColumnPtr finish(std::span<const std::uint32_t> groups, Hints& hints) const override {
    std::vector<std::int64_t> counts;
    counts.reserve(groups.size());
    for (const std::uint32_t group : groups) counts.push_back(count(group));
    hint_at_estimates(groups, hints);
    return Column::ints(std::move(counts));
  }
  Value current(std::size_t group) const override { return Value::integer(count(group)); }
  void hint_at_estimates(std::span<const std::uint32_t> groups, Hints& hints) const override {
    const auto is_estimate = [this](std::uint32_t group) { return sets_[group].is_estimate(); };
    if (!hints_ || std::ranges::none_of(groups, is_estimate)) return;
    hints.add_estimate(fmt::format(
        "dc(): counts above {} are estimates, with a standard error of 0.29 %", exact_max_));
  }

  void encode(std::size_t group, std::string& out) const override {
    if (unhashed(group) == 0) return sets_[group].encode(out);
    DistinctHashes all;
    all.merge(sets_[group], exact_max_);
    add_decimals_to(all);
    all.encode(out);
  }
  Result<> decode_append(std::string_view& bytes) override {
    hash_decimals();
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
           decimals_.memory_bytes();
  }

 private:
  static constexpr std::size_t kLargeSetBytes = 1U << 20U;  // Takes a millisecond to merge.
  static constexpr std::size_t kEntriesHashedAheadMin = 4096;

  std::int64_t count(std::size_t group) const {
    return static_cast<std::int64_t>(sets_[group].count(exact_max_) + unhashed(group));
  }

  std::size_t unhashed(std::size_t group) const {
    return counts_decimals_ && group == 0 ? decimals_.size() : 0;
  }
  void add_decimals_to(DistinctHashes& set) const {
    decimals_.for_each(
        [&](double value, std::uint8_t digits) { set.add(float_hash(value, digits), exact_max_); });
  }
  void take_decimals(const DistinctStates& from, std::size_t group) {
    const std::size_t before = sets_[group].heap_bytes();
    from.add_decimals_to(sets_[group]);
    heap_bytes_ += sets_[group].heap_bytes() - before;
  }
  // Comes before any value that may have the text of a decimal.
  void hash_decimals() {
    if (unhashed(0) > 0) take_decimals(*this, 0);
    counts_decimals_ = false;
  }
  void hash_decimals_beyond_limit() {
    if (unhashed(0) > 0 && static_cast<std::size_t>(count(0)) > exact_max_) hash_decimals();
  }
  void merge_decimals(const DistinctStates& from, std::size_t group) {
    if (counts_decimals_ && from.counts_decimals_ && group == 0) {
      if (from.count(0) == 0) return;
      if (count(0) == 0) return void(decimals_ = from.decimals_);
      if (decimals_.counts_like(from.decimals_)) return decimals_.merge(from.decimals_);
    }
    hash_decimals();
    if (from.unhashed(0) > 0) take_decimals(from, group);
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
    // In the order of the rows, each text of a large dictionary would be a miss of the cache.
    if (hashes_.empty() && texts.size() >= kEntriesHashedAheadMin &&
        texts.size() <= argument.size())
      for (const std::string_view text : texts) hashes_.push_back(value_hash(text));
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
      for (std::size_t i = 0; i < size; ++i)
        add(0, hashes_.empty() ? value_hash(texts[entries[i]]) : hashes_[entries[i]]);
      return;
    }
    hashes_.resize(texts.size());
    visit([&](std::size_t i, std::uint32_t code) {
      if (hashes_[code] == 0) hashes_[code] = value_hash(texts[code]);
      add(i, hashes_[code]);
    });
  }

  // Of the only group.
  template <typename Add>
  void visit_new_floats(const Column& argument, std::size_t first, std::size_t rows, Add&& add) {
    static constexpr std::uint8_t kNoDigits[DecimalSet::kAtOnce] = {};
    DecimalSet::Unknown unknown;
    for (std::size_t begin = first; begin < first + rows; begin += DecimalSet::kAtOnce) {
      const auto values = argument.float_values().subspan(
          begin, std::min(DecimalSet::kAtOnce, first + rows - begin));
      const std::uint8_t* const digits =
          argument.fraction_digits().empty() ? kNoDigits : &argument.fraction_digits()[begin];
      if (!decimals_.find_unknown(values, digits, unknown)) hash_decimals();
      for (const std::size_t i : std::span(unknown.places, unknown.size)) {
        if (argument.null_bitmap().test(begin + i)) continue;
        const bool has_own_text = digits[i] == 0 ? values[i] != 0 || !std::signbit(values[i])
                                                 : is_short_decimal(values[i], digits[i]);
        if (!has_own_text) hash_decimals();
        const bool is_kept = has_own_text && decimals_.add(unknown.units[i], digits[i]);
        if (!is_kept || !counts_decimals_) add(0, float_hash(values[i], digits[i]));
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
  DecimalSet decimals_;                     // That the first group has.
  bool counts_decimals_ = true;  // They are not among its hashes, and no other group has a value.
};

}  // namespace

StatesPtr make_dc_states(std::size_t exact_max, bool hints) {
  return std::make_unique<DistinctStates>(exact_max, hints);
}

}  // namespace lynxdb::query
