// The registry of kinds.
#include "catalog/kind.h"
#include "catalog/kinds/alerts.h"
#include "catalog/kinds/dashboard.h"
#include "catalog/kinds/index.h"
#include "catalog/kinds/macros.h"

namespace lynxdb::catalog {

Kinds builtin_kinds() {
  static const std::vector<Kind> kinds = {kAlertsKind, kDashboardKind, kEventTypeKind,
                                          kIndexKind,  kMacroKind,     kTagKind};
  return kinds;
}

}  // namespace lynxdb::catalog
