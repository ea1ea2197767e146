#include "query/groups/aggregates/value_counts.h"

#include <algorithm>

#include "query/execution/interrupted.h"
#include "query/groups/aggregates/visit.h"
#include "query/groups/keys/byte_codec.h"
#include "query/groups/keys/sortable.h"

namespace lynxdb::query {

// A value with its place in the order of values.
struct ValueCountStates::Item {
  Sortable sortable;
  Seen seen;
};

std::uint32_t ValueCountStates::place_for(std::size_t group, std::uint32_t code) {
  const std::vector<Seen>& values = seen_[group];
  const auto end = static_cast<std::uint32_t>(values.size());
  if (end > kScannedMax)
    return places_.part(code).try_emplace(pair(group, code), end).first->second;
  return static_cast<std::uint32_t>(std::ranges::find(values, code, &Seen::code) - values.begin());
}

void ValueCountStates::index(std::size_t group) {
  std::uint32_t place = 0;
  for (const Seen& seen : seen_[group])
    places_.part(seen.code).emplace(pair(group, seen.code), place++);
}

void ValueCountStates::add(std::size_t group, std::uint32_t code, Type type, std::uint64_t count) {
  std::vector<Seen>& values = seen_[group];
  const std::uint32_t place = place_for(group, code);
  if (place == values.size()) {
    seen_bytes_ -= values.capacity() * sizeof(Seen);
    values.push_back({count, code, type});
    seen_bytes_ += values.capacity() * sizeof(Seen);
    if (values.size() == kScannedMax + 1) index(group);
  } else {
    Seen& seen = values[place];
    seen.count += count;
    // With another type, a value has another place among those that are as frequent.
    if (type < seen.type) leaders_[group] = kNowhere;
    seen.type = std::min(seen.type, type);
  }
  if (leaders_[group] != kNowhere) challenge(group, place);
}

void ValueCountStates::challenge(std::size_t group, std::uint32_t place) const {
  std::uint32_t& leader = leaders_[group];
  const Seen& seen = seen_[group][place];
  const Seen& most = seen_[group][leader];
  if (seen.count > most.count ||
      (seen.count == most.count && place != leader && before(item(seen), item(most))))
    leader = place;
}

Value ValueCountStates::most_frequent(std::size_t group) const {
  if (seen_[group].empty()) return {};
  if (leaders_[group] == kNowhere) {
    leaders_[group] = 0;
    for (std::uint32_t place = 1; place < seen_[group].size(); ++place) challenge(group, place);
  }
  return value(seen_[group][leaders_[group]]);
}

void ValueCountStates::update(std::span<const std::uint32_t> groups, const Column* argument,
                              const RowOrigin& origin) {
  const Kind kind = argument->kind();
  if (kind != Kind::kInt && kind != Kind::kString && kind != Kind::kDictionary &&
      kind != Kind::kTimestamp) {
    visit_values(*argument, origin.first, groups.size(), [&](std::size_t i, ValueView v) {
      add(groups[i], interner_.intern(v), v.type(), 1);
    });
    return;
  }
  const Type type = kind == Kind::kInt         ? Type::kInt
                    : kind == Kind::kTimestamp ? Type::kTimestamp
                                               : Type::kString;
  std::vector<std::uint32_t> row_codes(groups.size());
  interner_.encode(*argument, origin.first, groups.size(), row_codes.data());
  // Few values in few groups are counted by index, and each pair is looked up once.
  const std::size_t values = interner_.size();
  if (seen_.size() * values <= groups.size() / 2) {
    std::vector<std::uint32_t> counts(seen_.size() * values);
    for (std::size_t i = 0; i < groups.size(); ++i) ++counts[groups[i] * values + row_codes[i]];
    for (std::size_t cell = 0; cell < counts.size(); ++cell) {
      const auto code = static_cast<std::uint32_t>(cell % values);
      if (counts[cell] != 0 && !interner_.is_null(code))
        add(cell / values, code, type, counts[cell]);
    }
    return;
  }
  constexpr std::size_t kLead = 8;
  argument->null_bitmap().for_each_present(origin.first, groups.size(), [&](std::size_t i) {
    if (i + 2 * kLead < groups.size()) {
      __builtin_prefetch(&seen_[groups[i + 2 * kLead]]);
      __builtin_prefetch(seen_[groups[i + kLead]].data());
    }
    add(groups[i], row_codes[i], type, 1);
  });
}

void ValueCountStates::merge(const AggregateStates& other, std::span<const std::uint32_t> mapping) {
  const auto& from = static_cast<const ValueCountStates&>(other);
  const std::vector<std::uint32_t> code_map = interner_.merge(from.interner_);
  if (interrupted()) return;  // The codes mean nothing then.
  for (std::size_t g = 0; g < from.seen_.size(); ++g) {
    for (const Seen& seen : from.seen_[g]) {
      if (interrupted()) return;
      add(mapping[g], code_map[seen.code], seen.type, seen.count);
    }
  }
}

Value ValueCountStates::value(const Seen& seen) const {
  std::string scratch;
  return interner_.value(seen.code, seen.type, scratch).to_value();
}

// Only whole numbers are written to the scratch, and a Sortable does not borrow these.
ValueCountStates::Item ValueCountStates::item(const Seen& seen) const {
  std::string scratch;
  return {Sortable(interner_.value(seen.code, seen.type, scratch)), seen};
}

bool ValueCountStates::before(const Item& a, const Item& b) const {
  const int order = compare(a.sortable, b.sortable);
  if (order != 0) return order < 0;
  return a.seen.code != b.seen.code && interner_.text(a.seen.code) < interner_.text(b.seen.code);
}

std::vector<Value> ValueCountStates::sorted_values(std::size_t group) const {
  std::vector<Item> items;
  items.reserve(seen_[group].size());
  for (const Seen& seen : seen_[group]) items.push_back(item(seen));
  std::ranges::sort(items, [this](const Item& a, const Item& b) { return before(a, b); });
  std::vector<Value> values(items.size());
  for (std::size_t i = 0; i < values.size(); ++i) values[i] = value(items[i].seen);
  return values;
}

void ValueCountStates::encode(std::size_t group, std::string& out) const {
  put_varint(seen_[group].size(), out);
  std::string scratch;
  for (const Seen& seen : seen_[group]) {
    put_varint(seen.count, out);
    put_scalar(interner_.value(seen.code, seen.type, scratch), out);
  }
}

Result<> ValueCountStates::decode_append(std::string_view& bytes) {
  seen_.emplace_back();
  leaders_.push_back(kNowhere);
  const std::size_t group = seen_.size() - 1;
  for (std::uint64_t left = TRY(get_varint(bytes)); left > 0; --left) {
    const std::uint64_t count = TRY(get_varint(bytes));
    const ValueView value = TRY(get_scalar(bytes));
    if (value.is_null()) return corrupt_state();
    add(group, interner_.intern(value), value.type(), count);
  }
  return {};
}

std::size_t ValueCountStates::memory_bytes() const {
  return interner_.memory_bytes() +
         places_.bucket_count() * (sizeof(std::pair<std::uint64_t, std::uint32_t>) + 1) +
         seen_.capacity() * sizeof(decltype(seen_)::value_type) + seen_bytes_ +
         leaders_.capacity() * sizeof(std::uint32_t);
}

}  // namespace lynxdb::query
