// The part of a join that the workers of its left side can do, once the right side is in memory.
#pragma once

#include <atomic>
#include <memory>

#include "query/engine/operators/join_build.h"
#include "query/execution/operator.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Where no right key repeats and right rows are small, it joins the rows; such batches have
// kSecondOrdinalField, which is null in rows without a partner. Otherwise it only drops the rows
// that an inner join would.
class JoinAhead final : public Transform {
 public:
  // Until this is called, which happens once at most, rows pass as they are. Not for full joins.
  void start(std::shared_ptr<const JoinBuild> build, const spl2::JoinCommand& command);

  Result<event::EventBatch> apply(event::EventBatch batch) const override;
  std::string_view command() const override { return "join"; }

 private:
  static constexpr std::size_t kFieldsMax = 16;

  std::atomic<bool> has_started_{false};
  bool joins_ = false;
  std::shared_ptr<const JoinBuild> build_;
  spl2::JoinCommand command_;
  event::EventBatch right_rows_;
};

}  // namespace lynxdb::query
