// Splits a document that lists several definitions, such as a Prometheus rule file.
#pragma once

#include <cstddef>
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
std::vector<ListItem> split_list_items(const DocumentText& document, std::string_view key);

// All scalars are written as strings.
std::string to_json(const Node& node);

}  // namespace lynxdb::catalog
