// Zones as Windows and browsers spell them: `Eastern Standard Time`, `Central European Summer
// Time`.
#pragma once

#include "data/event/time/time_zone.h"

namespace lynxdb::event {

// Such a name at `p`, and where it ends; null when there is none, and `zone` stays.
const char* scan_long_zone(const char* p, const char* end, TimeZone& zone);

}  // namespace lynxdb::event
