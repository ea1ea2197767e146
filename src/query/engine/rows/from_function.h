// Transforms and operators that are one function each. The function has the contract of the method
// that it stands for (query/execution/operator.h), and lives as long as what is made of it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"

namespace lynxdb::query {

using NextBatch = Result<std::optional<event::EventBatch>>;

// `command` is what errors call it, and must outlive it.
template <typename Apply>
TransformPtr make_transform(std::string_view command, Apply function) {
  struct Made final : Transform {
    Made(std::string_view text, Apply given) : name(text), run(std::move(given)) {}
    Result<event::EventBatch> apply(event::EventBatch batch) const override {
      return run(std::move(batch));
    }
    std::string_view command() const override { return name; }
    const std::string_view name;
    const Apply run;
  };
  return std::make_shared<Made>(command, std::move(function));
}

template <typename Apply>
TransformPtr make_transform(Apply function) {
  return make_transform("expression", std::move(function));
}

template <typename Next>
OperatorPtr make_operator(Next function) {
  struct Made final : Operator {
    explicit Made(Next given) : run(std::move(given)) {}
    NextBatch next() override { return run(); }
    Next run;
  };
  return std::make_unique<Made>(std::move(function));
}

// The rows of the operator that `open` returns at the first pull. It may refer to what `open`
// holds.
template <typename Open>
OperatorPtr make_lazy(Execution& execution, Open open) {
  // A struct, because captures are destroyed in no defined order.
  struct State {
    Open open;
    OperatorPtr rows;
  };
  return make_operator(
      [&execution, state = State{std::move(open), nullptr}]() mutable -> NextBatch {
        if (state.rows == nullptr) state.rows = TRY(state.open());
        TRY(execution.cancellation.check());
        return state.rows->next();
      });
}

inline OperatorPtr without_field(OperatorPtr input, std::string field) {
  return make_operator([input = std::move(input), field = std::move(field)] {
    NextBatch batch = input->next();
    if (batch && *batch) (*batch)->remove(field);
    return batch;
  });
}

}  // namespace lynxdb::query
