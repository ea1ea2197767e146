// What a row group says of a condition without parts before any value is decoded: by its bounds,
// its indexes, and its encoded text.
#pragma once

#include <string_view>

#include "platform/base/result.h"
#include "query/engine/plan/row_condition.h"
#include "query/scan/unit.h"

namespace lynxdb::scan {

// Windows of texts pay where at least one of so many rows is wanted.
inline constexpr std::size_t kRowsPerWindowed = 12;

// Null: no row has the field.
const segment::ColumnChunk* chunk_of(const Unit& unit, std::string_view field);
// Of strings: whether they have a dictionary with at most one entry for every two of them.
bool has_few_values(const Unit& unit, const segment::ColumnChunk& chunk);

// As UnitReader::rule_out and UnitReader::settle.
Result<> rule_out_by_indexes(const Unit& unit, const query::RowCondition& condition,
                             query::RowMask& mask);
Result<> settle_by_value_index(const Unit& unit, const query::RowCondition& condition,
                               query::RowMask& mask, query::RowMask& passing);
Result<> settle_by_encoded_text(const Unit& unit, segment::ParsedChunks& parsed,
                                const query::RowCondition& condition, query::RowMask& mask,
                                query::RowMask& passing);

}  // namespace lynxdb::scan
