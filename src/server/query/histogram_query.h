// The query behind a histogram: it counts the rows that a user's query begins with.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "query/spl2/ast.h"

namespace lynxdb::server {

// Those before the first one that needs more than one row. Sorting changes no row, and is left out.
std::vector<spl2::Command> leading_row_commands(std::vector<spl2::Command> commands);

struct HistogramShape {
  std::string index;  // In the place of the query's own; "" = none.
  std::string span;
  std::string zone;
  std::string by;  // A field; "" = none.
  std::uint64_t series = 0;
  bool splits_5xx = false;  // Errors whose level does not say so go to the series `5xx`.
};

// Its columns are `_time` and a count for each series. A row counts once, if the leading row-by-row
// commands of `query` let it through: at the time it was stored with, and under the last value that
// `by` had on the way. Errors: kInvalidArgument.
Result<std::shared_ptr<const spl2::Query>> histogram_query(spl2::Query query,
                                                           const HistogramShape& shape);

// Takes out of a hint about that query the columns that the client knows nothing of.
void reword_histogram_hint(std::string& hint);

}  // namespace lynxdb::server
