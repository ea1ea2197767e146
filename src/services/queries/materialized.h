// The materialised views that a query can name, and who may read them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "consensus/metadata/views.h"
#include "query/views/layout.h"
#include "services/queries/event_reader.h"

namespace lynxdb::queries {

struct Materialized {
  metadata::View view;
  views::LayoutPtr layout;  // Of View::serving().
};

// It is shared, or the caller reads every row and field of its indexes. Null: keys are off.
bool may_read_view(const auth::Caller* caller, const metadata::View& view,
                   const views::Layout& layout);

bool is_view_name(const QueryView& events, std::string_view name);
// Nothing if the names are all indexes. Errors: kForbidden for the caller of `events`;
// kInvalidArgument if there are other names beside a view; kCorruption.
Result<std::optional<Materialized>> find_materialized(const QueryView& events,
                                                      const std::vector<spl2::SourceName>& names);

// For live tails and event rules.
Error cannot_follow(const metadata::View& view);

// Names a view that the caller may read and that has what the query computes. Empty if none does.
std::string view_hint(const QueryView& events, const spl2::Query& query);

}  // namespace lynxdb::queries
