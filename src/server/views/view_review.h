// Previews the size and cost of each view that a change of definitions gives a new query.
#pragma once

#include <optional>

#include "server/http/message.h"
#include "services/catalog/edit.h"
#include "services/catalog/kinds/view.h"
#include "services/materializer/view_service.h"

namespace lynxdb::server {

// Nothing unless the change creates a view or replaces its query.
std::optional<catalog::ViewDefinition> view_with_new_query(const catalog::Change& change);

// Adds notes and warnings to the plan.
void describe_view_sample(const catalog::ViewDefinition& view,
                          const materializer::ViewSample& sample, catalog::Plan& plan);

// For DefinitionRoutes::review_with(). It samples only what the caller may read, starts no sample
// after five seconds, and turns a failure into a warning.
void review_views(const materializer::ViewService& service, const metadata::Records& records,
                  const Request& request, catalog::Plan& plan);

}  // namespace lynxdb::server
