// The dates of a log whose lines begin with a time of day alone.
#pragma once

#include "data/event/parse/input_traits.h"
#include "platform/base/result.h"
#include "query/files/byte_stream.h"

namespace lynxdb::query {

// Reads all of `input`, of whose beginning `traits` are: only the last line of such a log is known
// to be of the day when it was written.
Result<> find_dates(ByteStream& input, event::TimeProbe& probe, event::InputTraits& traits);

}  // namespace lynxdb::query
