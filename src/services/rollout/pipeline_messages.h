// What nodes ask each other about pipelines (docs/formats/usage.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ingest/pipelines/program.h"
#include "platform/base/result.h"

namespace lynxdb::rollout {

struct StepReport {
  struct Step {
    std::string pipeline;
    std::uint64_t revision = 0;
    std::uint64_t step = 0;
    pipelines::StepCounts counts{};
  };

  std::vector<Step> steps{};

  // Adds the counts of the revisions that `program` has.
  void add_to(const pipelines::Program& program, pipelines::Counts& totals) const;

  std::string encode() const;
  static Result<StepReport> decode(std::string_view bytes);
};

// The node loads the pipelines of at least this revision, or fails.
struct LoadPipelines {
  static constexpr std::uint8_t kType = 20;
  using Reply = StepReport;

  std::uint64_t revision = 0;

  std::string encode() const;
  static Result<LoadPipelines> decode(std::string_view bytes);
};

}  // namespace lynxdb::rollout
