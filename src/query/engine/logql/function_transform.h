// The transforms of LogQL's commands, as functions of a batch.
#pragma once

#include <functional>
#include <memory>
#include <string_view>
#include <utility>

#include "query/execution/operator.h"

namespace lynxdb::query {

using LogqlBatchFunction = std::function<Result<event::EventBatch>(event::EventBatch)>;

// Several threads call `function` at once.
inline TransformPtr logql_transform(LogqlBatchFunction function) {
  struct FunctionTransform final : Transform {
    explicit FunctionTransform(LogqlBatchFunction body) : call(std::move(body)) {}
    Result<event::EventBatch> apply(event::EventBatch batch) const override {
      return call(std::move(batch));
    }
    std::string_view command() const override { return "LogQL"; }

    const LogqlBatchFunction call;
  };
  return std::make_shared<FunctionTransform>(std::move(function));
}

// `passing(batch)` gives the numbers of the rows to keep, in order.
inline TransformPtr logql_row_filter(auto passing) {
  return logql_transform([passing](event::EventBatch batch) {
    const auto kept = passing(batch);
    return kept.size() == batch.rows() ? std::move(batch) : batch.take(kept);
  });
}

}  // namespace lynxdb::query
