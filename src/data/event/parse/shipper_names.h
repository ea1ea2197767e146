// What names mean in the documents that shippers put around a line (ParserOptions::shipped_line).
#pragma once

#include <string_view>

#include "data/event/parse/batch_assembler.h"

namespace lynxdb::event {

// Changes the role that the name has in any document. Not for ShippedLine::kNone.
void add_shipper_role(std::string_view name, ShippedLine shipped, NameRole& role);

}  // namespace lynxdb::event
