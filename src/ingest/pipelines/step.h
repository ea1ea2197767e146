// One step of a pipeline. Steps change columns and mark rows; the rows themselves stay in place.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "data/event/time/time_zone.h"
#include "ingest/core/index_limit.h"
#include "ingest/pipelines/spec.h"
#include "platform/base/result.h"
#include "query/engine/transforms/row_mask.h"

namespace lynxdb::pipelines {

using query::RowMask;

struct LookupScope;  // pipelines/lookup_scope.h

struct Environment {
  std::int64_t now_ns = 0;
  event::TimeZone zone{};
  std::string zone_name{};
  std::size_t fields_max = 10'000;         // That `parse` extracts from one value.
  std::shared_ptr<LookupScope> lookups{};  // Null: there are no tables.
  bool only_checks = false;                // Commands that need a table are parsed, and left out.
  ingest::IndexLimit* indexes = nullptr;   // Outlives the steps. Null: there is no limit.
};

// A batch on its way through the pipelines.
struct Work {
  struct Failure {
    RowMask rows;
    const StepSpec* step;
  };

  event::EventBatch batch;
  // Of the batch before any step.
  std::size_t received_fields = 0;
  std::size_t received_bytes = 0;
  RowMask live;  // Not dropped.
  bool has_client_ids = false;
  std::vector<Failure> failures{};
  std::set<std::string> renamed_copies{};  // Names that `run` gave to overridden values.
};

struct StepOutcome {
  std::size_t changed = 0;  // Or dropped.
  RowMask failed{0, false};
  std::string why{};  // Of `failed`. It is stored, so it never quotes an event.
  std::vector<std::string_view> reasons{};  // Instead of `why`: one for each failed row.
};

// Immutable and thread-safe.
class Step {
 public:
  virtual ~Step() = default;
  // `rows` is not empty.
  virtual StepOutcome apply(Work& work, const RowMask& rows) const = 0;
  // Masks a diagnostic message.
  virtual void mask_message(std::string& /*text*/) const {}
};

using StepPtr = std::unique_ptr<const Step>;

// Errors of all: kInvalidArgument.
Result<StepPtr> make_step(const StepSpec& spec, const Environment& environment);
Result<StepPtr> make_run_step(const std::string& commands, const Environment& environment);
Result<StepPtr> make_parse_step(const std::string& field, const Environment& environment);
Result<StepPtr> make_mask_step(const MaskSpec& spec);

}  // namespace lynxdb::pipelines
