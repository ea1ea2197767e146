// Adds the values of attached fields (event/attached_fields.h) to a row group's text index.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "data/event/attached_fields.h"
#include "storage/segment/footer.h"
#include "storage/segment/text_index.h"

namespace lynxdb::segment {

// A column name without chunks. A footer lists it if every row was ingested at a feature level that
// records attached fields.
inline constexpr std::string_view kAttachedRecorded = "\x01\xffrecorded";

inline bool records_attached_fields(const Footer& footer) {
  return footer.column_named(kAttachedRecorded).has_value();
}

class AttachedIndexer {
 public:
  // `names` is the kAttachedNames column of `batch`.
  AttachedIndexer(const event::Column& names, const event::EventBatch& batch);

  // Call for each row in turn, after its `_raw` was added to `index`.
  void add(std::size_t row, TextIndexBuilder& index);

 private:
  // The latest value of a field, and in how many rows of the current block it was indexed.
  struct Run {
    event::ValueView value;
    std::size_t rows = 0;
    std::size_t last_row = 0;
  };

  event::AttachedFields attached_;
  std::vector<event::ColumnPtr> columns_;
  std::vector<Run> runs_;
};

}  // namespace lynxdb::segment
