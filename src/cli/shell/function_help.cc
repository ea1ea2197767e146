#include "cli/shell/function_help.h"

#include <algorithm>
#include <vector>

#include "platform/base/text.h"
#include "query/spl2/functions.h"

namespace lynxdb::cli {
namespace {

// Without backquotes and the targets of links.
std::string plain_text(std::string_view markdown) {
  std::string text(base::trim(markdown));
  for (std::size_t end = 0; (end = text.find("](")) != std::string::npos;) {
    text.erase(end, text.find(')', end) - end + 1);
    if (const std::size_t start = text.rfind('[', end); start != std::string::npos)
      text.erase(start, 1);
  }
  std::erase(text, '`');
  return text;
}

// A function has `signature: description | example | result`, and an aggregate has
// `signature | description | example`.
std::string entry_of(const std::vector<std::string_view>& cells, bool is_aggregate) {
  if (is_aggregate)
    return plain_text(cells[0]) + ", an aggregate: " + plain_text(cells[1]) +
           "\n  example: " + plain_text(cells[2]) + "\n";
  const bool takes_null = cells[0].find("★") != std::string_view::npos;
  return plain_text(cells[0]) + "\n  example: " + plain_text(cells[1]) + " = " +
         plain_text(cells[2]) + (takes_null ? "\n  ★ accepts null arguments\n" : "\n");
}

// The first row of the one kind whose first cell has `mention`, and more that begin with it.
std::string entries_with(const std::string& mention, bool of_aggregates) {
  std::string leading;
  std::string other;
  bool is_aggregate = false;
  for (std::string_view rest = function_rows(); !rest.empty();) {
    std::string_view row = base::take_until(rest, '\n');
    is_aggregate = is_aggregate || row.starts_with("| aggregate |");
    std::vector<std::string_view> cells;
    for (std::size_t end = 0; (end = row.find(" |")) != std::string_view::npos;) {
      cells.push_back(row.substr(1, end));
      row.remove_prefix(end + 1);
    }
    if (cells.size() != 3 || is_aggregate != of_aggregates) continue;
    const std::size_t at = cells[0].find(mention);
    if (at == 1) leading += entry_of(cells, is_aggregate);
    if (at != std::string_view::npos && other.empty()) other = entry_of(cells, is_aggregate);
  }
  return leading.empty() ? other : leading;
}

std::string entries_for(const std::string& name, bool of_aggregates) {
  const std::string entries = entries_with("`" + name + "(", of_aggregates);
  return entries.empty() ? entries_with("`" + name + "`", of_aggregates) : entries;
}

}  // namespace

std::string manual_on_command(std::string_view word) {
  const std::string name = " " + base::lower_case(word) + ",";
  std::string text;
  bool is_section = false;
  bool is_code = false;
  for (std::string_view rest = command_sections(); !rest.empty();) {
    const std::string line(rest.substr(0, rest.find('\n')));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    if (line.starts_with("## "))
      is_section = (line + ",").find(name) != std::string::npos && base::lower_case(line) == line;
    else if (is_section && line.starts_with("```"))
      is_code = !is_code;
    else if (is_section)
      text += (is_code ? "  example: " + line : plain_text(line)) + "\n";
  }
  if (text.empty()) text = "\n";
  return text +
         "More in the manual, under SPL2 commands: /usr/share/doc/lynxdb/manual/index.html\n";
}

std::string help_on_function(std::string_view name) {
  const std::string lower = base::lower_case(name);
  std::string text = spl2::find_function(lower) != nullptr
                         ? entries_for(lower, false)
                         : entries_with("`" + lower + "` is an alias", false);
  const auto aggregate = spl2::find_aggregate(lower);
  const std::string own = entries_for(lower, true);
  return text + (own.empty() && aggregate ? entries_for(aggregate->canonical, true) : own);
}

}  // namespace lynxdb::cli
