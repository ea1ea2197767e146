#include "services/catalog/list_items.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "data/event/json_writer.h"
#include "platform/base/utf8.h"

namespace lynxdb::catalog {
namespace {

struct ItemStart {
  std::size_t offset = 0;
  std::size_t line = 0;
};

// Where the items of a block list begin, each with the comments above it.
std::vector<ItemStart> find_item_starts(const DocumentText& document, std::string_view key) {
  const std::string_view text = document.text;
  std::vector<ItemStart> starts;
  std::optional<ItemStart> comments;
  std::size_t item_indent = std::string_view::npos;
  bool is_in_list = false;
  ItemStart here{text.starts_with(base::kByteOrderMark) ? base::kByteOrderMark.size() : 0,
                 document.first_line};
  for (; here.offset < text.size(); ++here.line) {
    const std::size_t end = std::min(text.find('\n', here.offset), text.size());
    const std::string_view line = text.substr(here.offset, end - here.offset);
    const std::size_t indent = line.find_first_not_of(" \r");
    const std::string_view content = line.substr(std::min(indent, line.size()));
    const bool is_item = content.starts_with("- ") || content == "-" || content == "-\r";
    if (content.starts_with('#')) {
      if (!comments && indent <= item_indent) comments = here;
    } else if (!content.empty()) {
      if (is_in_list && is_item && (starts.empty() || indent == item_indent)) {
        item_indent = indent;
        starts.push_back(comments.value_or(here));
      } else if (indent == 0) {
        is_in_list = content.starts_with(std::string(key) + ":");
      }
      comments.reset();
    }
    here.offset = end + 1;
  }
  return starts;
}

// By lines, so a file may be larger than one definition.
std::vector<ListItem> split_by_lines(const DocumentText& document, std::string_view key) {
  std::vector<ItemStart> starts = find_item_starts(document, key);
  std::vector<ListItem> items;
  if (starts.size() < 2) return items;
  starts.push_back({document.text.size(), 0});
  for (std::size_t at = 0; at + 1 < starts.size(); ++at) {
    const std::size_t begin = at == 0 ? 0 : starts[at].offset;
    std::string text = at == 0 ? "" : std::string(key) + ":\n";
    text += document.text.substr(begin, starts[at + 1].offset - begin);
    Result<Node> root = parse_document(text, at == 0 ? document.first_line : starts[at].line - 1);
    items.push_back({starts[at].line, std::move(text), std::move(root)});
  }
  return items;
}

void write_node(const Node& node, event::JsonWriter& out) {
  if (node.type == Node::Type::kNull) {
    out.null();
  } else if (node.type == Node::Type::kScalar) {
    out.string(node.text);
  } else if (node.type == Node::Type::kList) {
    out.begin_array();
    for (const Node& child : node.children) write_node(child, out);
    out.end_array();
  } else {
    out.begin_object();
    for (const Node& child : node.children) write_node(child, out.name(child.key));
    out.end_object();
  }
}

}  // namespace

std::vector<ListItem> split_list_items(const DocumentText& document, std::string_view key) {
  std::vector<ListItem> items = split_by_lines(document, key);
  const auto stands_alone = [](const ListItem& item) { return item.root.has_value(); };
  if (!items.empty() && std::ranges::all_of(items, stands_alone)) return items;
  if (document.text.find(key) == std::string_view::npos) return items;
  Result<Node> root = parse_document(document.text, document.first_line);
  if (!root || root->children.size() != 1) return items;
  Node& list = root->children.front();
  if (list.key != key || list.type != Node::Type::kList || list.children.size() < 2) return items;
  items.clear();
  for (Node& item : std::exchange(list.children, {})) {
    const std::size_t line = item.line;
    list.children = {std::move(item)};
    const std::string text = to_json(*root) + "\n";
    const Result<Node> fits = parse_document(text, line);
    items.push_back({line, text, fits ? root : fits});
  }
  return items;
}

std::string to_json(const Node& node) {
  std::string text;
  event::JsonWriter out(text);
  write_node(node, out);
  return text;
}

}  // namespace lynxdb::catalog
