// Two whole numbers for the key of a transaction, which sort much faster than its text.
//
// Keys are numbered in order of arrival while a small part of the query's memory lasts: the events
// of a transaction are close in time, so they come nearly sorted then. Later keys have their
// fingerprints.
#pragma once

#include <array>
#include <span>

#include "query/execution/execution.h"
#include "query/groups/keys/key_table.h"

namespace lynxdb::query {

// Belongs to one thread.
class TransactionKeys {
 public:
  explicit TransactionKeys(Execution& execution);

  std::array<event::ColumnPtr, 2> of(std::span<const event::ColumnPtr> columns, std::size_t rows);

 private:
  std::uint32_t number_of(const KeyTable::Key& key);  // Or kNoCode.

  base::MemoryBudget memory_;
  KeyTable table_;
  bool is_full_ = false;
  RowKeys keys_;
};

}  // namespace lynxdb::query
