#include "data/input/table_lines.h"

#include <algorithm>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::input {
namespace {

// Quotes that are never closed before none means anything any more: each costs another look at what
// follows it.
constexpr std::uint64_t kOpenQuotesMax = 50;

std::vector<std::string> texts_of(const std::vector<TableCell>& cells) {
  std::vector<std::string> texts;
  texts.reserve(cells.size());
  for (const TableCell& cell : cells) texts.emplace_back(cell.text);
  return texts;
}

// The first rows show the types, the time column and the names for hints.
constexpr std::uint64_t kLinesNeverSkipped = 200;

bool begins_with_digit(std::string_view text) { return !text.empty() && base::is_digit(text[0]); }

// A part of `needle` that can be in a row's JSON only if it is in a cell or a name. So it is no
// number, which may be written anew, and does not begin like the end of an escape.
std::string_view verbatim_word(std::string_view needle) {
  std::string_view longest;
  if (needle.find('\n') != kNone) return longest;  // Its lines are alternatives.
  while (!needle.empty()) {
    std::string_view word(needle.begin(), std::ranges::find_if_not(needle, base::is_alphanumeric));
    needle.remove_prefix(std::min(word.size() + 1, needle.size()));
    if (word.starts_with("u00") || word.starts_with("U00")) word.remove_prefix(1);
    while (begins_with_digit(word)) word.remove_prefix(1);
    if (word.find_first_of("abcdefnrtABCDEFNRT") == 0) word.remove_prefix(1);
    if (word.size() > longest.size() && word.find_first_not_of("0123456789eE") != kNone)
      longest = word;
  }
  return longest;
}

}  // namespace

TableLines::TableLines(const TableDialect& dialect, std::span<const std::string> needles)
    : syntax_{.delimiter = dialect.delimiter,
              .is_padded = dialect.is_padded,
              .has_spaced_quotes = true},
      rows_({.has_decimal_commas = dialect.has_decimal_commas,
             .has_grouping_dots = dialect.has_grouping_dots,
             .quotes_all = dialect.quotes_all,
             .reads_exports = true}),
      lines_above_(dialect.lines_above) {
  constexpr std::size_t kWordBytesMin = 3;
  for (const std::string& needle : needles) {
    const std::string_view word = verbatim_word(needle);
    if (word.size() >= (word_ ? word_->needle().size() : kWordBytesMin))
      word_.emplace(word, base::LetterCase::kIgnoreAscii);
  }
}

std::size_t TableLines::take_records(std::string_view text, bool is_end, std::string& out) {
  std::size_t at = 0;
  std::size_t next_skip = 0;
  while (at < text.size()) {
    if (line_ >= skips_from_line_ && at >= next_skip && !skips_row_) {
      std::size_t looked_at = 0;
      const std::size_t skipped = skip_rows(text.substr(at), looked_at, out);
      next_skip = at + looked_at + 1;
      at += skipped;
    }
    at += bytes_of_mark(text.substr(at));
    const std::string_view rest = text.substr(at);
    if (rest.empty()) break;
    if (lines_above_ > 0) {
      const std::size_t line_end = rest.find('\n');
      if (line_end == kNone && !is_end) return at;
      keep_title(rest.substr(0, line_end));
      at = line_end == kNone ? text.size() : at + line_end + 1;
      --lines_above_;
      ++line_;
      continue;
    }
    const std::size_t bytes = read_next(rest, is_end);
    if (bytes == kNone) return at;
    if (cells_.size() == 1) follow_delimiter(rest.substr(0, bytes));
    if (!take_record(rest.substr(bytes), is_end || rest.size() > kRecordBytesMax, out)) return at;
    line_ += static_cast<std::uint64_t>(std::ranges::count(rest.substr(0, bytes), '\n'));
    at += bytes;
  }
  return at;
}

std::size_t TableLines::skip_rows(std::string_view text, std::size_t& looked_at, std::string& out) {
  // The search must not run far ahead of rows that stop the skipping.
  constexpr std::size_t kBytesMax = std::size_t{32} << 10U;
  text = text.substr(0, kBytesMax);
  text = text.substr(0, word_->find(text));
  std::size_t rows = 0;
  std::size_t last = 0;
  for (std::size_t quote = text.find('"');; ++rows) {
    if (quote < looked_at) quote = text.find('"', looked_at);
    const std::size_t bytes = plain_row_bytes(text.substr(looked_at), quote - looked_at);
    if (bytes == kNone) break;
    last = std::exchange(looked_at, looked_at + bytes);
  }
  if (rows < 2 || read_record(text.substr(last), syntax_, false, cells_) == kNone ||
      !rows_.has_iso_time(cells_))
    return 0;
  for (; rows > 1; --rows) out += "{}\n";
  line_ += base::count_byte(text.substr(0, last), '\n');
  return last;
}

std::size_t TableLines::plain_row_bytes(std::string_view text, std::size_t first_quote) {
  const std::size_t line_end = text.find('\n');
  if (line_end == kNone) return kNone;
  if (first_quote > line_end && begins_with_digit(text)) return line_end + 1;
  const std::size_t bytes = read_record(text, syntax_, false, cells_);
  return cells_.size() > 1 && std::ranges::any_of(cells_, begins_with_digit, &TableCell::text)
             ? bytes
             : kNone;
}

std::size_t TableLines::read_next(std::string_view text, bool is_end) {
  const bool is_last_chance = is_end || text.size() > kRecordBytesMax;
  const std::size_t bytes = read_record(text, syntax_, is_last_chance, cells_);
  if (!is_end && is_last_chance && text.find('\n') == kNone) {
    trouble_.loss = "a row of more than 16 MB is read in parts";
    if (trouble_.places++ == 0) trouble_.first = trouble_.loss;
  }
  if (bytes != kNone || !is_last_chance) return bytes;
  if (trouble_.places++ == 0)
    trouble_.first =
        "a quote is not closed in the record that begins in line " + std::to_string(line_);
  RecordSyntax without_quotes = syntax_;
  without_quotes.has_quotes = false;
  if (trouble_.places >= kOpenQuotesMax) syntax_ = without_quotes;
  return read_record(text, without_quotes, true, cells_);
}

void TableLines::keep_title(std::string_view line) {
  if (line.empty() || read_record(line, syntax_, true, cells_) == kNone || is_blank(cells_)) return;
  head_.push_back(texts_of(cells_));
}

bool TableLines::repeats_head() const {
  return std::ranges::any_of(head_, [this](const std::vector<std::string>& texts) {
    return std::ranges::equal(texts, cells_, {}, {}, &TableCell::text);
  });
}

bool TableLines::take_record(std::string_view behind, bool is_end, std::string& out) {
  using Verdict = HeaderChange::Verdict;
  if (is_blank(cells_) || (rows_.has_names() && repeats_head())) return true;
  Verdict verdict = rows_.has_names() ? change_.judge(cells_) : Verdict::kHeader;
  if (verdict == Verdict::kNextRowTells) {
    std::vector<TableCell> next;
    const bool has_next = !behind.empty() && read_record(behind, syntax_, is_end, next) != kNone;
    awaits_next_row_ = !has_next && !is_end;
    if (awaits_next_row_) return false;
    if (has_next && HeaderChange::confirms(cells_.size(), next)) verdict = Verdict::kHeader;
  }
  const bool is_skipped = std::exchange(skips_row_, false);
  if (verdict == Verdict::kHeader) {
    take_header();
    return true;
  }
  change_.note_row(cells_);
  if (!is_skipped) rows_.append(cells_, out);
  return true;
}

void TableLines::skip_held() {
  std::string ignored;
  skips_row_ = awaits_next_row_;
  if (!skips_row_) end(ignored);
}

void TableLines::follow_delimiter(std::string_view line) {
  std::vector<TableCell> cells;
  RecordSyntax syntax = syntax_;
  for (const char delimiter : {',', ';', '\t', '|'}) {
    syntax.delimiter = delimiter;
    if (line.find(delimiter) == kNone || read_record(line, syntax, true, cells) == kNone ||
        change_.judge(cells) != HeaderChange::Verdict::kHeader)
      continue;
    syntax_ = syntax;
    cells_ = std::move(cells);
    rows_ = RowWriter({.has_decimal_commas = delimiter == ';', .reads_exports = true});
    head_.clear();
    differs_ = true;
    return;
  }
}

void TableLines::take_header() {
  differs_ |= rows_.has_names();
  // The previous header would change the columns back.
  if (rows_.has_names() && !head_.empty()) head_.pop_back();
  change_ = HeaderChange(cells_);
  // A single name may be a value, too.
  if (cells_.size() > 1) head_.push_back(texts_of(cells_));
  std::vector<std::string> names;
  for (const TableCell& cell : cells_) names.emplace_back(base::trim(cell_text(cell), " \t"));
  while (names.size() > 1 && names.back().empty()) names.pop_back();
  rows_.set_names(std::move(names));
  const auto looks_like_row = [](const std::vector<std::string>& texts) {
    return std::ranges::any_of(texts, begins_with_digit);
  };
  const bool may_skip =
      word_ && !rows_.adds_text(*word_) && std::ranges::none_of(head_, looks_like_row);
  skips_from_line_ = may_skip ? line_ + kLinesNeverSkipped : UINT64_MAX;
}

}  // namespace lynxdb::input
