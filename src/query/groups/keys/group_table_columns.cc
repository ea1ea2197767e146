// KeyInterner's loops over the rows of each kind of column.
#include <algorithm>

#include "platform/base/scatter.h"
#include "query/execution/event_names.h"
#include "query/groups/keys/group_table_interner.h"

namespace lynxdb::query {

namespace {

// In dictionary_codes_: among the entries that are about to be numbered.
constexpr std::uint32_t kPending = KeyInterner::kNone - 1;

}  // namespace

// Calls encode(values, count, codes) for the rows that are not null, many at a time.
template <typename T, typename Encode>
void KeyInterner::encode_present(const Column& column, std::span<const T> values, std::size_t first,
                                 std::size_t count, std::uint32_t* codes, Encode&& encode) {
  const event::NullBitmap& nulls = column.null_bitmap();
  const auto encode_all = [&](std::size_t rows) {
    for (std::size_t begin = 0; begin < rows; begin += kKeysAtOnce)
      encode(values.data() + first + begin, std::min(kKeysAtOnce, rows - begin), codes + begin);
  };
  if (!nulls.any()) return encode_all(count);
  // Codes are given in the order of the rows, also that of null.
  std::size_t dense = 0;
  while (null_ == kNone && dense < count && !nulls.test(first + dense)) ++dense;
  encode_all(dense);
  if (dense == count) return;
  std::fill(codes + dense, codes + count, null_code());
  for (std::size_t begin = dense; begin < count; begin += kKeysAtOnce) {
    T present[kKeysAtOnce];
    std::uint32_t found[kKeysAtOnce];
    std::uint8_t rows[kKeysAtOnce];
    std::size_t size = 0;
    nulls.for_each_present(first + begin, std::min(kKeysAtOnce, count - begin), [&](std::size_t i) {
      present[size] = values[first + begin + i];
      rows[size++] = static_cast<std::uint8_t>(i);
    });
    if (size > 0) encode(present, size, found);
    base::scatter(
        size, [&](std::size_t i) { return rows[i]; },
        [&](std::size_t i, std::size_t row) { codes[begin + row] = found[i]; });
  }
}

void KeyInterner::encode_timestamps(const Column& column, std::size_t first, std::size_t count,
                                    std::uint32_t* codes) {
  // Neighbours are often in one bucket.
  std::int64_t last = 0;
  std::uint32_t last_code = kNone;
  encode_present(column, column.int_values(), first, count, codes,
                 [&](const std::int64_t* times, std::size_t size, std::uint32_t* out) {
                   std::uint64_t difference = last_code == kNone ? 1 : 0;
                   for (std::size_t i = 0; i < size; ++i)
                     difference |= static_cast<std::uint64_t>(times[i] ^ last);
                   if (difference == 0) return std::fill(out, out + size, last_code);
                   for (std::size_t i = 0; i < size; ++i) {
                     if (last_code == kNone || times[i] != last)
                       last_code = timestamp_code(times[i]);
                     last = times[i];
                     out[i] = last_code;
                   }
                 });
}

void KeyInterner::intern_new_entries() {
  std::string_view texts[kKeysAtOnce];
  std::uint32_t codes[kKeysAtOnce];
  const std::span<const std::string_view> entries = dictionary_->string_values();
  for (std::size_t begin = 0; begin < new_entries_.size(); begin += kKeysAtOnce) {
    const std::size_t count = std::min(kKeysAtOnce, new_entries_.size() - begin);
    for (std::size_t i = 0; i < count; ++i) {
      texts[i] = entries[new_entries_[begin + i]];
      __builtin_prefetch(texts[i].data());
    }
    encode_texts(texts, count, codes);
    for (std::size_t i = 0; i < count; ++i) dictionary_codes_[new_entries_[begin + i]] = codes[i];
  }
  new_entries_.clear();
}

// In the order of the dictionary its texts follow each other in memory; in that of the rows each is
// a miss of the cache. Ends where most are new, as those are looked for again.
void KeyInterner::find_known_entries() {
  expect_texts();
  const std::span<const std::string_view> entries = dictionary_->string_values();
  WordTable::Key keys[kKeysAtOnce];
  for (std::size_t begin = 0; begin < entries.size(); begin += kKeysAtOnce) {
    const std::size_t count = std::min(kKeysAtOnce, entries.size() - begin);
    std::uint32_t* const codes = dictionary_codes_.data() + begin;
    find_texts(entries.data() + begin, count, keys, codes);
    const auto unknown = static_cast<std::size_t>(std::count(codes, codes + count, kNone));
    unnumbered_ -= count - unknown;
    if (2 * unknown > count) return;
  }
}

// Without a branch: in a large dictionary nobody can tell whether a row's entry is new.
void KeyInterner::note_new_entries(std::span<const std::uint32_t> entries) {
  std::uint32_t* const of_entry = dictionary_codes_.data();
  const std::size_t most = std::min(unnumbered_, entries.size());
  new_entries_.resize(most + 1);
  std::uint32_t* const found = new_entries_.data();
  std::size_t size = 0;
  for (std::size_t first = 0; first < entries.size() && size < most; first += 64) {
    const auto some = entries.subspan(first, std::min<std::size_t>(64, entries.size() - first));
    std::uint64_t are_new = 0;  // The first row's bit ends up highest.
    base::scatter(
        some.size(), [&](std::size_t i) { return some[i]; },
        [&](std::size_t, std::size_t entry) {
          const std::uint32_t code = of_entry[entry];
          of_entry[entry] = std::min(code, kPending);
          are_new = 2 * are_new + (code == kNone ? 1 : 0);
        });
    are_new <<= 64 - some.size();
    for (std::size_t i = 0; are_new != 0; ++i, are_new <<= 1U) {
      found[size] = some[i];
      size += are_new >> 63U;
    }
  }
  new_entries_.resize(size);
  unnumbered_ -= size;
}

// Looks at each row once, and again only at those whose entry has no code yet.
void KeyInterner::encode_mostly_known(std::span<const std::uint32_t> entries,
                                      std::uint32_t* codes) {
  constexpr std::size_t kLookedUpAtOnce = 2048;
  const std::uint32_t* const of_entry = dictionary_codes_.data();
  for (std::size_t begin = 0; begin < entries.size(); begin += kLookedUpAtOnce) {
    std::uint32_t rows[kLookedUpAtOnce];
    std::uint32_t unknown[kLookedUpAtOnce];
    std::size_t size = 0;
    const std::size_t end = std::min(begin + kLookedUpAtOnce, entries.size());
    for (std::size_t i = begin; i < end; ++i) codes[i] = of_entry[entries[i]];
    for (std::size_t i = begin; i < end; ++i) {
      rows[size] = static_cast<std::uint32_t>(i);
      size += codes[i] == kNone ? 1 : 0;
    }
    if (size == 0) continue;
    for (std::size_t i = 0; i < size; ++i) unknown[i] = entries[rows[i]];
    note_new_entries({unknown, size});
    intern_new_entries();
    for (std::size_t i = 0; i < size; ++i) codes[rows[i]] = of_entry[unknown[i]];
  }
}

// The entries that the rows use first, each once, in the order of the rows.
void KeyInterner::encode_dictionary(const Column& column, std::size_t first, std::size_t count,
                                    std::uint32_t* codes) {
  if (column.dictionary() != dictionary_) {
    dictionary_ = column.dictionary();
    dictionary_codes_.assign(dictionary_->size(), kNone);
    unnumbered_ = dictionary_->size();
    // The rows of a selective filter use few of the entries.
    if (size() >= kKeysAtOnce && dictionary_->size() <= 2 * column.size()) find_known_entries();
  }
  const auto encode_entries = [this](const std::uint32_t* entries, std::size_t size,
                                     std::uint32_t* out) {
    if (unnumbered_ > 0 && 4 * unnumbered_ < dictionary_codes_.size())
      return encode_mostly_known({entries, size}, out);
    // Often the first rows have all entries.
    if (unnumbered_ > 0) {
      note_new_entries(std::span(entries, size));
      if (!new_entries_.empty()) intern_new_entries();
    }
    const std::uint32_t* const of_entry = dictionary_codes_.data();
    for (std::size_t i = 0; i < size; ++i) out[i] = of_entry[entries[i]];
  };
  if (column.null_bitmap().any())
    return encode_present(column, column.codes(), first, count, codes, encode_entries);
  encode_entries(column.codes().data() + first, count, codes);
}

void KeyInterner::encode(const Column& column, std::size_t first, std::size_t count,
                         std::uint32_t* codes) {
  switch (column.kind()) {
    case Kind::kInt:
      return encode_present(column, column.int_values(), first, count, codes,
                            [this](auto... arguments) { encode_wholes(arguments...); });
    case Kind::kString:
      return encode_present(column, column.string_values(), first, count, codes,
                            [this](auto... arguments) { encode_texts(arguments...); });
    case Kind::kTimestamp:
      return encode_timestamps(column, first, count, codes);
    case Kind::kDictionary:
      return encode_dictionary(column, first, count, codes);
    case Kind::kNull:
      if (count > 0) std::fill(codes, codes + count, null_code());
      return;
    case Kind::kFloat:
      if (const auto digits = column.fraction_digits();
          !digits.empty() && !column.null_bitmap().any()) {
        for (std::size_t at = 0; at < count; at += kKeysAtOnce)
          encode_floats(&column.float_values()[first + at], &digits[first + at],
                        std::min(kKeysAtOnce, count - at), codes + at);
        return;
      }
      if (column.fraction_digits().empty())
        return encode_present(column, column.float_values(), first, count, codes,
                              [this](const double* values, auto... rest) {
                                encode_floats(values, nullptr, rest...);
                              });
      [[fallthrough]];
    case Kind::kBool:
    case Kind::kMixed:
    case Kind::kList:
      for (std::size_t i = 0; i < count; ++i) codes[i] = intern(column.view(first + i));
      return;
  }
}

void KeyInterner::encode(std::span<const ValueView> scalars, std::uint32_t* codes) {
  std::string_view texts[kKeysAtOnce];
  std::int64_t wholes[kKeysAtOnce];
  double floats[kKeysAtOnce];
  std::uint8_t digits[kKeysAtOnce];
  for (std::size_t begin = 0, count = 0; begin < scalars.size(); begin += count) {
    const Type type = scalars[begin].type();
    const std::size_t most = std::min(kKeysAtOnce, scalars.size() - begin);
    for (count = 1; count < most && scalars[begin + count].type() == type;) ++count;
    const std::span<const ValueView> run = scalars.subspan(begin, count);
    if (type == Type::kString) {
      std::ranges::transform(run, texts, &ValueView::as_string);
      encode_texts(texts, count, codes + begin);
    } else if (type == Type::kInt) {
      std::ranges::transform(run, wholes, &ValueView::as_int);
      encode_wholes(wholes, count, codes + begin);
    } else if (type == Type::kFloat) {
      std::ranges::transform(run, floats, &ValueView::as_float);
      std::ranges::transform(run, digits, &ValueView::fraction_digits);
      encode_floats(floats, digits, count, codes + begin);
    } else {
      std::ranges::transform(run, codes + begin, [this](ValueView v) { return intern(v); });
    }
  }
}

}  // namespace lynxdb::query
