// What LogQL's parsers would find in a line, from the event's columns (data/event/line_fields.h).
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "data/event/line_fields.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::query {

// Spelling requests (data/event/label_fields.h) for the columns that stand in for `fields`.
std::vector<std::string> requests_for(std::span<const event::LineField> fields);
// Whether one of `requests`, which may also be plain names, asks for `field`.
bool is_requested(std::string_view field, std::span<const std::string> requests);

// In a row without doubts about `parsed`, a label that is not empty has the text of a field that
// `requests` ask for.
struct LabelOrigin {
  std::vector<std::string> requests;
  std::vector<event::LineField> parsed;
};
// Of `label` after `stages`. Nullopt if it can have other values.
std::optional<LabelOrigin> origin_of(const std::string& label, std::span<const logql::Stage> stages,
                                     std::span<const std::string> stream_labels);

// The number that LogQL reads in the text of an int or a float. Nullopt for other values.
inline std::optional<double> plain_number(event::ValueView value) {
  if (value.type() == event::Type::kInt) return static_cast<double>(value.as_int());
  return value.type() == event::Type::kFloat ? std::optional(value.as_float()) : std::nullopt;
}

// Borrows its arguments. Belongs to one thread.
class StoredLine {
 public:
  // `request` is the known_lines_request() for `fields`. If the batch lacks it, no row is known.
  StoredLine(std::span<const event::LineField> fields, const std::string& request,
             const event::EventBatch& batch);

  bool knows(std::size_t row) const { return notes_ != nullptr && !notes_->is_null(row); }
  bool knows_all() const { return notes_ != nullptr && !notes_->has_nulls(); }
  // Of a known row, for logql::Entry::line_fields. Valid until the next call.
  std::span<const std::optional<std::string_view>> read(std::size_t row, event::Arena& arena);

 private:
  struct Place {
    std::vector<const event::Column*> columns{};
    bool is_absent = false;  // By last_notes_.
  };

  std::span<const event::LineField> fields_;
  event::ColumnPtr notes_;
  std::optional<std::string_view> last_notes_;
  std::vector<Place> places_;
  std::vector<std::optional<std::string_view>> values_;
};

}  // namespace lynxdb::query
