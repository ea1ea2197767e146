// A column of a row group for a reader that only matches patterns in it (encoding/text_windows.h).
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "platform/base/match_automaton.h"
#include "platform/base/result.h"
#include "storage/segment/row_group_codec.h"

namespace lynxdb::segment {

// The column `name` with the same nulls and a part of each text, in which the patterns of
// `automaton` have the same matches as in all of it. Null when the column is not there, or not
// stored as templates. `chunks`, `owner`, `rows` (null: all) and errors: as decode_row_group.
Result<event::ColumnPtr> decode_windows(std::span<const NamedChunk> chunks, const std::string& name,
                                        const base::MatchAutomaton& automaton,
                                        const event::Column::Owner& owner,
                                        const std::vector<std::uint32_t>* rows = nullptr);

}  // namespace lynxdb::segment
