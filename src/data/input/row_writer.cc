#include "data/input/row_writer.h"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "data/event/time/timestamp.h"
#include "data/event/value.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::input {
namespace {

using base::is_digit;

using event::append_bare;
using event::kNumberDigitsMax;

// For a time, which some rows may lack.
constexpr std::size_t kRowsSearched = 100;

// With points 04/03/2026 and 04-03-2026 have their day first for everybody.
void put_day_first(std::string& date) {
  constexpr std::size_t kYearDigits = 4;
  const std::size_t first = date.find_first_not_of("0123456789");
  if (first == 0 || first > 2 || (date[first] != '/' && date[first] != '-')) return;
  const std::size_t second = date.find_first_not_of("0123456789", first + 1);
  if (second == std::string::npos || second - first > 3 || date[second] != date[first]) return;
  const std::size_t end = std::min(date.find_first_not_of("0123456789", second + 1), date.size());
  // Else it is the day.
  const bool is_month = second - first == 2 || date[first + 1] == '0' ||
                        (date[first + 1] == '1' && date[first + 2] <= '2');
  if (end - second - 1 != kYearDigits || !is_month) return;
  date[first] = date[second] = '.';
}

}  // namespace

// Names that come again get a number that no other has.
void RowWriter::set_names(std::vector<std::string> names) {
  std::unordered_set<std::string> taken(names.begin(), names.end());
  std::unordered_map<std::string, std::size_t> times_given;
  names_ = std::move(names);
  keys_.clear();
  for (std::size_t column = 0; column < names_.size(); ++column) {
    std::string& name = names_[column];
    if (name.empty()) name = "column" + std::to_string(column + 1);
    if (std::size_t& number = times_given[name]; ++number > 1) {
      while (taken.contains(name + '_' + std::to_string(number))) ++number;
      name += '_' + std::to_string(number);
    }
    event::append_json_string(name, keys_.emplace_back());
    keys_.back() += ':';
  }
  time_ = {};
  rows_searched_ = 0;
  is_kibana_ =
      options_.reads_exports && (taken.contains("_index") || taken.contains("_score") ||
                                 (taken.contains("@timestamp") && !taken.contains("@message")));
}

// Decided by the first row that has a time.
void RowWriter::find_time(const std::vector<TableCell>& cells) {
  ++rows_searched_;
  if (options_.reads_exports) {
    std::vector<std::string> names = names_;
    std::vector<std::string> zones;
    for (std::string& name : names) zones.push_back(take_zone(name));
    time_ = find_time_columns(names, cells);
    if (names != names_) {
      const TimeColumns plain = find_time_columns(names_, cells);
      has_read_export_ |= plain.kind != time_.kind || plain.date != time_.date ||
                          plain.clock != time_.clock ||
                          plain.have_day_first != time_.have_day_first;
    }
    const bool has_clock = time_.kind == TimeColumns::Kind::kDateAndClock;
    named_zone_ = zones[has_clock && zones[time_.date].empty() ? time_.clock : time_.date];
    // `Mar 15, 2026 @ 10:00:01.000`
    is_kibana_ = is_kibana_ || std::ranges::any_of(cells, [](const TableCell& cell) {
                   return cell.text.find(" @ ") != kNone &&
                          event::parse_timestamp(cell.text, {}).has_value();
                 });
    return;
  }
  if (options_.time_name.empty()) {
    time_ = find_time_columns(names_, cells);
    return;
  }
  const auto named = std::ranges::find(names_, options_.time_name);
  if (named != names_.end())
    time_ = {.kind = TimeColumns::Kind::kColumn,
             .date = static_cast<std::size_t>(named - names_.begin())};
}

std::string RowWriter::time_of(const std::vector<TableCell>& cells) const {
  const bool has_clock = time_.kind == TimeColumns::Kind::kDateAndClock;
  if (time_.date >= cells.size() || (has_clock && time_.clock >= cells.size())) return "";
  std::string time = cell_text(cells[time_.date]);
  if (time_.have_day_first || options_.has_grouping_dots) put_day_first(time);
  if (!has_clock || time.empty()) return time == options_.absent ? "" : time;
  time.resize(day_of(time).size());
  time += options_.zone.empty() ? ' ' : 'T';
  time += cells[time_.clock].text;
  return time += options_.zone;
}

bool RowWriter::has_iso_time(const std::vector<TableCell>& cells) const {
  constexpr std::size_t kYearDigits = 4;
  const std::string time = time_.kind == TimeColumns::Kind::kNone ? "" : time_of(cells);
  return time.find_first_not_of("0123456789") >= kYearDigits &&
         event::parse_timestamp(time, {}).has_value();
}

bool RowWriter::adds_text(const base::SubstringFinder& word) const {
  const std::string_view stem = base::trim_end(word.needle(), "0123456789");
  return std::string_view("time utc column").find(stem) != kNone ||
         std::ranges::any_of(keys_, [&](const std::string& key) { return word.contains(key); });
}

// A time that has a zone of its own keeps it.
void RowWriter::add_named_zone(std::string& time) const {
  if (named_zone_.empty()) return;
  for (const std::string_view between : {" ", " 00:00:00 "}) {
    const std::string start = time + std::string(between);
    const auto in_utc = event::parse_timestamp(start + "UTC", {});
    if (!in_utc || in_utc != event::parse_timestamp(time, {})) continue;
    time = start + named_zone_;
    return;
  }
}

void RowWriter::append(const std::vector<TableCell>& cells, std::string& out) {
  if (time_.kind == TimeColumns::Kind::kNone && rows_searched_ < kRowsSearched) find_time(cells);
  char before = '{';
  if (time_.kind > TimeColumns::Kind::kNamed) {
    if (std::string time = time_of(cells); !time.empty()) {
      const std::size_t bytes = time.size();
      add_named_zone(time);
      has_read_export_ |= time.size() != bytes;
      out += std::exchange(before, ',');
      out += "\"_time\":";
      event::append_json_string(time, out);
    }
  }
  for (std::size_t column = 0; column < cells.size(); ++column) {
    const TableCell& cell = cells[column];
    const bool is_text = cell.is_quoted && !options_.quotes_all;
    if (!is_text && (cell.text.empty() || cell.text == options_.absent)) continue;
    if (is_kibana_ && (cell.text == "-" || cell.text == "'-")) {
      has_read_export_ = true;
      continue;
    }
    out += std::exchange(before, ',');
    if (column < keys_.size())
      out += keys_[column];
    else
      out += "\"column" + std::to_string(column + 1) + "\":";
    if (append_spaced_number(cell.text, column, out))
      has_read_export_ = true;
    else
      append_value(cell, out);
  }
  if (before == '{') out += '{';
  out += "}\n";
}

void RowWriter::append_value(const TableCell& cell, std::string& out) const {
  if (append_local_number(cell.text, out) || append_with_minus_sign(cell.text, out)) return;
  if (cell.is_quoted && !(options_.quotes_all && is_json_number(cell.text)))
    return event::append_json_string(cell_text(cell), out);
  event::append_plain_value(cell.text, out);
}

// `1 204`. An ordinary space groups digits only in a table with decimal commas.
bool RowWriter::append_spaced_number(std::string_view text, std::size_t column,
                                     std::string& out) const {
  constexpr std::size_t kGroup = 3;
  if (!options_.reads_exports || text.size() <= kGroup + 1) return false;
  const char gap = text[text.size() - kGroup - 1];
  if (!(gap == ' ' && options_.has_decimal_commas) && gap != '\xa0' && gap != '\xaf') return false;
  if (!is_digit(text.back()) || std::ranges::count_if(text, is_digit) > kNumberDigitsMax)
    return false;
  const std::string name = column < names_.size() ? base::lower_case(names_[column]) : "";
  if (name.starts_with("tel") || name.starts_with("mobil") || name.find("phone") != kNone)
    return false;
  // With a fraction, groups are read already.
  const std::string decimal = std::string(text) + (options_.has_decimal_commas ? ",1" : ".1");
  if (!append_local_number(decimal, out) && !append_with_minus_sign(decimal, out)) return false;
  out.resize(out.size() - 2);
  return true;
}

// Spreadsheets of Scandinavia, and tables of the web, have U+2212 for a minus.
bool RowWriter::append_with_minus_sign(std::string_view text, std::string& out) const {
  constexpr std::string_view kMinusSign = "\xe2\x88\x92";
  if (!text.starts_with(kMinusSign)) return false;
  const std::string number = '-' + std::string(text.substr(kMinusSign.size()));
  if (append_local_number(number, out)) return true;
  if (!is_json_number(number) || std::ranges::count_if(number, is_digit) > kNumberDigitsMax)
    return false;
  append_bare(number, out);
  return true;
}

// What people write and JSON does not know: a decimal comma, and digits in groups of three.
bool RowWriter::append_local_number(std::string_view text, std::string& out) const {
  constexpr std::size_t kBytesMax = 32;
  constexpr std::string_view kNoBreakSpace = "\xc2\xa0";
  constexpr std::string_view kNarrowSpace = "\xe2\x80\xaf";
  if (text.size() > kBytesMax || text.find_first_of(",.") == kNone) return false;
  const char point = options_.has_decimal_commas ? ',' : '.';
  const char separator = options_.has_decimal_commas ? '.' : ',';
  const std::size_t point_at = text.rfind(point);
  std::string_view whole = text.substr(0, point_at);
  std::string number;
  if (whole.starts_with('-')) {
    number += '-';
    whole.remove_prefix(1);
  }
  std::size_t groups = 0;
  std::size_t digits = 0;  // Of this group.
  while (!whole.empty()) {
    if (is_digit(whole.front())) {
      number += whole.front();
      ++digits;
      whole.remove_prefix(1);
      continue;
    }
    std::size_t bytes = whole.front() == separator ? 1 : 0;
    // Other texts have spaces, too.
    if (bytes == 0 && point_at != kNone) {
      if (whole.starts_with(' ')) bytes = 1;
      if (whole.starts_with(kNoBreakSpace)) bytes = kNoBreakSpace.size();
      if (whole.starts_with(kNarrowSpace)) bytes = kNarrowSpace.size();
    }
    if (bytes == 0 || digits == 0 || (groups == 0 ? digits > 3 : digits != 3)) return false;
    ++groups;
    digits = 0;
    whole.remove_prefix(bytes);
  }
  if (groups > 0 && digits != 3) return false;
  const bool is_local = groups > 0 || (options_.has_decimal_commas && point_at != kNone);
  if (!is_local) return false;
  if (options_.has_decimal_commas && point_at == kNone && !options_.has_grouping_dots) return false;
  if (point_at != kNone) number.append(".").append(text.substr(point_at + 1));
  if (!is_json_number(number) || number.find_first_of("eE") != kNone) return false;
  append_bare(number, out);
  return true;
}

}  // namespace lynxdb::input
