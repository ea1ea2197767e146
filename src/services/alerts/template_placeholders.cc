#include "services/alerts/template_placeholders.h"

#include <string>
#include <utility>

#include "platform/base/text.h"
#include "services/alerts/prometheus_functions.h"

namespace lynxdb::alerts {
namespace {

namespace go = logql::templates;

bool take_word(std::string_view& text, std::string_view word) {
  if (!text.starts_with(word)) return false;
  text = base::trim_start(text.substr(word.size()), base::kBlanksAndNewlines);
  return true;
}

std::optional<go::Node> read_reference(std::string_view text) {
  using enum go::Node::Kind;
  if (text == "$value") return go::Node{.kind = kVariable, .slot = kValueSlot};
  const bool is_index = take_word(text, "index ");
  const bool is_row = take_word(text, "$row");
  if ((!is_row && !take_word(text, "$labels")) || text.find('`') != std::string_view::npos)
    return std::nullopt;
  const bool has_name =
      is_index ? text.size() > 2 && text.front() == '"' && text.find('"', 1) == text.size() - 1
               : text.size() > 1 && text.front() == '.' &&
                     text.find_first_of(" \t\r\n|\"()$") == std::string_view::npos;
  if (!has_name) return std::nullopt;
  return go::Node{.kind = kField,
                  .text = std::string(text.substr(1, text.size() - (is_index ? 2 : 1))),
                  .arguments = {{.kind = kVariable, .slot = is_row ? kRowSlot : kLabelsSlot}}};
}

std::optional<go::Node> read_placeholder(std::string_view text) {
  bool humanizes = take_word(text, "humanize ");
  if (const std::size_t bar = text.rfind('|');
      bar != std::string_view::npos &&
      base::trim_start(text.substr(bar + 1), base::kBlanksAndNewlines) == "humanize") {
    humanizes = true;
    text = base::trim_end(text.substr(0, bar), base::kBlanksAndNewlines);
  }
  std::optional<go::Node> reference = read_reference(text);
  if (!reference || !humanizes) return reference;
  return go::Node{.kind = go::Node::Kind::kCall,
                  .arguments = {*std::move(reference)},
                  .function = &kHumanizeColumn};
}

}  // namespace

std::optional<go::Tree> translate_placeholders(std::string_view text) {
  go::Tree tree;
  const auto print = [&](go::Node node) { tree.statements.push_back({.value = std::move(node)}); };
  for (std::size_t open = text.find("{{"); open != std::string_view::npos; open = text.find("{{")) {
    const std::size_t close = text.find("}}", open);
    if (close == std::string_view::npos) return std::nullopt;
    std::string_view before = text.substr(0, open);
    std::string_view action = text.substr(open + 2, close - open - 2);
    text.remove_prefix(close + 2);
    if (take_word(action, "- ")) before = base::trim_end(before, base::kBlanksAndNewlines);
    if (action.ends_with(" -")) {
      action.remove_suffix(2);
      text = base::trim_start(text, base::kBlanksAndNewlines);
    }
    std::optional<go::Node> node = read_placeholder(base::trim(action, base::kBlanksAndNewlines));
    if (!node) return std::nullopt;
    print({.kind = go::Node::Kind::kString, .text = std::string(before)});
    print(*std::move(node));
  }
  print({.kind = go::Node::Kind::kString, .text = std::string(text)});
  return tree;
}

}  // namespace lynxdb::alerts
