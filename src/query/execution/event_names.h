// The types that nearly all of the engine works with, named without their namespace.
#pragma once

#include "data/event/event_batch.h"

namespace lynxdb::query {

using event::Column;
using event::ColumnBuilder;
using event::ColumnPtr;
using event::EventBatch;
using event::Kind;
using event::Type;
using event::Value;
using event::ValueView;

}  // namespace lynxdb::query
