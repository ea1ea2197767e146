#include "cli/terminal/json_rows.h"

#include <simdjson.h>

#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <unordered_set>
#include <utility>

#include "platform/base/text.h"

namespace lynxdb::cli {
namespace {

namespace ondemand = simdjson::ondemand;

// Numbers are read as the engine reads them: simdjson refuses integers beyond 64 bits. They print
// as the server wrote them.
event::ValueView number_value(std::string_view token) {
  token = base::trim_end(token, base::kBlanksAndNewlines);
  const std::optional<event::ValueView> number = event::parse_number(token);
  return number ? event::as_written(*number, token) : event::ValueView();
}

bool read_scalar(ondemand::value value, ondemand::json_type type, event::ValueView& out) {
  switch (type) {
    case ondemand::json_type::string: {
      std::string_view text;
      if (value.get_string().get(text) != simdjson::SUCCESS) return false;
      out = event::ValueView::string(text);
      return true;
    }
    case ondemand::json_type::number:
      out = number_value(value.raw_json_token());
      return true;
    case ondemand::json_type::boolean: {
      bool flag = false;
      if (value.get_bool().get(flag) != simdjson::SUCCESS) return false;
      out = event::ValueView::boolean(flag);
      return true;
    }
    case ondemand::json_type::null:
      return !value.is_null().error();
    case ondemand::json_type::array:
    case ondemand::json_type::object: {
      std::string_view json;
      if (simdjson::to_json_string(value).get(json) != simdjson::SUCCESS) return false;
      out = event::ValueView::string(base::trim_end(json, base::kBlanksAndNewlines));
      return true;
    }
  }
  return false;
}

bool read_value(ondemand::value value, std::deque<event::Value>& lists, event::ValueView& out) {
  ondemand::json_type type{};
  if (value.type().get(type) != simdjson::SUCCESS) return false;
  if (type != ondemand::json_type::array) return read_scalar(value, type, out);
  ondemand::array array;
  if (value.get_array().get(array) != simdjson::SUCCESS) return false;
  std::vector<event::Value> elements;
  for (auto item : array) {
    ondemand::value element;
    event::ValueView scalar;
    if (item.get(element) != simdjson::SUCCESS || element.type().get(type) != simdjson::SUCCESS ||
        !read_scalar(element, type, scalar))
      return false;
    elements.push_back(scalar.to_value());
  }
  out = lists.emplace_back(event::Value::list(std::move(elements)));
  return true;
}

// Where a built-in field stands among those of an event (event::print_order).
std::size_t builtin_rank(std::string_view name) {
  constexpr std::array<std::string_view, 7> kBuiltin = {
      event::kTime,       event::kRaw,   event::kId,  event::kSource,
      event::kSourcetype, event::kIndex, event::kHost};
  if (!name.starts_with('_') && name != event::kHost) return kBuiltin.size();
  return static_cast<std::size_t>(std::ranges::find(kBuiltin, name) - kBuiltin.begin());
}

using Row = std::vector<output::Cell>;

// The fields stand as those of events do, so that nobody put them in an order of their own.
bool is_event_order(const Row& row) {
  std::pair<std::size_t, std::string_view> before;
  for (std::size_t i = 0; i < row.size(); ++i) {
    const std::pair place(builtin_rank(row[i].name), row[i].name);
    if (i > 0 && place <= before) return false;
    before = place;
  }
  return true;
}

void remove_repeated(Row& row) {
  std::unordered_set<std::string_view> names;
  std::erase_if(row, [&](const output::Cell& cell) { return !names.insert(cell.name).second; });
}

// The fields of `row` stand in `order` one behind the other.
bool is_in_order(const Row& row, const std::vector<std::string>& order) {
  auto at = order.begin();
  for (const auto& [name, value] : row) {
    at = std::find(at, order.end(), name);
    if (at == order.end()) return false;
  }
  return true;
}

}  // namespace

struct JsonRows::Parser {
  ondemand::parser parser;
  std::string padded;
  std::deque<event::Value> lists;
};

JsonRows::JsonRows(OnBatch on_batch)
    : on_batch_(std::move(on_batch)), parser_(std::make_unique<Parser>()) {}
JsonRows::JsonRows(output::Writer& writer)
    : JsonRows([&writer](const event::EventBatch& batch) { return writer.write(batch); }) {
  if (writer.takes_rows()) row_writer_ = &writer;
}
JsonRows::~JsonRows() = default;

Result<> JsonRows::parse(std::string_view line) {
  static const Error kUnreadable{ErrorCode::kCorruption,
                                 "the server sent a row that is not a JSON object"};
  parser_->padded.assign(line);
  parser_->padded.append(simdjson::SIMDJSON_PADDING, '\0');
  const simdjson::padded_string_view json(parser_->padded.data(), line.size(),
                                          parser_->padded.size());
  ondemand::document document;
  ondemand::object object;
  if (parser_->parser.iterate(json).get(document) != simdjson::SUCCESS ||
      document.get_object().get(object) != simdjson::SUCCESS)
    return kUnreadable;
  row_.clear();
  parser_->lists.clear();
  for (auto item : object) {
    ondemand::field field;
    std::string_view name;
    event::ValueView value;
    if (std::move(item).get(field) != simdjson::SUCCESS ||
        field.unescaped_key().get(name) != simdjson::SUCCESS)
      return kUnreadable;
    if (!read_value(field.value(), parser_->lists, value)) return kUnreadable;
    row_.push_back({name, value});
  }
  return {};
}

Result<> JsonRows::add(std::string_view line) {
  TRY(parse(line));
  const bool is_event = is_event_order(row_);
  if (!is_event) remove_repeated(row_);
  if (row_writer_ != nullptr) return row_writer_->write_row(row_, is_event);
  if (rows_ >= kRowsMax || !fits()) TRY(flush());
  if (rows_ == 0) ordered_ = !is_event_order(row_);
  append_row();
  return {};
}

// Whether the row can be told apart from the others when it is printed from the same batch.
bool JsonRows::fits() const {
  if (rows_ == 0) return true;
  if (ordered_ ? !is_in_order(row_, order_) : !is_event_order(row_)) return false;
  for (const auto& [name, column] : columns_) {
    const auto cell = std::ranges::find(row_, name, &output::Cell::name);
    if (cell == row_.end() && column.was_null) return false;
    if (cell != row_.end() && cell->value.is_null() && column.was_absent) return false;
  }
  // A field that is null here and did not exist before.
  return std::ranges::all_of(row_, [this](const auto& cell) {
    return !cell.value.is_null() || columns_.contains(cell.name);
  });
}

void JsonRows::append_row() {
  for (auto& [name, value] : row_) {
    auto known = columns_.find(name);
    if (known == columns_.end()) {
      known = columns_.try_emplace(std::string(name)).first;
      known->second.values.append_nulls(rows_);
      known->second.was_absent = rows_ > 0;
      order_.emplace_back(name);
    }
    known->second.was_null = known->second.was_null || value.is_null();
    known->second.values.append(value);
  }
  ++rows_;
  for (auto& [name, column] : columns_) {
    if (column.values.size() == rows_) continue;
    column.values.append_null();
    column.was_absent = true;
  }
}

Result<> JsonRows::flush() {
  if (rows_ == 0) return {};
  event::EventBatch batch(rows_);
  for (const std::string& name : order_) {
    Column& column = columns_.find(name)->second;
    batch.set(name, column.values.finish(), column.was_null);
  }
  batch.set_ordered(ordered_);
  order_.clear();
  columns_.clear();
  rows_ = 0;
  return on_batch_(batch);
}

}  // namespace lynxdb::cli
