#include "query/spl2/expansion/subsearch_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>

#include "platform/base/text.h"
#include "query/spl2/expansion/variables.h"
#include "query/spl2/printer.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::spl2 {
namespace {

constexpr std::size_t kRowsPerBranch = 12;

std::string splunk_quoted(std::string_view text) {
  return '"' + base::backslashed(text, "\"\\") + '"';
}

std::string splunk_name(const std::string& name) {
  return list_name(name) == name ? name : splunk_quoted(name);
}

std::string spaced_words(std::initializer_list<std::string_view> words) {
  std::string text;
  for (const std::string_view word : words)
    if (!word.empty()) text.append(text.empty() ? "" : " ").append(word);
  return text;
}

std::string joined_by(const std::vector<std::string>& parts, const std::string& separator) {
  return fmt::format("{}", fmt::join(parts, separator.empty() ? " " : " " + separator + " "));
}

std::string formatted_cell(const SubsearchCell& cell, const FormatCommand& format) {
  std::vector<std::string> terms;
  for (const Literal& value : cell.values)
    terms.push_back(cell.name.empty()
                        ? variable_text(value)
                        : splunk_name(cell.name) + "=" + splunk_quoted(variable_text(value)));
  return terms.size() == 1 ? terms.front() : "( " + joined_by(terms, format.list_separator) + " )";
}

bool is_time_cell(std::string_view name) { return name == "earliest" || name == "latest"; }
bool has_value_list(const SubsearchCell& cell) {
  return !cell.name.empty() && !is_time_cell(cell.name);
}

using RowGroup = std::span<const SubsearchRow* const>;

// What one column of these rows allows.
std::string column_condition(RowGroup rows, std::size_t column) {
  std::set<Literal> values;
  for (const SubsearchRow* row : rows)
    values.insert((*row)[column].values.begin(), (*row)[column].values.end());
  const SubsearchCell all{(*rows.front())[column].name, {values.begin(), values.end()}};
  if (has_value_list(all)) return comparison_text_of(all.name, Op::kEq, all.values);
  std::vector<std::string> terms;
  for (const Literal& value : all.values)
    terms.push_back("(" + formatted_cell({all.name, {value}}, {}) + "\n)");
  return "(" + joined_by(terms, "OR") + ")";
}

// Rows with the same columns. Each branch is guarded by the lists of its values, which are looked
// up by hash, so an event enters few branches.
std::string group_condition(RowGroup rows) {
  const SubsearchRow& first = *rows.front();
  const bool is_exact = rows.size() == 1 || first.size() == 1;
  std::vector<std::string> parts;
  for (std::size_t column = 0; column < first.size(); ++column)
    if (is_exact || has_value_list(first[column])) parts.push_back(column_condition(rows, column));
  if (!is_exact) {
    const std::size_t size = (rows.size() + kRowsPerBranch - 1) / kRowsPerBranch;
    std::vector<std::string> branches;
    for (std::size_t start = 0; start < rows.size(); start += size)
      branches.push_back(group_condition(rows.subspan(start, std::min(size, rows.size() - start))));
    parts.push_back("(" + joined_by(branches, "OR") + ")");
  }
  return "(" + joined_by(parts, "AND") + ")";
}

}  // namespace

bool is_plain_format(const FormatCommand& format) {
  const FormatCommand plain;
  return format.marks == plain.marks && format.list_separator == plain.list_separator &&
         format.if_empty == plain.if_empty;
}

std::string formatted_text(const SubsearchRows& rows, const FormatCommand& format) {
  if (rows.empty()) return format.if_empty;
  const auto& [rows_start, row_start, between_cells, row_end, between_rows, rows_end] =
      format.marks;
  const bool is_return = !format.returned.empty();
  std::vector<std::string> texts;
  for (const SubsearchRow& row : rows) {
    std::vector<std::string> cells;
    for (const SubsearchCell& cell : row) cells.push_back(formatted_cell(cell, format));
    if (!is_return)
      texts.push_back(spaced_words({row_start, joined_by(cells, between_cells), row_end}));
    else
      texts.push_back(rows.size() == 1 ? joined_by(cells, "") : "(" + joined_by(cells, "") + ")");
  }
  const std::string text = joined_by(texts, between_rows);
  return is_return ? text : spaced_words({rows_start, text, rows_end});
}

std::string condition_text_of(const SubsearchRows& rows) {
  if (rows.empty()) return FormatCommand().if_empty;
  std::map<std::vector<std::string>, std::vector<const SubsearchRow*>> groups;
  for (const SubsearchRow& row : rows) {
    std::vector<std::string> names;
    for (const SubsearchCell& cell : row) names.push_back(cell.name);
    groups[names].push_back(&row);
  }
  std::vector<std::string> parts;
  for (auto& [names, group] : groups) {
    std::ranges::sort(group, [](const SubsearchRow* a, const SubsearchRow* b) {
      return std::ranges::lexicographical_compare(*a, *b, std::less<>(), &SubsearchCell::values,
                                                  &SubsearchCell::values);
    });
    parts.push_back(group_condition(group));
  }
  return joined_by(parts, "OR");
}

std::string comparison_text_of(const std::string& field, Op op,
                               const std::vector<Literal>& values) {
  if (values.empty()) return op == Op::kNe ? splunk_name(field) + "=*" : FormatCommand().if_empty;
  std::vector<std::string> texts;
  texts.reserve(values.size());
  for (const Literal& value : values) texts.push_back(splunk_quoted(variable_text(value)));
  if (values.size() == 1 || is_time_cell(field) || (op != Op::kEq && op != Op::kNe))
    return fmt::format("{}{}{}", splunk_name(field), op_text(op), texts.front());
  return fmt::format("{} {}IN ({})", splunk_name(field), op == Op::kNe ? "NOT " : "",
                     fmt::join(texts, ", "));
}

}  // namespace lynxdb::spl2
