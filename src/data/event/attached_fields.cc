#include "data/event/attached_fields.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace lynxdb::event {
namespace {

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

}  // namespace

AttachedFields::AttachedFields(const Column& names) : list_of_row_(names.size()) {
  std::unordered_map<std::string_view, std::uint32_t> name_numbers;
  std::unordered_map<std::string_view, std::uint32_t> list_numbers;
  const auto list_number = [&](std::string_view joined) {
    const auto [list, is_new] = list_numbers.try_emplace(joined, lists_.size());
    if (is_new) lists_.emplace_back();
    while (is_new && !joined.empty()) {
      const std::string_view name = joined.substr(0, joined.find(kAttachedNameEnd));
      joined.remove_prefix(std::min(joined.size(), name.size() + 1));
      const auto [number, is_first] = name_numbers.try_emplace(name, names_.size());
      if (is_first) names_.emplace_back(name);
      lists_.back().push_back(number->second);
    }
    return list->second;
  };
  if (names.kind() == Kind::kDictionary) {
    std::vector<std::uint32_t> list_of_code(names.dictionary()->size());
    names.null_bitmap().for_each_present(names.size(), [&](std::size_t row) {
      std::uint32_t& list = list_of_code[names.codes()[row]];
      if (list == 0) list = list_number(names.view(row).as_string());
      list_of_row_[row] = list;
    });
    return;
  }
  std::string_view last;
  std::uint32_t list = 0;
  for (std::size_t row = 0; row < names.size(); ++row) {
    const ValueView joined = names.view(row);
    if (joined.type() != Type::kString) continue;
    if (std::exchange(last, joined.as_string()) != joined.as_string()) list = list_number(last);
    list_of_row_[row] = list;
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
