#include "cli/diff/compared_rows.h"

#include <fmt/format.h>
#include <simdjson.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "event/event_batch.h"
#include "event/time/time_expression.h"
#include "event/value.h"

namespace lynxdb::cli {
namespace {

using simdjson::dom::element;
using simdjson::dom::element_type;

struct Cell {
  std::string json = "null";
  std::optional<double> number{};
  bool is_whole = false;
};

struct Row {
  std::vector<std::pair<std::string, Cell>> cells;

  const Cell* find(std::string_view name) const {
    const auto found =
        std::ranges::find_if(cells, [&](const auto& cell) { return cell.first == name; });
    return found == cells.end() ? nullptr : &found->second;
  }
};

// Times of both answers in one form, and at one place.
struct ShownTimes {
  std::int64_t shift_ns = 0;
  const std::optional<event::TimeZone>& zone;
};

std::string time_json(std::string_view text, const ShownTimes& times) {
  std::string json;
  const std::optional<std::int64_t> ns = event::try_time_expression(text, 0);
  if (!ns) {
    event::append_json_string(text, json);
    return json;
  }
  if (times.zone)
    json = local_time(*ns + times.shift_ns, *times.zone);
  else
    event::append_timestamp(*ns + times.shift_ns, json);
  return "\"" + json + "\"";
}

Cell cell_of(std::string_view name, element value, const ShownTimes& times) {
  Cell cell;
  std::string_view text;
  if (name == event::kTime && value.get(text) == simdjson::SUCCESS)
    cell.json = time_json(text, times);
  else
    cell.json = simdjson::minify(value);
  double number = 0;
  if (value.get(number) == simdjson::SUCCESS) cell.number = number;
  cell.is_whole = value.type() == element_type::INT64;
  return cell;
}

Result<std::vector<Row>> rows_of(std::string_view lines, const ShownTimes& times) {
  std::vector<Row> rows;
  simdjson::dom::parser parser;
  while (!lines.empty()) {
    const std::size_t end = std::min(lines.find('\n'), lines.size());
    simdjson::dom::object object;
    if (parser.parse(simdjson::padded_string(lines.substr(0, end))).get(object) !=
        simdjson::SUCCESS)
      return Error{ErrorCode::kCorruption, "a row of the answer cannot be read"};
    Row& row = rows.emplace_back();
    for (const auto& [name, value] : object)
      row.cells.emplace_back(name, cell_of(name, value, times));
    lines.remove_prefix(std::min(end + 1, lines.size()));
  }
  return rows;
}

void add_member(std::string_view name, std::string_view json, std::string& out) {
  out += out.empty() ? '{' : ',';
  event::append_json_string(name, out);
  out += ':';
  out += json;
}

std::string number_json(double number, bool is_whole) {
  constexpr double kExactMax = 9e15;
  if (is_whole && std::abs(number) < kExactMax)
    return std::to_string(static_cast<std::int64_t>(number));
  return fmt::format("{:.12g}", number);  // 0.3 - 0.2 is 0.1.
}

// With two decimals.
std::string percent_json(double change, double earlier) {
  constexpr double kHundredths = 10'000;
  return number_json(std::round(kHundredths * change / std::abs(earlier)) / 100, false);
}

// Rows with the columns that both answers have together.
class Comparison {
 public:
  Comparison(std::vector<Row> before, std::vector<Row> now, const AnswerColumns& columns)
      : before_(std::move(before)), now_(std::move(now)), counts_(columns.counts) {
    for (const auto* rows : {&now_, &before_})
      for (const Row& row : *rows) learn(row);
    const auto is_known = [this](const std::string& key) {
      return std::ranges::find(names_, key) != names_.end();
    };
    // A key that was renamed or dropped on the way says nothing.
    if (!columns.keys.empty() && std::ranges::all_of(columns.keys, is_known)) keys_ = columns.keys;
  }

  std::vector<std::string> rows() const {
    std::multimap<std::string, const Row*> unmatched;
    for (const Row& row : before_) unmatched.emplace(key_of(row), &row);
    std::vector<std::string> all;
    for (const Row& row : now_) {
      const auto match = unmatched.find(key_of(row));
      const Row* earlier = match == unmatched.end() ? nullptr : match->second;
      if (earlier != nullptr) unmatched.erase(match);
      all.push_back(joined(earlier, &row));
    }
    for (const Row& row : before_) {
      const auto [begin, end] = unmatched.equal_range(key_of(row));
      if (std::any_of(begin, end, [&](const auto& left) { return left.second == &row; }))
        all.push_back(joined(&row, nullptr));
    }
    return all;
  }

 private:
  void learn(const Row& row) {
    for (const auto& [name, cell] : row.cells) {
      if (std::ranges::find(names_, name) == names_.end()) names_.push_back(name);
      if (!cell.number && cell.json != "null") keys_.insert(name);
    }
  }

  std::string key_of(const Row& row) const {
    std::string key;
    for (const std::string& name : keys_) {
      const Cell* cell = row.find(name);
      key += (cell == nullptr ? "null" : cell->json) + "\n";
    }
    return key;
  }

  Cell value(const Row* row, const std::string& name) const {
    const Cell* cell = row == nullptr ? nullptr : row->find(name);
    if (cell != nullptr) return *cell;
    if (row == nullptr && counts_.contains(name))
      return {.json = "0", .number = 0, .is_whole = true};
    return {};
  }

  std::string joined(const Row* before, const Row* now) const {
    std::string json;
    for (const std::string& name : names_)
      if (keys_.contains(name))
        add_member(name, value(now != nullptr ? now : before, name).json, json);
    for (const std::string& name : names_) {
      if (keys_.contains(name)) continue;
      const Cell earlier = value(before, name);
      const Cell later = value(now, name);
      add_member(name + "_before", earlier.json, json);
      add_member(name, later.json, json);
      const bool known = earlier.number && later.number;
      const double change = known ? *later.number - *earlier.number : 0;
      add_member(name + "_change",
                 known ? number_json(change, earlier.is_whole && later.is_whole) : "null", json);
      add_member(name + "_percent",
                 known && *earlier.number != 0 ? percent_json(change, *earlier.number) : "null",
                 json);
    }
    return json + "}";
  }

  const std::vector<Row> before_;
  const std::vector<Row> now_;
  const std::set<std::string>& counts_;
  std::vector<std::string> names_;
  std::set<std::string> keys_;
};

struct ColumnsOfCommand {
  AnswerColumns& columns;

  void operator()(const spl2::StatsCommand& command) const {
    columns = {};
    for (const spl2::ByKey& key : command.by) columns.keys.insert(key.output);
    for (const spl2::Aggregate& aggregate : command.aggregates)
      if (aggregate.function == "count" || aggregate.function == "dc")
        columns.counts.insert(aggregate.output);
  }
  void operator()(const spl2::TimechartCommand& command) const {
    columns = {.keys = {std::string(event::kTime)}, .counts = {}};
    if (command.by && command.long_format) columns.keys.insert(command.by->output);
  }
  void operator()(const spl2::TopCommand& command) const {
    columns = {.keys = {command.by.begin(), command.by.end()}, .counts = {"count"}};
    columns.keys.insert(command.field);
  }
  template <typename Other>
  void operator()(const Other& /*command*/) const {}
};

}  // namespace

AnswerColumns answer_columns(const spl2::Query& query) {
  AnswerColumns columns;
  for (const spl2::Command& command : query.main->commands)
    std::visit(ColumnsOfCommand{columns}, command.node);
  return columns;
}

Result<std::vector<std::string>> compare_rows(const ComparedRows& rows,
                                              const AnswerColumns& columns) {
  std::vector<Row> before = TRY(rows_of(rows.before, {rows.shift_ns, rows.zone}));
  std::vector<Row> now = TRY(rows_of(rows.now, {0, rows.zone}));
  return Comparison(std::move(before), std::move(now), columns).rows();
}

}  // namespace lynxdb::cli
