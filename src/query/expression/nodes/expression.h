// Compiled expressions: a typed tree that is evaluated column by column.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/execution/event_names.h"

namespace lynxdb::query {

class Expression;
using ExpressionPtr = std::shared_ptr<const Expression>;

// Immutable, thread-safe.
class Expression {
 public:
  explicit Expression(std::vector<ExpressionPtr> operands = {}) : operands_(std::move(operands)) {}
  virtual ~Expression() = default;
  // One value per row of the batch. Never fails: wrong types and domain errors give null.
  virtual event::ColumnPtr evaluate(const event::EventBatch& batch) const = 0;
  // Names of the fields it reads (as written: not resolved to stored fields).
  virtual void collect_fields(std::set<std::string>& fields) const {
    for (const ExpressionPtr& operand : operands_) operand->collect_fields(fields);
  }
  const std::vector<ExpressionPtr>& operands() const { return operands_; }

 private:
  const std::vector<ExpressionPtr> operands_;
};

// The value of an expression without fields, or nullopt if it has any.
std::optional<event::Value> constant_value(const Expression& expression);

// Rows of the batch for which `condition` is true (docs: null and false are not), ascending.
std::vector<std::uint32_t> matching_rows(const Expression& condition,
                                         const event::EventBatch& batch);

// True, false or null (nullopt) of one value used as a condition: numbers not 0, strings not empty,
// timestamps and lists true.
std::optional<bool> truth(event::ValueView value);

}  // namespace lynxdb::query
