// A scan that shows only some rows and fields (docs/decisions/042-roles.md). No command, hint or
// shortcut of the query sees the rest, on this node or on others.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/execution/operator.h"
#include "query/execution/scan_request.h"

namespace lynxdb::query {

// Shows the rows that match `search`, without the fields in `hide` (hidden_fields.h). A row with
// `_truncated` never matches by lacking a field, which may have been cut off. A value lets a row in
// only in its own case, and `tenant` only if it is attached, in a row that has attached fields.
struct ScanGrant {
  std::string search{};  // Empty: all rows.
  std::vector<std::string> hide{};
};

// Any bytes as a search that selects the same rows on any node at any time: conditions on fields
// other than the time and the index. The result is canonical. Errors: kInvalidArgument.
Result<std::string> print_row_filter(std::string_view text);

// Shows a value if any grant does. There must be at least one grant. Errors: those of `open`;
// kInvalidArgument if a search is invalid.
Result<SourcePtr> open_restricted(std::span<const ScanGrant> grants, ScanRequest request,
                                  std::int64_t now_ns,
                                  const std::function<Result<SourcePtr>(const ScanRequest&)>& open);

// For a key that is bound to sources, whose hints still name missing fields. `filter`: one command
// ("| where ...") that reads only the stored `field`. Errors: those of `open`; kInvalidArgument.
Result<SourcePtr> open_filtered(const std::string& filter, const std::string& field,
                                ScanRequest request,
                                const std::function<Result<SourcePtr>(const ScanRequest&)>& open);

}  // namespace lynxdb::query
