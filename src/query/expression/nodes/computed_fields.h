// The computed fields `_error`, `_service` and `_message`: one meaning of each for every query,
// dashboard and page. resolve_field() (field.h) gives them, and lets an event's own field win.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "data/event/common_fields.h"
#include "data/event/event_batch.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// One of these three. `_level` is older and has its own rules (level.h).
bool is_computed_field(std::string_view name);

// From the other fields of the batch. `_error` is never null.
event::ColumnPtr compute_field(const event::EventBatch& batch, std::string_view name);

// The stored fields that compute_field() may read.
const std::vector<std::string>& computed_from(std::string_view name);

// The search with `NAME{}` in place of these fields. That reads only an event's own field, on nodes
// of any level.
spl2::SearchPtr with_own_fields(const spl2::SearchExpr& search);

// For the filters of roles: a pseudo-field that is true unless `tenant` is an attached field, and
// else null. It is computed from event::kLabelNames.
inline constexpr std::string_view kTenant = "tenant";
inline constexpr std::string_view kTenantUnattached = "_attached#no_tenant";
event::ColumnPtr compute_tenant_unattached(const event::EventBatch& batch);

// While it lives, the three names are ordinary fields in this thread.
class OwnFieldsOnly {
 public:
  OwnFieldsOnly();
  ~OwnFieldsOnly();
  OwnFieldsOnly(const OwnFieldsOnly&) = delete;
  OwnFieldsOnly& operator=(const OwnFieldsOnly&) = delete;
};

}  // namespace lynxdb::query
