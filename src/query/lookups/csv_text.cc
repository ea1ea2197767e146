#include "query/lookups/csv_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "data/input/binary_files.h"
#include "data/input/encoding.h"
#include "data/input/table_dialect.h"
#include "platform/base/text.h"
#include "query/expression/nodes/values.h"
#include "query/lookups/local_numbers.h"
#include "query/lookups/table.h"

namespace lynxdb::lookups {
namespace {

using input::TableCell;
using Cells = std::vector<TableCell>;

constexpr std::string_view kCsvDelimiters = ",;\t|";
// Windows PowerShell's Export-Csv writes it above the header.
constexpr std::string_view kTypeComment = "#TYPE ";

bool has_cr_line_ends(std::string_view text) {
  return text.find('\r') != input::kNone && text.find('\n') == input::kNone;
}

// The one that divides the first line into the most cells. A guess from the rows would take the
// values of a single column, such as user agents, for several.
char header_delimiter(std::string_view text) {
  char best = ',';
  std::size_t best_cells = 0;
  Cells cells;
  for (const char delimiter : kCsvDelimiters) {
    if (input::read_record(text, {.delimiter = delimiter, .has_spaced_quotes = true}, true,
                           cells) == input::kNone)
      continue;
    const auto has_stray_quote = [](const TableCell& cell) {
      return !cell.is_quoted && cell.text.starts_with('"');
    };
    if (cells.size() <= best_cells || std::ranges::any_of(cells, has_stray_quote)) continue;
    best = delimiter;
    best_cells = cells.size();
  }
  return best;
}

// A blank line, or a spreadsheet's title such as `Users;;;`.
bool precedes_header(const Cells& cells) {
  const auto is_empty = [](const TableCell& cell) { return cell.text.empty(); };
  return input::is_blank(cells) ||
         (cells.size() > 2 && std::all_of(cells.begin() + 1, cells.end(), is_empty));
}

// Named as in CSV logs: `column3` for one without a name, `a_2` for the second `a`.
std::vector<std::string> header_names(Cells cells) {
  while (cells.size() > 1 && cells.back().text.empty()) cells.pop_back();
  std::vector<std::string> names;
  std::set<std::string> taken;
  std::string scratch;
  for (const TableCell& cell : cells) {
    std::string name(unescaped_cell(cell, scratch));
    name = input::lines_in_utf8(name).value_or(name);
    if (!cell.is_quoted) name = std::string(base::trim(name, " \t"));
    if (name.empty()) name = fmt::format("column{}", names.size() + 1);
    std::string unique = name;
    for (std::size_t number = 2; !taken.insert(unique).second; ++number)
      unique = fmt::format("{}_{}", name, number);
    names.push_back(std::move(unique));
  }
  return names;
}

// `80,443` may be a list. It is a number in a column where all cells with commas could be numbers,
// and one must be: `1,250.5`, `12,000`.
void look_at_first_rows(std::string_view rows, bool is_all, CsvHeader& header) {
  constexpr std::size_t kRowsMax = 1000;
  header.groups_digits.assign(header.names.size(), false);
  std::vector<bool> has_other_commas(header.names.size());
  input::RowPadding padding;
  Cells cells;
  std::string plain;
  for (std::size_t row = 0; row < kRowsMax && !rows.empty(); ++row) {
    const std::size_t bytes = input::read_record(rows, header.syntax, is_all, cells);
    if (bytes == input::kNone) break;
    rows.remove_prefix(bytes);
    padding.add(cells);
    for (std::size_t i = 0; i < std::min(cells.size(), header.names.size()); ++i) {
      const std::string_view text = cells[i].text;
      if (has_other_commas[i] || text.find(',') == input::kNone) continue;
      has_other_commas[i] = !read_local_number(text, NumberStyle::kDecimalPoint, plain);
      const bool is_no_list = text.find('.') != input::kNone || text.find(",0") != input::kNone;
      header.groups_digits[i] = !has_other_commas[i] && (header.groups_digits[i] || is_no_list);
    }
  }
  header.syntax.is_padded = header.syntax.is_padded || padding.is_padded();
}

void append_csv_cell(std::string_view text, std::string_view special, std::string& out) {
  const bool is_padded = text.starts_with(' ') || text.starts_with('\t');
  if (!is_padded && text.find_first_of(special) == input::kNone) {
    out += text;
    return;
  }
  out += '"';
  for (const char c : text) out.append(c == '"' ? 2 : 1, c);
  out += '"';
}

}  // namespace

bool needs_recoding(std::string_view start) {
  return !input::guess_encoding(start).is_utf8() || has_cr_line_ends(start);
}

std::string recode_csv(std::string_view text) {
  std::string utf8;
  if (const input::Encoding encoding = input::guess_encoding(text); encoding.is_utf8())
    utf8 = text;
  else
    input::Decoder(encoding).decode(text, utf8);
  if (has_cr_line_ends(utf8)) std::ranges::replace(utf8, '\r', '\n');
  return utf8;
}

Result<CsvHeader> read_csv_header(std::string_view start, bool is_all) {
  if (const auto binary = input::binary_file(start))
    return Error{ErrorCode::kInvalidArgument, fmt::format("this is {}, not CSV", binary->what),
                 "export the table as CSV"};
  CsvHeader header{.bytes = input::bytes_of_mark(start)};
  std::optional<char> named;
  Cells cells;
  std::string_view rest;
  do {
    rest = start.substr(header.bytes);
    if (rest.empty()) return header;
    header.syntax.delimiter = named ? *named : header_delimiter(rest);
    const std::size_t bytes = input::read_record(rest, header.syntax, is_all, cells);
    if (bytes == input::kNone)
      return Error{ErrorCode::kInvalidArgument, "the header has an unclosed quote or is too long",
                   "the first line must name the columns"};
    header.bytes += bytes;
    if (rest.starts_with("sep=") && bytes >= 6 && bytes <= 7) {
      named = rest[4];
      cells.clear();
    }
    if (rest.starts_with(kTypeComment)) cells.clear();
  } while (precedes_header(cells));
  if (cells.size() > kColumnsMax)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("a table can have at most {} columns", kColumnsMax)};
  header.syntax.is_padded =
      cells.size() > 1 && std::all_of(cells.begin() + 1, cells.end(), [](const TableCell& cell) {
        return cell.is_quoted ? cell.is_spaced : cell.text.starts_with(' ');
      });
  if (header.syntax.is_padded) (void)input::read_record(rest, header.syntax, is_all, cells);
  header.names = header_names(std::move(cells));
  look_at_first_rows(start.substr(header.bytes), is_all, header);
  // Between commas, "1,5" is more likely a list than a number.
  if (header.syntax.delimiter == ',') return header;
  const input::TableDialect dialect = input::dialect_of(rest, header.syntax.delimiter);
  header.has_decimal_commas = dialect.has_decimal_commas;
  header.has_grouping_dots = dialect.has_grouping_dots;
  return header;
}

std::string_view unescaped_cell(const TableCell& cell, std::string& scratch) {
  if (!cell.has_escapes) return cell.text;
  scratch.clear();
  for (std::size_t at = 0; at < cell.text.size(); ++at) {
    scratch += cell.text[at];
    if (cell.text[at] != '"') continue;
    // Backslashes are escapes only in cells that RFC 4180 cannot explain.
    if (++at == cell.text.size() || cell.text[at] != '"') return scratch = input::cell_text(cell);
  }
  return scratch;
}

void append_csv_header(std::span<const std::string> names, std::string& out) {
  for (const std::string& name : names) {
    // Without quotes, readers would trim the one name and skip the other.
    const bool needs_quotes = name.ends_with(' ') || name.starts_with(kTypeComment);
    append_csv_cell(name, needs_quotes ? " " : "\",;|=\t\r\n", out);
    out += &name == &names.back() ? '\n' : ',';
  }
}

void append_csv_rows(const event::EventBatch& batch, std::string& out) {
  std::string scratch;
  for (std::size_t row = 0; row < batch.rows() && batch.field_count() > 0; ++row) {
    const std::size_t start = out.size();
    for (const event::Field& field : batch.fields()) {
      append_csv_cell(query::text_of(field.column->view(row), scratch), "\",\r\n", out);
      out += ',';
    }
    out.back() = '\n';
    // Readers skip blank lines.
    if (out.size() - start == batch.field_count()) out.insert(start, "\"\"");
  }
}

}  // namespace lynxdb::lookups
