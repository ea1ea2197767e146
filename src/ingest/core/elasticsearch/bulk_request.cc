#include "ingest/core/elasticsearch/bulk_request.h"

#include <array>
#include <optional>
#include <utility>

#include "data/event/parse/json_containers.h"
#include "data/input/json_members.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::ingest {
namespace {

bool is_blank(std::string_view line) {
  return line.find_first_not_of(" \t\r") == std::string_view::npos;
}

std::optional<BulkAction> action_named(std::string_view name) {
  for (const BulkAction action :
       {BulkAction::kIndex, BulkAction::kCreate, BulkAction::kUpdate, BulkAction::kDelete})
    if (name == to_string(action)) return action;
  return std::nullopt;
}

Error malformed(std::size_t line, const std::string& what) {
  return Error{ErrorCode::kParse,
               "Malformed action/metadata line [" + std::to_string(line) + "], " + what};
}

// The text of a valid scalar, or `otherwise` for null.
std::string metadata_text(std::string_view json, std::string_view otherwise, event::Arena& arena) {
  event::JsonReader in(json);
  if (event::JsonString string; in.peek() == '"' && in.read_string(string))
    return std::string(event::unescaped(string, arena));
  event::ValueView value;
  return in.read_plain(value) && !value.is_null() ? event::text(value) : std::string(otherwise);
}

// Runs once per document, where base::Json would take three times as long as ingest's reader.
Result<BulkItem> read_action(std::string_view text, std::size_t line,
                             std::string_view default_index) {
  event::Arena arena;
  event::JsonReader in(text);
  std::size_t actions = 0;
  std::string_view name;
  std::string_view metadata;
  in.skip_spaces();
  const bool is_object = base::is_utf8(text) && event::read_json_members(in, [&](const auto& key) {
                           ++actions;
                           name = event::unescaped(key, arena);
                           metadata = input::take_value(in);
                           return !metadata.empty();
                         });
  in.skip_spaces();
  if (!is_object || !in.at_end()) return malformed(line, "expected a JSON object");
  if (actions != 1) return malformed(line, "expected one action");
  const std::optional<BulkAction> action = action_named(name);
  if (!action)
    return malformed(line, "expected one of [create, delete, index, update] but found [" +
                               std::string(name) + "]");
  if (!metadata.starts_with('{')) return malformed(line, "expected an object of metadata");
  BulkItem item{.action = *action, .index = std::string(default_index), .id = {}, .document = {}};
  in = event::JsonReader(metadata);
  const bool is_simple = event::read_json_members(in, [&](const event::JsonString& key) {
    name = event::unescaped(key, arena);
    const std::string_view json = input::take_value(in);
    if (name == "_index") item.index = metadata_text(json, default_index, arena);
    if (name == "_id") item.id = metadata_text(json, "", arena);
    if (name == "pipeline") item.pipeline = metadata_text(json, "", arena);
    // An id that is lost would let the next try store the event again.
    return (name != "_index" && name != "_id") || (json[0] != '{' && json[0] != '[');
  });
  if (!is_simple)
    return malformed(line, "expected a simple value for field [" + std::string(name) + "]");
  return item;
}

}  // namespace

std::string_view without_byte_order_mark(std::string_view body) {
  base::take_prefix(body, base::kByteOrderMark);
  return body;
}

std::string_view to_string(BulkAction action) {
  constexpr std::array kNames{"index", "create", "update", "delete"};
  return kNames[std::to_underlying(action)];
}

Result<std::vector<BulkItem>> read_bulk(std::string_view body, std::string_view default_index) {
  std::vector<BulkItem> items;
  body = without_byte_order_mark(body);
  for (std::size_t line = 1; !body.empty(); ++line) {
    const std::string_view action = base::take_line(body);
    if (is_blank(action)) continue;
    BulkItem item = TRY(read_action(action, line, default_index));
    if (item.action != BulkAction::kDelete) {
      if (body.empty()) return malformed(line, "its document is missing");
      item.document = base::take_line(body);
      ++line;
    }
    items.push_back(std::move(item));
  }
  return items;
}

}  // namespace lynxdb::ingest
