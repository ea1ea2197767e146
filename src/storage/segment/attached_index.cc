#include "storage/segment/attached_index.h"

#include <algorithm>

#include "storage/segment/text_index_format.h"

namespace lynxdb::segment {
namespace {

void index_value(event::ValueView value, TextIndexBuilder& index) {
  if (value.type() == event::Type::kString) {
    index.extend(value.as_string());
  } else if (value.type() == event::Type::kList) {
    for (std::size_t i = 0; i < value.list_size(); ++i) index_value(value.list_at(i), index);
  } else if (!value.is_null()) {
    index.extend(event::text(value));
  }
}

bool is_same_string_or_int(event::ValueView a, event::ValueView b) {
  if (a.type() != b.type()) return false;
  if (a.type() == event::Type::kString) return a.as_string() == b.as_string();
  return a.type() == event::Type::kInt && a.as_int() == b.as_int();
}

}  // namespace

AttachedIndexer::AttachedIndexer(const event::Column& names, const event::EventBatch& batch)
    : attached_(names), columns_(attached_.columns_in(batch)), runs_(columns_.size()) {}

void AttachedIndexer::add(std::size_t row, TextIndexBuilder& index) {
  if (row % kBlockRows == 0) std::ranges::fill(runs_, Run{});
  for (const std::uint32_t field : attached_.of(row)) {
    if (columns_[field] == nullptr) continue;
    const event::ValueView value = columns_[field]->view(row);
    Run& run = runs_[field];
    // Labels repeat. Once a value has too many rows to list, the index only knows its block.
    if (!is_same_string_or_int(run.value, value))
      run = {.value = value};
    else if (run.rows > kListRowsMax || run.last_row == row)
      continue;
    ++run.rows;
    run.last_row = row;
    index_value(value, index);
  }
}

}  // namespace lynxdb::segment
