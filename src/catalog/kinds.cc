// The registry of kinds.
#include "catalog/kind.h"
#include "catalog/kinds/alerts.h"
#include "catalog/kinds/dashboard.h"
#include "catalog/kinds/index.h"

namespace lynxdb::catalog {

Kinds builtin_kinds() {
  static const std::vector<Kind> kinds = {kAlertsKind, kDashboardKind, kIndexKind};
  return kinds;
}

}  // namespace lynxdb::catalog
