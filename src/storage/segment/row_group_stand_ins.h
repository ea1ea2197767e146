// A column of a row group for a reader that only wants the patterns of its texts.
#pragma once

#include <span>
#include <string>

#include "platform/base/result.h"
#include "storage/segment/row_group_codec.h"

namespace lynxdb::segment {

// The column `name` as a dictionary with few entries. Each row has a text with the same template,
// root exception and inner message template as its own (data/patterns/stand_ins.h). Values that
// cannot change these are made up instead of being read. Null when the column is not there or is
// not stored as templates. `chunks`, `owner` and errors: as decode_row_group.
Result<event::ColumnPtr> decode_stand_ins(std::span<const NamedChunk> chunks,
                                          const std::string& name,
                                          const event::Column::Owner& owner);

}  // namespace lynxdb::segment
