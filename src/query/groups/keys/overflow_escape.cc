#include "query/groups/keys/overflow_escape.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "query/groups/keys/view_keys.h"

namespace lynxdb::query {
namespace {

constexpr char kOverflowEscape = '\x01';

bool resembles_overflow(std::string_view text) {
  return text.starts_with(kOverflowKey) &&
         text.find_first_not_of(kOverflowEscape, kOverflowKey.size()) == std::string_view::npos;
}

struct OverflowRecoding {
  bool escapes;

  bool changes_text(std::string_view text) const {
    return resembles_overflow(text) && (escapes || text != kOverflowKey);
  }

  bool changes_value(event::ValueView value) const {
    if (value.type() == event::Type::kString) return changes_text(value.as_string());
    for (std::size_t i = 0; value.type() == event::Type::kList && i < value.list_size(); ++i)
      if (changes_value(value.list_at(i))) return true;
    return false;
  }

  bool changes_column(const event::Column& column) const {
    if (column.kind() == event::Kind::kDictionary) return changes_column(*column.dictionary());
    if (column.kind() == event::Kind::kList) return changes_column(*column.elements());
    if (column.kind() == event::Kind::kString)
      return std::ranges::any_of(column.string_values(),
                                 [this](std::string_view text) { return changes_text(text); });
    for (std::size_t row = 0; column.kind() == event::Kind::kMixed && row < column.size(); ++row)
      if (changes_value(column.view(row))) return true;
    return false;
  }

  event::Value recode(event::ValueView value) const {
    if (!changes_value(value)) return value.to_value();
    if (value.type() == event::Type::kList) {
      std::vector<event::Value> elements;
      for (std::size_t i = 0; i < value.list_size(); ++i)
        elements.push_back(recode(value.list_at(i)));
      return event::Value::list(std::move(elements));
    }
    std::string text(value.as_string());
    text.resize(escapes ? text.size() + 1 : text.size() - 1, kOverflowEscape);
    return event::Value::string(std::move(text));
  }

  event::ColumnPtr apply(const event::ColumnPtr& keys) const {
    if (!changes_column(*keys)) return keys;
    // Row by row, a long value would be copied for each of its rows.
    if (keys->kind() == event::Kind::kDictionary)
      return event::Column::dictionary({keys->codes().begin(), keys->codes().end()},
                                       event::flatten(apply(keys->dictionary())),
                                       keys->null_bitmap());
    event::ColumnBuilder recoded;
    for (std::size_t row = 0; row < keys->size(); ++row) recoded.append(recode(keys->view(row)));
    return recoded.finish();
  }
};

}  // namespace

event::ColumnPtr escape_overflow_keys(const event::ColumnPtr& keys) {
  return OverflowRecoding{.escapes = true}.apply(keys);
}

event::ColumnPtr unescape_overflow_keys(const event::ColumnPtr& keys) {
  return OverflowRecoding{.escapes = false}.apply(keys);
}

bool is_escaped_overflow_key(event::ValueView key) {
  return OverflowRecoding{.escapes = false}.changes_value(key);
}

}  // namespace lynxdb::query
