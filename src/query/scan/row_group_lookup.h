// What a row group says of a condition without parts before any value is decoded: by its bounds
// and its encoded text.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "query/engine/plan/row_condition.h"
#include "query/scan/unit.h"

namespace lynxdb::scan {

// The text of so few rows is built at once: a search of it could only add a round of fetching.
inline constexpr std::size_t kRowsToBuild = 2;

// Null: no row has the field.
const segment::ColumnChunk* chunk_of(const Unit& unit, std::string_view field);
// Of strings: whether they have a dictionary with at most one entry for every two of them.
bool has_few_values(const Unit& unit, const segment::ColumnChunk& chunk);

// As UnitReader::combinations, UnitReader::rule_out and UnitReader::settle.
Result<event::EventBatch> value_combinations(const Unit& unit, std::span<const std::string> fields);
void rule_out_by_bounds(const Unit& unit, const query::RowCondition& condition,
                        query::RowMask& mask);
Result<> settle_by_encoded_text(const Unit& unit, segment::ParsedChunks& parsed,
                                const query::RowCondition& condition, query::RowMask& mask,
                                query::RowMask& passing);

}  // namespace lynxdb::scan
