// The rows of `spotlight` for people: one line for each onset and lead, in the words of the page
// (web/src/search/changes/leads.ts).
#pragma once

#include <memory>
#include <optional>

#include "data/event/time/time_zone.h"
#include "query/output/writer.h"

namespace lynxdb::cli {

// Without a zone, times are in UTC. `out` must outlive the writer.
std::unique_ptr<output::Writer> make_lead_line_writer(const output::WriterOptions& terminal,
                                                      std::optional<event::TimeZone> zone,
                                                      output::OutputBuffer& out);

}  // namespace lynxdb::cli
