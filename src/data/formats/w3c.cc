// W3C extended logs, as IIS and CDNs write them.
#include <algorithm>
#include <memory>

#include "data/formats/readers.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::formats {
namespace {

struct W3cColumn {
  std::string name;
  bool is_header = false;  // cs(...), in which `+` is a space.
};

using W3cColumns = std::vector<W3cColumn>;

// At most `limit`. Tabs separate where there are any, so that values can hold spaces.
std::vector<std::string_view> cells_of(std::string_view text, std::size_t limit) {
  const char separator = text.find('\t') == std::string_view::npos ? ' ' : '\t';
  std::vector<std::string_view> cells;
  while (!text.empty() && cells.size() < limit) {
    const std::string_view cell = base::take_until(text, separator);
    if (!cell.empty() || separator == '\t') cells.push_back(cell);
  }
  return cells;
}

W3cColumns columns_of(std::string_view header) {
  constexpr std::string_view kDirective = "#Fields:";
  if (header.starts_with(kDirective)) header.remove_prefix(kDirective.size());
  W3cColumns columns;
  for (const std::string_view name : cells_of(base::trim(header), header.size()))
    columns.push_back({snake_case(name), name.starts_with("cs(")});
  return columns;
}

// The default columns of IIS, if the line can have them.
const W3cColumns* iis_columns(std::span<const std::string_view> cells) {
  constexpr std::string_view kFirst =
      "date time s-ip cs-method cs-uri-stem cs-uri-query s-port cs-username c-ip cs(User-Agent) ";
  constexpr std::string_view kLast = "sc-status sc-substatus sc-win32-status time-taken";
  static const W3cColumns kCurrent = columns_of(std::string(kFirst) + "cs(Referer) " += kLast);
  static const W3cColumns kOlder = columns_of(std::string(kFirst) += kLast);
  constexpr std::size_t kDateBytes = 10;
  constexpr std::size_t kPort = 6;
  if (cells.size() != kCurrent.size() && cells.size() != kOlder.size()) return nullptr;
  const auto is_number = [](std::string_view cell) {
    return std::ranges::all_of(cell, base::is_digit);
  };
  if (cells[0].size() != kDateBytes || cells[0][4] != '-' || !is_number(cells[kPort]) ||
      !is_number(cells.back()))
    return nullptr;
  return cells.size() == kCurrent.size() ? &kCurrent : &kOlder;
}

void add_w3c_cell(const W3cColumn& column, std::string_view cell, Fields& fields) {
  if (cell.size() > 1 && cell.starts_with('"') && cell.ends_with('"'))
    cell = cell.substr(1, cell.size() - 2);
  if (is_absent(cell) || !fields.wants(column.name)) return;
  if (!column.is_header) return fields.add_typed(column.name, cell);
  char* const copy = fields.arena().allocate(cell.size());
  std::ranges::replace_copy(cell, copy, '+', ' ');
  fields.add_text(column.name, {copy, cell.size()});
}

bool read_w3c(const W3cColumns& given, std::string_view text, Fields& fields) {
  constexpr std::size_t kIisCellsMax = 15;
  if (text.starts_with('#')) return false;
  const auto cells = cells_of(text, std::max(given.size(), kIisCellsMax + 1));
  const W3cColumns* columns = given.empty() ? iis_columns(cells) : &given;
  if (columns == nullptr || cells.size() < columns->size()) return false;
  std::string_view date;
  std::string_view time;
  for (std::size_t i = 0; i < columns->size(); ++i) {
    const W3cColumn& column = (*columns)[i];
    if (column.name == "date") date = cells[i];
    if (column.name == "time") time = cells[i];
    add_w3c_cell(column, cells[i], fields);
  }
  if (!is_absent(date) && !is_absent(time) && fields.wants("timestamp"))
    fields.add_timestamp("timestamp",
                         fields.arena().copy(std::string(date).append("T").append(time) += 'Z'));
  return true;
}

}  // namespace

Result<Parser> make_w3c_parser(const Format& /*format*/, const Options& options) {
  const auto columns = std::make_shared<const W3cColumns>(
      options.empty() ? W3cColumns() : columns_of(options.front().second));
  if (!options.empty() && columns->empty())
    return Error{ErrorCode::kInvalidArgument, "the header names no column",
                 R"(header="date time c-ip cs-method", as in the file's #Fields line)"};
  return Parser([columns](std::string_view text, Fields& fields) {
    return read_w3c(*columns, text, fields);
  });
}

}  // namespace lynxdb::formats
