#include "storage/segment/summary/table.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <tuple>
#include <utility>

#include "data/event/value_codec.h"
#include "storage/segment/summary/numbering.h"

namespace lynxdb::segment::summary {
namespace {

constexpr std::int64_t kMinuteNs = 60'000'000'000;
constexpr char kPackedString = 's';
constexpr char kPackedOther = 'v';

std::int32_t slot_in_periods(std::int64_t position, std::int64_t period) {
  const std::int64_t rest = position % period;
  return static_cast<std::int32_t>((2 * (position / period)) +
                                   std::clamp<std::int64_t>(rest, -1, 1));
}

std::int32_t widened(std::int32_t slot, std::int32_t factor) {
  return factor == 1 ? slot : slot_in_periods(slot, 2 * std::int64_t{factor});
}

void pad_with_nulls(Label& label, std::uint32_t sets) {
  if (label.codes.size() == sets) return;
  label.codes.resize(sets, static_cast<std::uint32_t>(label.values.size()));
  label.values.emplace_back();
}

// The label of these sets alone, with each value once.
Label label_of_sets(const Label& label, std::span<const std::uint32_t> sets) {
  Numbering<std::string_view> values;
  std::vector<std::uint32_t> renumbered(label.values.size(), event::kNoRow);
  Label result{label.name};
  result.codes.reserve(sets.size());
  for (const std::uint32_t set : sets) {
    std::uint32_t& code = renumbered[label.codes[set]];
    if (code == event::kNoRow) code = values.of(label.values[label.codes[set]]);
    result.codes.push_back(code);
  }
  result.values = std::vector<std::string>(values.keys().begin(), values.keys().end());
  return result;
}

// The position that each item would have after sorting.
std::vector<std::uint32_t> sorted_ranks(std::size_t items, const auto& less) {
  std::vector<std::uint32_t> order(items);
  std::iota(order.begin(), order.end(), 0U);
  std::sort(order.begin(), order.end(), less);
  std::vector<std::uint32_t> ranks(items);
  for (std::uint32_t i = 0; i < items; ++i) ranks[order[i]] = i;
  return ranks;
}

template <typename T>
void move_to_ranks(std::vector<T>& items, std::span<const std::uint32_t> ranks) {
  std::vector<T> moved(items.size());
  for (std::size_t i = 0; i < items.size(); ++i) moved[ranks[i]] = std::move(items[i]);
  items = std::move(moved);
}

}  // namespace

std::int32_t slot_of(std::int64_t time_ns, std::int32_t minutes) {
  return slot_in_periods(time_ns, minutes * kMinuteNs);
}

std::int64_t slot_start_ns(std::int32_t slot, std::int32_t minutes) {
  const std::int64_t odd = slot % 2 == 0 ? 0 : 1;
  std::int64_t start_ns = 0;
  if (__builtin_mul_overflow((slot - odd) / 2, minutes * kMinuteNs, &start_ns))
    return slot < 0 ? INT64_MIN : INT64_MAX;
  return start_ns + odd;
}

std::string pack_value(event::ValueView value) {
  if (value.is_null()) return {};
  const bool is_string = value.type() == event::Type::kString;
  std::string packed(1, is_string ? kPackedString : kPackedOther);
  if (is_string)
    packed += value.as_string();
  else
    event::encode_value(value.to_value(), packed);
  return packed;
}

std::string_view packed_text(std::string_view packed) {
  return packed.starts_with(kPackedString) ? packed.substr(1) : std::string_view();
}

Result<event::ColumnPtr> unpack_values(std::span<const std::string> packed,
                                       std::span<const std::uint32_t> codes) {
  event::ColumnBuilder builder;
  std::vector<std::uint32_t> places;
  places.reserve(packed.size());
  for (const std::string_view value : packed) {
    places.push_back(value.empty() ? event::kNoRow : static_cast<std::uint32_t>(builder.size()));
    if (value.starts_with(kPackedString)) {
      builder.append_string(packed_text(value));
    } else if (!value.empty()) {
      base::ByteReader in(value.substr(1));
      const event::Value other = TRY(event::decode_value(in, true));
      if (in.failed() || other.is_null())
        return Error{ErrorCode::kCorruption, "the summary has an invalid label value"};
      builder.append(other);
    }
  }
  event::ColumnPtr values = builder.finish();
  if (values->kind() == event::Kind::kString) {
    std::vector<std::uint32_t> all(values->size());
    std::iota(all.begin(), all.end(), 0U);
    values = event::Column::dictionary(std::move(all), values);
  }
  std::vector<std::uint32_t> rows(codes.size());
  for (std::size_t i = 0; i < codes.size(); ++i) rows[i] = places[codes[i]];
  return event::take(values, rows);
}

void Table::append(Table other) {
  if (other.minutes > minutes) {
    for (Cell& cell : cells) cell.slot = widened(cell.slot, other.minutes / minutes);
    minutes = other.minutes;
  }
  for (Cell cell : other.cells) {
    cell.set += sets;
    cell.slot = widened(cell.slot, minutes / other.minutes);
    cells.push_back(cell);
  }
  for (Label& more : other.labels) {
    if (find(more.name) == nullptr) labels.push_back({more.name});
    Label& label = *std::ranges::find(labels, more.name, &Label::name);
    pad_with_nulls(label, sets);
    for (const std::uint32_t code : more.codes)
      label.codes.push_back(static_cast<std::uint32_t>(label.values.size()) + code);
    std::ranges::move(more.values, std::back_inserter(label.values));
  }
  sets += other.sets;
  for (Label& label : labels) pad_with_nulls(label, sets);
}

Table Table::reduced(std::span<const Label* const> kept, std::int32_t period_minutes,
                     RowGroups row_groups, std::size_t cells_max) const {
  std::vector<std::uint32_t> used;
  std::vector<std::uint32_t> place_in_used(sets, event::kNoRow);
  for (const Cell& cell : cells) {
    if (place_in_used[cell.set] != event::kNoRow) continue;
    place_in_used[cell.set] = static_cast<std::uint32_t>(used.size());
    used.push_back(cell.set);
  }
  Table result{.minutes = period_minutes};
  Classes classes(used.size());
  for (const Label* label : kept)
    classes = classes.split_by(result.labels.emplace_back(label_of_sets(*label, used)).codes);
  for (Label& label : result.labels) label = label_of_sets(label, classes.first_item);
  result.sets = classes.size();

  Numbering<std::uint64_t> numbers;  // Of the cells of one row group.
  for (const Cell& cell : cells) {
    const Cell key{row_groups == RowGroups::kKeep ? cell.row_group : 0,
                   classes.of_item[place_in_used[cell.set]],
                   widened(cell.slot, period_minutes / minutes)};
    if (!result.cells.empty() && result.cells.back().row_group != key.row_group) numbers = {};
    const std::size_t first = result.cells.size() - numbers.size();
    const std::size_t at =
        first + numbers.of(pair_key(key.set, static_cast<std::uint32_t>(key.slot)));
    if (at == result.cells.size()) result.cells.push_back(key);
    result.cells[at].events += cell.events;
    result.cells[at].bytes += cell.bytes;
    if (at == cells_max) break;
  }
  return result;
}

void Table::sort() {
  // The label with the most values usually determines the others, which then come in runs.
  std::ranges::sort(labels, [](const Label& a, const Label& b) {
    return a.values.size() != b.values.size() ? a.values.size() > b.values.size() : a.name < b.name;
  });
  for (Label& label : labels) {
    const auto ranks = sorted_ranks(label.values.size(), [&](std::uint32_t a, std::uint32_t b) {
      return label.values[a] < label.values[b];
    });
    move_to_ranks(label.values, ranks);
    for (std::uint32_t& code : label.codes) code = ranks[code];
  }
  const auto ranks = sorted_ranks(sets, [&](std::uint32_t a, std::uint32_t b) {
    for (const Label& label : labels)
      if (label.codes[a] != label.codes[b]) return label.codes[a] < label.codes[b];
    return false;
  });
  for (Label& label : labels) move_to_ranks(label.codes, ranks);
  for (Cell& cell : cells) cell.set = ranks[cell.set];
  std::ranges::sort(cells, [](const Cell& a, const Cell& b) {
    return std::tie(a.row_group, a.set, a.slot) < std::tie(b.row_group, b.set, b.slot);
  });
}

std::vector<const Label*> Table::all_labels() const {
  std::vector<const Label*> all;
  all.reserve(labels.size());
  for (const Label& label : labels) all.push_back(&label);
  return all;
}

const Label* Table::find(std::string_view name) const {
  const auto found = std::ranges::find(labels, name, &Label::name);
  return found == labels.end() ? nullptr : &*found;
}

std::size_t Table::estimated_bytes() const {
  std::size_t bytes = (kBytesPerCell * cells.size()) + (sets * labels.size() / 5);
  for (const Label& label : labels)
    for (const std::string& value : label.values) bytes += 2 + (value.size() / 6);
  return bytes;
}

}  // namespace lynxdb::segment::summary
