#include "query/engine/field_summary.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>
#include <utility>

#include "platform/base/hash.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kTopValues = 10;

// Nobody asks for the most frequent times and whole texts.
bool wants_values(std::string_view name) {
  return name != event::kTime && name != event::kRaw && name != event::kId;
}

std::string_view type_name(const std::map<Type, std::uint64_t>& types) {
  const bool numbers = std::ranges::all_of(types, [](const auto& entry) {
    return entry.first == Type::kInt || entry.first == Type::kFloat;
  });
  if (numbers) return types.contains(Type::kFloat) ? "float" : "integer";
  if (types.size() > 1) return "string";
  if (types.contains(Type::kBool)) return "boolean";
  return types.contains(Type::kTimestamp) ? "datetime" : "string";
}

std::unique_ptr<AggregateStates> percentile(double p) {
  spl2::Aggregate aggregate;
  aggregate.function = "perc";
  aggregate.percentile = p;
  std::unique_ptr<AggregateStates> states = make_states(aggregate);
  states->resize(1);
  return states;
}

event::Value finished(const std::unique_ptr<AggregateStates>& states) {
  return states == nullptr ? event::Value() : states->current(0);
}

double rounded(double share) { return std::round(share * 10'000) / 10'000; }

}  // namespace

void FieldSummary::add(const event::EventBatch& batch) {
  events_ += batch.rows();
  for (const event::Field& field : batch.fields()) {
    if (field.column->null_count() == batch.rows()) continue;
    auto known = fields_.find(field.name);
    if (known == fields_.end()) {
      if (fields_.size() == kFieldsMax) {
        fields_left_out_ = true;
        continue;
      }
      known = fields_.emplace(field.name, OneField()).first;
      known->second.values_incomplete = !with_frequent_values_ || !wants_values(field.name);
    }
    add_column(known->second, *field.column, batch.sequence());
  }
}

void FieldSummary::add_column(OneField& field, const event::Column& column,
                              std::uint64_t sequence) {
  const std::uint64_t numbers = field.numbers;
  for (std::size_t row = 0; row < column.size(); ++row)
    if (!column.is_null(row)) add_value(field, column.view(row));
  if (field.numbers > numbers) add_percentiles(field, column, sequence);
}

void FieldSummary::add_value(OneField& field, event::ValueView value) {
  ++field.count;
  ++field.types[value.type()];
  if (value.type() != Type::kList) return add_scalar(field, value);
  for (std::size_t i = 0; i < value.list_size(); ++i) add_scalar(field, value.list_at(i));
}

// Texts of numbers are numbers, as for stats.
void FieldSummary::add_scalar(OneField& field, event::ValueView value) {
  count_text(field, value);
  if (value.type() == Type::kString) {
    const std::optional<event::ValueView> number = event::parse_number(value.as_string());
    if (!number) return field.measure.add(value.as_string());
    value = *number;
  }
  const bool number = value.type() == Type::kInt || value.type() == Type::kFloat;
  if (!number && value.type() != Type::kTimestamp) return;
  value = value.plain();  // Whoever comes first, min and max print alike.
  if (field.min.is_null() || event::sort_compare(value, field.min) < 0)
    field.min = value.to_value();
  if (field.max.is_null() || event::sort_compare(value, field.max) > 0)
    field.max = value.to_value();
  if (!number) return;
  ++field.numbers;
  field.sum += value.type() == Type::kInt ? static_cast<double>(value.as_int()) : value.as_float();
}

void FieldSummary::count_text(OneField& field, event::ValueView value) {
  // Known values are counted on even when there is no room for new ones.
  const bool counts = !field.values_incomplete || !field.values.empty();
  const bool looks_for_new = field.hashes.size() < kDistinctMax;
  if (!counts && !looks_for_new) return;
  const bool is_long = value.type() == Type::kString && value.as_string().size() > kValueBytesMax;
  text_.clear();
  if (!is_long) event::append_text(value, text_);
  if (looks_for_new) {
    const std::uint64_t hash = base::xxh3(is_long ? value.as_string() : text_);
    const auto place = std::ranges::lower_bound(field.hashes, hash);
    if (place == field.hashes.end() || *place != hash) field.hashes.insert(place, hash);
  }
  if (is_long) field.values_incomplete = true;
  if (is_long || !counts) return;
  const auto known = field.values.find(text_);
  if (known != field.values.end()) {
    ++known->second;
    return;
  }
  const bool room =
      field.values.size() < kValuesMax && values_ < kAllValuesMax && text_.size() <= kValueBytesMax;
  if (!room) {
    field.values_incomplete = true;
    return;
  }
  ++values_;
  field.values.emplace(text_, 1);
}

void FieldSummary::add_percentiles(OneField& field, const event::Column& column,
                                   std::uint64_t sequence) {
  if (field.p50 == nullptr) {
    field.p50 = percentile(50);
    field.p99 = percentile(99);
  }
  const std::vector<std::uint32_t> groups(column.size(), 0);
  RowOrigin origin;
  origin.sequence = sequence;
  field.p50->update(groups, &column, origin);
  field.p99->update(groups, &column, origin);
}

event::EventBatch FieldSummary::rows_of(std::vector<std::string> names) const {
  std::ranges::sort(names, [&](const std::string& a, const std::string& b) {
    const std::uint64_t count_a = fields_.find(a)->second.count;
    const std::uint64_t count_b = fields_.find(b)->second.count;
    return count_a != count_b ? count_a > count_b : a < b;
  });
  constexpr std::size_t kColumns = 10;
  constexpr std::array<std::string_view, kColumns> kNames = {
      "name", "type", "count", "coverage", "min", "max", "avg", "p50", "p99", "top_values"};
  std::array<event::ColumnBuilder, kColumns> columns;
  for (const std::string& name : names) {
    const OneField& field = fields_.find(name)->second;
    const double share = static_cast<double>(field.count) / static_cast<double>(events_);
    const event::Value avg =
        field.numbers == 0 ? event::Value()
                           : event::Value::floating(field.sum / static_cast<double>(field.numbers));
    std::vector<event::Value> values;
    for (const auto& [value, times] : frequent_values(name, kTopValues)) {
      std::string entry = "{\"value\":";
      event::append_json_string(value, entry);
      values.push_back(event::Value::string(entry + ",\"count\":" + std::to_string(times) + "}"));
    }
    const std::array<event::Value, kColumns> row = {
        event::Value::string(name),
        event::Value::string(std::string(type_name(field.types))),
        event::Value::integer(static_cast<std::int64_t>(field.count)),
        event::Value::floating(rounded(share)),
        field.min,
        field.max,
        avg,
        finished(field.p50),
        finished(field.p99),
        event::Value::list(std::move(values))};
    for (std::size_t i = 0; i < kColumns; ++i) columns[i].append(row[i]);
  }
  event::EventBatch batch(names.size());
  batch.set_ordered(true);
  for (std::size_t i = 0; i < kColumns; ++i) batch.set(kNames[i], columns[i].finish(), true);
  return batch;
}

std::vector<std::pair<std::string, std::uint64_t>> FieldSummary::frequent_values(
    const std::string& name, std::size_t count) const {
  const auto known = fields_.find(name);
  if (known == fields_.end()) return {};
  const auto& counts = known->second.values;
  std::vector<std::pair<std::string, std::uint64_t>> sorted(counts.begin(), counts.end());
  const auto more_frequent = [](const auto& a, const auto& b) {
    return a.second != b.second ? a.second > b.second : a.first < b.first;
  };
  const std::size_t size = std::min(sorted.size(), count);
  std::partial_sort(sorted.begin(), sorted.begin() + static_cast<std::ptrdiff_t>(size),
                    sorted.end(), more_frequent);
  sorted.resize(size);
  return sorted;
}

std::size_t FieldSummary::distinct(const std::string& name) const {
  const auto known = fields_.find(name);
  return known == fields_.end() ? 0 : known->second.hashes.size();
}

spl2::Measure FieldSummary::measure(const std::string& name) const {
  const auto known = fields_.find(name);
  return known == fields_.end() ? spl2::Measure::kNone : known->second.measure.result();
}

std::vector<std::string> FieldSummary::names() const {
  return std::ranges::to<std::vector>(std::views::keys(fields_));
}

std::vector<std::string> FieldSummary::hints() const {
  std::vector<std::string> hints;
  std::string incomplete;
  Hints of_percentiles;
  for (const auto& [name, field] : fields_) {
    if (field.p50 != nullptr) field.p50->hint_at_estimate(0, of_percentiles);
    if (!field.values_incomplete || !wants_values(name)) continue;
    incomplete += incomplete.empty() ? name : ", " + name;
  }
  if (!incomplete.empty() && with_frequent_values_)
    hints.push_back("top_values of fields with many values are estimates: " + incomplete);
  if (!of_percentiles.estimates().empty())
    hints.emplace_back("p50 and p99 of fields with many values are estimates");
  if (fields_left_out_)
    hints.push_back("more than " + std::to_string(kFieldsMax) + " fields; the rest is not shown");
  return hints;
}

}  // namespace lynxdb::query
