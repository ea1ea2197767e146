// Precompiled for the modules of a release, whose cold build time matters most. Other builds use
// pch.h alone, so that they notice a missing include and rebuild less after a change.
#pragma once
#include <fmt/ranges.h>

#include "cmake/pch.h"
// At least a third of the units include each of these.
#include "consensus/metadata/metadata_store.h"
#include "data/event/event_batch.h"
#include "data/event/json_writer.h"
#include "data/event/time/time_zone.h"
#include "platform/base/bytes.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/base/text.h"
#include "platform/base/thread.h"
#include "platform/io/file.h"
#include "query/execution/operator.h"
#include "query/execution/scan_request.h"
#include "query/spl2/ast.h"
