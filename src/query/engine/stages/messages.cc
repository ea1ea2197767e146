#include "query/engine/stages/messages.h"

#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "data/patterns/exceptions.h"
#include "data/patterns/message.h"
#include "data/patterns/template.h"
#include "platform/base/hash.h"

namespace lynxdb::query {

using patterns::head_of_message;

event::ColumnPtr messages_of(std::span<const event::ColumnPtr> columns) {
  const std::size_t rows = columns.front()->size();
  event::ColumnBuilder messages;
  messages.reserve(rows);
  for (const event::ColumnPtr& column : columns) messages.add_owner(column);
  for (std::size_t row = 0; row < rows; ++row) {
    event::ValueView value;
    for (std::size_t i = 0; i < columns.size() && value.is_null(); ++i)
      value = columns[i]->view(row);
    if (value.is_null())
      messages.append_null();
    else if (value.type() == event::Type::kString)
      messages.append_borrowed_string(head_of_message(value.as_string()));
    else
      messages.append_string(head_of_message(event::text(value)));
  }
  return messages.finish();
}

event::ColumnPtr templates_of(const event::ColumnPtr& messages) {
  if (messages->kind() == event::Kind::kNull) return messages;
  const auto hash = [](std::string_view text) { return base::xxh3(text); };
  std::unordered_map<std::string_view, std::uint32_t, decltype(hash)> known;
  event::Arena masked_texts;
  patterns::ValueMasker masker;
  event::ColumnBuilder templates;
  std::vector<std::uint32_t> codes(messages->size());
  for (std::size_t row = 0; row < codes.size(); ++row) {
    if (messages->is_null(row)) continue;
    const std::string_view masked = masker.mask(messages->string_values()[row]);
    auto found = known.find(masked);
    if (found == known.end()) {
      found = known.emplace(masked_texts.copy(masked), static_cast<std::uint32_t>(templates.size()))
                  .first;
      templates.append_string(patterns::template_of_masked(masked));
    }
    codes[row] = found->second;
  }
  return event::Column::dictionary(std::move(codes), templates.finish(), messages->null_bitmap());
}

event::ColumnPtr with_root_exceptions(const event::ColumnPtr& templates,
                                      std::span<const event::ColumnPtr> columns) {
  std::vector<std::pair<std::size_t, std::string_view>> roots;
  for (std::size_t row = 0; row < templates->size(); ++row) {
    event::ValueView value;
    for (std::size_t i = 0; i < columns.size() && value.is_null(); ++i)
      value = columns[i]->view(row);
    if (value.type() != event::Type::kString) continue;
    if (const std::string_view root = patterns::hidden_root_exception(value.as_string());
        !root.empty())
      roots.emplace_back(row, root);
  }
  if (roots.empty()) return templates;
  event::ColumnBuilder out;
  out.add_owner(templates);
  auto next = roots.begin();
  for (std::size_t row = 0; row < templates->size(); ++row) {
    if (templates->is_null(row))
      out.append_null();
    else if (next != roots.end() && next->first == row)
      out.append_string(patterns::with_exception(templates->view(row).as_string(), next++->second));
    else
      out.append_borrowed_string(templates->view(row).as_string());
  }
  return out.finish();
}

}  // namespace lynxdb::query
