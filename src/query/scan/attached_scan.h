// Attached fields (event/attached_fields.h) in a scan.
#pragma once

#include <span>
#include <string>

#include "data/event/attached_fields.h"
#include "query/scan/unit_reader.h"

namespace lynxdb::scan {

bool names_attached_values(std::span<const std::string> fields);

// The fields of a scan that reads all of them, with event::kAttachedNames if an export asks for it.
std::vector<std::string> all_fields_of(const UnitReader& reader, const UnitScan& scan);

// The word condition `word`, asked of `field` instead of `_raw`.
query::RowCondition word_in_field(const query::RowCondition& word, const std::string& field);

// Adds event::kAttachedValues to `batch`, which holds `rows` of the unit (null: all, as stored).
// Errors: the reader's.
Result<> add_attached_values(UnitReader& reader, const segment::RowIds* rows,
                             event::EventBatch& batch);

// Tells a word search that it reads events whose attached fields were not recorded.
void hint_at_older_events(const UnitScan& scan);

}  // namespace lynxdb::scan
