// The time range that a query names itself, with `earliest=`, `latest=` or `_time>=`.
#pragma once

#include <cstdint>
#include <string>

#include "cli/arguments/time_range.h"
#include "query/spl2/ast.h"

namespace lynxdb::cli {

struct WrittenRange {
  TimeRange range;
  // The query with a `*` in the place of each bound, so that it can be asked about another range.
  // Everything else stands where it stood, for the places of errors.
  std::string rest;
  bool has_other_bounds = false;  // Conditions on `_time` that could not be taken out.
};

// `query` is what `text` parses to. Bounds count in the searches before the first command that is
// no filter, as for `compare`.
WrittenRange written_range(const spl2::Query& query, const std::string& text, std::int64_t now_ns);

}  // namespace lynxdb::cli
