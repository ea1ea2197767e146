#include <algorithm>
#include <cmath>
#include <cstring>
#include <utility>

#include "data/event/column.h"

namespace lynxdb::event {

// --- Arena ---------------------------------------------------------------------------------------

char* Arena::allocate(std::size_t bytes) {
  if (blocks_.empty() || capacity_ - used_ < bytes) {
    // Blocks double from 1 KiB to 1 MiB: small columns stay small, large ones need few blocks.
    const std::size_t grown = std::clamp<std::size_t>(allocated_, 1U << 10U, 1U << 20U);
    capacity_ = std::max(bytes, grown);
    blocks_.push_back(std::make_unique_for_overwrite<char[]>(capacity_));
    used_ = 0;
    allocated_ += capacity_;
  }
  char* place = blocks_.back().get() + used_;
  used_ += bytes;
  return place;
}

std::string_view Arena::copy(std::string_view text) {
  if (text.empty()) return {};
  char* place = allocate(text.size());
  std::memcpy(place, text.data(), text.size());
  return {place, text.size()};
}

// --- ColumnBuilder -------------------------------------------------------------------------------

ColumnBuilder::ColumnBuilder() = default;

Arena& ColumnBuilder::arena() {
  if (arena_ == nullptr) arena_ = std::make_shared<Arena>();
  return *arena_;
}

void ColumnBuilder::add_owner(Column::Owner owner) {
  if (owner != nullptr && (owners_.empty() || owners_.back() != owner))
    owners_.push_back(std::move(owner));
}

void ColumnBuilder::visit_values(const auto& visit) {
  switch (kind_) {
    case Kind::kNull:
      return;
    case Kind::kBool:
      return visit(bytes_);
    case Kind::kInt:
    case Kind::kTimestamp:
      return visit(words_);
    case Kind::kFloat:
      return visit(floats_);
    case Kind::kString:
      return visit(strings_);
    default:
      return visit(mixed_);
  }
}

void ColumnBuilder::reserve(std::size_t rows) {
  if (kind_ != Kind::kMixed) visit_values([rows](auto& values) { values.reserve(rows); });
}

std::size_t ColumnBuilder::memory_bytes() const {
  std::size_t bytes = bytes_.capacity() + words_.capacity() * 8 + floats_.capacity() * 8 +
                      strings_.capacity() * sizeof(std::string_view) +
                      mixed_.capacity() * sizeof(Value) + nulls_.words().size() * 8;
  if (arena_ != nullptr) bytes += arena_->memory_bytes();
  return bytes;
}

// The first non-null value decides the kind; rows before it are null and get placeholders.
void ColumnBuilder::become(Kind kind) {
  kind_ = kind;
  nulls_.set_range(0, rows_);
  fill_with_placeholders();
}

void ColumnBuilder::fill_with_placeholders() {
  visit_values([this](auto& values) { values.resize(rows_); });
}

void ColumnBuilder::become_mixed() {
  if (kind_ == Kind::kMixed) return;
  if (kind_ == Kind::kNull) return become(Kind::kMixed);
  const std::size_t rows = rows_;
  const ColumnPtr column = finish();
  mixed_.reserve(rows + 1);
  for (std::size_t row = 0; row < rows; ++row) mixed_.push_back(column->value(row));
  kind_ = Kind::kMixed;
  rows_ = rows;
}

void ColumnBuilder::append_null() {
  if (kind_ != Kind::kNull && kind_ != Kind::kMixed) nulls_.set(rows_);
  visit_values([](auto& values) { values.emplace_back(); });
  ++rows_;
}

void ColumnBuilder::append_nulls(std::size_t n) {
  if (kind_ != Kind::kNull && kind_ != Kind::kMixed) nulls_.set_range(rows_, rows_ + n);
  rows_ += n;
  fill_with_placeholders();
}

void ColumnBuilder::append_bool(bool v) {
  if (kind_ == Kind::kNull) become(Kind::kBool);
  if (kind_ != Kind::kBool) return append(ValueView::boolean(v));
  bytes_.push_back(v ? 1 : 0);
  ++rows_;
}

void ColumnBuilder::append_int(std::int64_t v) {
  if (kind_ == Kind::kNull) become(Kind::kInt);
  if (kind_ != Kind::kInt) return append(ValueView::integer(v));
  words_.push_back(v);
  ++rows_;
}

void ColumnBuilder::append_float(double v, std::uint8_t fraction_digits) {
  if (!std::isfinite(v)) return append_null();
  if (kind_ == Kind::kNull) become(Kind::kFloat);
  if (kind_ != Kind::kFloat) return append(ValueView::floating(v, fraction_digits));
  floats_.push_back(v);
  if (fraction_digits != 0) {
    bytes_.resize(rows_);
    bytes_.push_back(fraction_digits);
  }
  ++rows_;
}

void ColumnBuilder::append_timestamp(std::int64_t ns) {
  if (kind_ == Kind::kNull) become(Kind::kTimestamp);
  if (kind_ != Kind::kTimestamp) return append(ValueView::timestamp(ns));
  words_.push_back(ns);
  ++rows_;
}

void ColumnBuilder::append_string(std::string_view v) {
  if (kind_ == Kind::kNull) become(Kind::kString);
  if (kind_ != Kind::kString) return append(ValueView::string(v));
  strings_.push_back(arena().copy(v));
  ++rows_;
}

void ColumnBuilder::append_borrowed_string(std::string_view v) {
  if (kind_ == Kind::kNull) become(Kind::kString);
  if (kind_ != Kind::kString) return append(ValueView::string(v));
  strings_.emplace_back(v.data(), v.size());
  ++rows_;
}

void ColumnBuilder::append(ValueView v) {
  const auto fits = [&](Kind kind) { return kind_ == kind || kind_ == Kind::kNull; };
  switch (v.type()) {
    case Type::kNull:
      return append_null();
    case Type::kBool:
      if (fits(Kind::kBool)) return append_bool(v.as_bool());
      break;
    case Type::kInt:
      if (fits(Kind::kInt)) return append_int(v.as_int());
      break;
    case Type::kFloat:
      if (fits(Kind::kFloat)) return append_float(v.as_float(), v.fraction_digits());
      break;
    case Type::kTimestamp:
      if (fits(Kind::kTimestamp)) return append_timestamp(v.as_int());
      break;
    case Type::kString:
      if (fits(Kind::kString)) return append_string(v.as_string());
      break;
    case Type::kList:
      break;
  }
  become_mixed();
  mixed_.push_back(v.to_value());
  ++rows_;
}

ColumnPtr ColumnBuilder::finish() {
  ColumnBuilder all = std::exchange(*this, ColumnBuilder());
  if (all.arena_ != nullptr) all.owners_.push_back(std::move(all.arena_));
  switch (all.kind_) {
    case Kind::kNull:
      return Column::nulls(all.rows_);
    case Kind::kBool:
      return Column::bools(std::move(all.bytes_), std::move(all.nulls_));
    case Kind::kInt:
      return Column::ints(std::move(all.words_), std::move(all.nulls_));
    case Kind::kTimestamp:
      return Column::timestamps(std::move(all.words_), std::move(all.nulls_));
    case Kind::kFloat:
      if (!all.bytes_.empty()) all.bytes_.resize(all.rows_);
      return Column::floats(std::move(all.floats_), std::move(all.nulls_), std::move(all.bytes_));
    case Kind::kString:
      return Column::strings(std::move(all.strings_), std::move(all.owners_),
                             std::move(all.nulls_));
    default:
      return Column::mixed(std::move(all.mixed_));
  }
}

}  // namespace lynxdb::event
