// Precompiled for query/ and ingest/; see platform.h.
#pragma once
#include "cmake/pch/data.h"
#include "query/engine/engine.h"
#include "query/engine/stages/stage.h"
#include "query/execution/scan_request.h"
#include "query/execution/spill.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/parser.h"
#include "query/spl2/printer.h"

#if defined(__clang__)
namespace lynxdb::pch {

inline void instantiate_query() { instantiate_containers<spl2::Command, spl2::Pipeline>(); }

}  // namespace lynxdb::pch
#endif
