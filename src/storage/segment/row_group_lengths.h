// A column of a row group for a reader that only asks how long its texts are, or where
// there are none.
#pragma once

#include <span>
#include <string>

#include "platform/base/result.h"
#include "storage/segment/row_group_codec.h"

namespace lynxdb::segment {

// The column `name` with the same nulls, and as many blanks as each text has characters. Null when
// the column is not there, is not stored as templates, or has a very long text. `chunks`, `owner`
// and errors: as decode_row_group.
Result<event::ColumnPtr> decode_blanks(std::span<const NamedChunk> chunks, const std::string& name,
                                       const event::Column::Owner& owner);

// The null rows of the column `name`, which must have `rows` rows of strings.
Result<event::NullBitmap> decode_null_texts(std::span<const NamedChunk> chunks,
                                            const std::string& name, std::size_t rows,
                                            const event::Column::Owner& owner);

}  // namespace lynxdb::segment
