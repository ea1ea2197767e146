#include "data/input/w3c_lines.h"

#include <algorithm>
#include <utility>

#include "data/event/time/repeated_hour.h"
#include "data/event/time/timestamp.h"
#include "data/event/value.h"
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
  if (cells_.size() != columns_) {
    out.append(line) += '\n';
    return;
  }
  const std::size_t begin = out.size();
  rows_.append(cells_, out);
  const bool needs_day = clock_column_ && said_ns_;
  if (needs_day) add_time(begin, out);
  if (needs_day || is_local_) changed_bytes_ += out.size() - begin;
}

bool W3cLines::differs_from_level_10() const { return changed_bytes_ > (std::size_t{6} << 20U); }

// A log that passes midnight need not say so.
void W3cLines::add_time(std::size_t row_begin, std::string& out) {
  using event::kNsPerDay;
  constexpr std::string_view kKey = R"("_time":)";
  const std::optional<std::int64_t> on_day_two =
      event::parse_timestamp("1970-01-02 " + std::string(cells_[*clock_column_].text), {});
  if (!on_day_two || std::string_view(out).substr(row_begin + 1).starts_with(kKey)) return;
  std::int64_t ns = latest_ns_ - (latest_ns_ % kNsPerDay) + (*on_day_two - kNsPerDay);
  const bool has_passed_midnight = latest_ns_ / kNsPerDay > *said_ns_ / kNsPerDay;
  if (latest_ns_ - ns > kNsPerDay / 2 &&
      ns / event::kNsPerSecond < event::kEpochSecondsMax - 86'400)
    ns += kNsPerDay;
  else if (has_passed_midnight && ns - latest_ns_ > kNsPerDay - event::kDisorderMaxNs)
    ns -= kNsPerDay;
  latest_ns_ = std::max(latest_ns_, ns);
  std::string time = event::timestamp_text(ns);
  if (is_local_) time.pop_back();
  out.insert(row_begin + 1, std::string(kKey) + '"' + time + "\",");
}

void W3cLines::take_comment(std::string_view line) {
  const std::size_t colon = std::min(line.find(':'), line.size());
  const std::string name = base::lower_case(line.substr(0, colon));
  const std::string_view value = base::trim(line.substr(std::min(colon + 1, line.size())));
  if (names_columns(line)) {
    fields_line_ = line;
    set_columns();
  } else if (name == "#date") {
    said_ns_ = event::parse_timestamp(value, {});
    latest_ns_ = said_ns_.value_or(0);
  } else if (name == "#time format" || name == "#version") {  // The latter begins another log.
    const bool is_local = base::equal_ignoring_case(value, "local");
    if (std::exchange(is_local_, is_local) != is_local && !fields_line_.empty()) set_columns();
  }
}

void W3cLines::set_columns() {
  const std::string_view text = names_in(fields_line_);
  has_commas_ = text.find(',') != kNone;
  split(text);
  std::vector<std::string> names;
  names.reserve(cells_.size());
  for (const TableCell& cell : cells_) names.push_back(field_name(cell.text));
  columns_ = names.size();
  const auto clock = std::ranges::find(names, "time");
  clock_column_.reset();
  if (clock != names.end() && std::ranges::count(names, "date") == 0)
    clock_column_ = static_cast<std::size_t>(clock - names.begin());
  rows_ = RowWriter({.absent = "-", .zone = is_local_ ? "" : "Z"});
  rows_.set_names(std::move(names));
}

std::string W3cLines::directives() const {
  std::string text = is_local_ ? "#Time Format: Local\n" : "";
  if (said_ns_) {
    text += "#Date: ";
    event::append_timestamp(latest_ns_, text);
    text += '\n';
  }
  return fields_line_.empty() ? text : text + fields_line_ + '\n';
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
