// Chooses how a query's rows look to someone at a terminal who asked for no format.
#pragma once

#include <memory>
#include <string_view>

#include "cli/session.h"
#include "query/output/writer.h"
#include "query/spl2/ast.h"

namespace lynxdb::cli {

struct ShownQuery {
  std::string_view text;
  const spl2::Query* parsed = nullptr;  // Null if only the server can parse it.
  bool has_sources = true;              // It may read more than one.
  bool is_live = false;
};

// Lines for events and for the leads of `spotlight`. Null where the format's own writer is to be
// used: for pipes, --format, tables, and queries that choose their fields.
std::unique_ptr<output::Writer> make_reading_writer(const Session& session, const ShownQuery& query,
                                                    const output::WriterOptions& options,
                                                    output::OutputBuffer& out);

}  // namespace lynxdb::cli
