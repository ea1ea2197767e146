#include "query/lookups/table_write.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <unordered_map>
#include <utility>

#include "platform/base/text_hash.h"
#include "query/execution/budget_error.h"

namespace lynxdb::lookups {
namespace {

using event::EventBatch;
using BatchVisitor = std::function<Result<>(const EventBatch&)>;

// The first `max` of them, with these columns.
Result<> visit_written_rows(const WrittenRows& rows, std::uint64_t max,
                            const std::vector<std::string>& columns, const BatchVisitor& visit) {
  const query::SourcePtr source = rows.open();
  for (std::uint64_t left = max == 0 ? rows.count : max; left > 0;) {
    const std::optional<EventBatch> batch = TRY(source->next());
    if (!batch) break;
    const std::size_t count = std::min<std::uint64_t>(left, batch->rows());
    TRY(visit(with_columns(with_columns(*batch, rows.columns), columns).slice(0, count)));
    left -= count;
  }
  return {};
}

// The new rows of `key_field`. Of several with one key, the last wins. Rows without a key are
// added.
class KeyedRows {
 public:
  KeyedRows(std::string key, base::MemoryBudget& budget)
      : key_(std::move(key)), budget_(budget), memory_(budget) {}

  Result<> add(const EventBatch& batch) {
    constexpr std::size_t kBytesPerKey = 96;
    parts_.push_back(batch);
    if (!memory_.resize(memory_.bytes() + batch.memory_bytes() + (kBytesPerKey * batch.rows())))
      return query::out_of_memory(budget_, "outputlookup");
    return {};
  }

  void finish() {
    rows_ = event::concat(std::exchange(parts_, {}));
    for (std::uint32_t row = 0; row < rows_.rows(); ++row)
      if (std::string key = key_of(rows_, row); !key.empty()) by_key_[std::move(key)].row = row;
  }

  // Puts each new row in the place of the first old row with its key, and drops the other ones.
  EventBatch replace_in(const EventBatch& old) {
    std::vector<std::uint32_t> picked;
    std::vector<std::uint32_t> replacements;
    for (std::uint32_t row = 0; row < old.rows(); ++row) {
      const auto found = by_key_.find(key_of(old, row));
      if (found == by_key_.end()) {
        picked.push_back(row);
      } else if (!std::exchange(found->second.is_written, true)) {
        picked.push_back(static_cast<std::uint32_t>(old.rows() + replacements.size()));
        replacements.push_back(found->second.row);
      }
    }
    if (replacements.empty()) return old.take(picked);
    return event::concat(std::array{old, rows_.take(replacements)}).take(picked);
  }

  EventBatch remaining() {
    std::vector<std::uint32_t> picked;
    for (std::uint32_t row = 0; row < rows_.rows(); ++row) {
      const auto found = by_key_.find(key_of(rows_, row));
      if (found == by_key_.end())
        picked.push_back(row);
      else if (!std::exchange(found->second.is_written, true))
        picked.push_back(found->second.row);
    }
    return rows_.take(picked);
  }

 private:
  struct Newest {
    std::uint32_t row = 0;
    bool is_written = false;
  };

  std::string key_of(const EventBatch& batch, std::size_t row) const {
    return event::text(batch.cell(key_, row));
  }

  const std::string key_;
  base::MemoryBudget& budget_;
  base::MemoryReservation memory_;
  std::vector<EventBatch> parts_;
  EventBatch rows_;
  std::unordered_map<std::string, Newest, base::TextHash> by_key_;
};

Result<std::vector<std::string>> next_columns(const WrittenRows& rows, const Table* current) {
  std::vector<std::string> columns;
  if (current != nullptr) columns = current->columns();
  if (rows.columns.size() <= kColumnsMax)
    for (const std::string& name : rows.columns)
      if (std::ranges::count(columns, name) == 0) columns.push_back(name);
  if (std::max(columns.size(), rows.columns.size()) > kColumnsMax)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("a table can have at most {} columns", kColumnsMax),
                 "choose some with table or fields"};
  if (rows.count > 0 && rows.columns.empty())
    return Error{ErrorCode::kInvalidArgument,
                 "the rows have no column to write: names that begin with _ are left out",
                 "rename them, as in: rename _raw AS line"};
  return columns;
}

}  // namespace

bool reads_current(const spl2::OutputLookupCommand& command, const WrittenRows& rows) {
  // An emptied table keeps its header.
  return command.append || (rows.count == 0 && rows.columns.empty());
}

bool makes_version(const spl2::OutputLookupCommand& command, const WrittenRows& rows, bool exists,
                   query::Hints& hints) {
  if (rows.count > 0) return true;
  const bool writes = exists ? command.override_if_empty && !command.append : command.create_empty;
  std::string_view outcome = exists ? "is unchanged" : "was not created";
  if (writes)
    outcome = exists ? "is now empty (override_if_empty=false would keep it)" : "is empty";
  hints.add(fmt::format("outputlookup got no rows: the table '{}' {}", command.table, outcome));
  return writes;
}

Result<> write_next_version(const spl2::OutputLookupCommand& command, const WrittenRows& rows,
                            const Table* current, TableSink& sink, query::Execution& execution) {
  const std::vector<std::string> columns = TRY(next_columns(rows, current));
  const BatchVisitor add = [&](const EventBatch& batch) -> Result<> {
    TRY(execution.cancellation.check());
    return sink.add(with_columns(batch, columns));
  };
  TRY(sink.begin(columns));
  const bool is_keyed = !command.key_field.empty();
  KeyedRows keyed(command.key_field, execution.memory);
  if (is_keyed) {
    if (rows.count > 0 && std::ranges::count(rows.columns, command.key_field) == 0)
      execution.hints.add(fmt::format(
          "outputlookup: no row has the key_field '{}', so all are added", command.key_field));
    TRY(visit_written_rows(rows, command.max, columns, std::bind_front(&KeyedRows::add, &keyed)));
    keyed.finish();
  }
  for (std::size_t block = 0; command.append && current != nullptr && block < current->blocks();
       ++block) {
    const EventBatch old = TRY(current->read(block, current->all_columns()));
    TRY(add(is_keyed ? keyed.replace_in(old) : old));
  }
  return is_keyed ? add(keyed.remaining()) : visit_written_rows(rows, command.max, columns, add);
}

Result<> copy_table(const Table& table, TableSink& sink, const query::Cancellation& cancellation) {
  TRY(sink.begin(table.columns()));
  for (std::size_t block = 0; block < table.blocks(); ++block) {
    TRY(cancellation.check());
    TRY(sink.add(TRY(table.read(block, table.all_columns()))));
  }
  return {};
}

}  // namespace lynxdb::lookups
