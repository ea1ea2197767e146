// Tables as lines of JSON: the header names the fields of the rows.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "data/input/converter.h"
#include "data/input/row_writer.h"
#include "data/input/table_dialect.h"
#include "data/input/table_header.h"
#include "data/input/table_record.h"
#include "platform/base/text_search.h"

namespace lynxdb::input {

// A quote that is never closed is an ordinary character, and trouble. The header and the lines
// above it are no rows when they come again, as they do in files that stand one behind the other.
// A different header changes the columns. A copy continues from the same place.
class TableLines final : public RecordConverter {
 public:
  // With `needles`, a row whose line would lack one of them (ASCII case ignored) may become `{}`.
  explicit TableLines(const TableDialect& dialect, std::span<const std::string> needles = {});

  Trouble trouble() const override { return trouble_; }
  bool differs_from_level_10() const override { return differs_ || rows_.has_read_export(); }

  // For a reader that went through the text so far only to learn the columns: none of that text
  // will become a row. Its last line may still turn out to be a header.
  void skip_held();

 private:
  std::size_t take_records(std::string_view text, bool is_end, std::string& out) override;
  // Bytes of the record at the start of `text`, whose cells are then in `cells_`; npos for more.
  std::size_t read_next(std::string_view text, bool is_end);
  // `behind` follows the record. False: it takes more text to tell what the record is.
  bool take_record(std::string_view behind, bool is_end, std::string& out);
  // Makes `{}` of the rows at the start of `text` that lack the word, but for the last, from which
  // later rows may take their time. Returns their bytes, and sets `looked_at` to those it tried.
  std::size_t skip_rows(std::string_view text, std::size_t& looked_at, std::string& out);
  // Bytes of the record at the start of `text` if it is whole and certainly no header, else npos.
  std::size_t plain_row_bytes(std::string_view text, std::size_t first_quote);
  void take_header();
  // If `line` is a similar header with another delimiter, that applies from here on.
  void follow_delimiter(std::string_view line);
  void keep_title(std::string_view line);
  bool repeats_head() const;

  HeaderChange change_;
  RecordSyntax syntax_;
  RowWriter rows_;
  std::size_t lines_above_;
  std::vector<TableCell> cells_;
  std::vector<std::vector<std::string>> head_;  // The cells of the titles and of the header.
  std::uint64_t line_ = 1;
  std::optional<base::SubstringFinder> word_;  // Rows that matter have it.
  std::uint64_t skips_from_line_ = UINT64_MAX;
  Trouble trouble_;
  bool awaits_next_row_ = false;  // To tell whether the held record is a header.
  bool skips_row_ = false;
  bool differs_ = false;
};

}  // namespace lynxdb::input
