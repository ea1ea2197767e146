#include "services/catalog/list_items.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "data/event/json_writer.h"
#include "platform/base/text.h"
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

// The keys above the list are in the text of its first item, and those below it in that of its
// last.
void share_file_keys(std::span<const std::string_view> file_keys, std::vector<ListItem>& items) {
  for (const std::string_view name : file_keys) {
    const Node* const above = items.front().root->find(name);
    const Node* const found = above != nullptr ? above : items.back().root->find(name);
    if (found == nullptr) continue;
    const Node member = *found;
    for (ListItem& item : items) add_top_level_key(member, *item.root, item.text);
  }
}

bool is_plain_word(std::string_view text) {
  constexpr std::array<std::string_view, 9> kNoStrings = {"true", "false", "null", "yes", "no",
                                                          "on",   "off",   "y",    "n"};
  if (text.empty()) return false;
  const bool is_duration = text.size() > 1 && text.find_first_of("smhdw") == text.size() - 1 &&
                           text.find_first_not_of("0123456789") == text.size() - 1;
  const auto is_word_character = [](char c) {
    return base::is_alphanumeric(c) || c == '_' || c == '-';
  };
  return is_duration || (base::is_alpha(text[0]) && std::ranges::all_of(text, is_word_character) &&
                         std::ranges::count(kNoStrings, base::lower_case(text)) == 0);
}

std::string yaml_text(std::string_view text) {
  if (is_plain_word(text)) return std::string(text);
  std::string quoted;
  event::append_json_string(text, quoted);
  return quoted;
}

// `out` ends where the node's first line begins, which is column `indent`.
void write_yaml(const Node& node, std::size_t indent, std::span<const std::string_view> number_keys,
                std::string& out) {
  const bool is_list = node.type == Node::Type::kList;
  if (node.type == Node::Type::kScalar) {
    const bool is_number = std::ranges::count(number_keys, node.key) > 0 && !node.text.empty() &&
                           std::ranges::all_of(node.text, base::is_digit);
    out += (is_number ? node.text : yaml_text(node.text)) + "\n";
  } else if (node.children.empty()) {
    out += node.type == Node::Type::kNull ? "null\n" : is_list ? "[]\n" : "{}\n";
  }
  for (const Node& child : node.children) {
    if (&child != node.children.data()) out.append(indent, ' ');
    out += is_list ? "-" : yaml_text(child.key) + ":";
    out += is_list || child.children.empty() ? " " : "\n" + std::string(indent + 2, ' ');
    write_yaml(child, indent + 2, number_keys, out);
  }
}

}  // namespace

std::vector<ListItem> split_list_items(const DocumentText& document, std::string_view key,
                                       std::span<const std::string_view> file_keys) {
  std::vector<ListItem> items = split_by_lines(document, key);
  const auto stands_alone = [](const ListItem& item) { return item.root.has_value(); };
  if (!items.empty() && std::ranges::all_of(items, stands_alone)) {
    share_file_keys(file_keys, items);
    return items;
  }
  if (document.text.find(key) == std::string_view::npos) return items;
  Result<Node> root = parse_document(document.text, document.first_line);
  const auto belongs = [&](const Node& member) {
    return member.key == key || std::ranges::count(file_keys, member.key) > 0;
  };
  if (!root || root->find(key) == nullptr || !std::ranges::all_of(root->children, belongs))
    return items;
  Node& list = *std::ranges::find(root->children, key, &Node::key);
  if (list.type != Node::Type::kList || list.children.size() < 2) return items;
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

void add_top_level_key(const Node& member, Node& root, std::string& text) {
  if (root.find(member.key) != nullptr) return;
  root.children.push_back(member);
  if (!text.ends_with('\n')) text += '\n';
  text += to_yaml({.type = Node::Type::kMap, .children = {member}});
  const Result<Node> longer = parse_document(text);
  if (!longer || to_json(*longer) != to_json(root)) text = to_json(root) + "\n";
}

std::string to_yaml(const Node& node, std::span<const std::string_view> number_keys) {
  std::string text;
  write_yaml(node, 0, number_keys, text);
  return text;
}

std::string to_json(const Node& node) {
  std::string text;
  event::JsonWriter out(text);
  write_node(node, out);
  return text;
}

}  // namespace lynxdb::catalog
