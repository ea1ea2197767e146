// map: runs a search for each of the first rows, one search at a time.
#include <fmt/format.h>

#include <utility>

#include "query/engine/operators/nested.h"
#include "query/engine/rows/from_function.h"
#include "query/execution/budget_error.h"
#include "query/execution/error_place.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/expansion/map_search.h"

namespace lynxdb::query {
namespace {

// Times become epoch seconds, which both earliest= and arithmetic accept.
std::string map_value_text(event::ValueView value) {
  if (value.type() == event::Type::kTimestamp) return event::text(event::to_number(value));
  if (value.type() != event::Type::kList) return event::text(value);
  std::string text;
  for (std::size_t i = 0; i < value.list_size(); ++i)
    text += (i == 0 ? "" : " ") + map_value_text(value.list_at(i));
  return text;
}

// For each search, the values of the fields that it names.
Result<std::vector<std::vector<std::string>>> read_map_values(Operator& input,
                                                              const spl2::MapCommand& command,
                                                              base::MemoryReservation& memory,
                                                              Execution& execution) {
  std::vector<std::vector<std::string>> searches;
  while (const std::optional<event::EventBatch> batch = TRY(input.next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      if (searches.size() == command.max_searches && command.max_searches > 0) {
        execution.hints.add(fmt::format(
            "map ran a search for the first {} rows only; raise maxsearches", searches.size()));
        return searches;
      }
      if (searches.size() == kMapSearchesMax)
        return Error{ErrorCode::kInvalidArgument,
                     fmt::format("map can run at most {} searches", kMapSearchesMax),
                     "join, or a subsearch"};
      const event::EventBatch one = batch->slice(row, 1);
      std::vector<std::string>& values = searches.emplace_back();
      for (const std::string& field : command.fields) {
        values.push_back(field == "_serial_id"
                             ? std::to_string(searches.size())
                             : map_value_text(resolve_field(one, field)->view(0)));
        if (!memory.resize(memory.bytes() + values.back().size() + sizeof(std::string)))
          return out_of_memory(execution.memory, "map");
      }
    }
  }
  return searches;
}

}  // namespace

OperatorPtr make_map(OperatorPtr input, const spl2::Command& command, OpenSearch open,
                     Execution& execution) {
  return make_lazy(execution,
                   [input = std::move(input), command, open = std::move(open),
                    memory = base::MemoryReservation(execution.memory),
                    &execution]() mutable -> Result<OperatorPtr> {
                     const auto& map = std::get<spl2::MapCommand>(command.node);
                     auto rows =
                         TRY(placed(read_map_values(*input, map, memory, execution), command.span));
                     input.reset();
                     std::vector<OpenPipeline> searches;
                     for (std::vector<std::string>& row : rows)
                       searches.emplace_back([&open, &map, span = command.span,
                                              values = std::move(row)]() -> Result<OperatorPtr> {
                         return open(TRY(placed(spl2::map_search(map, values), span)));
                       });
                     return make_multisearch(std::move(searches), execution);
                   });
}

}  // namespace lynxdb::query
