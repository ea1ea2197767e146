// Finds the events in an API response or export, whatever the order of its members. It builds on
// find_records().
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "data/input/json_records.h"

namespace lynxdb::input {

// As find_records(). An object with two of a time, a level and a message is always an event.
// `columns` are those of the previous page, for a page of rows that names none.
JsonRecords find_events(std::string_view text, bool is_no_more,
                        std::span<const std::string> columns = {});

// Whether `list` begins with a row of `{"field":...,"value":...}` pairs.
bool has_rows_of_pairs(std::string_view list);

// Appends a compact array as one line of JSON. It holds values in the order of `columns`, or
// `{"field":...,"value":...}` pairs if there are none.
void append_row(std::string_view row, std::span<const std::string> columns, std::string& out);

}  // namespace lynxdb::input
