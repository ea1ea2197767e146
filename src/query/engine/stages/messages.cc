#include "query/engine/stages/messages.h"

#include <string_view>
#include <utility>
#include <vector>

#include "data/patterns/exceptions.h"
#include "data/patterns/message.h"
#include "query/expression/functions/templates.h"
#include "query/expression/nodes/columns.h"

namespace lynxdb::query {

event::ColumnPtr messages_of(const event::ColumnPtr& texts) {
  if (texts->kind() == event::Kind::kDictionary) return map_dictionary(texts, messages_of);
  event::ColumnBuilder messages;
  messages.reserve(texts->size());
  messages.add_owner(texts);
  for (std::size_t row = 0; row < texts->size(); ++row) {
    const event::ValueView value = texts->view(row);
    if (value.is_null())
      messages.append_null();
    else if (value.type() == event::Type::kString)
      messages.append_borrowed_string(patterns::head_of_message(value.as_string()));
    else
      messages.append_string(patterns::head_of_message(event::text(value)));
  }
  return messages.finish();
}

event::ColumnPtr message_templates(const event::ColumnPtr& texts, bool with_exceptions) {
  if (texts->kind() == event::Kind::kDictionary)
    return map_dictionary(texts, [&](const event::ColumnPtr& entries) {
      return message_templates(entries, with_exceptions);
    });
  event::ColumnPtr messages = messages_of(texts);
  if (messages->kind() == event::Kind::kNull) return messages;
  event::ColumnPtr templates = templates_of(*messages);
  std::vector<std::pair<std::size_t, std::string_view>> roots;
  for (std::size_t row = 0; with_exceptions && row < texts->size(); ++row) {
    const event::ValueView value = texts->view(row);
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
