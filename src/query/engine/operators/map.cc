// map: runs a search for each of the first rows, one search at a time.
#include <fmt/format.h>

#include <utility>

#include "query/engine/operators/nested.h"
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

class MapOperator final : public Operator {
 public:
  MapOperator(OperatorPtr input, const spl2::Command& command, OpenSearch open,
              Execution& execution)
      : input_(std::move(input)),
        command_(std::get<spl2::MapCommand>(command.node)),
        span_(command.span),
        open_(std::move(open)),
        execution_(execution),
        memory_(execution.memory) {}

  Result<std::optional<event::EventBatch>> next() override {
    if (searches_ == nullptr) {
      std::vector<OpenPipeline> searches;
      TRY(placed(read_input(searches), span_));
      input_.reset();
      searches_ = make_multisearch(std::move(searches), execution_);
    }
    return searches_->next();
  }

 private:
  Result<> read_input(std::vector<OpenPipeline>& searches) {
    while (const std::optional<event::EventBatch> batch = TRY(input_->next())) {
      for (std::size_t row = 0; row < batch->rows(); ++row) {
        if (searches.size() == command_.max_searches && command_.max_searches > 0) {
          execution_.hints.add(fmt::format(
              "map ran a search for the first {} rows only; raise maxsearches", searches.size()));
          return {};
        }
        if (searches.size() == kMapSearchesMax)
          return Error{ErrorCode::kInvalidArgument,
                       fmt::format("map can run at most {} searches", kMapSearchesMax),
                       "join, or a subsearch"};
        searches.push_back(TRY(search_for(batch->slice(row, 1), searches.size() + 1)));
      }
    }
    return {};
  }

  Result<OpenPipeline> search_for(const event::EventBatch& row, std::size_t number) {
    std::vector<std::string> values;
    for (const std::string& field : command_.fields) {
      values.push_back(field == "_serial_id" ? std::to_string(number)
                                             : map_value_text(resolve_field(row, field)->view(0)));
      if (!memory_.resize(memory_.bytes() + values.back().size() + sizeof(std::string)))
        return out_of_memory(execution_.memory, "map");
    }
    return OpenPipeline([this, values = std::move(values)]() -> Result<OperatorPtr> {
      return open_(TRY(placed(spl2::map_search(command_, values), span_)));
    });
  }

  OperatorPtr input_;
  const spl2::MapCommand command_;
  const spl2::Span span_;
  const OpenSearch open_;
  Execution& execution_;
  base::MemoryReservation memory_;
  OperatorPtr searches_;
};

}  // namespace

OperatorPtr make_map(OperatorPtr input, const spl2::Command& command, OpenSearch open,
                     Execution& execution) {
  return std::make_unique<MapOperator>(std::move(input), command, std::move(open), execution);
}

}  // namespace lynxdb::query
