// What facets and both modes of spotlight share when they count values.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/mutex.h"
#include "query/engine/stages/stage.h"

namespace lynxdb::query {

// Finds the fields of which this node alone has counted more values than are listed, so that ids
// cost no more. Thread-safe.
class CrowdedFields {
 public:
  explicit CrowdedFields(std::uint64_t values_max) : values_max_(values_max) {}

  bool contains(const std::string& field) EXCLUDES(mutex_);
  void add(const std::string& field, const event::Column& values) EXCLUDES(mutex_);

 private:
  const std::uint64_t values_max_;
  base::Mutex mutex_;
  std::map<std::string, std::unordered_set<std::uint64_t>> seen_ GUARDED_BY(mutex_);
  std::size_t hashes_ GUARDED_BY(mutex_) = 0;
};

// The templates of the messages that events have in `field`. `has_message`: in an earlier field.
event::ColumnPtr templates_in(const event::EventBatch& batch, const std::string& field,
                              std::vector<bool>& has_message);
// Those of `_message`, for the events whose message in `fields` is a JSON object.
event::ColumnPtr inner_templates_in(const event::EventBatch& batch,
                                    const std::vector<std::string>& fields);

// Groups `rows` as `by_value` says, whose first key is `value`, and adds the column `field`.
event::EventBatch count_values(const std::string& name, const event::EventBatch& rows,
                               const std::shared_ptr<const AggregationSpec>& by_value,
                               CrowdedFields& crowded);

// spotlight with rank=true.
Result<StagePtr> make_ranking_stage(const spl2::FacetsCommand& command,
                                    const CompileContext& context);

}  // namespace lynxdb::query
