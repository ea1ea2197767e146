// min and max by the sort order of the data model; the value keeps its type. Text that is no number
// counts only where there is nothing else: for min because it sorts last, for max by a rule.
#include "platform/base/byte_block.h"
#include "platform/base/prefetch.h"
#include "platform/base/text_hash.h"
#include "query/execution/interrupted.h"
#include "query/expression/nodes/values.h"
#include "query/groups/aggregates/makers.h"
#include "query/groups/aggregates/scalar_store.h"
#include "query/groups/aggregates/visit.h"
#include "query/groups/keys/byte_codec.h"
#include "query/spl2/expressions/level_scale.h"

namespace lynxdb::query {
namespace {

// Of values that sort as equal (5, 5.0, "5") one must win whatever the order of the rows: the
// lowest type, then the lowest bytes.
bool precedes_among_equals(ValueView a, ValueView b) {
  if (a.type() != b.type()) return a.type() < b.type();
  return a.type() == Type::kString && a.as_string() < b.as_string();
}

// A text that begins with this byte is no number: not with a digit, a sign or a space.
bool begins_word(std::uint64_t byte) {
  constexpr std::uint64_t kOthers =
      0x3ffULL << '0' | 1ULL << '+' | 1ULL << '-' | ((2ULL << ' ') - 1);
  return byte > '9' || (kOthers >> byte & 1U) == 0;
}

// Whether its first 16 bytes have one that no number has, as nearly all ids do.
LYNXDB_INLINE bool has_letter(std::string_view text) {
  base::ShortBlock bytes;
  if (text.size() < sizeof bytes) return false;
  std::memcpy(&bytes, text.data(), sizeof bytes);
  return base::mask_of((bytes > '9') & ((bytes | 0x20) != 'e')) != 0;
}

bool is_no_number(std::string_view text) {
  return has_letter(text) || text.empty() || begins_word(static_cast<unsigned char>(text[0])) ||
         event::to_number(ValueView::string(text)).is_null();
}

template <bool kMax>
LYNXDB_INLINE std::int64_t extreme_plain(std::span<const std::int64_t> values) {
  std::int64_t best = values[0];
  for (const std::int64_t v : values) best = kMax ? std::max(best, v) : std::min(best, v);
  return best;
}

template <bool kMax>
LYNXDB_TARGET_AVX2 std::int64_t extreme_avx2(std::span<const std::int64_t> values) {
  return extreme_plain<kMax>(values);
}

template <bool kMax>
std::int64_t extreme(std::span<const std::int64_t> values) {
  return base::has_avx2() ? extreme_avx2<kMax>(values) : extreme_plain<kMax>(values);
}

template <bool kMax>
class MinMaxStates final : public AggregateStates {
 public:
  explicit MinMaxStates(bool of_levels) : of_levels_(of_levels) {}

  void resize(std::size_t groups) override { store_.resize(groups); }

  void update(std::span<const std::uint32_t> groups, const Column* argument,
              const RowOrigin& origin) override {
    const std::size_t rows = groups.size();
    if (argument->kind() == Kind::kInt || argument->kind() == Kind::kTimestamp) {
      const bool time = argument->kind() == Kind::kTimestamp;
      const Type type = time ? Type::kTimestamp : Type::kInt;
      if (store_.size() == 1 && rows > 0 && !argument->null_bitmap().any()) {
        const std::int64_t v = extreme<kMax>(argument->int_values().subspan(origin.first, rows));
        return consider(0, time ? ValueView::timestamp(v) : ValueView::integer(v));
      }
      visit_internal::non_null(
          *argument, argument->int_values(), origin.first, rows,
          [&](std::size_t i, std::int64_t v) {
            ScalarStore::Cell& cell = store_.cell(groups[i]);
            if (cell.type != type)
              return consider(groups[i], time ? ValueView::timestamp(v) : ValueView::integer(v));
            if (kMax ? v > cell.word : v < cell.word) cell.word = v;
          });
    } else if (argument->kind() == Kind::kFloat) {
      visit_internal::non_null(*argument, argument->float_values(), origin.first, rows,
                               [&](std::size_t i, double v) {
                                 ScalarStore::Cell& cell = store_.cell(groups[i]);
                                 if (cell.type != Type::kFloat)
                                   return consider(groups[i], ValueView::floating(v));
                                 const auto best = std::bit_cast<double>(cell.word);
                                 if (kMax ? v > best : v < best)
                                   cell.word = std::bit_cast<std::int64_t>(v + 0.0);
                               });
    } else if (argument->kind() == Kind::kString && !of_levels_) {
      visit_internal::non_null(*argument, argument->string_values(), origin.first, rows,
                               [&](std::size_t i, std::string_view v) {
                                 base::prefetch_ahead(v.data(), 1024);
                                 consider_text(groups[i], v);
                               });
    } else if (argument->kind() == Kind::kDictionary && !of_levels_) {
      visit_internal::non_null(
          *argument, argument->codes(), origin.first, rows,
          [&, texts = argument->dictionary()->string_values()](std::size_t i, std::uint32_t code) {
            consider_text(groups[i], texts[code]);
          });
    } else {
      visit_values(*argument, origin.first, rows,
                   [&](std::size_t i, ValueView v) { consider(groups[i], v); });
    }
  }

  void merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) override {
    const auto& from = static_cast<const MinMaxStates&>(other);
    for (std::size_t g = 0; g < from.groups() && !interrupted(); ++g)
      consider(mapping[g], from.store_.view(g));
  }

  Value current(std::size_t group) const override { return store_.view(group).to_value(); }

  void encode(std::size_t group, std::string& out) const override {
    put_scalar(store_.view(group), out);
  }
  Result<> decode_append(std::string_view& bytes) override {
    const ValueView value = TRY(get_scalar(bytes));
    store_.resize(store_.size() + 1);
    keep(store_.size() - 1, value);
    return {};
  }

  std::size_t groups() const override { return store_.size(); }
  std::size_t memory_bytes() const override { return store_.memory_bytes(); }

 private:
  // Texts that are no numbers sort by their bytes.
  __attribute__((always_inline)) void consider_text(std::size_t group, std::string_view text) {
    // Most lose by their first eight bytes, which is a branch that seldom goes wrong.
    const std::string_view best = store_.text(group);
    if (text.size() >= 8 && best.size() >= 8) {
      const std::uint64_t own = __builtin_bswap64(base::word_at(text, 0));
      const std::uint64_t other = __builtin_bswap64(base::word_at(best, 0));
      if ((kMax ? own < other : own > other) && holds_no_number(group) &&
          (begins_word(own >> 56U) || has_letter(text)))
        return;
    }
    consider_whole_text(group, text);
  }

  void consider_whole_text(std::size_t group, std::string_view text) {
    if (store_.cell(group).type == Type::kNull || !is_no_number(text))
      return consider(group, ValueView::string(text));
    if (!holds_no_number(group)) return;
    const int order = text.compare(store_.text(group));
    if (kMax ? order > 0 : order < 0) keep(group, ValueView::string(text));
  }

  // Whether it holds a text that is no number. The word of a text's cell is free to say so.
  bool holds_no_number(std::size_t group) const {
    const ScalarStore::Cell& cell = store_.cell(group);
    return cell.type == Type::kString && cell.word != 0;
  }

  void keep(std::size_t group, ValueView value) {
    store_.set(group, value);
    if (value.type() == Type::kString)
      store_.cell(group).word = is_no_number(value.as_string()) ? 1 : 0;
  }

  void consider(std::size_t group, ValueView value) {
    if (value.is_null()) return;
    // One zero only, and one spelling: -0.0 and 0.0 are equal, so the first to come would win.
    if (value.type() == Type::kFloat) value = ValueView::floating(value.as_float() + 0.0);
    const ValueView best = store_.view(group);
    if (!best.is_null()) {
      const int order = of_levels_ ? compare(spl2::level_order(value), spl2::level_order(best))
                                   : compare(value, best);
      if (order == 0 ? !precedes_among_equals(value, best) : (order > 0) != kMax) return;
    }
    keep(group, value);
  }

  static int compare(ValueView a, ValueView b) {
    return kMax ? compare_text_first(a, b) : sort_compare(a, b);
  }

  const bool of_levels_;
  ScalarStore store_;
};

}  // namespace

StatesPtr make_min_states(bool of_levels) {
  return std::make_unique<MinMaxStates<false>>(of_levels);
}
StatesPtr make_max_states(bool of_levels) {
  return std::make_unique<MinMaxStates<true>>(of_levels);
}

}  // namespace lynxdb::query
