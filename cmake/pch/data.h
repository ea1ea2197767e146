// Precompiled for data/; see platform.h.
#pragma once
#include "cmake/pch/platform.h"
#include "data/event/event_batch.h"
#include "data/event/json_writer.h"
#include "data/event/parse/event_parser.h"
#include "data/event/time/time_zone.h"
#include "platform/base/text_hash.h"
#include "platform/base/utf8.h"

#if defined(__clang__)
namespace lynxdb::pch {

inline void instantiate_data() {
  instantiate_containers<event::Value, event::Field, event::EventBatch>();
}

}  // namespace lynxdb::pch
#endif
