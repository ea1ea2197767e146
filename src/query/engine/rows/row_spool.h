// A command's result that is made row by row, and handed on when it is whole.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "query/engine/rows/batch_spool.h"
#include "query/execution/operator.h"

namespace lynxdb::query {

// First add(), then next(). Spills as BatchSpool does.
class RowSpool final : public Operator {
 public:
  RowSpool(std::vector<std::string> names, Execution& execution, std::string command)
      : names_(std::move(names)), builders_(names_.size()), spool_(execution, std::move(command)) {}

  // A value for each name.
  Result<> add(const std::vector<event::ValueView>& row);
  Result<std::optional<event::EventBatch>> next() override;

 private:
  Result<> flush();

  const std::vector<std::string> names_;
  std::vector<event::ColumnBuilder> builders_;
  BatchSpool spool_;
  bool is_read_ = false;
};

// The same for rows whose values have the same texts, as groups are.
void row_key(std::span<const event::ColumnPtr> columns, std::size_t row, std::string& key);
std::vector<event::ColumnPtr> resolve_fields(const event::EventBatch& batch,
                                             std::span<const std::string> names);

}  // namespace lynxdb::query
