#include "data/input/w3c_lines.h"

#include <algorithm>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::input {
namespace {

// Behind `#Fields:` or, for Zeek, `#fields` and a tab.
std::string_view names_in(std::string_view line) {
  constexpr std::string_view kStart = "#fields";
  if (line.size() <= kStart.size()) return {};
  if (!base::equal_ignoring_case(line.substr(0, kStart.size()), kStart)) return {};
  const char behind = line[kStart.size()];
  return behind == ':' || behind == '\t' ? line.substr(kStart.size() + 1) : std::string_view();
}

std::string field_name(std::string_view name) {
  std::string field;
  for (const char c : name) {
    if (base::is_alphanumeric(c) || c == '.' || c == '_')
      field += c;
    else if (!field.empty() && field.back() != '_')
      field += '_';
  }
  while (field.size() > 1 && field.back() == '_') field.pop_back();
  return field;
}

}  // namespace

bool W3cLines::names_columns(std::string_view line) {
  return names_in(line).find_first_not_of(" \t\r\n") != kNone;
}

void W3cLines::take_line(std::string_view line, std::string& out) {
  if (line.find_first_not_of(" \t") == kNone) return;
  if (line.starts_with('#')) return take_comment(line);
  split(line);
  // With other cells than names it is no row: a line that was cut, or text.
  if (cells_.size() == columns_) return rows_.append(cells_, out);
  out += line;
  out += '\n';
}

void W3cLines::take_comment(std::string_view line) {
  if (!names_columns(line)) return;
  const std::string_view text = names_in(line);
  has_commas_ = text.find(',') != kNone;
  split(text);
  std::vector<std::string> names;
  for (const TableCell& cell : cells_) names.push_back(field_name(cell.text));
  columns_ = names.size();
  rows_.set_names(std::move(names));
}

// Names stand between spaces, and rows between tabs if they have any.
void W3cLines::split(std::string_view line) {
  const char delimiter = has_commas_ ? ',' : line.find('\t') != kNone ? '\t' : ' ';
  if (delimiter == ' ') {
    const std::size_t begin = line.find_first_not_of(' ');
    line = line.substr(begin, line.find_last_not_of(' ') + 1 - begin);
  }
  const RecordSyntax syntax{.delimiter = delimiter, .is_padded = has_commas_};
  if (read_record(line, syntax, true, cells_) == kNone)
    read_record(line, {.delimiter = delimiter, .has_quotes = false}, true, cells_);
}

}  // namespace lynxdb::input
