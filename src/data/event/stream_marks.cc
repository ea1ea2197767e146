#include "data/event/stream_marks.h"

#include <unordered_map>

namespace lynxdb::event {

LineMarks::LineMarks(std::string_view list) {
  for_each_entry(list, [this](std::string_view entry) {
    const Mark kind = is_mark_entry(entry) ? kind_of_mark(entry) : Mark::kAdded;
    if (kind == Mark::kClasses || is_about_field(kind)) may_be_envelope = false;
    if (kind == Mark::kSpacing) spacing = text_of_mark(entry);
    if (kind == Mark::kLineEnd) line_end = text_of_mark(entry);
  });
}

NameLists::NameLists(const Column* names, std::size_t rows) : list_of_row(rows) {
  if (names == nullptr) return;
  std::unordered_map<std::string_view, std::uint32_t> numbers;
  const auto number_of = [&](std::string_view list) {
    const auto [found, is_new] = numbers.try_emplace(list, lists.size());
    if (is_new) lists.push_back(list);
    return found->second;
  };
  if (names->kind() == Kind::kDictionary) {
    const std::span<const std::uint32_t> codes = names->codes();
    std::vector<std::uint32_t> list_of_code(names->dictionary()->size());
    names->null_bitmap().for_each_present(rows, [&](std::size_t row) {
      std::uint32_t& list = list_of_code[codes[row]];
      if (list == 0) list = number_of(names->view(row).as_string());
      list_of_row[row] = list;
    });
    return;
  }
  std::uint32_t list = 0;
  for (std::size_t row = 0; row < rows; ++row) {
    const ValueView value = names->view(row);
    if (value.type() != Type::kString) continue;
    if (value.as_string() != lists[list]) list = number_of(value.as_string());
    list_of_row[row] = list;
  }
}

}  // namespace lynxdb::event
