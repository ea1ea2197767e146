// Pipelines, compiled: what ingest runs on each batch, and what `lynxdb pipelines test` runs.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "ingest/core/event_sink.h"
#include "ingest/pipelines/condition.h"
#include "ingest/pipelines/spec.h"
#include "ingest/pipelines/step.h"

namespace lynxdb::pipelines {

struct StepCounts {
  std::uint64_t events = 0;   // That reached the step.
  std::uint64_t matched = 0;  // Of these: parsed, run on, masked, dropped or routed.
  std::uint64_t errors = 0;

  StepCounts& operator+=(const StepCounts& more);
};

// One for each step of each pipeline, in the order of Program::specs().
using Counts = std::vector<StepCounts>;

// Immutable and thread-safe.
class Program {
 public:
  // Sorts by name. A `run` step that does not compile, perhaps for want of a lookup table, fails on
  // every event instead. Errors: kInvalidArgument, for any other step or condition.
  static Result<std::shared_ptr<const Program>> compile(std::vector<Spec> specs,
                                                        const Environment& environment);

  // Never fails, and keeps the rows in place: see ingest::Control. `only_removes`: runs no steps
  // but `mask` and `drop`.
  Counts run(ingest::IngestBatch& batch, bool only_removes = false) const;
  // With every mask applied, whatever its condition.
  std::string masked_message(std::string_view text) const;

  const std::vector<Spec>& specs() const { return specs_; }
  // It has Environment::now_ns built in, and must be compiled again as time passes.
  bool reads_clock() const { return reads_clock_; }
  // Why steps fail on every event.
  const std::vector<std::string>& problems() const { return problems_; }

 private:
  struct CompiledStep {
    const StepSpec* spec;
    std::string label;  // "pipeline 'shop', step 2 (run)"
    Condition when;
    StepPtr step;
  };
  struct CompiledPipeline {
    Condition match;
    std::vector<CompiledStep> steps{};
  };

  Result<> add(const Spec& spec, const Environment& environment);
  static StepCounts run_step(const CompiledStep& step, const RowMask& matched, Work& work);

  std::vector<Spec> specs_;
  std::vector<CompiledPipeline> pipelines_;
  std::vector<std::string> problems_;
  bool reads_clock_ = false;
};

using ProgramPtr = std::shared_ptr<const Program>;

}  // namespace lynxdb::pipelines
