// The first few rows of several units, by the keys of a sort and then as events come. Only keys are
// read here: all other fields are fetched afterwards, for the rows that are left.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "platform/base/mutex.h"
#include "query/scan/unit_reader.h"
#include "query/sort/sort_keys.h"

namespace lynxdb::scan {

// Thread-safe. Holds the keys of limit.rows rows. Units go by their numbers: of rows that are equal
// in all else those of the lower number come first.
class BestRows {
 public:
  // `execution` outlives it.
  BestRows(query::ScanLimit limit, query::Execution& execution);

  // False when the unit's bounds say that all of its rows come behind those known.
  bool may_gain_from(const Unit& unit) const EXCLUDES(mutex_);
  // Errors: the reader's, kCancelled, kTimeout, kOutOfBudget.
  Result<> add(std::uint32_t unit, UnitReader& reader, const query::RowMask& rows) EXCLUDES(mutex_);

  std::map<std::uint32_t, segment::RowIds> rows_by_unit() const EXCLUDES(mutex_);

 private:
  std::shared_ptr<const event::EventBatch> worst() const EXCLUDES(mutex_);
  // Only keys that need no more than these stored `fields` mean anything.
  Result<event::EventBatch> keys_of(UnitReader& reader, std::span<const std::string> fields,
                                    const segment::RowIds& rows) const;
  // Drops most rows that lose by their first key, if that is a number, without reading the others.
  Result<> drop_losers(UnitReader& reader, segment::RowIds& rows) const EXCLUDES(mutex_);
  // Places in `keys`, ascending, of the rows that may be among the first.
  segment::RowIds best_of(const event::EventBatch& keys) const EXCLUDES(mutex_);
  Result<> merge(event::EventBatch rows) EXCLUDES(mutex_);

  const query::ScanLimit limit_;
  query::Execution& execution_;
  std::vector<spl2::SortKey> keys_;         // Of the sort.
  std::vector<spl2::SortKey> whole_order_;  // And what tells equal rows apart.
  std::vector<std::string> key_fields_;     // Stored ones.
  std::vector<std::string> first_key_fields_;

  mutable base::Mutex mutex_;
  event::EventBatch best_ GUARDED_BY(mutex_);
  // The last of them, once there are enough.
  std::shared_ptr<const event::EventBatch> worst_ GUARDED_BY(mutex_);
};

// Places in `units`: by the best value that the first key may have in each, unknown ones first.
std::vector<std::uint32_t> most_promising_first(std::span<const Unit> units,
                                                const query::ScanLimit& limit);

}  // namespace lynxdb::scan
