// The rows of a join's result, put together from rows of both sides.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "data/event/event_batch.h"

namespace lynxdb::query {

// The columns that one side of a join named: rows without a partner on that side print them, too,
// as null. Branches of that side (append, multisearch) may have named some of them each.
class NamedColumns {
 public:
  void see(const event::EventBatch& batch);
  // Names them for the rows where `partners` is null; those that the batch lacks become null
  // columns at its end.
  void name_where_alone(event::EventBatch& batch, const event::Column& partners) const;
  // So many rows that have nothing but these columns, all null.
  event::EventBatch null_rows(std::size_t rows) const;

 private:
  std::vector<std::string> names_;  // In order of appearance.
};

// Adds fields of the same rows. Where the batch has one of that name its values stay, its nulls are
// filled, and a row prints it as null if either of them says so.
void merge_fields(event::EventBatch& batch, std::span<const event::Field> others,
                  bool others_win = false);

// Row i of `left` gets those fields of right row right_rows[i] that are null in it, or with
// `overwrite` all that have a value. event::kNoRow gives null.
event::EventBatch combine(event::EventBatch left, const event::EventBatch& right,
                          std::span<const std::uint32_t> right_rows, bool overwrite);

}  // namespace lynxdb::query
