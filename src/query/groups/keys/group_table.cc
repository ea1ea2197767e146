#include "query/groups/keys/group_table.h"

#include <algorithm>
#include <array>
#include <utility>

#include "query/execution/event_names.h"
#include "query/execution/interrupted.h"
#include "query/groups/keys/byte_codec.h"
#include "query/groups/keys/value_hash.h"

namespace lynxdb::query {

namespace {

constexpr std::uint8_t kNoType = 0xff;

// Groups that are merged between two looks at the query.
constexpr std::uint32_t kMergedAtOnce = 4096;

constexpr std::size_t kGroupsAhead = 8;

// The type of all values of a column, or nullopt when they differ.
std::optional<Type> only_type(const Column& column) {
  constexpr std::array kOfKinds = {Type::kNull,      Type::kBool,   Type::kInt,   Type::kFloat,
                                   Type::kTimestamp, Type::kString, Type::kString};
  static_assert(kOfKinds.size() == std::to_underlying(Kind::kList));
  if (column.kind() >= Kind::kList) return std::nullopt;
  return kOfKinds[std::to_underlying(column.kind())];
}

std::uint32_t bit_of(Type type) { return 1U << static_cast<unsigned>(type); }

}  // namespace

GroupTable::GroupTable(std::size_t keys)
    : keys_(keys), size_(keys == 0 ? 1 : 0), row_codes_(keys) {}

std::uint32_t* GroupTable::row_codes(std::size_t key, std::span<std::uint32_t> groups) {
  if (key == 0) return groups.data();
  if (row_codes_[key].size() < groups.size()) row_codes_[key].resize(groups.size());
  return row_codes_[key].data();
}

// The types of new groups are still to be filled in.
void GroupTable::number_rows(std::span<std::uint32_t> groups) {
  if (keys_.empty()) return std::fill(groups.begin(), groups.end(), 0U);
  if (keys_.size() > 1) row_codes_[0].assign(groups.begin(), groups.end());
  std::size_t numbers = keys_[0].interner.size();
  for (std::size_t k = 1; k < keys_.size(); ++k) {
    keys_[k].pairs.number(groups, row_codes_[k].data(), numbers, keys_[k].interner.size());
    numbers = keys_[k].pairs.size();
  }
  // New groups appear in the order of their numbers.
  for (std::size_t i = 0; keys_.size() > 1 && size_ < numbers; ++i) {
    if (groups[i] != size_) continue;
    for (std::size_t k = 0; k < keys_.size(); ++k) keys_[k].codes.push_back(row_codes_[k][i]);
    ++size_;
  }
  size_ = numbers;
  for (Key& key : keys_) key.types.resize(size_, kNoType);
}

void GroupTable::assign(std::span<const ColumnPtr> columns, std::size_t first,
                        std::span<std::uint32_t> groups) {
  for (std::size_t k = 0; k < keys_.size(); ++k)
    keys_[k].interner.encode(*columns[k], first, groups.size(), row_codes(k, groups));
  number_rows(groups);
  for (std::size_t k = 0; k < keys_.size(); ++k) note_types(keys_[k], *columns[k], first, groups);
}

void GroupTable::assign_values(std::span<const std::vector<ValueView>> keys,
                               std::span<std::uint32_t> groups) {
  for (std::size_t k = 0; k < keys_.size(); ++k)
    keys_[k].interner.encode(keys[k], row_codes(k, groups));
  number_rows(groups);
  for (std::size_t k = 0; k < keys_.size(); ++k) {
    for (std::size_t i = 0; i < groups.size(); ++i) {
      lower_type(keys_[k], groups[i], keys[k][i].type());
      keys_[k].types_seen |= bit_of(keys[k][i].type());
    }
  }
}

void GroupTable::lower_type(Key& key, std::uint32_t group, Type type) {
  const auto number = static_cast<std::uint8_t>(type);
  if (number < key.types[group]) key.types[group] = number;
}

void GroupTable::note_types(Key& key, const Column& column, std::size_t first,
                            std::span<const std::uint32_t> groups) {
  if (const auto type = only_type(column)) {
    const bool nothing_to_lower = (key.types_seen & ~bit_of(*type) & ~bit_of(Type::kNull)) == 0;
    key.types_seen |= bit_of(*type);
    const auto number = static_cast<std::uint8_t>(*type);
    if (nothing_to_lower) {
      // New groups are at the end. (A null group gets the type, too: it prints as null anyway.)
      for (std::size_t g = key.types.size(); g > 0 && key.types[g - 1] == kNoType; --g)
        key.types[g - 1] = number;
      return;
    }
    for (const std::uint32_t group : groups) lower_type(key, group, *type);
    return;
  }
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const Type type = column.view(first + i).type();
    key.types_seen |= bit_of(type);
    lower_type(key, groups[i], type);
  }
}

std::vector<std::uint32_t> GroupTable::merge(const GroupTable& other) {
  std::vector<std::vector<std::uint32_t>> code_maps;
  for (std::size_t k = 0; k < keys_.size(); ++k)
    code_maps.push_back(keys_[k].interner.merge(other.keys_[k].interner));
  std::vector<std::uint32_t> mapping(other.size());
  for (std::uint32_t begin = 0; begin < other.size() && !interrupted_now();
       begin += kMergedAtOnce) {
    const std::span<std::uint32_t> groups = std::span(mapping).subspan(
        begin, std::min<std::size_t>(kMergedAtOnce, other.size() - begin));
    for (std::size_t k = 0; k < keys_.size(); ++k) {
      std::uint32_t* const codes = row_codes(k, groups);
      for (std::uint32_t i = 0; i < groups.size(); ++i)
        codes[i] = code_maps[k][other.code(k, begin + i)];
    }
    number_rows(groups);
    for (std::size_t k = 0; k < keys_.size(); ++k)
      for (std::size_t i = 0; i < groups.size(); ++i)
        lower_type(keys_[k], groups[i], static_cast<Type>(other.keys_[k].types[begin + i]));
  }
  for (std::size_t k = 0; k < keys_.size(); ++k) keys_[k].types_seen |= other.keys_[k].types_seen;
  return mapping;
}

ValueView GroupTable::value(std::size_t key, std::uint32_t group, std::string& scratch) const {
  return keys_[key].interner.value(code(key, group), static_cast<Type>(keys_[key].types[group]),
                                   scratch);
}

ColumnPtr GroupTable::key_column(std::size_t key, std::span<const std::uint32_t> groups) const {
  event::ColumnBuilder builder;
  builder.reserve(groups.size());
  std::string scratch;
  const KeyInterner& values = interner(key);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (interrupted()) return Column::nulls(groups.size());
    if (i + 2 * kGroupsAhead < groups.size()) {
      values.prefetch_word(code(key, groups[i + 2 * kGroupsAhead]));
      values.prefetch_text(code(key, groups[i + kGroupsAhead]));
    }
    builder.append(value(key, groups[i], scratch));
  }
  return builder.finish();
}

void GroupTable::encode_key(std::uint32_t group, std::string& out) const {
  std::string scratch;
  for (std::size_t k = 0; k < keys_.size(); ++k) put_scalar(value(k, group, scratch), out);
}

Result<std::uint32_t> GroupTable::decode_key(std::string_view& bytes) {
  std::vector<std::vector<ValueView>> values(keys_.size());
  for (std::vector<ValueView>& of_key : values) of_key.push_back(TRY(get_scalar(bytes)));
  std::uint32_t group = 0;
  assign_values(values, std::span(&group, 1));
  return group;
}

std::uint64_t GroupTable::hash(std::uint32_t group) const {
  std::uint64_t hash = 0;
  for (std::size_t k = 0; k < keys_.size(); ++k)
    hash = with_key_hash(hash, keys_[k].interner.hash(code(k, group)));
  return hash;
}

void GroupTable::prefetch_beyond(std::uint32_t group) const {
  if (keys_.size() < 2 || group + 2 * kGroupsAhead >= size_) return;
  for (const Key& key : keys_) {
    key.interner.prefetch_word(key.codes[group + 2 * kGroupsAhead]);
    key.interner.prefetch_text(key.codes[group + kGroupsAhead]);
  }
}

GroupTable::Fill GroupTable::fill() const {
  Fill fill;
  for (const Key& key : keys_) fill.push_back(key.interner.fill());
  return fill;
}

void GroupTable::reserve(const Fill& fill) {
  for (std::size_t k = 0; k < fill.size(); ++k) keys_[k].interner.reserve(fill[k]);
}

std::size_t GroupTable::memory_bytes() const {
  std::size_t bytes = 0;
  for (const Key& key : keys_)
    bytes += key.interner.memory_bytes() + key.codes.capacity() * sizeof(std::uint32_t) +
             key.types.capacity() + key.pairs.memory_bytes();
  return bytes;
}

}  // namespace lynxdb::query
