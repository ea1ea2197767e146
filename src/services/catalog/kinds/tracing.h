// `tracing: NAME`: a tool in which the web page opens an event's trace. The server never calls it.
#pragma once

#include "services/catalog/kind.h"

namespace lynxdb::catalog {

extern const Kind kTracingKind;

}  // namespace lynxdb::catalog
