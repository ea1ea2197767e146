// What names mean in the documents that shippers put around a line (ParserOptions::shipped_line).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "data/event/parse/batch_assembler.h"

namespace lynxdb::event {

// Changes the role that the name has in any document. Not for ShippedLine::kNone.
void add_shipper_role(std::string_view name, ShippedLine shipped, NameRole& role);

// Whether a wrapper's value of this field wins over the line's. That holds for all but the message,
// the level and times, which the line knows better.
bool describes_origin(std::string_view name, const NameRole& role,
                      const std::vector<std::string>& time_fields);

}  // namespace lynxdb::event
