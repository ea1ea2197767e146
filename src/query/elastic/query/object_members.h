// `_exists_:kubernetes` asks about an object, but only its members are stored as fields.
#pragma once

#include <string>
#include <vector>

#include "query/elastic/query/query_dsl.h"

namespace lynxdb::elastic {

// Up to 64 fields below `object`, such that each sampled event with the object has one of them.
// There is no schema, so two samples of `range` are read: its newest 10,000 events, and the newest
// 10,000 others whose text mentions the object. Errors: those of `events`.
Result<std::vector<std::string>> find_members(const std::string& object,
                                              const IndexPattern& pattern, const TimeRange& range,
                                              Events& events);

}  // namespace lynxdb::elastic
