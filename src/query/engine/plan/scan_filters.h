// The filters that a pipeline begins with, one by one, for sources that can skip by them.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "query/engine/plan/rewrite.h"
#include "query/execution/scan_request.h"

namespace lynxdb::query {

// The conditions that every event must meet to pass the leading search, where and regex commands:
// their ANDed parts, each for itself. Parts that cannot be compiled are left out.
std::vector<ScanFilter> scan_filters(const PlannedCommands& commands, std::int64_t now_ns);

// Whether no part of this condition of `where` is left out. Those of a search never are.
bool has_all_parts_as_filters(const spl2::Expr& condition, std::int64_t now_ns);

// What a source has to read for these.
std::set<std::string> stored_fields(const FieldSet& read);
std::vector<std::string> stored_list(const FieldSet& read);

// Of a descriptor that filters and declares the fields it reads.
std::optional<ScanFilter> descriptor_filter(const spl2::Command& command, std::int64_t now_ns);

}  // namespace lynxdb::query
