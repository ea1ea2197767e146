#include "query/stages/messages.h"

#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/ascii.h"
#include "base/hash.h"
#include "patterns/template.h"

namespace lynxdb::query {
namespace {

// A long one ends behind a word: half a word would make a pattern of its own.
std::string_view head_of_message(std::string_view text) {
  constexpr std::size_t kCharactersMax = 1024;
  while (!text.empty() && base::is_space(text.front())) text.remove_prefix(1);
  text = text.substr(0, text.find('\n'));
  for (std::size_t at = 0, characters = 0; text.size() > kCharactersMax && at < text.size(); ++at)
    if ((static_cast<unsigned char>(text[at]) & 0xc0U) != 0x80U && characters++ == kCharactersMax)
      text = text.substr(0, std::min(at, text.rfind(' ', at)));
  while (!text.empty() && base::is_space(text.back())) text.remove_suffix(1);
  return text;
}

}  // namespace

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

}  // namespace lynxdb::query
