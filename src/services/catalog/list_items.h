// Splits a document that lists several definitions, such as a Prometheus rule file.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "services/catalog/document.h"

namespace lynxdb::catalog {

struct ListItem {
  std::size_t line = 1;
  std::string text;   // A document whose list has only this item.
  Result<Node> root;  // That document, with the line numbers of the original.
};

// Empty unless the top-level `key` lists several items. They keep their text and comments. Items
// that cannot stand alone, because of flow style or shared anchors, become JSON.
// Each item gets the `file_keys` that stand beside the list.
std::vector<ListItem> split_list_items(const DocumentText& document, std::string_view key,
                                       std::span<const std::string_view> file_keys = {});

// Adds a top-level key to a document that lacks it. The other lines keep their numbers, unless the
// document has to become JSON.
void add_top_level_key(const Node& member, Node& root, std::string& text);

// All scalars are written as strings.
std::string to_json(const Node& node);
// In block style. Scalars stay strings, except for whole numbers under one of `number_keys`.
std::string to_yaml(const Node& node, std::span<const std::string_view> number_keys = {});

}  // namespace lynxdb::catalog
