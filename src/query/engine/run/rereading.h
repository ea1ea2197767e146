// Commands that read the events more than once: compare, patterns with `previous`, and context.
// Each reading is a query of its own, and so is pruned and spread over nodes like any other.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "query/engine/operators/neighbourhoods.h"
#include "query/engine/plan/field_usage.h"
#include "query/engine/run/query_options.h"

namespace lynxdb::query {

struct Reading {
  std::vector<spl2::Command> commands;
  Stretch range;
  FieldSet needed = FieldSet::everything();
  std::optional<ScanFilter> filter{};                // For the source, which may ignore it.
  std::optional<std::vector<std::string>> series{};  // Of a timechart's last reading; empty: any.
  bool only_unflushed = false;                       // A source may ignore this too.
  bool any_order = false;
  // Of all fields, as in ScanRequest. The source may ignore them.
  std::function<bool(std::string_view)> is_unread{};
  std::vector<std::string> instead_of_raw{};
  // What the timecharts before a compare keep, by the offset of their `by` key.
  std::map<std::uint32_t, std::vector<std::string>> shared_series{};
};

struct Rereading {
  Reading before;  // The command's input, as the query has it.
  std::function<Result<OperatorPtr>(const Reading&)> open;
  const QueryOptions& options;
  Execution& execution;
  std::vector<spl2::SourceName> sources{};
};

// These do most of the work before they return.
Result<OperatorPtr> open_rereading(const spl2::CompareCommand& command, const Rereading& parts);
Result<OperatorPtr> open_rereading(const spl2::PatternsCommand& command, const Rereading& parts);
Result<OperatorPtr> open_rereading(const spl2::ContextCommand& command, const Rereading& parts);

}  // namespace lynxdb::query
