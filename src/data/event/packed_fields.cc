#include "data/event/packed_fields.h"

#include <algorithm>
#include <array>
#include <memory>
#include <numeric>
#include <unordered_map>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/label_fields.h"
#include "data/event/value_codec.h"
#include "platform/base/bytes.h"
#include "platform/base/shortcuts.h"

namespace lynxdb::event {
namespace {

// An entry is its name, a flag, and then a string or an encoded value.
template <typename Visit>
void visit_entries(std::string_view cell, const Visit& visit) {
  base::ByteReader in(cell);
  while (in.remaining() > 0) {
    const std::string_view name = in.string();
    if (in.fixed<std::uint8_t>() != 0)
      visit(name, ValueView::string(in.string()));
    else if (const Result<Value> value = decode_value(in, true))
      visit(name, *value);
    else
      return;
  }
}

// The values of one field, and the rows that have them.
struct UnpackedField {
  std::string_view name;
  std::vector<std::uint32_t> rows{};
  ColumnBuilder values{};
  Type type = Type::kNull;  // Of the first value.
  std::size_t cell_bytes = 0;

  // Gives the bytes by which each cell of the column grows.
  std::size_t add(std::uint32_t row, ValueView value) {
    if (rows.empty()) type = value.type();
    rows.push_back(row);
    const bool is_text = value.type() == Type::kString;
    is_text ? values.append_borrowed_string(value.as_string()) : values.append(value);
    const std::size_t plain = is_text ? sizeof(std::uint32_t) : sizeof(std::int64_t);
    const std::size_t bytes = std::max(cell_bytes, value.type() == type ? plain : sizeof(Value));
    return bytes - std::exchange(cell_bytes, bytes);
  }
};

NullBitmap nulls_but(std::span<const std::uint32_t> rows, std::size_t count) {
  std::vector<std::uint64_t> words((count + 63) / 64, ~std::uint64_t{0});
  if (count % 64 != 0) words.back() >>= 64 - count % 64;
  for (const std::uint32_t row : rows) words[row / 64] &= ~(std::uint64_t{1} << (row % 64));
  return NullBitmap(std::move(words));
}

// A column of `count` rows with `values` at `rows`. The others are those of `own`, or null.
ColumnPtr spread_values(ColumnPtr values, std::span<const std::uint32_t> rows, std::size_t count,
                        const ColumnPtr* own) {
  if (rows.size() == count) return values;
  if (own == nullptr && values->kind() == Kind::kInt) {
    std::vector<std::int64_t> ints(count);
    for (std::size_t i = 0; i < rows.size(); ++i) ints[rows[i]] = values->int_values()[i];
    return Column::ints(std::move(ints), nulls_but(rows, count));
  }
  const bool is_coded = own == nullptr && values->kind() == Kind::kString;
  std::vector<std::uint32_t> places(count, is_coded ? 0 : kNoRow);
  if (own != nullptr) {
    std::iota(places.begin(), places.end(), static_cast<std::uint32_t>(rows.size()));
    values = concat(std::array{values, *own});
  }
  for (std::uint32_t i = 0; i < rows.size(); ++i) places[rows[i]] = i;
  if (!is_coded) return take(values, places);
  return Column::dictionary(std::move(places), std::move(values), nulls_but(rows, count));
}

}  // namespace

bool can_pack(std::string_view name) {
  return name != kTime && !name.starts_with('\x01') && name != kAttachedValues &&
         !is_label_request(name);
}

bool is_worth_packing(std::size_t sparse_fields, std::size_t rows) {
  constexpr std::size_t kFewFields = 16;
  constexpr std::size_t kFewCells = 32U << 10U;
  if (base::is_forced(base::Shortcut::kLateFields)) return sparse_fields > 0;
  return sparse_fields > kFewFields && sparse_fields * rows > kFewCells;
}

void FieldPacker::add(std::string_view name, const Column& column) {
  if (column.kind() == Kind::kNull) return;
  const bool is_packed = name == kPackedFields;
  column.null_bitmap().for_each_present(rows_, [&](std::size_t row) {
    is_packed ? add_cell(row, packed_cell(column, row)) : add(row, name, column.view(row));
  });
}

void FieldPacker::add(std::size_t row, std::string_view name, ValueView value) {
  if (value.is_null()) return;
  const bool is_text = value.type() == Type::kString;
  base::put_string(name, bytes_);
  bytes_.push_back(is_text ? 1 : 0);
  is_text ? base::put_string(value.as_string(), bytes_) : encode_value(value.to_value(), bytes_);
  parts_.push_back({row, bytes_.size()});
}

void FieldPacker::add_cell(std::size_t row, std::string_view cell) {
  if (cell.empty()) return;
  bytes_.append(cell);
  parts_.push_back({row, bytes_.size()});
}

ColumnPtr FieldPacker::finish() const {
  std::vector<std::size_t> places(rows_ + 1);
  std::size_t begin = 0;
  for (const Part& part : parts_) places[part.row + 1] += part.end - std::exchange(begin, part.end);
  std::partial_sum(places.begin(), places.end(), places.begin());
  const std::shared_ptr<char[]> block = std::make_shared_for_overwrite<char[]>(bytes_.size());
  std::vector<std::string_view> cells(rows_);
  for (std::size_t row = 0; row < rows_; ++row)
    cells[row] = {block.get() + places[row], places[row + 1] - places[row]};
  begin = 0;
  for (const Part& part : parts_) {
    places[part.row] += bytes_.copy(block.get() + places[part.row], part.end - begin, begin);
    begin = part.end;
  }
  return Column::strings(std::move(cells), {block});
}

std::string_view packed_cell(const Column& packed, std::size_t row) {
  const ValueView cell = packed.view(row);
  return cell.type() == Type::kString ? cell.as_string() : std::string_view();
}

void for_each_packed(std::string_view cell,
                     const std::function<void(std::string_view, ValueView)>& visit) {
  visit_entries(cell, visit);
}

EventBatch pack_fields(EventBatch batch, const FieldTest& packs) {
  const auto is_packed = [&](const Field& field) {
    return !field.named && can_pack(field.name) && packs(field.name);
  };
  if (std::ranges::none_of(batch.fields(), is_packed)) return batch;
  FieldPacker packer(batch.rows());
  std::vector<Field> kept;
  for (const Field& field : batch.fields()) {
    if (field.name == kPackedFields || is_packed(field))
      packer.add(field.name, *field.column);
    else
      kept.push_back(field);
  }
  kept.push_back({.name = std::string(kPackedFields), .column = packer.finish()});
  batch.replace_fields(std::move(kept));
  return batch;
}

EventBatch concat_packing(std::vector<EventBatch> parts, const FieldTest& keeps) {
  std::unordered_map<std::string, std::size_t> values;
  std::size_t rows = 0;
  for (const EventBatch& part : parts) {
    rows += part.rows();
    for (const Field& field : part.fields())
      values[field.name] += part.rows() - field.column->null_count();
  }
  std::erase_if(
      values, [&](const auto& each) { return !is_sparse(each.second, rows) || keeps(each.first); });
  const auto packs = [&](std::string_view name) { return values.contains(std::string(name)); };
  if (is_worth_packing(values.size(), rows))
    for (EventBatch& part : parts) part = pack_fields(std::move(part), packs);
  return concat(parts);
}

FieldUnpacker::FieldUnpacker(EventBatch batch, std::size_t bytes_max)
    : batch_(std::move(batch)), bytes_max_(std::min<std::size_t>(bytes_max, 8U << 20U)) {
  if (const ColumnPtr* packed = batch_.find(kPackedFields)) packed_ = *packed;
  batch_.remove(kPackedFields);
}

EventBatch FieldUnpacker::take() {
  if (packed_ == nullptr) return std::exchange(batch_, {});
  // Commands that keep the pieces must not need much more memory than the values do.
  constexpr std::size_t kBytesPerValue = 160;
  // A small result comes whole, because `table *` puts only the columns of one batch in order.
  const std::size_t free_bytes = next_ == 0 ? 1U << 20U : 0;
  std::unordered_map<std::string_view, std::size_t> places;
  std::vector<UnpackedField> unpacked;
  std::size_t row_bytes = 0;
  std::size_t values = 0;
  std::uint32_t rows = 0;
  for (; next_ + rows < batch_.rows(); ++rows) {
    if (rows * row_bytes > std::min(bytes_max_, free_bytes + (values * kBytesPerValue))) break;
    values += batch_.field_count();
    visit_entries(packed_cell(*packed_, next_ + rows), [&](std::string_view name, ValueView value) {
      if (name == kRowReference) return;
      const auto [place, is_new] = places.try_emplace(name, unpacked.size());
      if (is_new) unpacked.push_back({.name = name});
      row_bytes += unpacked[place->second].add(rows, value);
      ++values;
    });
  }
  EventBatch piece = batch_.slice(std::exchange(next_, next_ + rows), rows);
  std::vector<Field> fields(piece.fields().begin(), piece.fields().end());
  for (UnpackedField& field : unpacked) {
    field.values.add_owner(packed_);
    const std::optional<std::size_t> own = piece.index_of(field.name);
    ColumnPtr column = spread_values(field.values.finish(), field.rows, rows,
                                     own ? &fields[*own].column : nullptr);
    if (own)
      fields[*own].column = std::move(column);
    else
      fields.push_back({.name = std::string(field.name), .column = std::move(column)});
  }
  piece.replace_fields(std::move(fields));
  if (empty()) *this = {};
  return piece;
}

}  // namespace lynxdb::event
