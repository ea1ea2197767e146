#include "cli/diff/compared_rows.h"

#include <fmt/format.h>
#include <simdjson.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "data/event/event_batch.h"
#include "data/event/json_writer.h"
#include "data/event/time/time_expression.h"
#include "data/event/value.h"
#include "query/spl2/descriptor.h"

namespace lynxdb::cli {
namespace {

using simdjson::dom::element;
using simdjson::dom::element_type;

struct Cell {
  std::string json = "null";
  std::optional<double> number{};
  bool is_whole = false;
  std::optional<std::int64_t> time_ns{};  // Of `_time`, as it is shown.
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

Cell time_cell(std::string_view text, const ShownTimes& times) {
  Cell cell{.json = "", .time_ns = event::try_time_expression(text, 0)};
  if (!cell.time_ns) {
    event::append_json_string(text, cell.json);
    return cell;
  }
  *cell.time_ns += times.shift_ns;
  if (times.zone)
    cell.json = output::local_time(*cell.time_ns, *times.zone);
  else
    event::append_timestamp(*cell.time_ns, cell.json);
  cell.json = "\"" + cell.json + "\"";
  return cell;
}

Cell cell_of(std::string_view name, element value, const ShownTimes& times) {
  std::string_view text;
  if (name == event::kTime && value.get(text) == simdjson::SUCCESS) return time_cell(text, times);
  Cell cell{.json = simdjson::minify(value)};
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
      return Error{ErrorCode::kCorruption, "a row of the response cannot be read"};
    Row& row = rows.emplace_back();
    for (const auto& [name, value] : object)
      row.cells.emplace_back(name, cell_of(name, value, times));
    lines.remove_prefix(std::min(end + 1, lines.size()));
  }
  return rows;
}

std::vector<std::int64_t> bucket_starts(const std::vector<Row>& rows) {
  std::set<std::int64_t> starts;
  for (const Row& row : rows)
    if (const Cell* cell = row.find(event::kTime); cell != nullptr && cell->time_ns)
      starts.insert(*cell->time_ns);
  return {starts.begin(), starts.end()};
}

// Where the ranges are no whole number of buckets apart: how far the earlier buckets are from the
// nearest later ones.
std::int64_t distance_to_buckets(const std::vector<Row>& before, const std::vector<Row>& now) {
  const std::vector<std::int64_t> earlier = bucket_starts(before);
  const std::vector<std::int64_t> later = bucket_starts(now);
  const auto meets = [&](std::int64_t start) { return std::ranges::binary_search(later, start); };
  if (earlier.empty() || later.empty() || std::ranges::any_of(earlier, meets)) return 0;
  std::vector<std::int64_t> lengths;
  for (const auto* starts : {&earlier, &later})
    for (std::size_t i = 1; i < starts->size(); ++i)
      lengths.push_back((*starts)[i] - (*starts)[i - 1]);
  if (lengths.empty()) return 0;
  std::ranges::sort(lengths);  // The median: not all days have 24 hours.
  const std::int64_t length = lengths[lengths.size() / 2];
  const std::int64_t past = ((earlier.front() - later.front()) % length + length) % length;
  return past < length - past ? -past : length - past;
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
      : before_(std::move(before)), now_(std::move(now)), columns_(columns) {
    for (const auto* rows : {&now_, &before_})
      for (const Row& row : *rows) learn(row);
    const auto is_known = [this](const std::string& key) {
      return std::ranges::find(names_, key) != names_.end();
    };
    // A key that was renamed or dropped on the way says nothing.
    if (!columns.keys.empty() && std::ranges::all_of(columns.keys, is_known))
      keys_ = columns.keys;
    else if (!columns.is_total || before_.size() > 1 || now_.size() > 1)
      keys_ = texts_;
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
      if (!cell.number && cell.json != "null") texts_.insert(name);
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

  // `row`: one of `answer`, or null.
  Cell value(const std::vector<Row>& answer, const Row* row, const std::string& name) const {
    const Cell* cell = row == nullptr ? nullptr : row->find(name);
    if (cell != nullptr) return *cell;
    if (row == nullptr && answer.size() >= columns_.rows_max) return {};
    const auto has = [&](std::string_view column) {
      return !answer.empty() && answer.front().find(column) != nullptr;
    };
    const bool is_zero = columns_.counts_series ? has(name) || !has("OTHER")
                                                : row == nullptr && columns_.counts.contains(name);
    return is_zero ? Cell{.json = "0", .number = 0, .is_whole = true} : Cell{};
  }

  std::string joined(const Row* before, const Row* now) const {
    event::JsonObject json;
    for (const std::string& name : names_)
      if (keys_.contains(name)) {
        const Cell* key = (now != nullptr ? now : before)->find(name);
        json.name(name).raw(key != nullptr ? key->json : "null");
      }
    for (const std::string& name : names_) {
      if (keys_.contains(name)) continue;
      const Cell earlier = value(before_, before, name);
      const Cell later = value(now_, now, name);
      json.name(name + "_before").raw(earlier.json);
      json.name(name).raw(later.json);
      if (texts_.contains(name)) continue;
      const bool known = earlier.number && later.number;
      const double change = known ? *later.number - *earlier.number : 0;
      json.name(name + "_change")
          .raw(known ? number_json(change, earlier.is_whole && later.is_whole) : "null");
      json.name(name + "_percent")
          .raw(known && *earlier.number != 0 ? percent_json(change, *earlier.number) : "null");
    }
    return json.finish();
  }

  const std::vector<Row> before_;
  const std::vector<Row> now_;
  const AnswerColumns& columns_;
  std::vector<std::string> names_;
  std::set<std::string> texts_;  // Columns with anything but numbers.
  std::set<std::string> keys_;
};

bool is_count(const spl2::Aggregate& aggregate) {
  return aggregate.function == "count" || aggregate.function == "dc" ||
         aggregate.function == "estdc";
}

template <typename T, typename... Kinds>
constexpr bool kIsAnyOf = (std::is_same_v<T, Kinds> || ...);

struct ColumnsOfCommand {
  AnswerColumns& columns;

  void operator()(const spl2::StatsCommand& command) const {
    columns = {.keys = {}, .counts = {}, .is_total = command.by.empty()};
    for (const spl2::ByKey& key : command.by) columns.keys.insert(key.output);
    add_counts(command.aggregates);
  }
  void operator()(const spl2::TimechartCommand& command) const {
    columns = {.keys = {std::string(event::kTime)}, .counts = {}, .has_buckets = command.fill};
    if (!command.by)
      add_counts(command.aggregates);
    else if (command.long_format)
      columns.keys.insert(command.by->output);
    else
      columns.counts_series = (command.use_other || command.limit == 0) &&
                              std::ranges::all_of(command.aggregates, is_count);
  }
  void operator()(const spl2::TopCommand& command) const {
    columns = {.keys = {command.by.begin(), command.by.end()}, .counts = {"count"}};
    columns.keys.insert(command.field);
    if (command.limit > 0) columns.rows_max = command.limit;
  }
  void operator()(const spl2::PatternsCommand& command) const {
    columns = {.keys = {command.by.begin(), command.by.end()}, .counts = {"count"}};
    columns.keys.insert("pattern");
  }
  void operator()(const spl2::FacetsCommand& command) const {
    columns = {.keys = {"field", "value"}, .counts = {"count"}};
    if (command.limit > 0) columns.rows_max = command.limit;
  }
  void operator()(const spl2::RenameCommand& command) const {
    for (std::set<std::string>* names : {&columns.keys, &columns.counts}) {
      std::set<std::string> renamed;
      for (const auto& pair : command.pairs)
        if (names->erase(pair.from) > 0) renamed.insert(pair.to);
      for (const auto& pair : command.pairs) names->erase(pair.to);
      names->merge(renamed);
    }
  }
  void operator()(const spl2::EvalCommand& command) const {
    for (const auto& assignment : command.assignments) columns.counts.erase(assignment.field);
    columns.counts_series = false;
  }
  template <typename Other>
  void operator()([[maybe_unused]] const Other& command) const {
    if constexpr (kIsAnyOf<Other, spl2::HeadCommand, spl2::TailCommand>) {
      columns.rows_max = std::min(columns.rows_max, command.count);
    } else if constexpr (kIsAnyOf<Other, spl2::SearchCommand, spl2::WhereCommand,
                                  spl2::RegexCommand, spl2::DedupCommand, spl2::JoinCommand>) {
      columns.rows_max = 0;
      columns.has_buckets = columns.counts_series = false;
    } else if constexpr (!kIsAnyOf<Other, spl2::SortCommand, spl2::ReverseCommand>) {
      columns.counts_series = false;
    }
  }

  void add_counts(const std::vector<spl2::Aggregate>& aggregates) const {
    for (const spl2::Aggregate& aggregate : aggregates)
      if (is_count(aggregate)) columns.counts.insert(aggregate.output);
  }
};

}  // namespace

AnswerColumns answer_columns(const spl2::Query& query) {
  AnswerColumns columns;
  for (const spl2::Command& command : query.main->commands) {
    if (const auto* pivot = spl2::arguments_of<spl2::XyseriesCommand>(command))
      columns = {.keys = {pivot->x}, .counts = {}};
    else
      std::visit(ColumnsOfCommand{columns}, command.node);
  }
  return columns;
}

Result<std::vector<std::string>> compare_rows(const ComparedRows& rows,
                                              const AnswerColumns& columns) {
  std::vector<Row> before = TRY(rows_of(rows.before, {rows.shift_ns, rows.zone}));
  std::vector<Row> now = TRY(rows_of(rows.now, {0, rows.zone}));
  if (const std::int64_t distance = columns.has_buckets ? distance_to_buckets(before, now) : 0;
      distance != 0)
    before = TRY(rows_of(rows.before, {rows.shift_ns + distance, rows.zone}));
  return Comparison(std::move(before), std::move(now), columns).rows();
}

}  // namespace lynxdb::cli
