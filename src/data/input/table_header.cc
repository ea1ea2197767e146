#include "data/input/table_header.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "data/event/parse/time_names.h"
#include "data/event/time/timestamp.h"
#include "data/input/row_writer.h"
#include "data/input/time_columns.h"
#include "platform/base/ascii.h"

namespace lynxdb::input {
namespace {

bool is_letter(char c) { return base::is_alpha(c) || static_cast<unsigned char>(c) >= 0x80; }

bool names_level(std::string_view text) {
  constexpr std::array<std::string_view, 9> kLevels = {
      "TRACE", "DEBUG", "INFO", "NOTICE", "WARN", "WARNING", "ERROR", "FATAL", "CRITICAL"};
  return std::ranges::find(kLevels, text) != kLevels.end();
}

// What people call a column where they expect one: `Nr.`, `Do you like it?`, `cpu{host="a"}`. Some
// files of that name are logs without a header.
bool may_be_name(std::string_view text) {
  constexpr std::size_t kNameBytesMax = 300;
  if (std::ranges::none_of(text, is_letter) || text.size() > kNameBytesMax || is_value(text))
    return false;
  const bool is_sentence =
      (text.ends_with('.') || text.ends_with('!')) && std::ranges::count(text, ' ') > 1;
  const bool is_pair = text.find('=') != kNone && text.find('{') == kNone;
  return !is_sentence && !is_pair && text.find(": ") == kNone && text.find("://") == kNone;
}

// What is unlikely to be a sentence.
bool is_name(std::string_view text) {
  constexpr std::size_t kNameBytesMax = 80;
  constexpr std::ptrdiff_t kWordsMax = 4;
  return may_be_name(text) && text.size() <= kNameBytesMax &&
         std::ranges::count(text, ' ') < kWordsMax && text.find_first_of("={}\n") == kNone &&
         std::string_view(".!?:").find(text.back()) == kNone;
}

// In one word.
bool is_plain_name(std::string_view text) {
  return !base::is_digit(text.front()) && std::ranges::all_of(text, [](char c) {
    return is_letter(c) || base::is_digit(c) || c == '_' || c == '-' || c == '.';
  });
}

bool is_in_words(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return is_letter(c) || c == ' '; });
}

// A line of a log has commas, too: `Connecting, attempt 1`, `Loading model,done`.
bool may_be_sentence(const std::vector<std::string_view>& names, const RecordSyntax& syntax) {
  const bool has_comma = syntax.delimiter == ',' || syntax.delimiter == ';';
  if (syntax.is_padded && has_comma) return !std::ranges::all_of(names, is_plain_name);
  return names.size() < 3 &&
         !std::ranges::all_of(
             names,
             [](std::string_view name) { return is_plain_name(name) || speaks_of_time(name); });
}

}  // namespace

TableHeader look_at_header(const std::vector<TableCell>& cells, const RecordSyntax& syntax,
                           bool is_expected) {
  std::vector<std::string_view> names;
  for (const TableCell& cell : cells) {
    if (cell.text.empty()) continue;
    if (!(is_expected ? may_be_name(cell.text) : is_name(cell.text))) return {};
    names.push_back(cell.text);
  }
  // Tables of counts have a column for each level.
  if (std::ranges::count_if(names, names_level) == 1) return {};
  if (!is_expected && may_be_sentence(names, syntax)) return {};
  TableHeader header;
  header.has_plain_names = std::ranges::all_of(names, [&](std::string_view name) {
    return is_plain_name(name) || (is_expected && is_in_words(name));
  });
  const std::size_t given = names.size();
  std::ranges::sort(names);
  const auto repeated = std::ranges::unique(names);
  names.erase(repeated.begin(), repeated.end());
  header.is_likely = names.size() > 1;
  header.has_all_names = names.size() == given && given + 1 >= cells.size();
  return header;
}

HeaderChange::HeaderChange(const std::vector<TableCell>& header) : columns_(header.size()) {
  for (std::size_t i = 0; i < header.size(); ++i) places_.emplace(header[i].text, i);
}

void HeaderChange::note_row(const std::vector<TableCell>& cells) {
  if (!holds_values_.empty()) return;
  for (const TableCell& cell : cells) holds_values_.push_back(is_value(cell.text));
  holds_values_.resize(columns_);
}

HeaderChange::Verdict HeaderChange::judge(const std::vector<TableCell>& cells) const {
  const auto is_no_name = [this](const TableCell& cell) {
    return cell.text.empty() ? !places_.contains("") : base::is_digit(cell.text.front());
  };
  if (cells.size() < 2 || std::ranges::any_of(cells, is_no_name)) return Verdict::kRow;
  const bool is_typed =
      std::find(holds_values_.begin(), holds_values_.end(), true) != holds_values_.end();
  const bool is_resized = cells.size() != columns_;
  std::size_t shared = 0;
  bool names_values = false;  // A row would have a number or a time instead of that name.
  for (const TableCell& cell : cells) {
    if (cell.text.empty()) continue;
    const auto known = places_.find(cell.text);
    if (known != places_.end()) ++shared;
    if (is_typed && (known != places_.end()
                         ? holds_values_[known->second]
                         : cell.text.size() > 1 && event::time_name(cell.text, {}).rank != 0 &&
                               !event::is_vague(event::time_name(cell.text, {}))))
      names_values = true;
  }
  const bool is_similar =
      shared > 2 || (shared == 2 && (names_values || is_resized || columns_ == 2));
  const bool is_unlike_rows = names_values || (is_typed && is_resized);
  if (!is_similar && !is_unlike_rows) return Verdict::kRow;
  const TableHeader header = look_at_header(cells, {}, true);
  if (!header.is_likely || !header.has_all_names) return Verdict::kRow;
  if (is_similar) return Verdict::kHeader;
  // A sentence with a comma has more cells, too, and a footer fewer.
  const bool is_plain = std::ranges::all_of(
      cells, [](const TableCell& cell) { return !cell.text.empty() && is_plain_name(cell.text); });
  return names_values || (is_plain && cells.size() > 2) ? Verdict::kNextRowTells : Verdict::kRow;
}

bool HeaderChange::confirms(std::size_t names, const std::vector<TableCell>& next_row) {
  return next_row.size() == names && std::ranges::any_of(next_row, is_value, &TableCell::text);
}

bool is_value(std::string_view text) {
  if (text == "true" || text == "false") return true;
  return std::ranges::any_of(text, base::is_digit) &&
         (std::ranges::none_of(text, base::is_alpha) || is_json_number(text) ||
          event::parse_timestamp(text, {}).has_value());
}

}  // namespace lynxdb::input
