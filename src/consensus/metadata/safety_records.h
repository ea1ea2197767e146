// Some records hide events or protect objects. If one cannot be decoded, whatever depends on it
// must stop: treating it as empty would show deleted events or delete needed objects.
// All errors here are kCorruption, and say what has stopped.
#pragma once

#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"

namespace lynxdb::metadata {

Error unreadable_record(const Record& record, std::string_view consequence);

Result<> check_pending_deletes(const State& state);
Result<> check_delete_receipts(const State& state);
Result<> check_lookup_tables(const State& state);
// Deletes and index drops, which decide what queries may see.
Result<> check_hiding_records(const State& state);
// Those, views and lookup tables: what a backup or restore must understand.
Result<> check_durable_records(const State& state);

// The first unreadable record of each kind that this module decodes.
std::vector<Error> unreadable_records(const State& state);

}  // namespace lynxdb::metadata
