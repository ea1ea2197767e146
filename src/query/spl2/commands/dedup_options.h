// The options of dedup, all of which become other commands.
#pragma once

#include <optional>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

struct DedupOptions {
  std::optional<bool> keeps_empty;  // Unset in the default dialect: null is a value.
  bool is_consecutive = false;
  bool keeps_events = false;
};

// Reads those at the cursor. False, with an error recorded, on a mistake.
bool read_dedup_options(Context& context, DedupOptions& options);
void add_dedup(Context& context, DedupCommand command, const DedupOptions& options,
               std::vector<Command>& commands);

}  // namespace lynxdb::spl2
