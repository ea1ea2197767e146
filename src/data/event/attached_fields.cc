#include "data/event/attached_fields.h"

#include <unordered_map>
#include <utility>

#include "data/event/stream_marks.h"

namespace lynxdb::event {
void append_as_strings(ValueView value, ColumnBuilder& strings) {
  if (value.type() == Type::kString) {
    strings.append_borrowed_string(value.as_string());
  } else if (value.type() == Type::kList) {
    for (std::size_t i = 0; i < value.list_size(); ++i)
      append_as_strings(value.list_at(i), strings);
  } else if (!value.is_null()) {
    strings.append_string(text(value));
  }
}

AttachedFields::AttachedFields(const Column& names) {
  NameLists distinct(&names, names.size());
  list_of_row_ = std::move(distinct.list_of_row);
  lists_.resize(distinct.lists.size());
  std::unordered_map<std::string_view, std::uint32_t> name_numbers;
  for (std::size_t list = 0; list < lists_.size(); ++list) {
    for_each_entry(distinct.lists[list], [&](std::string_view name) {
      if (is_mark_entry(name)) return;
      const auto [number, is_first] = name_numbers.try_emplace(name, names_.size());
      if (is_first) names_.emplace_back(name);
      lists_[list].push_back(number->second);
    });
  }
}

std::vector<ColumnPtr> AttachedFields::columns_in(const EventBatch& batch) const {
  std::vector<ColumnPtr> columns;
  columns.reserve(names_.size());
  for (const std::string& name : names_) {
    const ColumnPtr* column = batch.find(name);
    columns.push_back(column == nullptr ? nullptr : *column);
  }
  return columns;
}

ColumnPtr attached_values(const AttachedFields& attached, const EventBatch& batch) {
  const std::vector<ColumnPtr> columns = attached.columns_in(batch);
  ColumnBuilder strings;
  std::vector<std::uint32_t> offsets{0};
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    for (const std::uint32_t field : attached.of(row))
      if (columns[field] != nullptr) append_as_strings(columns[field]->view(row), strings);
    offsets.push_back(static_cast<std::uint32_t>(strings.size()));
  }
  if (strings.size() == 0) return Column::nulls(batch.rows());
  strings.add_owner(std::make_shared<const std::vector<ColumnPtr>>(columns));
  return Column::lists(std::move(offsets), strings.finish());
}

}  // namespace lynxdb::event
