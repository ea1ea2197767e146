// The rows that `transaction` gives, one per group of events.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "query/engine/operators/distinct_values.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Events of one transaction in time order: rows [begin, end) of each batch.
struct EventRange {
  std::shared_ptr<const event::EventBatch> batch;
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};

struct TransactionSummary {
  std::optional<std::int64_t> first_ns;  // Null when the events have no `_time`.
  std::optional<std::int64_t> last_ns;
  std::uint64_t events = 0;
  bool closed = true;
};

// Belongs to one thread.
class TransactionRows {
 public:
  // Keeps `command`, which must outlive it.
  explicit TransactionRows(const spl2::TransactionCommand& command);

  void add(const std::vector<EventRange>& events, const TransactionSummary& summary);
  std::size_t rows() const { return rows_; }
  std::size_t memory_bytes() const;
  // All rows added since the last take. They carry kOrdinalField of their first event.
  event::EventBatch take();

  // Of a column of packed fields (event::kPackedFields) in such rows, which holds the cells of all
  // their events: each field once, with the values that it would have had as a column.
  event::ColumnPtr merge_packed(const event::Column& cells);

  // _time, what transaction computes, the keys, _raw, then the other fields by name.
  event::EventBatch in_print_order(const event::EventBatch& batch) const;

 private:
  // The columns of the batch that the last transaction began in.
  struct Source {
    struct Field {
      std::string name;
      event::ColumnPtr values;
      event::ColumnBuilder* out = nullptr;  // Until a transaction has a value.
    };
    std::shared_ptr<const event::EventBatch> batch;
    std::vector<event::ColumnBuilder*> computed;  // In the order of leading_.
    std::vector<Field> of_first;                  // Of the first event: its number, the keys.
    std::vector<Field> others;
  };

  void read_from(const std::shared_ptr<const event::EventBatch>& batch);
  event::ColumnBuilder& column(const std::string& name);
  event::ColumnBuilder& column(Source::Field& field);
  void add_field(const std::string& name, const std::vector<EventRange>& events);
  void add_listed(const std::string& name, const std::vector<EventRange>& events);
  void add_joined(std::string_view name, std::string_view separator,
                  const std::vector<EventRange>& events);
  event::Value take_distinct();
  bool is_computed(const std::string& name) const;

  const spl2::TransactionCommand& command_;
  std::vector<std::string> key_fields_;
  std::vector<std::string> leading_;  // Columns in front, in order.
  std::map<std::string, event::ColumnBuilder> columns_;
  std::size_t rows_ = 0;
  Source source_;
  DistinctValues distinct_;
};

}  // namespace lynxdb::query
