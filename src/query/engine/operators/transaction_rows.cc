#include "query/engine/operators/transaction_rows.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "data/event/packed_fields.h"
#include "query/engine/rows/ordinal.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kDuration = "duration";
constexpr std::string_view kEventCount = "eventcount";
constexpr std::string_view kEarliest = "earliest_time";
constexpr std::string_view kLatest = "latest_time";
constexpr std::string_view kClosed = "closed";
constexpr std::size_t kComputedColumns = 6;  // These and _time.

event::ValueView timestamp_or_null(std::optional<std::int64_t> ns) {
  return ns ? event::ValueView::timestamp(*ns) : event::ValueView();
}

event::ValueView duration_of(const TransactionSummary& summary) {
  if (!summary.first_ns || !summary.last_ns) return {};
  return event::ValueView::floating(static_cast<double>(*summary.last_ns - *summary.first_ns) /
                                    1e9);
}

// With rules=splunk, the first event may lack a key that others have.
event::Value first_key_value(const std::string& name, const std::vector<EventRange>& events) {
  for (const EventRange& range : events) {
    const event::ColumnPtr values = resolve_field(*range.batch, name);
    for (std::uint32_t row = range.begin; row < range.end; ++row)
      if (!values->is_null(row)) return values->value(row);
  }
  return {};
}

std::set<std::string> key_fields_of(const std::vector<EventRange>& events) {
  std::set<std::string> names;
  for (const EventRange& range : events)
    for (const event::Field& field : range.batch->fields()) names.insert(field.name);
  names.erase(std::string(event::kPackedFields));
  return names;
}

}  // namespace

// A key that has the name of a computed column groups events, but that column is the computed one.
TransactionRows::TransactionRows(const spl2::TransactionCommand& command) : command_(command) {
  for (const std::string_view name :
       {event::kTime, kDuration, kEventCount, kEarliest, kLatest, kClosed})
    leading_.emplace_back(name);
  for (const std::string& key : command.fields) {
    if (key == event::kRaw || is_computed(key)) continue;
    key_fields_.push_back(key);
    leading_.push_back(key);
  }
  leading_.emplace_back(event::kRaw);
}

bool TransactionRows::is_computed(const std::string& name) const {
  return name == kOrdinalField || name == kSecondOrdinalField || name == kThirdOrdinalField ||
         std::find(leading_.begin(), leading_.end(), name) != leading_.end();
}

// Rows before the first value of a column are null.
event::ColumnBuilder& TransactionRows::column(const std::string& name) {
  event::ColumnBuilder& builder = columns_[name];
  builder.append_nulls(rows_ - builder.size());
  return builder;
}

event::ColumnBuilder& TransactionRows::column(Source::Field& field) {
  if (field.out == nullptr) field.out = &columns_[field.name];
  if (field.out->size() < rows_) field.out->append_nulls(rows_ - field.out->size());
  return *field.out;
}

void TransactionRows::read_from(const std::shared_ptr<const event::EventBatch>& batch) {
  source_ = {batch, {}, {{kOrdinalField, *batch->find(kOrdinalField)}}, {}};
  for (const std::string& name : std::span(leading_).first(kComputedColumns))
    source_.computed.push_back(&column(name));
  for (const std::string& key : key_fields_)
    source_.of_first.push_back({key, resolve_field(*batch, key)});
  for (const event::Field& field : batch->fields())
    if (!is_computed(field.name) && field.name != event::kPackedFields)
      source_.others.push_back({field.name, field.column});
}

void TransactionRows::add(const std::vector<EventRange>& events,
                          const TransactionSummary& summary) {
  const EventRange& first = events.front();
  if (source_.batch != first.batch) read_from(first.batch);
  const std::array<event::ValueView, kComputedColumns> computed = {
      timestamp_or_null(summary.first_ns),
      duration_of(summary),
      event::ValueView::integer(static_cast<std::int64_t>(summary.events)),
      timestamp_or_null(summary.first_ns),
      timestamp_or_null(summary.last_ns),
      event::ValueView::boolean(summary.closed)};
  for (std::size_t i = 0; i < computed.size(); ++i) source_.computed[i]->append(computed[i]);
  for (Source::Field& field : source_.of_first) {
    if (command_.as_splunk && field.values->is_null(first.begin))
      column(field).append(first_key_value(field.name, events));
    else
      column(field).append(field.values->view(first.begin));
  }
  add_joined(event::kRaw, "\n", events);
  add_joined(event::kPackedFields, "", events);
  if (events.size() == 1 && !command_.lists_all && command_.listed.empty()) {
    for (Source::Field& field : source_.others) {
      for (std::uint32_t row = first.begin; row < first.end; ++row)
        distinct_.add(field.values->view(row));
      if (const event::Value value = take_distinct(); !value.is_null()) column(field).append(value);
    }
  } else {
    for (const std::string& name : key_fields_of(events)) {
      const bool is_listed = (command_.lists_all && !name.starts_with('_')) ||
                             std::ranges::count(command_.listed, name) > 0;
      if (!is_computed(name)) is_listed ? add_listed(name, events) : add_field(name, events);
    }
  }
  ++rows_;
}

event::Value TransactionRows::take_distinct() {
  event::Value value = distinct_.take();
  if (!command_.as_splunk || value.type() != event::Type::kList) return value;
  std::vector<event::Value> elements = value.as_list();
  sort_as_text(elements);
  return event::Value::list(std::move(elements));
}

void TransactionRows::add_joined(std::string_view name, std::string_view separator,
                                 const std::vector<EventRange>& events) {
  std::string joined;
  bool any = false;
  for (const EventRange& range : events) {
    const event::ColumnPtr* texts = range.batch->find(name);
    for (std::uint32_t row = range.begin; texts != nullptr && row < range.end; ++row) {
      if ((*texts)->is_null(row)) continue;
      if (any) joined += separator;
      any = true;
      event::append_text((*texts)->view(row), joined);
    }
  }
  if (any) column(std::string(name)).append_string(joined);
}

event::ColumnPtr TransactionRows::merge_packed(const event::Column& cells) {
  event::FieldPacker merged(cells.size());
  for (std::size_t row = 0; row < cells.size(); ++row) {
    std::map<std::string_view, std::vector<event::Value>> fields;
    event::for_each_packed(event::packed_cell(cells, row), [&](auto name, auto value) {
      if (name != event::kRowReference) fields[name].push_back(value.to_value());
    });
    for (const auto& [name, values] : fields) {
      for (const event::Value& value : values) distinct_.add(value);
      merged.add(row, name, take_distinct());
    }
  }
  return merged.finish();
}

void TransactionRows::add_field(const std::string& name, const std::vector<EventRange>& events) {
  for (const EventRange& range : events) {
    const event::ColumnPtr* values = range.batch->find(name);
    for (std::uint32_t row = range.begin; values != nullptr && row < range.end; ++row)
      distinct_.add((*values)->view(row));
  }
  const event::Value value = take_distinct();
  if (!value.is_null()) column(name).append(value);
}

void TransactionRows::add_listed(const std::string& name, const std::vector<EventRange>& events) {
  std::vector<event::Value> values;
  bool has_value = false;
  for (const EventRange& range : events) {
    const event::ColumnPtr* source = range.batch->find(name);
    for (std::uint32_t row = range.begin; row < range.end; ++row) {
      const bool is_null = source == nullptr || (*source)->is_null(row);
      has_value = has_value || !is_null;
      values.push_back(is_null ? event::Value::string(command_.null_text) : (*source)->value(row));
    }
  }
  if (has_value) column(name).append(event::Value::list(std::move(values)));
}

std::size_t TransactionRows::memory_bytes() const {
  std::size_t bytes = 0;
  for (const auto& [name, builder] : columns_) bytes += builder.memory_bytes();
  return bytes;
}

event::EventBatch TransactionRows::take() {
  event::EventBatch batch(rows_);
  for (auto& [name, builder] : columns_) {
    builder.append_nulls(rows_ - builder.size());
    const bool named = name != kOrdinalField && is_computed(name) && name != event::kRaw;
    batch.set(name, builder.finish(), named);
  }
  batch.set_ordered(true);
  columns_.clear();
  source_ = {};
  rows_ = 0;
  return batch;
}

event::EventBatch TransactionRows::in_print_order(const event::EventBatch& batch) const {
  std::vector<event::Field> others;
  event::EventBatch ordered(batch.rows());
  for (const std::string& name : leading_) {
    if (const std::optional<std::size_t> i = batch.index_of(name))
      ordered.set(name, batch.fields()[*i].column, batch.fields()[*i].named);
  }
  for (const event::Field& field : batch.fields())
    if (!is_computed(field.name)) others.push_back(field);
  std::sort(others.begin(), others.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  for (const event::Field& field : others) ordered.set(field.name, field.column, field.named);
  ordered.set_ordered(true);
  ordered.set_sequence(batch.sequence());
  return ordered;
}

}  // namespace lynxdb::query
