#include "groups/keys/value_hash.h"

#include <string>
#include <vector>

namespace lynxdb::query {

using event::Kind;
using event::Type;
using event::ValueView;

std::uint64_t value_hash(ValueView scalar) {
  if (scalar.is_null()) return 0;
  if (scalar.type() == Type::kInt) return value_hash(scalar.as_int());
  if (scalar.type() == Type::kString) return value_hash(scalar.as_string());
  if (scalar.type() == Type::kFloat && scalar.fraction_digits() == 0)
    if (const auto number = canonical_int(scalar.as_float())) return value_hash(*number);
  return value_hash(std::string_view(event::text(scalar)));
}

void add_key_hashes(const event::Column& key, std::span<std::uint64_t> hashes) {
  const auto add = [&](auto&& hash_of_row) {
    const bool nulls = key.null_bitmap().any();
    for (std::size_t row = 0; row < hashes.size(); ++row)
      hashes[row] = with_key_hash(hashes[row], nulls && key.is_null(row) ? 0 : hash_of_row(row));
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
