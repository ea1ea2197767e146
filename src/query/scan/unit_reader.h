// The columns and indexes of one unit, whether it is a row group or a batch of the tail.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/engine/plan/row_condition.h"
#include "query/engine/transforms/row_mask.h"
#include "query/scan/unit_scan.h"

namespace lynxdb::scan {

// Belongs to one thread. Masks have a bit for each row as it is stored. Errors: the segment's.
class UnitReader {
 public:
  virtual ~UnitReader() = default;

  virtual std::size_t rows() const = 0;
  virtual std::vector<std::string> field_names() const = 0;
  // Whether any row has attached fields (attached_scan.h).
  virtual bool has_attached() const = 0;

  // Takes out the rows of other times, of indexes that are not wanted, and outside the window.
  virtual Result<> keep_within(const TimeRange& time, query::RowMask& mask) = 0;
  // The rows of the mask in the order in which they come out.
  virtual segment::RowIds in_order(const query::RowMask& mask) const = 0;
  // Takes out all but the first so many of these.
  virtual void keep_first(std::size_t count, query::RowMask& mask) const = 0;

  // Of all rows as they are stored, or of some in the order of in_order(). Fields that the unit
  // lacks are left out; kOffsetColumn and kPartitionColumn are fields, too.
  // So are the pseudo-fields of event/label_fields.h, which give the stored ones that they ask for.
  Result<event::EventBatch> read_all(std::span<const std::string> fields);
  Result<event::EventBatch> read(std::span<const std::string> fields, const segment::RowIds& rows);
  Result<event::EventBatch> read_in_order(std::span<const std::string> fields,
                                          const query::RowMask& mask);
  // Whether these fields are read about as fast for all rows as for some of them.
  bool is_cheap(std::span<const std::string> fields) const;

  // A row for each combination of the values that these fields have here. No rows unless they are
  // few, and known without reading any row.
  Result<event::EventBatch> combinations(std::span<const std::string> fields);

  // Whether, until drop_windows(), the field is read as parts of texts that will do for these
  // patterns: where that saves work for so many rows.
  virtual Result<bool> use_windows(const query::MatchedField& /*matched*/, std::size_t /*rows*/) {
    return false;
  }
  virtual void drop_windows(const std::string& /*field*/) {}

  // For a condition without parts: takes out rows that the indexes say cannot meet it.
  virtual void rule_out(const query::RowCondition& /*condition*/, query::RowMask& /*mask*/) {}
  // The same by what the encoded text says; rows that are sure to meet it move to `passing`.
  virtual Result<> settle(const query::RowCondition& /*condition*/, query::RowMask& /*mask*/,
                          query::RowMask& /*passing*/) {
    return {};
  }

 private:
  using Fields = std::span<const std::string>;

  // The functions above, without the pseudo-fields.
  virtual Result<event::EventBatch> stored_all(Fields fields) = 0;
  virtual Result<event::EventBatch> stored_rows(Fields fields, const segment::RowIds& rows) = 0;
  virtual Result<event::EventBatch> stored_in_order(Fields fields, const query::RowMask& mask) = 0;
  virtual Result<event::EventBatch> stored_combinations(Fields) { return event::EventBatch(); }
  virtual bool stored_is_cheap(Fields) const { return true; }

  std::vector<std::string> stored_fields(Fields fields) const;
  template <typename Read>
  Result<event::EventBatch> read_with(Fields fields, const Read& read_stored);

  mutable std::optional<std::vector<std::string>> field_names_;
};

// All arguments outlive the reader.
std::unique_ptr<UnitReader> open_row_group_reader(const Unit& unit, const UnitScan& scan,
                                                  UnitFindings& findings);
Result<std::unique_ptr<UnitReader>> open_tail_reader(const Unit& unit, const UnitScan& scan,
                                                     UnitFindings& findings);

}  // namespace lynxdb::scan
