#include "query/expression/nodes/columns.h"

#include <algorithm>
#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <functional>
#include <numeric>
#include <string_view>

#include "platform/base/text_hash.h"
#include "query/execution/expression_memory.h"

namespace lynxdb::query {

using event::NullBitmap;

std::vector<std::uint8_t> to_ternary(const Column& column) {
  std::vector<std::uint8_t> result = column.null_flags();
  if (column.kind() == Kind::kBool) {
    // Without a branch, so that it is vectorised.
    static_assert(kFalse == 0 && kUnknown == 1 && kTrue == 2);
    const std::uint8_t* value = column.bool_values().data();
    for (std::uint8_t& each : result) {
      const unsigned is_null = each != 0 ? 1 : 0;
      const unsigned is_true = *value++ != 0 ? 1 : 0;
      each = static_cast<std::uint8_t>(is_null | (is_true & ~is_null) << 1U);
    }
    return result;
  }
  for (std::size_t row = 0; row < result.size(); ++row)
    result[row] = ternary(truth(column.view(row)));
  return result;
}

ColumnPtr from_ternary(std::vector<std::uint8_t> values) {
  static_assert(kUnknown == 1 && (kTrue & 1U) == 0 && (kFalse & 1U) == 0);
  NullBitmap nulls = NullBitmap::of_flags(values);
  for (std::uint8_t& value : values) value = static_cast<std::uint8_t>(value >> 1U);
  return Column::bools(std::move(values), std::move(nulls));
}

NullBitmap merge_nulls(const NullBitmap& a, const NullBitmap& b) {
  if (!a.any()) return b;
  if (!b.any()) return a;
  std::vector<std::uint64_t> words(std::max(a.words().size(), b.words().size()));
  for (std::size_t i = 0; i < words.size(); ++i)
    words[i] = a.word_from(64 * i) | b.word_from(64 * i);
  return NullBitmap(std::move(words));
}

ColumnPtr constant_where_present(const Column& column, bool value) {
  if (column.kind() == Kind::kNull) return Column::nulls(column.size());
  std::vector<std::uint8_t> values(column.size(), value ? 1 : 0);
  if (column.kind() != Kind::kMixed) return Column::bools(std::move(values), column.null_bitmap());
  return Column::bools(std::move(values), NullBitmap::of_flags(column.null_flags()));
}

namespace {

// Null where `codes` is, or the entry that it names.
NullBitmap gather_nulls(const Column& per_entry, const Column& codes) {
  if (!per_entry.has_nulls()) return codes.null_bitmap();
  const std::vector<std::uint8_t> of_entry = per_entry.null_flags();
  std::vector<std::uint8_t> flags(codes.size(), 1);
  codes.null_bitmap().for_each_present(
      flags.size(), [&](std::size_t row) { flags[row] = of_entry[codes.codes()[row]]; });
  return NullBitmap::of_flags(flags);
}

// Equal results of different entries become one, so that what follows has fewer to look at. Of many
// entries that would take as long as it can save.
ColumnPtr gather_strings(const ColumnPtr& per_entry, const Column& codes) {
  constexpr std::size_t kUnitedEntriesMax = 2048;
  if (const auto texts = per_entry->string_values(); texts.size() > kUnitedEntriesMax) {
    return Column::dictionary(
        {codes.codes().begin(), codes.codes().end()},
        per_entry->has_nulls() ? Column::strings({texts.begin(), texts.end()}, per_entry->owners())
                               : per_entry,
        gather_nulls(*per_entry, codes));
  }
  boost::unordered_flat_map<std::string_view, std::uint32_t, base::TextHash> known;
  known.reserve(per_entry->size());
  std::vector<std::string_view> entries;
  std::vector<std::uint32_t> new_code(per_entry->size());
  for (std::size_t entry = 0; entry < per_entry->size(); ++entry) {
    if (per_entry->is_null(entry)) continue;
    const std::string_view text = per_entry->string_values()[entry];
    const auto [place, added] = known.emplace(text, static_cast<std::uint32_t>(entries.size()));
    if (added) entries.push_back(text);
    new_code[entry] = place->second;
  }
  std::vector<std::uint32_t> rows(codes.size());
  const std::span<const std::uint32_t> old_codes = codes.codes();
  codes.null_bitmap().for_each_present(
      rows.size(), [&](std::size_t row) { rows[row] = new_code[old_codes[row]]; });
  std::vector<Column::Owner> owners = per_entry->owners();
  return Column::dictionary(std::move(rows), Column::strings(std::move(entries), std::move(owners)),
                            gather_nulls(*per_entry, codes));
}

// The same lists with texts that are a dictionary: rows that share a list then share its codes.
ColumnPtr with_coded_elements(const ColumnPtr& lists) {
  const ColumnPtr& elements = lists->elements();
  if (elements->kind() != Kind::kString || elements->has_nulls()) return lists;
  std::vector<std::uint32_t> codes(elements->size());
  std::iota(codes.begin(), codes.end(), 0U);
  return Column::lists({lists->offsets().begin(), lists->offsets().end()},
                       gather_strings(elements, *Column::dictionary(std::move(codes), elements)));
}

}  // namespace

ColumnPtr texts_of_close_ints(const Column& column) {
  if (column.kind() != Kind::kInt) return nullptr;
  const std::span<const std::int64_t> ints = column.int_values();
  std::int64_t low = INT64_MAX;
  std::int64_t high = INT64_MIN;
  column.null_bitmap().for_each_present(ints.size(), [&](std::size_t row) {
    low = std::min(low, ints[row]);
    high = std::max(high, ints[row]);
  });
  const std::uint64_t spread = static_cast<std::uint64_t>(high) - static_cast<std::uint64_t>(low);
  if (low > high || spread >= ints.size() / 4) return nullptr;
  std::vector<std::uint32_t> code_of(spread + 1, event::kNoRow);
  std::vector<std::uint32_t> codes(ints.size());
  event::ColumnBuilder texts;
  column.null_bitmap().for_each_present(ints.size(), [&](std::size_t row) {
    std::uint32_t& code = code_of[static_cast<std::size_t>(ints[row] - low)];
    if (code == event::kNoRow) {
      code = static_cast<std::uint32_t>(texts.size());
      texts.append_string(std::to_string(ints[row]));
    }
    codes[row] = code;
  });
  return Column::dictionary(std::move(codes), event::flatten(texts.finish()), column.null_bitmap());
}

ColumnPtr gather_entries(const ColumnPtr& per_entry, const Column& codes) {
  if (per_entry->kind() == Kind::kString) return gather_strings(per_entry, codes);
  // A smaller dictionary has united equal results already.
  if (per_entry->kind() == Kind::kDictionary &&
      per_entry->dictionary()->size() >= per_entry->size())
    return gather_strings(event::flatten(per_entry), codes);
  const ColumnPtr from =
      per_entry->kind() == Kind::kList ? with_coded_elements(per_entry) : per_entry;
  if (!codes.null_bitmap().any()) return event::take(from, codes.codes());
  std::vector<std::uint32_t> rows(codes.size(), event::kNoRow);
  codes.null_bitmap().for_each_present(rows.size(),
                                       [&](std::size_t row) { rows[row] = codes.codes()[row]; });
  return event::take(from, rows);
}

namespace {

NullBitmap choose_nulls(std::span<const ColumnPtr> sources, std::span<const std::uint8_t> choice) {
  const bool sources_have_nulls =
      std::ranges::any_of(sources, [](const ColumnPtr& source) { return source->has_nulls(); });
  if (!sources_have_nulls && std::ranges::count(choice, kNoSource) == 0) return {};
  std::vector<std::uint8_t> flags(choice.size());
  std::ranges::transform(choice, flags.begin(), [](std::uint8_t s) { return s == kNoSource; });
  for (std::size_t s = 0; s < sources.size(); ++s) {
    if (!sources[s]->has_nulls()) continue;
    std::vector<std::uint8_t> own = sources[s]->null_flags();
    std::ranges::transform(own, choice, own.begin(),
                           [source = static_cast<std::uint8_t>(s)](
                               std::uint8_t is_null, std::uint8_t chosen) -> std::uint8_t {
                             return chosen == source ? is_null : 0;
                           });
    std::ranges::transform(flags, own, flags.begin(), std::bit_or<std::uint8_t>());
  }
  return NullBitmap::of_flags(flags);
}

// `values_of(column)` is the typed data; sources that are all null have none.
template <typename T, typename ValuesOf>
std::vector<T> choose_values(std::span<const ColumnPtr> sources,
                             std::span<const std::uint8_t> choice, ValuesOf values_of) {
  std::vector<T> result(choice.size());
  // Rows without a value take the one that they have, so that no row needs a branch.
  std::array<const T*, kNoSource + 1> data;
  data.fill(result.data());
  for (std::size_t s = 0; s < sources.size(); ++s)
    if (const std::span<const T> values = values_of(*sources[s]); !values.empty())
      data[s] = values.data();
  T* const out = result.data();
  for (std::size_t row = 0; row < choice.size(); ++row) out[row] = data[choice[row]][row];
  return result;
}

// Of floats; empty when no source has any.
std::vector<std::uint8_t> choose_fraction_digits(std::span<const ColumnPtr> sources,
                                                 std::span<const std::uint8_t> choice) {
  const auto digits_of = [](const Column& c) { return c.fraction_digits(); };
  const auto has_none = [&](const ColumnPtr& source) { return digits_of(*source).empty(); };
  if (std::ranges::all_of(sources, has_none)) return {};
  return choose_values<std::uint8_t>(sources, choice, digits_of);
}

// Sources with dictionaries of their own (constants, mostly): one dictionary for all of them.
ColumnPtr choose_entries(std::span<const ColumnPtr> sources, std::span<const std::uint8_t> choice) {
  std::unordered_map<std::string_view, std::uint32_t> known;
  std::vector<std::string_view> entries;
  std::vector<Column::Owner> owners;
  std::vector<std::vector<std::uint32_t>> new_codes(sources.size());
  for (std::size_t s = 0; s < sources.size(); ++s) {
    if (sources[s]->kind() == Kind::kNull) continue;
    const ColumnPtr& dictionary = sources[s]->dictionary();
    owners.push_back(dictionary);
    for (const std::string_view text : dictionary->string_values()) {
      const auto [place, added] = known.emplace(text, static_cast<std::uint32_t>(entries.size()));
      if (added) entries.push_back(text);
      new_codes[s].push_back(place->second);
    }
  }
  const std::vector<std::uint32_t> old_codes =
      choose_values<std::uint32_t>(sources, choice, [](const Column& c) { return c.codes(); });
  NullBitmap nulls = choose_nulls(sources, choice);
  std::vector<std::uint32_t> codes(choice.size());
  nulls.for_each_present(
      codes.size(), [&](std::size_t row) { codes[row] = new_codes[choice[row]][old_codes[row]]; });
  return Column::dictionary(
      std::move(codes), Column::strings(std::move(entries), std::move(owners)), std::move(nulls));
}

ColumnPtr choose_strings(std::span<const ColumnPtr> sources, std::span<const std::uint8_t> choice) {
  const auto is_coded = [](const ColumnPtr& source) {
    return source->kind() == Kind::kNull || source->kind() == Kind::kDictionary;
  };
  if (std::ranges::all_of(sources, is_coded)) return choose_entries(sources, choice);
  std::vector<ColumnPtr> flat;
  std::vector<Column::Owner> owners;
  for (const ColumnPtr& source : sources) {
    flat.push_back(event::flatten(source));
    owners.push_back(flat.back());
  }
  auto values = choose_values<std::string_view>(flat, choice,
                                                [](const Column& c) { return c.string_values(); });
  // Shared here, but copied as soon as an operator keeps the rows.
  std::size_t bytes = 0;
  for (const std::string_view value : values) bytes += value.size();
  if (!take_expression_memory(bytes)) return Column::nulls(choice.size());
  return Column::strings(std::move(values), std::move(owners), choose_nulls(sources, choice));
}

}  // namespace

// Without a branch, which would go wrong often.
std::size_t choose_where(std::span<const std::uint8_t> flags, std::uint8_t wanted,
                         std::uint8_t source, std::span<std::uint8_t> choice) {
  const std::uint8_t* flag = flags.data();
  std::uint32_t taken = 0;
  for (std::uint8_t& chosen : choice) {
    const unsigned takes = unsigned{chosen == kNoSource} & unsigned{*flag++ == wanted};
    chosen = takes != 0 ? source : chosen;
    taken += takes;
  }
  return taken;
}

ColumnPtr first_present(std::span<const ColumnPtr> sources) {
  std::vector<std::uint8_t> choice(sources.front()->size(), kNoSource);
  for (std::size_t s = 0; s < sources.size(); ++s)
    choose_where(sources[s]->null_flags(), 0, static_cast<std::uint8_t>(s), choice);
  return choose(sources, choice);
}

ColumnPtr choose(std::span<const ColumnPtr> sources, std::span<const std::uint8_t> choice) {
  const auto ints = [](const Column& c) { return c.int_values(); };
  switch (event::common_kind(sources)) {
    case Kind::kNull:
      return Column::nulls(choice.size());
    case Kind::kBool:
      return Column::bools(choose_values<std::uint8_t>(
                               sources, choice, [](const Column& c) { return c.bool_values(); }),
                           choose_nulls(sources, choice));
    case Kind::kInt:
      return Column::ints(choose_values<std::int64_t>(sources, choice, ints),
                          choose_nulls(sources, choice));
    case Kind::kTimestamp:
      return Column::timestamps(choose_values<std::int64_t>(sources, choice, ints),
                                choose_nulls(sources, choice));
    case Kind::kFloat:
      return Column::floats(
          choose_values<double>(sources, choice, [](const Column& c) { return c.float_values(); }),
          choose_nulls(sources, choice), choose_fraction_digits(sources, choice));
    case Kind::kString:
      return choose_strings(sources, choice);
    default:
      break;
  }
  event::ColumnBuilder builder;
  for (std::size_t row = 0; row < choice.size(); ++row) {
    const event::ValueView value =
        choice[row] == kNoSource ? event::ValueView() : sources[choice[row]]->view(row);
    // A copy: many rows may have the same long text.
    if (!value.is_null() && take_expression_memory(made_bytes(value)))
      builder.append(value);
    else
      builder.append_null();
  }
  return builder.finish();
}

}  // namespace lynxdb::query
