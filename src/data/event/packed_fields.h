// Fields stored by row, in one hidden string column. A batch has a cell for every row and field;
// packed fields take memory only for their values, and move through a query as a single column.
//
// A packed cell is a run of entries, so two cells are united by joining their bytes. The bytes
// never leave the process, except in its spill files.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"

namespace lynxdb::event {

// These names are no UTF-8, so no event has them.
inline constexpr std::string_view kPackedFields = "\x01\xffpacked";
// A packed int that stands for fields which are still in the store. Unpacking leaves it out.
inline constexpr std::string_view kRowReference = "\x01\xffrow";

using FieldTest = std::function<bool(std::string_view name)>;

// Not `_time`, nor the hidden columns that the engine looks for by name.
bool can_pack(std::string_view name);
// Whether a field that so few of the rows have is cheaper packed.
inline bool is_sparse(std::size_t values, std::size_t rows) { return values * 8 < rows; }
// Whether so many sparse fields of so many rows waste enough to pack them.
bool is_worth_packing(std::size_t sparse_fields, std::size_t rows);

// Builds a kPackedFields column. Copies the values. Not thread-safe.
class FieldPacker {
 public:
  explicit FieldPacker(std::size_t rows) : rows_(rows) {}

  // The values of a column of all rows. Those of kPackedFields stay the entries that they are.
  void add(std::string_view name, const Column& column);
  void add(std::size_t row, std::string_view name, ValueView value);
  void add_cell(std::size_t row, std::string_view cell);
  // Each row has its entries in the order in which they were added.
  ColumnPtr finish() const;

 private:
  struct Part {
    std::size_t row = 0;
    std::size_t end = 0;  // In bytes_.
  };

  std::size_t rows_;
  std::string bytes_;
  std::vector<Part> parts_;
};

// Empty for a null.
std::string_view packed_cell(const Column& packed, std::size_t row);
// Strings are borrowed from `cell`; other values last for the call.
void for_each_packed(std::string_view cell,
                     const std::function<void(std::string_view name, ValueView value)>& visit);

// Moves the fields that `packs` picks into kPackedFields, as far as can_pack() allows.
EventBatch pack_fields(EventBatch batch, const FieldTest& packs);
// As concat(), but packs the fields that would be mostly empty, except for those that `keeps`.
EventBatch concat_packing(std::vector<EventBatch> parts, const FieldTest& keeps);

// Gives the rows of a batch with their packed fields as columns again, in pieces whose empty cells
// take at most `bytes_max` or 8 MB. No cell may hold a name twice. Not thread-safe.
class FieldUnpacker {
 public:
  FieldUnpacker() = default;
  FieldUnpacker(EventBatch batch, std::size_t bytes_max);

  bool empty() const { return next_ == batch_.rows(); }
  // At least one row, unless empty(). A batch without packed fields comes whole.
  EventBatch take();

 private:
  EventBatch batch_;
  ColumnPtr packed_;
  std::size_t bytes_max_ = 0;
  std::size_t next_ = 0;
};

}  // namespace lynxdb::event
