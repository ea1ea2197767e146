#include "data/input/table_dialect.h"

#include <algorithm>
#include <array>
#include <span>
#include <vector>

#include "data/input/table_header.h"
#include "data/input/table_record.h"
#include "platform/base/ascii.h"

namespace lynxdb::input {
namespace {

constexpr std::array kDelimiters = {',', ';', '\t', '|'};
constexpr std::size_t kRecordsSeen = 25;
constexpr std::size_t kNamesBesideText = 4;

struct Record {
  std::size_t line = 0;  // From 0.
  std::vector<TableCell> cells;
};

std::vector<Record> read_records(std::string_view text, const RecordSyntax& syntax, bool is_all,
                                 std::size_t records_max = kRecordsSeen) {
  std::vector<Record> records;
  std::size_t line = 0;
  while (!text.empty() && records.size() < records_max) {
    Record record{.line = line, .cells = {}};
    text.remove_prefix(bytes_of_mark(text));
    const std::size_t bytes = read_record(text, syntax, is_all, record.cells);
    if (bytes == kNone) break;
    line += static_cast<std::size_t>(std::ranges::count(text.substr(0, bytes), '\n'));
    text.remove_prefix(bytes);
    if (!is_blank(record.cells)) records.push_back(std::move(record));
  }
  return records;
}

std::size_t filled_cells(const Record& record) {
  return static_cast<std::size_t>(std::ranges::count_if(
      record.cells, [](const TableCell& cell) { return !cell.text.empty(); }));
}

// Whether a number says that `point` is the decimal sign, and not the one between groups of digits:
// `1,5`, `0,125`, `1.234,500`, `12,99 €`; not `1,234`, which may be either.
bool shows_decimals(std::string_view text, char point) {
  const auto is_unit = [](char c) {
    return std::string_view(" -+$%").find(c) != kNone || static_cast<unsigned char>(c) >= 0x80;
  };
  while (!text.empty() && is_unit(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_unit(text.back())) text.remove_suffix(1);
  const std::size_t at = text.rfind(point);
  if (at == kNone || at == 0 || at + 1 == text.size()) return false;
  const std::string_view whole = text.substr(0, at);
  const std::string_view decimals = text.substr(at + 1);
  const char separator = point == ',' ? '.' : ',';
  if (!std::ranges::all_of(whole, [&](char c) { return base::is_digit(c) || c == separator; }) ||
      !std::ranges::all_of(decimals, base::is_digit))
    return false;
  // 04.03 is a day.
  if (whole.starts_with('0') && whole.size() > 1) return false;
  return decimals.size() != 3 || whole == "0" || whole.size() > 3;
}

// What the rows below a header say.
struct Rows {
  std::size_t count = 0;
  std::size_t longer = 0;  // Than the header.
  bool have_other_sizes = false;
  bool have_typed_column = false;
  bool repeat_names = false;
};

// The header or a title above it once more: files stand one behind the other.
bool repeats_head(const std::vector<Record>& records, std::size_t header, const Record& row) {
  return std::ranges::any_of(std::span(records).first(header + 1), [&row](const Record& head) {
    return std::ranges::equal(head.cells, row.cells, {}, &TableCell::text, &TableCell::text);
  });
}

bool begins_next_table(const std::vector<Record>& records, std::size_t header, std::size_t at) {
  HeaderChange change(records[header].cells);
  if (at > header + 1) change.note_row(records[header + 1].cells);
  const HeaderChange::Verdict verdict = change.judge(records[at].cells);
  return verdict == HeaderChange::Verdict::kHeader ||
         (verdict == HeaderChange::Verdict::kNextRowTells && at + 1 < records.size() &&
          HeaderChange::confirms(records[at].cells.size(), records[at + 1].cells));
}

// Where a table is expected rows may be shorter, and a few longer: texts with commas, without
// quotes.
Rows look_at_rows(const std::vector<Record>& records, std::size_t header, const TableHints& hints) {
  const std::vector<TableCell>& names = records[header].cells;
  Rows rows;
  std::vector<std::size_t> values(names.size());
  std::vector<std::size_t> filled(names.size());
  // Windows' event viewer has no name for the text of its events, which stands last.
  const bool lacks_name = header + 1 < records.size() && names.size() >= kNamesBesideText &&
                          records[header + 1].cells.size() == names.size() + 1;
  const std::size_t cells_wanted = names.size() + (lacks_name ? 1 : 0);
  for (std::size_t i = header + 1; i < records.size(); ++i) {
    if (repeats_head(records, header, records[i])) continue;
    const std::vector<TableCell>& cells = records[i].cells;
    if (begins_next_table(records, header, i)) {
      if (rows.count == 0) return look_at_rows(records, i, hints);
      ++rows.count;  // It says as much for a table as a row does.
      break;
    }
    if (cells.size() != cells_wanted && !hints.is_expected) {
      rows.have_other_sizes = true;
      return rows;
    }
    ++rows.count;
    if (cells.size() > cells_wanted) ++rows.longer;
    std::size_t repeated = 0;
    for (std::size_t column = 0; column < std::min(names.size(), cells.size()); ++column) {
      const std::string_view text = cells[column].text;
      if (text.empty()) continue;
      ++filled[column];
      if (is_value(text)) ++values[column];
      if (text == names[column].text) ++repeated;
    }
    if (repeated > 0 && repeated < filled_cells(records[i])) rows.repeat_names = true;
  }
  for (std::size_t column = 0; column < names.size(); ++column)
    if (filled[column] > 0 && values[column] == filled[column]) rows.have_typed_column = true;
  constexpr std::size_t kRowsForALongerOne = 4;
  rows.have_other_sizes = rows.longer * kRowsForALongerOne > rows.count;
  return rows;
}

// Cells that all begin with a space have it for the eye.
bool is_padded(const std::vector<TableCell>& cells) {
  return cells.size() > 1 && std::all_of(cells.begin() + 1, cells.end(), [](const TableCell& cell) {
           return cell.is_spaced || cell.text.starts_with(' ');
         });
}

// What the cells say about all of them.
void look_at_cells(std::string_view text, TableDialect& dialect) {
  constexpr std::size_t kRecordsMax = 1000;
  const RecordSyntax syntax{
      .delimiter = dialect.delimiter, .is_padded = dialect.is_padded, .has_spaced_quotes = true};
  RowPadding padding;
  bool has_commas = false;
  bool has_points = false;
  bool has_plain_cells = false;
  for (const Record& record : read_records(text, syntax, true, kRecordsMax)) {
    if (record.line < dialect.lines_above) continue;
    if (record.line > dialect.lines_above) padding.add(record.cells);
    for (const TableCell& cell : record.cells) {
      has_commas = has_commas || shows_decimals(cell.text, ',');
      has_points = has_points || shows_decimals(cell.text, '.');
      has_plain_cells = has_plain_cells || (!cell.is_quoted && !cell.text.empty());
    }
  }
  dialect.has_decimal_commas = dialect.delimiter == ';' || (has_commas && !has_points);
  dialect.has_grouping_dots = has_commas && !has_points;
  dialect.quotes_all = !has_plain_cells;
  dialect.is_padded = dialect.is_padded || padding.is_padded();
}

struct Candidate {
  IsTable is_table = IsTable::kNo;
  std::size_t columns = 0;
  TableDialect dialect{};
};

IsTable judge(const std::vector<Record>& records, std::size_t at, const RecordSyntax& syntax,
              const TableHints& hints) {
  std::vector<TableCell> names = records[at].cells;
  for (TableCell& name : names)
    if (name.text.starts_with('@')) name.text.remove_prefix(1);
  TableHeader header = look_at_header(names, syntax, hints.is_expected);
  // `@message` and `message` are two names.
  if (header.is_likely && !header.has_all_names)
    header = look_at_header(records[at].cells, syntax, hints.is_expected);
  if (!header.is_likely) return IsTable::kNo;
  const Rows rows = look_at_rows(records, at, hints);
  if (rows.have_other_sizes || rows.repeat_names) return IsTable::kNo;
  // An export without results.
  if (hints.is_expected && hints.is_all && at == 0 && rows.count == 0 && header.has_plain_names &&
      header.has_all_names)
    return IsTable::kYes;
  // People write a space behind a comma, too.
  const std::size_t rows_needed = hints.is_all && !syntax.is_padded ? 1 : 2;
  if (rows.count < rows_needed) return hints.is_all ? IsTable::kNo : IsTable::kMoreCouldTell;
  const bool has_many_columns = records[at].cells.size() > 2;
  if (rows.have_typed_column) {
    const bool is_sure = header.has_all_names || (header.has_plain_names && has_many_columns);
    return is_sure || hints.is_expected ? IsTable::kYes : IsTable::kNo;
  }
  // Words alone may be the sentences of a log.
  if (!header.has_plain_names) return IsTable::kNo;
  const bool is_sure = header.has_all_names && at == 0 && has_many_columns && rows.count > 1;
  return is_sure || hints.is_expected ? IsTable::kYes : IsTable::kNo;
}

// `Details,,Values,` above the names of the columns.
bool is_above_header(const std::vector<Record>& records, std::size_t at, const RecordSyntax& syntax,
                     const TableHints& hints) {
  if (at + 1 >= records.size()) return false;
  const std::vector<TableCell>& names = records[at + 1].cells;
  return filled_cells(records[at]) * 2 <= names.size() &&
         look_at_header(names, syntax, hints.is_expected).has_all_names &&
         judge(records, at + 1, syntax, hints) == IsTable::kYes;
}

Candidate try_delimiter(std::string_view text, char delimiter, const TableHints& hints) {
  RecordSyntax syntax{.delimiter = delimiter, .has_spaced_quotes = true};
  std::vector<Record> records = read_records(text, syntax, hints.is_all);
  const auto header_of = [&records] {
    std::size_t header = 0;
    while (header < records.size() && header < kTitlesMax && filled_cells(records[header]) < 2)
      ++header;
    return header;
  };
  std::size_t header = header_of();
  Candidate candidate;
  if (header == records.size()) return candidate;
  if (delimiter != '\t' && is_padded(records[header].cells)) {
    syntax.is_padded = true;
    records = read_records(text, syntax, hints.is_all);
    header = header_of();
    if (header == records.size()) return candidate;
  }
  if (is_above_header(records, header, syntax, hints)) ++header;
  candidate.is_table = judge(records, header, syntax, hints);
  candidate.columns = records[header].cells.size();
  candidate.dialect = {
      .delimiter = delimiter, .is_padded = syntax.is_padded, .lines_above = records[header].line};
  return candidate;
}

// `sep=;` in the first line, for Excel.
std::optional<char> named_delimiter(std::string_view text) {
  std::string_view line = text.substr(0, text.find('\n'));
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (line.starts_with('"') && line.ends_with('"') && line.size() > 1)
    line = line.substr(1, line.size() - 2);
  if (line.size() != 5 || !(line.starts_with("sep=") || line.starts_with("SEP=")))
    return std::nullopt;
  return line[4];
}

}  // namespace

TableGuess guess_table(std::string_view start, const TableHints& hints) {
  const std::optional<char> named = named_delimiter(start);
  if (named) {
    const std::size_t line_end = std::min(start.find('\n'), start.size() - 1) + 1;
    TableDialect dialect = dialect_of(start.substr(line_end), hints.delimiter.value_or(*named));
    ++dialect.lines_above;
    return {IsTable::kYes, dialect};
  }
  Candidate best;
  bool more_could_tell = false;
  for (const char delimiter : kDelimiters) {
    if (hints.delimiter && *hints.delimiter != delimiter) continue;
    if (start.find(delimiter) == kNone) continue;
    const Candidate candidate = try_delimiter(start, delimiter, hints);
    more_could_tell = more_could_tell || candidate.is_table == IsTable::kMoreCouldTell;
    if (candidate.is_table == IsTable::kYes && candidate.columns > best.columns) best = candidate;
  }
  if (best.is_table == IsTable::kNo && more_could_tell) return {IsTable::kMoreCouldTell, {}};
  if (best.is_table == IsTable::kYes) look_at_cells(start, best.dialect);
  return {best.is_table, best.dialect};
}

TableDialect dialect_of(std::string_view start, std::optional<char> delimiter) {
  if (named_delimiter(start))
    return guess_table(start, {.is_all = true, .delimiter = delimiter}).dialect;
  const TableHints hints{.is_all = true, .is_expected = true, .delimiter = delimiter};
  // Half a record at the end would count as one that is too short.
  const std::size_t whole = start.rfind('\n');
  const TableGuess guess = guess_table(start.substr(0, whole == kNone ? whole : whole + 1), hints);
  if (guess.is_table == IsTable::kYes) return guess.dialect;
  Candidate best;
  for (const char candidate : kDelimiters) {
    if (delimiter && *delimiter != candidate) continue;
    const Candidate tried = try_delimiter(start, candidate, hints);
    if (tried.columns > best.columns) best = tried;
  }
  best.dialect.lines_above = 0;
  if (delimiter) best.dialect.delimiter = *delimiter;
  look_at_cells(start, best.dialect);
  return best.dialect;
}

}  // namespace lynxdb::input
