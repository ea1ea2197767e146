// The end of late decoding (query/execution/late_fields.h): rows get all their fields as columns.
#pragma once

#include <cstdint>
#include <optional>

#include "query/execution/execution.h"
#include "query/execution/late_fields.h"
#include "query/execution/operator.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

struct WholeEventsOptions {
  LateFields late{};
  // Whether it may hold rows back, to fetch the references of several batches at once.
  bool gathers = false;
  // The command that has joined the packed fields of several events in each row.
  std::optional<spl2::TransactionCommand> transaction{};
};

// Errors: those of a scan.
OperatorPtr make_whole_events(OperatorPtr input, WholeEventsOptions options, Execution& execution);

enum class Packs : std::uint8_t {
  kSparse,  // For sources that give every field as a column, such as files.
  kAll,     // `transaction` needs that to keep the values of a field in order.
};
// Packs late fields.
TransformPtr make_packing(LateFields late, Packs packs);

}  // namespace lynxdb::query
