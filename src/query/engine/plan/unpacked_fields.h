// What the planner knows about the fields of unpack_*, whose names depend on the data.
#pragma once

#include "query/engine/plan/rewrite.h"

namespace lynxdb::query {

// Whether the command may set a field that `read` depends on.
bool may_unpack(const spl2::UnpackCommand& command, const FieldSet& read);

// Makes each unpack_* extract only the fields that are read after it, and removes it if there are
// none. `needed`: fields read after the last command.
void narrow_unpacks(PlannedCommands& commands, const FieldSet& needed);

}  // namespace lynxdb::query
