// Texts that every match of a regular expression contains, ASCII case ignored.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::logql {

using TextChoice = std::vector<std::string>;

struct RequiredTexts {
  // Every match is one of these, which may be empty. Nullopt: there are too many to list.
  std::optional<TextChoice> whole{};
  // Otherwise, every match contains one text of each of these.
  std::vector<TextChoice> parts{};
};

// `regex` is valid RE2. Nothing is required of one that is too subtle.
RequiredTexts required_texts(std::string_view regex);

// The length of its shortest text, by which choices are ranked.
std::size_t shortest_bytes(const TextChoice& choice);

}  // namespace lynxdb::logql
