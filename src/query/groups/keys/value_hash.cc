#include "query/groups/keys/value_hash.h"

#include <string>
#include <vector>

#include "query/execution/event_names.h"

namespace lynxdb::query {

std::uint64_t float_hash(double v, std::uint8_t fraction_digits) {
  if (fraction_digits == 0)
    if (const auto number = canonical_int(v)) return value_hash(*number);
  std::string text;
  event::append_float(v, fraction_digits, text);
  return value_hash(std::string_view(text));
}

std::uint64_t value_hash(ValueView scalar) {
  if (scalar.is_null()) return 0;
  if (scalar.type() == Type::kInt) return value_hash(scalar.as_int());
  if (scalar.type() == Type::kString) return value_hash(scalar.as_string());
  if (scalar.type() == Type::kFloat) return float_hash(scalar.as_float(), scalar.fraction_digits());
  return value_hash(std::string_view(event::text(scalar)));
}

void add_key_hashes(const event::Column& key, std::span<std::uint64_t> hashes) {
  const auto add = [&](auto&& hash_of_row) {
    if (!key.null_bitmap().any()) {
      for (std::size_t row = 0; row < hashes.size(); ++row)
        hashes[row] = with_key_hash(hashes[row], hash_of_row(row));
      return;
    }
    std::vector<std::uint64_t> own(hashes.size());
    key.null_bitmap().for_each_present(own.size(),
                                       [&](std::size_t row) { own[row] = hash_of_row(row); });
    std::ranges::transform(hashes, own, hashes.begin(), with_key_hash);
  };
  if (key.kind() == Kind::kInt)
    return add([values = key.int_values()](std::size_t row) { return value_hash(values[row]); });
  if (key.kind() == Kind::kString)
    return add([values = key.string_values()](std::size_t row) { return value_hash(values[row]); });
  if (key.kind() == Kind::kDictionary && key.dictionary()->size() <= hashes.size()) {
    std::vector<std::uint64_t> of_entry;
    for (const std::string_view entry : key.dictionary()->string_values())
      of_entry.push_back(value_hash(entry));
    return add([&, codes = key.codes()](std::size_t row) { return of_entry[codes[row]]; });
  }
  if (key.kind() == Kind::kFloat)
    return add([values = key.float_values(), digits = key.fraction_digits()](std::size_t row) {
      return float_hash(values[row], digits.empty() ? 0 : digits[row]);
    });
  if (key.kind() != Kind::kTimestamp)
    return add([&](std::size_t row) { return value_hash(key.view(row)); });
  // Neighbours are often in one bucket.
  std::optional<std::int64_t> last;
  std::uint64_t hash = 0;
  add([&](std::size_t row) {
    if (last != key.int_values()[row]) hash = value_hash(key.view(row));
    last = key.int_values()[row];
    return hash;
  });
}

}  // namespace lynxdb::query
