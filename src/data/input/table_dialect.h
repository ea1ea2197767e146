// Whether text is a table with a header, and how it is written.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace lynxdb::input {

// Lines of text that may stand above a header.
constexpr std::size_t kTitlesMax = 5;

struct TableDialect {
  char delimiter = ',';
  bool is_padded = false;           // `a | b`
  bool has_decimal_commas = false;  // Numbers as in most of Europe; only between semicolons.
  bool has_grouping_dots = false;   // 1.234 among them is above a thousand.
  bool quotes_all = false;          // Numbers, too, so that quotes say nothing.
  std::size_t lines_above = 0;      // Before the header: a title, empty lines, `sep=;`.
};

enum class IsTable : std::uint8_t { kNo, kYes, kMoreCouldTell };

struct TableGuess {
  IsTable is_table = IsTable::kNo;
  TableDialect dialect{};
};

struct TableHints {
  bool is_all = false;       // The text ends here.
  bool is_expected = false;  // The name of its file says that it is one.
  std::optional<char> delimiter{};
};

// Strict, so that no log is taken for a table: the header has unique names that are no values, the
// rows below have as many cells, and these say that they belong to columns.
TableGuess guess_table(std::string_view start, const TableHints& hints);

// Of what somebody says is a table: the most likely dialect, with `delimiter` if it is given.
TableDialect dialect_of(std::string_view start, std::optional<char> delimiter);

}  // namespace lynxdb::input
