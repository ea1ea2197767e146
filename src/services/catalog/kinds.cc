// The registry of kinds.
#include "services/catalog/kind.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/allowlist.h"
#include "services/catalog/kinds/dashboard.h"
#include "services/catalog/kinds/index.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/kinds/pipeline.h"
#include "services/catalog/kinds/quota.h"
#include "services/catalog/kinds/receiver.h"
#include "services/catalog/kinds/role.h"
#include "services/catalog/kinds/search.h"
#include "services/catalog/kinds/tracing.h"
#include "services/catalog/kinds/view.h"

namespace lynxdb::catalog {

Kinds builtin_kinds() {
  static const std::vector<Kind> kinds = {
      kAlertsKind, kAllowlistKind, kDashboardKind, kEventTypeKind, kIndexKind,
      kKeyKind,    kMacroKind,     kPipelineKind,  kReceiverKind,  kRoleKind,
      kSearchKind, kTagKind,       kTracingKind,   kViewKind};
  return kinds;
}

}  // namespace lynxdb::catalog
