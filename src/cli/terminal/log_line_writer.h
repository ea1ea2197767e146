// The lines of `tail -F table`, which scripts may read. The default is in event_lines.h.
#pragma once

#include <memory>

#include "data/event/time/time_zone.h"
#include "query/output/writer.h"

namespace lynxdb::cli {

// `10:30:04.120 [ERROR] web-1 nginx: upstream timed out  status=504`. `out` must outlive it.
std::unique_ptr<output::Writer> make_log_line_writer(event::TimeZone zone, bool color,
                                                     output::OutputBuffer& out);

}  // namespace lynxdb::cli
