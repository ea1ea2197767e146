// format and return, and the rows that a subsearch hands to the search around it.
#pragma once

#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/spl2/expansion/subsearch_text.h"

namespace lynxdb::query {

// Reads as many rows as the command takes. Errors: those of `input`; kInvalidArgument beyond
// kSubsearchRowsMax or kSubsearchBytesMax.
Result<spl2::SubsearchRows> read_subsearch_rows(Operator& input, const spl2::FormatCommand& command,
                                                Execution& execution);

OperatorPtr make_format(OperatorPtr input, const spl2::FormatCommand& command,
                        Execution& execution);

}  // namespace lynxdb::query
