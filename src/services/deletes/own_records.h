// Redacts erased values in the indexes that the server writes itself, `_audit` and `_alerts`. Their
// records stay, and so does who did what and when. An immutable index is left as it is.
#pragma once

#include "services/deletes/erased_values.h"
#include "services/deletes/eraser.h"

namespace lynxdb::deletes {

// The labels in `_alerts` that only the delete's events have. Call it before these are rewritten.
// Errors of all three: those of reading and writing segments.
Result<ErasedValues> erased_labels(const EraserParts& parts, const metadata::DeleteFilter& filter);
// Whether a segment has any of the values.
Result<bool> has_own_records_with(const EraserParts& parts, const ErasedValues& values);
// Rewrites the segments that have any. With `removes_leftovers`, also removes the replaced objects.
Result<> redact_own_records(const EraserParts& parts, const ErasedValues& values,
                            bool removes_leftovers);

}  // namespace lynxdb::deletes
