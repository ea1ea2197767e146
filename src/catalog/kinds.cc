// The registry of kinds.
#include "catalog/kind.h"
#include "catalog/kinds/alerts.h"
#include "catalog/kinds/dashboard.h"
#include "catalog/kinds/index.h"
#include "catalog/kinds/macros.h"
#include "catalog/kinds/pipeline.h"
#include "catalog/kinds/quota.h"

namespace lynxdb::catalog {

Kinds builtin_kinds() {
  static const std::vector<Kind> kinds = {kAlertsKind, kDashboardKind, kEventTypeKind, kIndexKind,
                                          kKeyKind,    kMacroKind,     kPipelineKind,  kTagKind};
  return kinds;
}

}  // namespace lynxdb::catalog
